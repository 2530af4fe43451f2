package matters

import (
	"cmp"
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

// An alert's own op says who took it first, and that it has ended. This op tells the sites above and below what that
// can't: the same of a plea, a change of hands, the result, and that the caller is safe.

type toldOp struct {
	Parts   []fusion.ID `cbor:"1,keyasint"` // the alerts and pleas that it is about
	TakenBy string      `cbor:"2,keyasint,omitempty"`
	EndedBy string      `cbor:"3,keyasint,omitempty"`
	Result  string      `cbor:"4,keyasint,omitempty"`
	Safe    bool        `cbor:"5,keyasint,omitempty"`
}

// toldOf returns what this site has done about a matter, or false if the alerts' ops say it all.
func toldOf(m matter.Matter) (x toldOp, isNews bool) {
	x.Safe = m.Safe != 0
	if matter.IsLocal(m.TakenBy) {
		x.TakenBy = m.TakenBy
	}
	for _, r := range m.Results {
		if matter.IsLocal(r.By) {
			x.EndedBy, x.Result = r.By, r.Text
		}
	}
	hasPlea, isPassedOn := false, x.TakenBy != ""
	for _, p := range m.Parts {
		isPlea := p.Kind == matter.Plea && p.Object == matter.MessageObject && !p.Unread
		if isPlea || (p.Object == matter.AlertObject && p.Kind.RisksLife()) {
			x.Parts, hasPlea, isPassedOn = append(x.Parts, p.ID), hasPlea || isPlea, isPassedOn && p.TakenBy != x.TakenBy
		}
	}
	return x, len(x.Parts) > 0 && (x.Safe || x.Result != "" || isPassedOn || (hasPlea && x.TakenBy+x.EndedBy != ""))
}

func tellOtherSites(c *apply.Change, change matter.Change) {
	before, _ := toldOf(change.Before)
	x, isNews := toldOf(change.After)
	if !isNews || !matter.IsLocal(c.Cmd.By) || string(c.Encode(before)) == string(c.Encode(x)) {
		return
	}
	if change.After.State != matter.Ended { // one alert of several has ended
		x.EndedBy, x.Result = "", ""
	}
	about := "matter " + change.After.ID.String()
	for _, to := range sitesConcerned(c, x.Parts) {
		o := op.Op{ID: c.OwnOpID(about, to), Type: op.MatterTold, Precedence: uint8(fusion.Routine), // it follows its plea
			Exercise: change.After.Exercise}
		c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, x, []fusion.Site{to})
	}
}

// sitesConcerned lists the sites above and below that have one of some alerts and messages.
func sitesConcerned(c *apply.Change, parts []fusion.ID) (sites []fusion.Site) {
	self := c.Self().Number
	above := state.SitesAbove(c, self)
	for _, id := range parts {
		a, _ := kv.Get[state.Alert](c, table.Alert.OfID(id))
		m, _ := kv.Get[state.Message](c, table.Message.OfID(id))
		sites = append(sites, cmp.Or(a.Unit, m.From).Site())
		for _, s := range above {
			if _, sent := apply.CarriageOf(c, id, s); sent || a.CallsInvolve(s) || c.SharedWith(a.Group, s) {
				sites = append(sites, s)
			}
		}
	}
	slices.Sort(sites)
	return slices.DeleteFunc(slices.Compact(sites), func(s fusion.Site) bool {
		inLine := slices.Contains(above, s) || isBelow(c, s, self)
		return s == self || !inLine || !c.PeerOf(s).Enrolled() || apply.MayRun04(c, s)
	})
}

func isBelow(r kv.Source, s, other fusion.Site) bool {
	return slices.Contains(state.SitesAbove(r, s), other)
}

// takeTold believes a site about its own people, and about those of the sites below it.
func takeTold(c *apply.Change, x toldOp, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	err := cmp.Or(state.CheckLabel("name", x.TakenBy), state.CheckLabel("name", x.EndedBy), state.CheckText(x.Result))
	if err != nil || len(x.Parts) > matter.MaxParts {
		return cmp.Or(err, refuse.Bad("bad_payload", "a matter has at most %d parts", matter.MaxParts))
	}
	foreign := func(user string) string {
		if user == "" {
			return ""
		}
		return state.ForeignName(user, o.Origin)
	}
	told := matter.Told{TakenBy: foreign(x.TakenBy), Safe: x.Safe,
		Result: matter.Result{By: foreign(x.EndedBy), At: c.At(), Text: x.Result}}
	mayTell := func(p matter.Part) bool { return p.Unit.Site() == o.Origin || isBelow(c, p.Unit.Site(), o.Origin) }
	b := bookOf(c)
	for _, id := range x.Parts {
		b.Hear(id, told, mayTell)
	}
	closeBook(c, b)
	return nil
}
