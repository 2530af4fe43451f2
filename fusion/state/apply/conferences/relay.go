package conferences

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends and applies the ops of a shared conference: its opening, each action, and who attends. Each site
// thus has all of it, and can continue alone when a link fails. See "Conferences" in fusion/state/DESIGN.md.

type conferenceOp struct {
	Group  fusion.Number   `cbor:"1,keyasint"`
	Name   string          `cbor:"2,keyasint"`
	Opener fusion.Number   `cbor:"3,keyasint,omitempty"`
	Line   []fusion.Number `cbor:"4,keyasint,omitempty"`
	Called []fusion.Number `cbor:"5,keyasint,omitempty"`
}

type actOp struct {
	Conference fusion.ID       `cbor:"1,keyasint"`
	Act        state.Act       `cbor:"2,keyasint"`
	On         bool            `cbor:"3,keyasint,omitempty"`
	Who        string          `cbor:"4,keyasint,omitempty"`
	Units      []fusion.Number `cbor:"5,keyasint,omitempty"`
	Source     fusion.ID       `cbor:"6,keyasint"`
	Text       string          `cbor:"7,keyasint,omitempty"`
	Names      []string        `cbor:"8,keyasint,omitempty"`
}

type attendOp struct {
	Conference fusion.ID    `cbor:"1,keyasint"`
	People     []presenceOp `cbor:"2,keyasint"`
}

type presenceOp struct {
	Unit   fusion.Number `cbor:"1,keyasint,omitempty"`
	Name   string        `cbor:"2,keyasint"`
	Via    string        `cbor:"3,keyasint,omitempty"`
	Gone   bool          `cbor:"4,keyasint,omitempty"`
	Talked int           `cbor:"5,keyasint,omitempty"`
}

func conferenceRef(id fusion.ID) string { return "conference " + id.String() }

// tellConference sends an op about a conference to the other sites that share its group.
func tellConference(c *apply.Change, x state.Conference, t op.Type, payload any) {
	sites := c.Sharers(x.Group)
	if len(sites) == 0 {
		return
	}
	// The opening op is never given up (Stays), even if the store is full, since all later ops wait for it.
	c.Send(ledger.Letter{Op: op.Op{ID: c.Cmd.ID, Type: t, Precedence: uint8(fusion.Immediate), By: c.Cmd.By},
		Stays: t == op.ConferenceOpened}, payload, sites)
}

// takeConference opens another site's conference here. It waits for the conference's group, which belongs to
// that site.
func takeConference(c *apply.Change, x conferenceOp, o *op.Op, _ uint64) error {
	if x.Group.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d opens no conference in %s", o.Origin, x.Group)
	}
	if !kv.Has(c, table.Group.Of(x.Group)) {
		return state.ErrWaits{Ref: apply.GroupRef(x.Group)}
	}
	if err := state.CheckName("conference's name", x.Name); err != nil {
		return err
	}
	if len(x.Line) > maxChairCandidates || len(x.Called) > state.MaxAttendees {
		return refuse.Bad("bad_conference", "too many people")
	}
	if kv.Has(c, table.ConferenceOf.Of(x.Group)) {
		return refuse.Conflict("conference_there", "group %s has its conference already", x.Group)
	}
	if err := admitConference(c); err != nil {
		return err
	}
	at := c.OpTime(o)
	conf := state.Conference{ID: o.ID, Group: x.Group, Name: x.Name, By: state.ForeignName(o.By, o.Origin),
		Opener: x.Opener, Start: at, Line: x.Line,
		LineAt: at, Sources: []fusion.ID{}}
	if conf.Line == nil {
		conf.Line = []fusion.Number{}
	}
	beginConference(c, conf)
	return callPeople(c, conf, x.Called, actOrigin{at: at, remote: true})
}

// sharedConference returns the conference that another site's op is about. It may have ended here already,
// since the other site's earlier decisions still belong in the minutes.
func sharedConference(c *apply.Change, id fusion.ID, o *op.Op) (state.Conference, error) {
	x, there := kv.Get[state.Conference](c, table.Conference.OfID(id))
	if !there {
		return x, state.ErrWaits{Ref: conferenceRef(id)}
	}
	if !c.SharedWith(x.Group, o.Origin) {
		return x, fusion.E(fusion.NotAllowed, "not_shared", "site %d does not hold conference %s", o.Origin, id)
	}
	return x, nil
}

// takeAct applies another site's action. After the end, only lines for the minutes are still accepted.
func takeAct(c *apply.Change, a actOp, o *op.Op, _ uint64) error {
	x, err := sharedConference(c, a.Conference, o)
	switch {
	// ActAway is ignored: each site judges for itself which sites it can reach.
	case err != nil || a.Act == state.ActAway:
		return err
	case a.Act == actGoOn:
		return reopen(c, x, o)
	case x.End != 0 && a.Act != state.ActDecide && a.Act != state.ActNote:
		return nil
	case a.Act == state.ActEnd:
		if !endCounts(c, x, o) {
			return nil
		}
	}
	at := c.OpTime(o)
	return act(c, x, state.ConferenceActing{Conference: a.Conference, Act: a.Act, On: a.On, Who: a.Who, Units: a.Units,
		Names:  a.Names,
		Source: a.Source, Text: a.Text}, actOrigin{at: at, remote: true})
}

func takeAttendance(c *apply.Change, a attendOp, o *op.Op, _ uint64) error {
	x, err := sharedConference(c, a.Conference, o)
	if err != nil {
		return err
	}
	if len(a.People) > state.MaxPresences {
		return refuse.Bad("bad_attendance", "at most %d people at once", state.MaxPresences)
	}
	at := c.OpTime(o)
	for _, p := range a.People {
		if err := attend(c, x, sighting{site: o.Origin, at: at}, state.Presence(p)); err != nil {
			return err
		}
	}
	if x.End != 0 {
		return nil
	}
	updateChair(c, x, false)
	return nil
}
