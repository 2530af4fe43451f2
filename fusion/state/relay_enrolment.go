package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// enrolmentSubject declares which sites of a shared group know each other.
func enrolmentSubject() subject {
	return subject{
		ops: ops{
			op.SharersEnrolled: onOp[enrolmentOp]{thin: op.Later, fromSite: (*change).takeEnrolment},
			op.SharersNamed:    onOp[siteNamesOp]{thin: op.Later, fromSite: (*change).takeSiteNames},
		},
		again: resenders{
			enrolmentRef: (*change).enrolmentAgain,
			siteNamesRef: (*change).siteNamesAgain,
		},
	}
}

// Outside the tree, a site sends only to the sites that it has enrolled. So each site tells
// the home site which of the other sharing sites it reaches, and gets the names of the rest.

// enrolmentOp sorts the other sites that share the receiver's groups by whether the sender has enrolled them.
type enrolmentOp struct {
	Enrolled []fusion.Site `cbor:"1,keyasint,omitempty"`
	Missing  []fusion.Site `cbor:"2,keyasint,omitempty"`
}

// heardEnrolment is a site's latest enrolmentOp.
type heardEnrolment struct {
	Op   enrolmentOp `cbor:"1,keyasint"`
	From stamp       `cbor:"2,keyasint"`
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

func toldEnrolmentKey(home fusion.Site) kv.Key { return tEdit.Named("t").Site(home) }
func heardEnrolmentKey(s fusion.Site) kv.Key   { return tEdit.Named("h").Site(s) }
func reportedNameKey(s fusion.Site) kv.Key     { return tEdit.Named("n").Site(s) }

// tellEnrolments tells each home site of a shared group what has changed in its enrolmentOp.
func (c *change) tellEnrolments() {
	if c.isTerminal() {
		return
	}
	self, others := c.self().Number, make(map[fusion.Site][]fusion.Site)
	for _, x := range sharings(c) {
		if home := x.Group.Site(); home != self {
			others[home] = append(others[home], without(inDoubt(c, x), home)...)
		}
	}
	for _, home := range c.enrolledPeers(slices.Collect(maps.Keys(others))) {
		sites := slices.Compact(slices.Sorted(slices.Values(others[home])))
		sites = sites[:min(len(sites), maxPeers)]
		x := enrolmentOp{Enrolled: c.enrolledPeers(sites)}
		x.Missing = without(sites, x.Enrolled...)
		old, _ := kv.Get[enrolmentOp](c, toldEnrolmentKey(home))
		if !slices.Equal(old.Enrolled, x.Enrolled) || !slices.Equal(old.Missing, x.Missing) {
			c.Save(toldEnrolmentKey(home), x)
			c.sendEnrolment(x, home)
		}
	}
}

func (c *change) sendEnrolment(x enrolmentOp, home fusion.Site) {
	c.sendAboutSites(op.SharersEnrolled, enrolmentRef, x, home)
}

func (c *change) sendAboutSites(t op.Type, about string, payload any, to fusion.Site) {
	o := op.Op{ID: c.ownOpID(about, to), Type: t, Precedence: uint8(fusion.Priority)}
	c.send(ledger.Letter{Op: o, About: about, Stays: true}, payload, []fusion.Site{to})
}

func (c *change) takeEnrolment(x enrolmentOp, o *op.Op, seq uint64) error {
	if len(x.Enrolled)+len(x.Missing) > maxPeers {
		return bad("bad_payload", "an enrolment names at most %d sites", maxPeers)
	}
	latest := heardEnrolment{Op: x, From: stamp{Incarnation: o.Incarnation, Revision: seq}}
	if old, there := kv.Get[heardEnrolment](c, heardEnrolmentKey(o.Origin)); there && !old.From.before(latest.From) {
		return nil
	}
	c.Save(heardEnrolmentKey(o.Origin), latest)
	c.sendSiteNames(latest, o.Origin)
	return nil
}

// sendSiteNames names the missing sites that share one of our groups with the asking site, and no others.
func (c *change) sendSiteNames(asked heardEnrolment, to fusion.Site) {
	self, sharers := c.self().Number, make(map[fusion.Site]bool)
	for _, x := range sharings(c) {
		if x.Group.Site() == self && slices.Contains(x.Sites, to) {
			for _, s := range x.Sites {
				sharers[s] = true
			}
		}
	}
	var names siteNamesOp
	for _, s := range asked.Op.Missing {
		if sharers[s] {
			names.Sites = append(names.Sites, siteNameOp{Site: s, Name: c.peerOf(s).Name})
		}
	}
	if len(names.Sites) > 0 {
		c.sendAboutSites(op.SharersNamed, siteNamesRef, names, to)
	}
}

// takeSiteNames keeps only the names that we have asked this site for.
func (c *change) takeSiteNames(x siteNamesOp, o *op.Op, _ uint64) error {
	asked, _ := kv.Get[enrolmentOp](c, toldEnrolmentKey(o.Origin))
	for _, s := range x.Sites {
		if err := checkName("site's name", s.Name); err != nil {
			return err
		}
		if slices.Contains(asked.Missing, s.Site) {
			c.Save(reportedNameKey(s.Site), s.Name)
		}
	}
	return nil
}

// SiteName returns the name of another site, also of one that only shares a group with us. It is empty if the name
// isn't known.
func (v *View) SiteName(s fusion.Site) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		if p, there := kv.Get[Peer](r, tPeer.OfSite(s)); there {
			return p.Name
		}
		name, _ := kv.Get[string](r, reportedNameKey(s))
		if name = cmp.Or(entryOf(r, treeOf(r), s).Name, peerOf(r, s).Name, name); name != "" {
			return name
		}
		return formerSiteName(r, s)
	})
}

// SharingGap says that the messages, orders and recordings of one site in a shared group don't reach some others.
type SharingGap struct {
	Group      fusion.Number `json:"group"`                 // the group's number
	From       fusion.Site   `json:"from"`                  // the site that sends
	NotReached []fusion.Site `json:"not_reached,omitempty"` // From hasn't enrolled them
	// Unknown are the sites of which From hasn't said yet whether it has enrolled them.
	Unknown []fusion.Site `json:"unknown,omitempty"`
}

// SharingGaps lists this site's own gaps, and for its own groups those of all sites that share them.
func (v *View) SharingGaps() ([]SharingGap, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []SharingGap) {
		self, _ := kv.Get[Site](r, tSite.Key())
		for _, x := range sharings(r) {
			gaps := []SharingGap{{Group: x.Group, From: self.Number}}
			for _, s := range inDoubt(r, x) {
				if p := peerOf(r, s); !p.enrolled() {
					gaps[0].NotReached = append(gaps[0].NotReached, s)
				} else if x.Group.Site() == self.Number {
					gaps = append(gaps, gapOf(r, x, s))
				}
			}
			out = append(out, slices.DeleteFunc(gaps, func(g SharingGap) bool {
				return len(g.NotReached)+len(g.Unknown) == 0
			})...)
		}
		return out
	})
}

// inDoubt returns the sites of a group that may not reach each other. Members of the tree do, and in a wide group
// they are too many to say so.
func inDoubt(r kv.Source, x GroupSharing) []fusion.Site {
	if !isWide(x.Sites) {
		return x.Sites
	}
	return tree.SetOf(x.Sites...).Minus(treeOf(r).Members).List()
}

func gapOf(r kv.Source, x GroupSharing, from fusion.Site) SharingGap {
	heard, _ := kv.Get[heardEnrolment](r, heardEnrolmentKey(from))
	rest := without(without(x.Sites, from), heard.Op.Enrolled...)
	gap := SharingGap{Group: x.Group, From: from, Unknown: without(rest, heard.Op.Missing...)}
	gap.NotReached = without(rest, gap.Unknown...)
	if members := treeOf(r).Members; members.Has(from) { // members reach each other unless they say otherwise
		gap.Unknown = slices.DeleteFunc(gap.Unknown, members.Has)
	}
	return gap
}

// sharings lists all shared groups, with the other sites that share each.
func sharings(r kv.Source) (out []GroupSharing) {
	const siteOctets = 4 // the site at the end of a key
	for _, k := range kv.Keys(r, tShare.Key(), noLimit) {
		group := k[:len(k)-siteOctets].LastNumber()
		if n := len(out); n == 0 || out[n-1].Group != group {
			out = append(out, GroupSharing{Group: group})
		}
		last := &out[len(out)-1]
		last.Sites = append(last.Sites, k.LastSite())
	}
	kv.Each(r, tWideShare.Key(), nil, ascending, func(k kv.Key, sites tree.Set) bool {
		out = append(out, GroupSharing{Group: k.LastNumber(), Sites: sites.List()})
		return true
	})
	return out
}

func (c *change) enrolmentAgain(dest fusion.Site, _ string) {
	ifExists(c, toldEnrolmentKey(dest), func(x enrolmentOp) { c.sendEnrolment(x, dest) })
}

func (c *change) siteNamesAgain(dest fusion.Site, _ string) {
	ifExists(c, heardEnrolmentKey(dest), func(x heardEnrolment) { c.sendSiteNames(x, dest) })
}
