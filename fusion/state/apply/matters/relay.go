package matters

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Each site has its own matter. An alert's op tells other sites who took the alert first, and that it has ended. A
// toldOp tells the sites above and below the rest: the taker's name, who took or ended a plea, that a matter was passed
// on, its result, and that the caller is safe.

type toldOp struct {
	Parts   []fusion.ID `cbor:"1,keyasint"` // the alerts and pleas that it is about
	TakenBy string      `cbor:"2,keyasint,omitempty"`
	EndedBy string      `cbor:"3,keyasint,omitempty"`
	Result  string      `cbor:"4,keyasint,omitempty"`
	Safe    bool        `cbor:"5,keyasint,omitempty"`

	Passed state.Millis `cbor:"6,keyasint,omitempty"` // as in matter.Told
	Unread []fusion.ID  `cbor:"7,keyasint,omitempty"` // pleas that nobody has read; only Safe applies to them
	Awaits []fusion.ID  `cbor:"8,keyasint,omitempty"` // alerts that this op may overtake, and must then wait for

	TakerName string `cbor:"9,keyasint,omitempty"`
	EnderName string `cbor:"10,keyasint,omitempty"`
	// Report replaces Parts if the op says who handles the incident of a signed report: see handling.go.
	Report *fusion.ID `cbor:"11,keyasint,omitempty"`
}

// names returns the users' names by the log-ins that they have at the receiving site.
func (x toldOp) names(from fusion.Site) map[string]string {
	names := map[string]string{}
	for _, user := range [][2]string{{x.TakenBy, x.TakerName}, {x.EndedBy, x.EnderName}} {
		if login, name := user[0], user[1]; login != "" && name != "" {
			names[state.ForeignName(login, from)] = name
		}
	}
	return names
}

// toldOf returns what this site has done about a matter, apart from ending it, or false if the alerts' ops say it all.
func toldOf(m matter.Matter) (x toldOp, isNews bool) {
	x.Safe = m.Safe != 0
	if matter.IsLocal(m.TakenBy) {
		x.TakenBy = m.TakenBy
		if m.Passed {
			x.Passed = m.TakenAt
		}
	}
	for _, p := range m.Parts {
		if isReadPlea(p) || (p.Object == matter.AlertObject && p.Kind.RisksLife()) {
			x.Parts = append(x.Parts, p.ID)
		} else if x.Safe && p.Kind == matter.Plea {
			x.Unread = append(x.Unread, p.ID)
		}
	}
	return x, len(x.Unread) > 0 || (len(x.Parts) > 0 && (x.Safe || x.TakenBy != ""))
}

func isReadPlea(p matter.Part) bool {
	return p.Kind == matter.Plea && p.Object == matter.MessageObject && !p.Unread
}

func hasReadPlea(m matter.Matter) bool { return slices.ContainsFunc(m.Parts, isReadPlea) }

func tellOtherSites(c *apply.Change, change matter.Change) {
	m := change.After
	before, wasNews := toldOf(change.Before) // the earlier op may still wait for a link, and must then be replaced
	x, isNews := toldOf(m)
	differs := string(c.Encode(before)) != string(c.Encode(x)) || (x.Safe && carrierHasGrown(change))
	if (isNews || wasNews) && matter.IsLocal(c.Cmd.By) && differs {
		tell(c, m, "matter "+m.ID.String(), x)
	}
	// A result is told once the whole matter has ended. Each has its own op, so that none replaces another.
	for i, r := range m.Results {
		wasTold := change.Before.State == matter.Ended && slices.Contains(change.Before.Results, r)
		addsName := m.TakenBy != "" && r.By != m.TakenBy
		addsToAlertOps := r.Text != "" || hasReadPlea(m) || addsName
		if m.State == matter.Ended && matter.IsLocal(r.By) && !wasTold && addsToAlertOps {
			x.EndedBy, x.Result = r.By, r.Text
			tell(c, m, fmt.Sprint("matter ", m.ID, " result ", i), x)
		}
	}
}

// carrierHasGrown reports whether earlier words were added to one of our carriers. The sites above take them for a new
// call for help, so they must be told again that the caller is safe.
func carrierHasGrown(change matter.Change) bool {
	return slices.ContainsFunc(change.After.Parts, func(p matter.Part) bool {
		isOlder := func(old matter.Part) bool { return old.ID == p.ID && old.Version != p.Version }
		return p.IsOwnCarrier() && slices.ContainsFunc(change.Before.Parts, isOlder)
	})
}

func tell(c *apply.Change, m matter.Matter, about string, x toldOp) {
	for _, to := range sitesConcerned(c, slices.Concat(x.Parts, x.Unread)) {
		x.Awaits = slices.DeleteFunc(slices.Clone(x.Parts), func(id fusion.ID) bool {
			a, _ := kv.Get[state.Alert](c, table.Alert.OfID(id))
			return !a.CallsInvolve(to)
		})
		send(c, to, about, m.Exercise, x)
	}
}

// send adds the users' names, since another site knows only their log-ins.
func send(c *apply.Change, to fusion.Site, about, exercise string, x toldOp) {
	nameOf := func(user string) string { return fusion.Label(c.View().NameOfUser(user), state.MaxName) }
	x.TakerName, x.EnderName = nameOf(x.TakenBy), nameOf(x.EndedBy)
	o := op.Op{ID: c.OwnOpID(about, to), Type: op.MatterTold, Precedence: uint8(fusion.Routine), Exercise: exercise}
	c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, x, []fusion.Site{to})
}

func canBeTold(c *apply.Change, s fusion.Site) bool {
	return c.PeerOf(s).Enrolled() && !apply.MayRun04(c, s)
}

// sitesConcerned lists the sites above and below that have one of some alerts and messages.
func sitesConcerned(c *apply.Change, parts []fusion.ID) (sites []fusion.Site) {
	self := c.Self().Number
	above := state.SitesAbove(c, self)
	for _, id := range parts {
		a, _ := kv.Get[state.Alert](c, table.Alert.OfID(id))
		m, _ := kv.Get[state.Message](c, table.Message.OfID(id))
		sites = append(sites, cmp.Or(a.Unit, m.From).Site(), a.Township())
		// There is a carriage for each site that a message was sent to. Our own plea may have gone to sites below too.
		for _, k := range kv.Keys(c, table.Carriage.OfID(id), kv.NoLimit) {
			sites = append(sites, k.LastSite())
		}
		for _, s := range above {
			if _, sent := apply.CarriageOf(c, id, s); sent || a.CallsInvolve(s) || c.SharedWith(a.Group, s) {
				sites = append(sites, s)
			}
		}
	}
	slices.Sort(sites)
	return slices.DeleteFunc(slices.Compact(sites), func(s fusion.Site) bool {
		aboveOrBelow := slices.Contains(above, s) || isBelow(c, s, self)
		return s == 0 || s == self || !aboveOrBelow || !canBeTold(c, s)
	})
}

func isBelow(r kv.Source, s, other fusion.Site) bool {
	return slices.Contains(state.SitesAbove(r, s), other)
}

// fileNow files an alert, a plea or a report that may have come or changed in this same command, whose events are
// followed only at its end.
func fileNow(c *apply.Change, b *matter.Book, id fusion.ID) {
	if a, there := kv.Get[state.Alert](c, table.Alert.OfID(id)); there {
		b.Follow(state.Event{Type: "alert", Data: a})
	} else if m, there := kv.Get[state.Message](c, table.Message.OfID(id)); there {
		b.Follow(state.Event{Type: "message", Data: m})
	} else if r, there := kv.Get[state.Report](c, state.ReportKey(id)); there {
		b.Follow(state.Event{Type: "report", Data: r})
	}
}

// takeTold applies another site's toldOp. A site is believed only about its own people, those of the sites below it,
// and alerts that were passed down to it.
func takeTold(c *apply.Change, x toldOp, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	err := cmp.Or(state.CheckLabel("name", x.TakenBy), state.CheckLabel("name", x.EndedBy), state.CheckText(x.Result),
		state.CheckLabel("name", x.TakerName), state.CheckLabel("name", x.EnderName))
	if err != nil || len(x.Parts)+len(x.Unread) > matter.MaxParts {
		return cmp.Or(err, refuse.Bad("bad_payload", "a matter has at most %d parts", matter.MaxParts))
	}
	if x.Report != nil {
		return takeHandling(c, x, o)
	}
	for _, id := range x.Awaits {
		if !kv.Has(c, table.Alert.OfID(id)) {
			return state.ErrWaits{Ref: state.AlertRef(id)}
		}
	}
	foreign := func(user string) string {
		if user == "" {
			return ""
		}
		return state.ForeignName(user, o.Origin)
	}
	told := matter.Told{From: o.Origin, Stamp: o.HLC, TakenBy: foreign(x.TakenBy), Passed: x.Passed, Safe: x.Safe,
		Result: matter.Result{By: foreign(x.EndedBy), At: c.At(), Text: x.Result}, Names: x.names(o.Origin)}
	mayTell := func(p matter.Part) bool {
		a, _ := kv.Get[state.Alert](c, table.Alert.OfID(p.ID))
		return p.Unit.Site() == o.Origin || isBelow(c, p.Unit.Site(), o.Origin) || a.Township() == o.Origin
	}
	b := bookOf(c)
	for _, id := range slices.Concat(x.Parts, x.Unread) {
		fileNow(c, b, id)
	}
	for _, id := range x.Parts {
		b.Hear(id, told, mayTell)
	}
	for _, id := range x.Unread {
		b.Hear(id, matter.Told{From: o.Origin, Stamp: o.HLC, Safe: x.Safe}, mayTell)
	}
	for _, change := range closeBook(c, b) { // an alert's own op doesn't bring the result into our duty log
		isTold := func(r matter.Result) bool { return r.By == told.Result.By && r.Text == told.Result.Text }
		if !slices.ContainsFunc(change.Before.Results, isTold) && slices.ContainsFunc(change.After.Results, isTold) {
			logResult(c, change.After, told.Result)
		}
	}
	return nil
}
