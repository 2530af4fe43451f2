package apply

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// EnrolmentSubject declares which sites of a shared group know each other. Each site tells the group's home site which
// of the others it has enrolled. The home site answers with the names of the rest, so that they can be shown.
func EnrolmentSubject() Subject {
	return Subject{
		Ops: Ops{
			op.SharersEnrolled: OnOp[state.EnrolmentOp]{Thin: op.Later, FromSite: (*Change).takeEnrolment},
			op.SharersNamed:    OnOp[siteNamesOp]{Thin: op.Later, FromSite: (*Change).takeSiteNames},
		},
		Again: Resenders{
			enrolmentRef: (*Change).enrolmentAgain,
			siteNamesRef: (*Change).siteNamesAgain,
		},
	}
}

// siteNamesOp names sites that the receiver hasn't enrolled.
type siteNamesOp struct {
	Sites []siteNameOp `cbor:"1,keyasint"`
}

type siteNameOp struct {
	_    struct{} `cbor:",toarray"`
	Site fusion.Site
	Name string
}

const (
	enrolmentRef = "enrolment"
	siteNamesRef = "names"
)

func toldEnrolmentKey(home fusion.Site) kv.Key { return table.Edit.Named("t").Site(home) }

// TellEnrolments tells each home site of a shared group what has changed in its EnrolmentOp.
func (c *Change) TellEnrolments() {
	if c.IsTerminal() {
		return
	}
	self, others := c.Self().Number, make(map[fusion.Site][]fusion.Site)
	for _, x := range state.Sharings(c) {
		if home := x.Group.Site(); home != self {
			others[home] = append(others[home], state.Without(state.InDoubt(c, x), home)...)
		}
	}
	for _, home := range c.EnrolledPeers(slices.Collect(maps.Keys(others))) {
		sites := slices.Compact(slices.Sorted(slices.Values(others[home])))
		sites = sites[:min(len(sites), MaxPeers)]
		x := state.EnrolmentOp{Enrolled: c.EnrolledPeers(sites)}
		x.Missing = state.Without(sites, x.Enrolled...)
		old, _ := kv.Get[state.EnrolmentOp](c, toldEnrolmentKey(home))
		if !slices.Equal(old.Enrolled, x.Enrolled) || !slices.Equal(old.Missing, x.Missing) {
			c.Save(toldEnrolmentKey(home), x)
			c.sendEnrolment(x, home)
		}
	}
}

func (c *Change) sendEnrolment(x state.EnrolmentOp, home fusion.Site) {
	c.sendAboutSites(op.SharersEnrolled, enrolmentRef, x, home)
}

func (c *Change) sendAboutSites(t op.Type, about string, payload any, to fusion.Site) {
	o := op.Op{ID: c.OwnOpID(about, to), Type: t, Precedence: uint8(fusion.Priority)}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true}, payload, []fusion.Site{to})
}

func (c *Change) takeEnrolment(x state.EnrolmentOp, o *op.Op, seq uint64) error {
	if len(x.Enrolled)+len(x.Missing) > MaxPeers {
		return refuse.Bad("bad_payload", "an enrolment names at most %d sites", MaxPeers)
	}
	latest := state.HeardEnrolment{Op: x, From: state.Stamp{Incarnation: o.Incarnation, Revision: seq}}
	if old, there := kv.Get[state.HeardEnrolment](c, state.HeardEnrolmentKey(o.Origin)); there &&
		!old.From.Before(latest.From) {
		return nil
	}
	c.Save(state.HeardEnrolmentKey(o.Origin), latest)
	c.sendSiteNames(latest, o.Origin)
	return nil
}

// sendSiteNames names the missing sites that share one of our groups with the asking site, and no others.
func (c *Change) sendSiteNames(asked state.HeardEnrolment, to fusion.Site) {
	self, sharers := c.Self().Number, make(map[fusion.Site]bool)
	for _, x := range state.Sharings(c) {
		if x.Group.Site() == self && slices.Contains(x.Sites, to) {
			for _, s := range x.Sites {
				sharers[s] = true
			}
		}
	}
	var names siteNamesOp
	for _, s := range asked.Op.Missing {
		if sharers[s] {
			names.Sites = append(names.Sites, siteNameOp{Site: s, Name: c.PeerOf(s).Name})
		}
	}
	if len(names.Sites) > 0 {
		c.sendAboutSites(op.SharersNamed, siteNamesRef, names, to)
	}
}

// takeSiteNames keeps only the names that we have asked this site for.
func (c *Change) takeSiteNames(x siteNamesOp, o *op.Op, _ uint64) error {
	asked, _ := kv.Get[state.EnrolmentOp](c, toldEnrolmentKey(o.Origin))
	for _, s := range x.Sites {
		if err := state.CheckName("site's name", s.Name); err != nil {
			return err
		}
		if slices.Contains(asked.Missing, s.Site) {
			c.Save(state.ReportedNameKey(s.Site), s.Name)
		}
	}
	return nil
}

func (c *Change) enrolmentAgain(dest fusion.Site, _ string) {
	IfExists(c, toldEnrolmentKey(dest), func(x state.EnrolmentOp) { c.sendEnrolment(x, dest) })
}

func (c *Change) siteNamesAgain(dest fusion.Site, _ string) {
	IfExists(c, state.HeardEnrolmentKey(dest), func(x state.HeardEnrolment) { c.sendSiteNames(x, dest) })
}
