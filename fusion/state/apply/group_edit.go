package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Only a group's home site changes it; other sites keep a copy. An edit of such a copy is an "overlay" (state.Overlay):
// it applies at that site at once, and goes to the home site as a request, which is accepted or refused there.

// GroupEditSubject declares overlays, requests and their answers.
func GroupEditSubject() Subject {
	return Subject{
		Commands: Commands{
			command.EditAnswer: OnCommand[state.RequestAnswer]{Run: (*Change).answerRequest, Audit: "group.answer"},
			command.EditEnd:    OnCommand[state.OverlayEnd]{Run: (*Change).endOverlay, Audit: "group.withdraw"},
		},
		Events: Events{
			"overlay": EventOf[state.Overlay],
			"request": EventOf[state.GroupRequest],
		},
		Ops: Ops{
			op.GroupRequested:  OnOp[editOp]{Thin: op.State, FromSite: (*Change).takeRequest},
			op.RequestAnswered: OnOp[answerOp]{Thin: op.State, FromSite: (*Change).takeAnswer},
		},
	}
}

type editOp struct {
	Wanted    state.GroupOp `cbor:"1,keyasint"`
	Seen      state.GroupOp `cbor:"2,keyasint"`
	Withdrawn bool          `cbor:"3,keyasint,omitempty"`
}

type answerOp struct {
	Request  fusion.ID     `cbor:"1,keyasint"`
	Group    fusion.Number `cbor:"2,keyasint"`
	Accepted bool          `cbor:"3,keyasint,omitempty"`
	Note     string        `cbor:"4,keyasint,omitempty"`
}

// editCopy turns a change of another site's group into an overlay, and sends it to the home site as a request. If the
// group is our own, it does nothing and done is false.
func (c *Change) editCopy(g, old state.Group) (done bool, err error) {
	if !kv.Has(c, table.Copy.Of(g.Number)) {
		return false, nil
	}
	if old.Number == 0 {
		return true, c.CheckOwnNumber(g.Number) // its home site has deleted it: the number isn't free here
	}
	c.storeCopy(g)
	if g.DispatchersAssign != old.DispatchersAssign && sameGroup(g, old) {
		return true, nil // the home site has nothing to decide
	}
	o, there := kv.Get[state.Overlay](c, state.OverlayKey(g.Number))
	home := old
	if there && o.State == state.EditPending {
		home = o.Home
	}
	o = state.Overlay{Group: g.Number, Request: c.Cmd.ID, Wanted: g, Home: home, State: state.EditPending, By: c.Cmd.By,
		At: c.At()}
	c.saveOverlay(o)
	c.sendEdit(o, false)
	return true, nil
}

// sendEdit sends an edit or its withdrawal to the home site. The op replaces an earlier one that still waits.
func (c *Change) sendEdit(o state.Overlay, withdrawn bool) {
	id := o.Request
	if withdrawn {
		id = c.OpID("withdraw " + GroupRef(o.Group))
	}
	c.Send(ledger.Letter{Op: op.Op{ID: id, Type: op.GroupRequested, Precedence: uint8(fusion.Immediate), By: o.By},
		About: "request " + GroupRef(o.Group), Stays: true},
		editOp{groupPayload(o.Wanted), groupPayload(o.Home), withdrawn}, []fusion.Site{o.Group.Site()})
}

// saveCopy stores the definition of another site's group that applies here.
func (c *Change) saveCopy(g state.Group) { c.storeCopy(c.keepLocalFields(g)) }

// keepLocalFields completes a definition from another site with the fields that each site sets itself.
func (c *Change) keepLocalFields(g state.Group) state.Group {
	old, _ := kv.Get[state.Group](c, table.Group.Of(g.Number))
	g.DispatchersAssign, g.Alert = old.DispatchersAssign, old.Alert
	return g
}

func (c *Change) storeCopy(g state.Group) {
	g.Revision = c.NextSeq()
	c.Save(table.Group.Of(g.Number), g)
	c.Emit("group", g.Number.String(), g)
}

func (c *Change) saveOverlay(o state.Overlay) {
	c.Save(state.OverlayKey(o.Group), o)
	c.Emit("overlay", o.Group.String(), o)
}

// defineCopy applies the home site's definition of a group. A pending edit still applies here, unless the
// home site has changed the group.
func (c *Change) defineCopy(g state.Group) {
	o, there := kv.Get[state.Overlay](c, state.OverlayKey(g.Number))
	if !there || o.State != state.EditPending {
		if there {
			o.Home = g
			c.Save(state.OverlayKey(g.Number), o)
		}
		c.saveCopy(g)
		return
	}
	if sameGroup(g, o.Home) {
		return
	}
	o.Home, o.Overtaken = g, true
	c.saveOverlay(o)
	c.saveCopy(g)
}

// takeRequest stores another site's edit of one of our groups, in place of that site's earlier request.
func (c *Change) takeRequest(x editOp, o *op.Op, _ uint64) error {
	g, seen := groupFields(x.Wanted), groupFields(x.Seen)
	self := c.Self()
	shared := slices.Contains(c.Sharers(g.Number), o.Origin)
	if g.Number.Site() != self.Number || !shared {
		return fusion.E(fusion.NotAllowed, "not_shared", "group %s is not shared with site %d", g.Number, o.Origin)
	}
	for _, x := range []state.Group{g, seen} {
		if err := checkGroup(x, 0); err != nil {
			return err
		}
	}
	r, there := kv.Get[state.GroupRequest](c, requestKey(g.Number, o.Origin))
	haveLater := there && (r.HLC > o.HLC || (r.HLC == o.HLC && r.ID.String() >= o.ID.String()))
	if haveLater {
		return nil
	}
	r = state.GroupRequest{ID: o.ID, Site: o.Origin, Group: g.Number, Wanted: g, Seen: seen, State: state.EditPending,
		By: c.Cmd.By, At: state.Millis(o.At), HLC: o.HLC}
	if x.Withdrawn {
		r.State = state.EditWithdrawn
	}
	c.saveRequest(r)
	return nil
}

func (c *Change) saveRequest(r state.GroupRequest) {
	c.Save(requestKey(r.Group, r.Site), r)
	c.Emit("request", r.Group.String()+"/"+state.SiteName(r.Site), r)
}

// answerRequest accepts or refuses a request. An accepted one becomes the group's definition at all its sites.
func (c *Change) answerRequest(a state.RequestAnswer) error {
	c.Target = a.Group.String() + "/" + state.SiteName(a.Site)
	if err := state.CheckLabel("note", a.Note); err != nil {
		return err
	}
	r, there := kv.Get[state.GroupRequest](c, requestKey(a.Group, a.Site))
	switch {
	case !there || (r.ID != a.ID && a.ID.IsZero()):
		return refuse.Missing("request_unknown", "site %d asks for no change of group %s", a.Site, a.Group)
	case r.ID != a.ID:
		return refuse.Conflict("request_changed", "site %d asks for something else by now", a.Site)
	case r.State != state.EditPending:
		return refuse.Conflict("request_answered", "the request is %s", r.State)
	}
	r.State, r.Note, r.Answered, r.AnswerAt = state.EditRefused, a.Note, c.Cmd.By, c.At()
	if a.Accept {
		r.State = state.EditAccepted
		if err := c.adoptEdit(c.keepLocalFields(r.Wanted)); err != nil {
			return err
		}
	}
	c.saveRequest(r)
	about := "answer " + GroupRef(r.Group)
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(about), Type: op.RequestAnswered, Precedence: uint8(fusion.Immediate),
		By: c.Cmd.By}, About: about, Stays: true},
		answerOp{Request: r.ID, Group: r.Group, Accepted: a.Accept, Note: a.Note}, []fusion.Site{r.Site})
	return nil
}

func (c *Change) adoptEdit(g state.Group) error {
	if !kv.Has(c, table.Group.Of(g.Number)) {
		return refuse.Missing("group_unknown", "no group %s", g.Number)
	}
	if err := checkGroup(g, c.At()); err != nil {
		return err
	}
	g.Revision = c.NextSeq()
	c.Save(table.Group.Of(g.Number), g)
	c.TellGroup(g)
	c.Emit("group", g.Number.String(), g)
	return nil
}

// takeAnswer ends an overlay. From now on the home site's definition applies; until that arrives, an accepted
// edit stays in place.
func (c *Change) takeAnswer(x answerOp, o *op.Op, _ uint64) error {
	if x.Group.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not define number %s", o.Origin, x.Group)
	}
	if err := state.CheckLabel("note", x.Note); err != nil {
		return err
	}
	e, there := kv.Get[state.Overlay](c, state.OverlayKey(x.Group))
	if !there || e.Request != x.Request || e.State != state.EditPending {
		return nil // it was edited again, or withdrawn
	}
	e.State, e.Note, e.Answered, e.AnswerAt = state.EditRefused, x.Note, c.Cmd.By, state.Millis(o.At)
	if x.Accepted {
		e.State = state.EditAccepted
	}
	c.saveOverlay(e)
	if x.Accepted && !e.Overtaken {
		return nil
	}
	current, there := kv.Get[state.Group](c, table.Group.Of(x.Group))
	if !there || sameGroup(current, e.Home) {
		return nil
	}
	c.saveCopy(e.Home)
	return nil
}

// endOverlay withdraws an edit that the home site hasn't answered yet, or removes the record of an answered one.
func (c *Change) endOverlay(x state.OverlayEnd) error {
	c.Target = x.Group.String()
	o, there := kv.Get[state.Overlay](c, state.OverlayKey(x.Group))
	if !there {
		return refuse.Missing("overlay_unknown", "group %s was not edited here", x.Group)
	}
	if o.State == state.EditPending {
		c.sendEdit(o, true)
		if !o.Overtaken {
			c.saveCopy(o.Home)
		}
	}
	c.dropOverlay(x.Group)
	return nil
}

func (c *Change) dropOverlay(group fusion.Number) {
	if !kv.Has(c, state.OverlayKey(group)) {
		return
	}
	c.Delete(state.OverlayKey(group))
	c.EmitDeleted("overlay", group.String())
}

// dropRequests deletes some sites' requests for a group. If sites is nil, it deletes those of all sites.
func (c *Change) dropRequests(group fusion.Number, sites []fusion.Site) {
	for _, r := range kv.List[state.GroupRequest](c, table.Edit.Named(table.EditRequestTag).Number(group)) {
		if sites == nil || slices.Contains(sites, r.Site) {
			c.Delete(requestKey(group, r.Site))
			c.EmitDeleted("request", group.String()+"/"+state.SiteName(r.Site))
		}
	}
}

func requestKey(group fusion.Number, s fusion.Site) kv.Key {
	return table.Edit.Named(table.EditRequestTag).Number(group).Site(s)
}

func groupPayload(g state.Group) state.GroupOp {
	return state.GroupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence,
		TalkLimit: g.TalkLimit, Ends: g.Ends, Open: g.Open}
}

func groupFields(x state.GroupOp) state.Group {
	return state.Group{Number: x.Number, Name: x.Name, Kind: x.Kind, Priority: x.Priority, Precedence: x.Precedence,
		TalkLimit: x.TalkLimit, Ends: x.Ends, Open: x.Open}
}

// sameGroup reports whether two definitions are equal, except for what each site sets itself.
func sameGroup(a, b state.Group) bool {
	a.Revision, b.Revision = 0, 0
	a.DispatchersAssign, a.Alert = b.DispatchersAssign, b.Alert
	return a == b
}
