package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The issuer of a notice must see where it isn't getting through. Each site below reports a tally, its count of
// recipients. This file finds the sites that are silent (no tally), late, have ended the notice, have sent no names, or
// have stalled.

// SentSite is a site to which a notice was sent, from here or from a site below.
type SentSite struct {
	Site fusion.Site `json:"site" cbor:"1,keyasint"` // the site's number
	Name string      `json:"name" cbor:"2,keyasint"` // the site's name
	// Behind is the silent site that was to pass the notice on towards this one.
	Behind fusion.Site `json:"behind,omitempty" cbor:"-"`
}

// SilentSites lists the sites at any depth that are to get a notice, and haven't said that they have it. It adds
// those that were revoked meanwhile.
func (v *View) SilentSites(n Notice) ([]SentSite, error) {
	return kv.Ask(v.r, func(r kv.Source) []SentSite {
		return append(withSitesBehind(r, n, SilentSites(r, n)), revokedWhileWarning(r, n)...)
	})
}

// SilentSites lists the sites that were sent a notice, from here or from a site below, and have reported no tally.
func SilentSites(r kv.Source, n Notice) []SentSite {
	var list []SentSite
	for _, s := range n.Below {
		name := PeerOf(r, s).Name
		if name == "" {
			name = formerSiteName(r, s)
		}
		list = append(list, SentSite{Site: s, Name: name})
	}
	list = append(list, kv.List[SentSite](r, ListKey(n.ID, SilentSiteTag))...)
	slices.SortStableFunc(list, func(a, b SentSite) int { return cmp.Compare(a.Site, b.Site) })
	list = slices.CompactFunc(list, func(a, b SentSite) bool { return a.Site == b.Site })
	self, _ := kv.Get[Site](r, table.Site.Key())
	t := TreeOf(r)
	fromAbove := len(n.Above) > 0 && n.CameFrom(n.Above[0])
	return slices.DeleteFunc(list, func(s SentSite) bool {
		// A site that has moved to another parent reports there, if that parent is below the site that warned us.
		moved := fromAbove && t.Members.Has(s.Site) && !t.Within(s.Site, self.Number) && t.Within(s.Site, n.Above[0])
		return moved || kv.Has(r, SiteTallyKey(n.ID, s.Site))
	})
}

// CameFrom reports whether a site has sent us the notice. Above also has a parent to which we have escalated our own.
func (n Notice) CameFrom(s fusion.Site) bool { return strings.HasSuffix(n.By, ForeignName("", s)) }

// revokedWhileWarning lists the sites that were revoked while a notice is open, and before all their people had
// confirmed. The issuer must know, since nobody calls the remaining people.
func revokedWhileWarning(r kv.Source, n Notice) (list []SentSite) {
	skip := TreeOf(r).Listed // the sites that are in the tree, and then also those in the result
	for _, x := range RevocationsAt(r, RevocationsKey()) {
		t, _ := kv.Get[SiteTally](r, SiteTallyKey(n.ID, x.Site))
		if n.Open() && !skip.Has(x.Site) && t.Confirmed < t.Listed {
			skip.Add(x.Site)
			list = append(list, SentSite{Site: x.Site, Name: t.Name})
		}
	}
	return list
}

// withSitesBehind adds the sites that the notice is meant for, and that lie below a silent site. They must be worked
// out here, since the silent site doesn't report them.
func withSitesBehind(r kv.Source, n Notice, list []SentSite) []SentSite {
	if len(list) == 0 || n.Warning == nil {
		return list
	}
	messages := []Notice{n} // a cancellation has no area, and goes wherever its warning went
	for _, id := range n.Replaces {
		old, _ := kv.Get[Notice](r, NoticeKey(id))
		messages = append(messages, old)
	}
	isFor := func(e tree.Entry) bool {
		return slices.ContainsFunc(messages, func(x Notice) bool {
			inArea := x.Kind.Warns() && !x.Audience.NamedOnly && x.Warning.Touches(DivisionOf(e.Code))
			return inArea || kv.Has(r, SiteTallyKey(x.ID, e.Site))
		})
	}
	var inList tree.Set
	for _, s := range list {
		inList.Add(s.Site)
	}
	t := TreeOf(r)
	for i := 0; i < len(list); i++ {
		above := list[i]
		for _, e := range RollOf(r, above.Site).Children {
			// A site's roll, its list of children, may be outdated. If neither site is in the tree, we trust the roll.
			gone := t.Parents.Get(e.Site) != above.Site && (t.Listed.Has(e.Site) || t.Listed.Has(above.Site))
			if gone || inList.Has(e.Site) || !isFor(e) || kv.Has(r, SiteTallyKey(n.ID, e.Site)) {
				continue
			}
			inList.Add(e.Site)
			list = append(list, SentSite{Site: e.Site, Name: e.Name, Behind: cmp.Or(above.Behind, above.Site)})
		}
	}
	return list
}

// LateSites lists the sites below that got a warning after its end by their own clocks, and so told nobody.
func (v *View) LateSites(n Notice) (late []SentSite, err error) {
	if !n.Kind.Warns() || n.Warning.End().IsZero() {
		return nil, nil
	}
	self, err1 := v.Site()
	sites, err2 := v.NoticeSites(n.ID)
	for _, s := range sites {
		if s.Site != self.Number && s.Sent == 0 && int64(s.Came) >= n.Warning.End().UnixMilli() {
			late = append(late, SentSite{Site: s.Site, Name: s.Name})
		}
	}
	return late, cmp.Or(err1, err2)
}

// EndedSites lists the sites below that have stopped, cancelled or replaced a notice that is still open here.
// Nobody there is called for it any more, or becomes overdue.
func (v *View) EndedSites(n Notice) ([]SiteTally, error) {
	if !n.Open() {
		return nil, nil
	}
	sites, err := v.NoticeSites(n.ID)
	return slices.DeleteFunc(sites, func(s SiteTally) bool {
		changed := n.Kind.Warns() && (s.Cause == NoticeCancelled || s.Cause == NoticeReplaced)
		return !changed && s.Cause != NoticeStopped
	}), err
}

// UnlistedSites lists the sites below whose tallies count unreached people, but whose recipients haven't all arrived
// here by name. A thin link brings only the recipients who need help.
func (v *View) UnlistedSites(id fusion.ID) ([]SiteTally, error) {
	return kv.Ask(v.r, func(r kv.Source) []SiteTally {
		self, _ := kv.Get[Site](r, table.Site.Key())
		var list []SiteTally
		for _, s := range kv.List[SiteTally](r, ListKey(id, SiteTallyTag)) {
			lacksNames := !hasAllRecipients(r, id, s)
			if s.Twins.Listed > 0 && !RoutesOf(r).Fast.Has(s.Site) { // we know them, but not which of them it has reached
				s.Add(s.Twins, 1)
				lacksNames = true
			}
			if s.Site != self.Number && s.Delivered < s.Listed && lacksNames {
				list = append(list, s)
			}
		}
		return list
	})
}

// hasAllRecipients reports whether a site has sent us as many recipients as its tally counts.
func hasAllRecipients(r kv.Source, id fusion.ID, s SiteTally) bool {
	if p, _ := kv.Get[SiteProgress](r, SiteProgressKey(id, s.Site)); p.Named > 0 {
		return p.Named >= s.Listed
	}
	// Before cluster version 12 the recipients weren't counted, so a single one stands for all.
	return len(kv.Keys(r, ListKey(id, RecipientTag).Site(s.Site), 1)) > 0
}

const (
	// stalledAfter is how long a site below may send nothing to its waiting recipients.
	stalledAfter = Millis(45_000)
	// shortList is the longest list that is sent without queueing. For it, stalledAfter counts from the
	// notice's arrival, not from the site's last progress.
	shortList = 20
)

// StalledSite is a site below that has a notice, and has stopped sending it without saying why.
type StalledSite struct {
	Site   fusion.Site `json:"site"`   // the site's number
	Name   string      `json:"name"`   // the site's name
	People int         `json:"people"` // nothing was sent to them; a Tally counts them as waiting
}

// SiteProgress holds the facts about a site below that its tally lacks.
type SiteProgress struct {
	Moved     Millis `cbor:"1,keyasint,omitempty"` // when its tally last grew in Listed or Sent, by our clock
	Obstacles Tally  `cbor:"2,keyasint"`           // of the recipients that it has sent us
	Named     int    `cbor:"3,keyasint,omitempty"` // the number of recipients that it has sent us

	Ours   Tally `cbor:"4,keyasint,omitzero"` // our own recipients who live there
	Theirs Tally `cbor:"5,keyasint,omitzero"` // its SiteTally.Twins
}

// Waiting counts the people to whom nothing was sent, and for whom no obstacle is known. Bounced people count
// both as Sent and as Unreachable, so they are added back once.
func (t Tally) Waiting() int { return t.Listed - t.Sent - t.Unreachable + t.Bounced }

// StalledSites lists the sites below that have sent nothing to their waiting people for stalledAfter. Those
// people count as unreachable, since an older release doesn't report its obstacles. A thin link that holds
// tallies back looks the same, until the next tally arrives.
func (v *View) StalledSites(n Notice, now Millis) ([]StalledSite, error) {
	return kv.Ask(v.r, func(r kv.Source) (stalled []StalledSite) {
		self, _ := kv.Get[Site](r, table.Site.Key())
		for _, s := range kv.List[SiteTally](r, ListKey(n.ID, SiteTallyTag)) {
			if s.Site == self.Number || s.Sent == s.Listed {
				continue
			}
			p, _ := kv.Get[SiteProgress](r, SiteProgressKey(n.ID, s.Site))
			s.Add(p.Obstacles, 1)
			since := n.At
			if s.Listed > shortList {
				since = max(since, p.Moved)
			}
			if s.Waiting() <= 0 || now-since <= stalledAfter {
				continue
			}
			if people := s.Waiting() - forgottenSends(r, n.ID, s); people > 0 {
				stalled = append(stalled, StalledSite{Site: s.Site, Name: s.Name, People: people})
			}
		}
		return stalled
	})
}

// forgottenSends counts the people whom a restored site had reached, by our evidence, but whom its tally now lacks.
func forgottenSends(r kv.Source, notice fusion.ID, s SiteTally) int {
	if !ledger.Newer(RollOf(r, s.Site).Incarnation, FirstIncarnation) { // the site was never restored
		return 0
	}
	sent := 0
	for _, x := range kv.List[Recipient](r, ListKey(notice, RecipientTag).Site(s.Site)) {
		sent += x.Tally().Sent
	}
	return max(0, sent-s.Sent)
}

func SiteProgressKey(id fusion.ID, s fusion.Site) kv.Key { return ListKey(id, "b").Site(s) }
