package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// groupEditSubject declares edits of another site's groups.
func groupEditSubject() subject {
	return subject{
		commands: commands{
			command.EditAnswer: onCommand[RequestAnswer]{run: (*change).answerRequest, audit: "group.answer"},
			command.EditEnd:    onCommand[OverlayEnd]{run: (*change).endOverlay, audit: "group.withdraw"},
		},
		events: events{
			"overlay": eventOf[Overlay],
			"request": eventOf[GroupRequest],
		},
		ops: ops{
			op.GroupRequested:  onOp[editOp]{thin: op.State, fromSite: (*change).takeRequest},
			op.RequestAnswered: onOp[answerOp]{thin: op.State, fromSite: (*change).takeAnswer},
		},
	}
}

// EditState is the state of an edit of another site's group.
type EditState string

// The states of an edit.
const (
	EditPending   EditState = "pending"   // 待所属站点确认
	EditAccepted  EditState = "accepted"  // the home site has adopted it
	EditRefused   EditState = "refused"   // the home site's definition applies again
	EditWithdrawn EditState = "withdrawn" // the site that made the edit has withdrawn it
)

// Overlay is an edit that was made here of another site's group (本地修改). It applies here until the home site
// answers or changes the group itself. After such a change the home site's definition applies, and the edit
// remains a request.
type Overlay struct {
	Group   fusion.Number `json:"group"`   // the group's number
	Request fusion.ID     `json:"request"` // the ID of the request to the home site
	Wanted  Group         `json:"wanted"`  // the group as it was edited here
	Home    Group         `json:"home"`    // the home site's definition
	State   EditState     `json:"state"`   // what has become of the request
	// Overtaken: the home site has changed the group since, and its definition applies.
	Overtaken bool   `json:"overtaken,omitempty"`
	By        string `json:"by"`                  // the user who edited it
	At        Millis `json:"at"`                  // when it was edited
	Note      string `json:"note,omitempty"`      // from the user who answered
	Answered  string `json:"answered,omitempty"`  // the user who answered
	AnswerAt  Millis `json:"answer_at,omitempty"` // when it was answered
}

// GroupRequest is another site's edit of one of our groups, which waits for an answer.
type GroupRequest struct {
	ID       fusion.ID     `json:"id"`
	Site     fusion.Site   `json:"site"`                // the site that asks
	Group    fusion.Number `json:"group"`               // the group's number
	Wanted   Group         `json:"wanted"`              // the group as that site wants it
	Seen     Group         `json:"seen"`                // the definition that was edited
	State    EditState     `json:"state"`               // what has become of the request
	By       string        `json:"by"`                  // the user who edited it
	At       Millis        `json:"at"`                  // when it was edited
	HLC      uint64        `json:"hlc"`                 // its stamp by the hybrid logical clock
	Note     string        `json:"note,omitempty"`      // from the user who answered
	Answered string        `json:"answered,omitempty"`  // the user who answered
	AnswerAt Millis        `json:"answer_at,omitempty"` // when it was answered
}

// RequestAnswer is the home site's answer to a request.
type RequestAnswer struct {
	Site   fusion.Site   `json:"site"`
	Group  fusion.Number `json:"group"`
	ID     fusion.ID     `json:"id"` // the request that the dispatcher saw
	Accept bool          `json:"accept"`
	Note   string        `json:"note,omitempty"`
}

// OverlayEnd withdraws an edit, or removes one that was answered.
type OverlayEnd struct {
	Group fusion.Number `json:"group"`
}

type editOp struct {
	Wanted    groupOp `cbor:"1,keyasint"`
	Seen      groupOp `cbor:"2,keyasint"`
	Withdrawn bool    `cbor:"3,keyasint,omitempty"`
}

type answerOp struct {
	Request  fusion.ID     `cbor:"1,keyasint"`
	Group    fusion.Number `cbor:"2,keyasint"`
	Accepted bool          `cbor:"3,keyasint,omitempty"`
	Note     string        `cbor:"4,keyasint,omitempty"`
}

func overlayKey(group fusion.Number) kv.Key { return tEdit.Named(overlayTag).Number(group) }
func requestKey(group fusion.Number, s fusion.Site) kv.Key {
	return tEdit.Named(editRequestTag).Number(group).Site(s)
}

func groupPayload(g Group) groupOp {
	return groupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence, TalkLimit: g.TalkLimit,
		Ends: g.Ends, Open: g.Open}
}

func groupFields(x groupOp) Group {
	return Group{Number: x.Number, Name: x.Name, Kind: x.Kind, Priority: x.Priority, Precedence: x.Precedence, TalkLimit: x.TalkLimit,
		Ends: x.Ends, Open: x.Open}
}

// sameGroup reports whether two definitions are equal, except for what each site sets itself.
func sameGroup(a, b Group) bool {
	a.Revision, b.Revision = 0, 0
	a.DispatchersAssign, a.Alert = b.DispatchersAssign, b.Alert
	return a == b
}

// editCopy turns a change of another site's group into an overlay, and asks the home site for it. If the
// group is our own, it does nothing and done is false.
func (c *change) editCopy(g, old Group) (done bool, err error) {
	if !kv.Has(c, tCopy.Of(g.Number)) {
		return false, nil
	}
	if old.Number == 0 {
		return true, c.checkOwnNumber(g.Number) // its home site has deleted it: the number isn't free here
	}
	c.storeCopy(g)
	if g.DispatchersAssign != old.DispatchersAssign && sameGroup(g, old) {
		return true, nil // the home site has nothing to decide
	}
	o, there := kv.Get[Overlay](c, overlayKey(g.Number))
	home := old
	if there && o.State == EditPending {
		home = o.Home
	}
	o = Overlay{Group: g.Number, Request: c.cmd.ID, Wanted: g, Home: home, State: EditPending, By: c.cmd.By, At: c.at()}
	c.saveOverlay(o)
	c.sendEdit(o, false)
	return true, nil
}

// sendEdit sends an edit or its withdrawal to the home site. A later one replaces an earlier one.
func (c *change) sendEdit(o Overlay, withdrawn bool) {
	id := o.Request
	if withdrawn {
		id = c.opID("withdraw " + groupRef(o.Group))
	}
	c.send(ledger.Letter{Op: op.Op{ID: id, Type: op.GroupRequested, Precedence: uint8(fusion.Immediate), By: o.By},
		About: "request " + groupRef(o.Group), Stays: true},
		editOp{groupPayload(o.Wanted), groupPayload(o.Home), withdrawn}, []fusion.Site{o.Group.Site()})
}

// saveCopy stores the definition of another site's group that applies here.
func (c *change) saveCopy(g Group) { c.storeCopy(c.keepAssignment(g)) }

func (c *change) storeCopy(g Group) {
	g.Revision = c.nextSeq()
	c.Save(tGroup.Of(g.Number), g)
	c.emit("group", g.Number.String(), g)
}

func (c *change) saveOverlay(o Overlay) {
	c.Save(overlayKey(o.Group), o)
	c.emit("overlay", o.Group.String(), o)
}

// defineCopy applies the home site's definition of a group. A pending edit still applies here, unless the
// home site has changed the group.
func (c *change) defineCopy(g Group) {
	o, there := kv.Get[Overlay](c, overlayKey(g.Number))
	if !there || o.State != EditPending {
		if there {
			o.Home = g
			c.Save(overlayKey(g.Number), o)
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

// takeRequest stores another site's edit of one of our groups. A site's latest request for a group replaces
// earlier ones.
func (c *change) takeRequest(x editOp, o *op.Op, _ uint64) error {
	g, seen := groupFields(x.Wanted), groupFields(x.Seen)
	self := c.self()
	shared := slices.Contains(c.sharers(g.Number), o.Origin)
	if g.Number.Site() != self.Number || !shared {
		return fusion.E(fusion.NotAllowed, "not_shared", "group %s is not shared with site %d", g.Number, o.Origin)
	}
	for _, x := range []Group{g, seen} {
		if err := checkGroup(x, 0); err != nil {
			return err
		}
	}
	r, there := kv.Get[GroupRequest](c, requestKey(g.Number, o.Origin))
	haveLater := there && (r.HLC > o.HLC || (r.HLC == o.HLC && r.ID.String() >= o.ID.String()))
	if haveLater {
		return nil
	}
	r = GroupRequest{ID: o.ID, Site: o.Origin, Group: g.Number, Wanted: g, Seen: seen, State: EditPending, By: c.cmd.By, At: Millis(o.At), HLC: o.HLC}
	if x.Withdrawn {
		r.State = EditWithdrawn
	}
	c.saveRequest(r)
	return nil
}

func (c *change) saveRequest(r GroupRequest) {
	c.Save(requestKey(r.Group, r.Site), r)
	c.emit("request", r.Group.String()+"/"+siteName(r.Site), r)
}

// answerRequest answers a request. If it is accepted, it becomes the group's definition at all sites that
// share it.
func (c *change) answerRequest(a RequestAnswer) error {
	c.target = a.Group.String() + "/" + siteName(a.Site)
	if err := checkLabel("note", a.Note); err != nil {
		return err
	}
	r, there := kv.Get[GroupRequest](c, requestKey(a.Group, a.Site))
	switch {
	case !there || (r.ID != a.ID && a.ID.IsZero()):
		return missing("request_unknown", "site %d asks for no change of group %s", a.Site, a.Group)
	case r.ID != a.ID:
		return conflict("request_changed", "site %d asks for something else by now", a.Site)
	case r.State != EditPending:
		return conflict("request_answered", "the request is %s", r.State)
	}
	r.State, r.Note, r.Answered, r.AnswerAt = EditRefused, a.Note, c.cmd.By, c.at()
	if a.Accept {
		r.State = EditAccepted
		if err := c.adoptEdit(c.keepAssignment(r.Wanted)); err != nil {
			return err
		}
	}
	c.saveRequest(r)
	about := "answer " + groupRef(r.Group)
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(about), Type: op.RequestAnswered, Precedence: uint8(fusion.Immediate), By: c.cmd.By}, About: about, Stays: true},
		answerOp{Request: r.ID, Group: r.Group, Accepted: a.Accept, Note: a.Note}, []fusion.Site{r.Site})
	return nil
}

// adoptEdit adopts a requested definition for one of our groups.
func (c *change) adoptEdit(g Group) error {
	if !kv.Has(c, tGroup.Of(g.Number)) {
		return missing("group_unknown", "no group %s", g.Number)
	}
	if err := checkGroup(g, c.at()); err != nil {
		return err
	}
	g.Revision = c.nextSeq()
	c.Save(tGroup.Of(g.Number), g)
	c.tellGroup(g)
	c.emit("group", g.Number.String(), g)
	return nil
}

// takeAnswer ends an overlay. From now on the home site's definition applies; until that arrives, an accepted
// edit stays in place.
func (c *change) takeAnswer(x answerOp, o *op.Op, _ uint64) error {
	if x.Group.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not define number %s", o.Origin, x.Group)
	}
	if err := checkLabel("note", x.Note); err != nil {
		return err
	}
	e, there := kv.Get[Overlay](c, overlayKey(x.Group))
	if !there || e.Request != x.Request || e.State != EditPending {
		return nil // it was edited again, or withdrawn
	}
	e.State, e.Note, e.Answered, e.AnswerAt = EditRefused, x.Note, c.cmd.By, Millis(o.At)
	if x.Accepted {
		e.State = EditAccepted
	}
	c.saveOverlay(e)
	if x.Accepted && !e.Overtaken {
		return nil
	}
	current, there := kv.Get[Group](c, tGroup.Of(x.Group))
	if !there || sameGroup(current, e.Home) {
		return nil
	}
	c.saveCopy(e.Home)
	return nil
}

// endOverlay withdraws an edit that has no answer yet, or removes one that has.
func (c *change) endOverlay(x OverlayEnd) error {
	c.target = x.Group.String()
	o, there := kv.Get[Overlay](c, overlayKey(x.Group))
	if !there {
		return missing("overlay_unknown", "group %s was not edited here", x.Group)
	}
	if o.State == EditPending {
		c.sendEdit(o, true)
		if !o.Overtaken {
			c.saveCopy(o.Home)
		}
	}
	c.dropOverlay(x.Group)
	return nil
}

func (c *change) dropOverlay(group fusion.Number) {
	if !kv.Has(c, overlayKey(group)) {
		return
	}
	c.Delete(overlayKey(group))
	c.emitDeleted("overlay", group.String())
}

// dropRequests deletes some sites' requests for a group. If sites is nil, it deletes those of all sites.
func (c *change) dropRequests(group fusion.Number, sites []fusion.Site) {
	for _, r := range kv.List[GroupRequest](c, tEdit.Named(editRequestTag).Number(group)) {
		if sites == nil || slices.Contains(sites, r.Site) {
			c.Delete(requestKey(group, r.Site))
			c.emitDeleted("request", group.String()+"/"+siteName(r.Site))
		}
	}
}

// Sharings lists all shared groups, ours and other sites', with the other sites that share each.
func (v *View) Sharings() ([]GroupSharing, error) { return kv.Ask(v.r, sharings) }

// Overlays lists the edits of other sites' groups that were made here.
func (v *View) Overlays() ([]Overlay, error) { return all[Overlay](v, tEdit.Named(overlayTag)) }

// Overlay returns the edit of a group.
func (v *View) Overlay(group fusion.Number) (Overlay, error) {
	return one[Overlay](v, overlayKey(group), "overlay_unknown", "overlay")
}

// GroupRequests lists other sites' requests, including answered ones: the latest of each site for each group.
func (v *View) GroupRequests() ([]GroupRequest, error) {
	return all[GroupRequest](v, tEdit.Named(editRequestTag))
}
