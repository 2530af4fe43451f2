package drawings

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A unit can ask for a still or a clip from a video source, also from one at another site. The source's site
// answers with a message to a group, which has the pictures as attachments. That message has the request's ID, and
// is sent in the name of the unit that asked.

const maxPictures = 500 // requests that are kept; the oldest are deleted first

type pictureOp struct {
	ID      fusion.ID     `cbor:"1,keyasint"`
	Source  fusion.ID     `cbor:"2,keyasint"`
	Site    fusion.Site   `cbor:"3,keyasint"`
	Group   fusion.Number `cbor:"4,keyasint"`
	Unit    fusion.Number `cbor:"5,keyasint"`
	Text    string        `cbor:"6,keyasint,omitempty"`
	From    state.Millis  `cbor:"7,keyasint"`
	Seconds int           `cbor:"8,keyasint,omitempty"`
}

type noPictureOp struct {
	ID     fusion.ID `cbor:"1,keyasint"`
	Reason string    `cbor:"2,keyasint"`
}

func pictureRef(id fusion.ID) string { return "picture " + id.String() }

// askPictures stores a local unit's request, and sends it to all sites that share the group, since the answer
// will go to them too.
func askPictures(c *apply.Change, r state.PictureRequest) error {
	c.Target = r.Source.String()
	self := c.Self()
	if self.Number.Terminal() {
		return fusion.E(fusion.NotAllowed, "not_at_a_terminal", "pictures are asked for at a site")
	}
	r.Site = cmp.Or(r.Site, self.Number)
	r.By, r.At, r.State, r.Reason = c.Cmd.By, c.At(), state.PicturesAsked, ""
	if err := checkPictures(c, r); err != nil {
		return err
	}
	if _, err := c.CheckParties(state.Message{From: r.Unit, To: []fusion.Number{r.Group}}); err != nil {
		return err
	}
	if r.Unit.Site() != self.Number {
		return fusion.E(fusion.NotAllowed, "not_its_own", "unit %s is not of this site", r.Unit)
	}
	if idInUse(c, r.ID) {
		return refuse.Conflict("id_taken", "%s is another request or message", r.ID)
	}
	savePictures(c, r)
	if r.Site == self.Number {
		return nil
	}
	if !c.SharedWith(r.Group, r.Site) {
		return fusion.E(fusion.NotAllowed, "not_shared", "site %d does not share group %s", r.Site, r.Group)
	}
	sites := c.Sharers(r.Group)
	c.TellUnit(r.Unit, uint8(r.Precedence), sites)
	c.Send(ledger.Letter{Op: op.Op{ID: c.Cmd.ID, Type: op.PicturesAsked, Precedence: uint8(r.Precedence), By: r.By}},
		pictureOp{ID: r.ID, Source: r.Source, Site: r.Site, Group: r.Group, Unit: r.Unit, Text: r.Text, From: r.From,
			Seconds: r.Seconds}, sites)
	return nil
}

func checkPictures(c *apply.Change, r state.PictureRequest) error {
	if err := state.CheckText(r.Text); err != nil {
		return err
	}
	if err := apply.CheckPrecedence(r.Precedence); err != nil {
		return err
	}
	switch {
	case r.ID.IsZero() || r.Source.IsZero() || r.From <= 0:
		return refuse.Bad("bad_pictures", "a request names its message, a source and a time")
	case r.Seconds < 0 || r.Seconds > state.MaxPictureSeconds:
		return refuse.Bad("clip_too_long", "a clip is %d seconds long at the most", state.MaxPictureSeconds)
	case r.Precedence.Above(fusion.Immediate):
		return fusion.E(fusion.NotAllowed, "precedence", "pictures are never %s", r.Precedence)
	}
	if kind := state.KindOf(c, r.Group); kind != "group" {
		return refuse.Missing("group_unknown", "no group %s", r.Group)
	}
	return nil
}

// idInUse reports whether an ID is already used, by another request or any other command.
func idInUse(c *apply.Change, id fusion.ID) bool {
	return id == c.Cmd.ID || kv.Has(c, table.Picture.OfID(id)) || kv.Has(c, table.Done.OfID(id))
}

// savePictures stores a request. If there are too many, it deletes the oldest; its user can ask again.
func savePictures(c *apply.Change, r state.PictureRequest) {
	if !kv.Has(c, table.Picture.OfID(r.ID)) {
		all := kv.List[state.PictureRequest](c, table.Picture.Key())
		if len(all) >= maxPictures {
			oldest := slices.MinFunc(all, func(a, b state.PictureRequest) int {
				return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(a.ID[:], b.ID[:]))
			})
			c.Delete(table.Picture.OfID(oldest.ID))
		}
	}
	c.Save(table.Picture.OfID(r.ID), r)
	c.Emit("picture", r.ID.String(), r)
}

// replyPictures ends a request for one of our sources: with the message that brings the pictures, or with a
// reason.
func replyPictures(c *apply.Change, x state.PictureReply) error {
	c.Target = c.Cmd.ID.String()
	r, there := kv.Get[state.PictureRequest](c, table.Picture.OfID(c.Cmd.ID))
	if !there {
		return refuse.Missing("request_unknown", "nobody has asked for pictures %s", c.Cmd.ID)
	}
	self := c.Self()
	if r.Site != self.Number || r.State != state.PicturesAsked {
		return refuse.Conflict("not_open", "request %s is not ours to answer, or was answered", r.ID)
	}
	if len(x.Files) == 0 {
		if err := state.CheckName("reason", x.Reason); err != nil {
			return err
		}
		refusePictures(c, r, x.Reason, self.Number)
		return nil
	}
	r.State = state.PicturesSent
	savePictures(c, r)
	return c.PostMessage(state.Message{From: r.Unit, To: []fusion.Number{r.Group}, Text: r.Text, Attachments: x.Files,
		Precedence: r.Precedence})
}

func refusePictures(c *apply.Change, r state.PictureRequest, reason string, self fusion.Site) {
	r.State, r.Reason = state.PicturesRefused, reason
	savePictures(c, r)
	if r.Unit.Site() == self {
		return
	}
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID("no " + pictureRef(r.ID)), Type: op.PicturesRefused,
		Precedence: uint8(r.Precedence)}},
		noPictureOp{ID: r.ID, Reason: reason}, []fusion.Site{r.Unit.Site()})
}

// takePictureRequest applies a request from another site. It asks us, or a third site whose answer will come
// here too.
func takePictureRequest(c *apply.Change, x pictureOp, o *op.Op, _ uint64) error {
	if x.Unit.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Unit)
	}
	if err := c.CheckAddressedToUs(state.Message{To: []fusion.Number{x.Group}}, o.Origin); err != nil {
		return err
	}
	r := state.PictureRequest{ID: x.ID, Source: x.Source, Site: x.Site, Group: x.Group, Unit: x.Unit, Text: x.Text,
		From: x.From, Seconds: x.Seconds,
		Precedence: o.Level(), By: c.Cmd.By, At: c.At(), State: state.PicturesAsked}
	if err := checkPictures(c, r); err != nil {
		return err
	}
	if !kv.Has(c, table.Unit.Of(x.Unit)) {
		return state.ErrWaits{Ref: apply.UnitRef(x.Unit)}
	}
	if idInUse(c, r.ID) {
		return refuse.Conflict("id_taken", "%s is another request or message", r.ID)
	}
	savePictures(c, r)
	return nil
}

// takeNoPictures applies another site's refusal of a request.
func takeNoPictures(c *apply.Change, x noPictureOp, o *op.Op, _ uint64) error {
	r, there := kv.Get[state.PictureRequest](c, table.Picture.OfID(x.ID))
	if !there || r.State != state.PicturesAsked {
		return nil
	}
	if r.Site != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_asked", "site %d was not asked for pictures %s", o.Origin, x.ID)
	}
	if err := state.CheckName("reason", x.Reason); err != nil {
		return err
	}
	r.State, r.Reason = state.PicturesRefused, x.Reason
	savePictures(c, r)
	return nil
}

// acceptPictureAnswer checks that a site may write this message in the name of another site's unit: only if
// it answers that unit's request. It marks the request as answered, and returns the user who asked.
func acceptPictureAnswer(c *apply.Change, x state.MessageOp, o *op.Op) (by string, err error) {
	r, there := kv.Get[state.PictureRequest](c, table.Picture.OfID(o.ID))
	if !there {
		return "", state.ErrWaits{Ref: pictureRef(o.ID)}
	}
	matchesRequest := r.Unit == x.From && r.Text == x.Text && slices.Equal(x.To, []fusion.Number{r.Group}) &&
		r.Precedence == o.Level() && x.Position == 0 && !x.Sign
	if r.Site != o.Origin || !matchesRequest || r.State != state.PicturesAsked || len(x.Attachments) == 0 {
		return "", fusion.E(fusion.NotAllowed, "not_asked", "nobody has asked site %d for message %s", o.Origin, o.ID)
	}
	r.State = state.PicturesSent
	savePictures(c, r)
	return r.By, nil
}

func (x pictureOp) claim(apply.Crossing) op.Claim {
	return op.Claim{Class: op.Words, Sender: x.Unit, Needs: apply.DefinitionsOf(x.Unit, x.Group)}
}
