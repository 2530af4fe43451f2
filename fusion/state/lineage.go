package state

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A restore or a recovery begins a new incarnation of a site, and the old one may still be running. So two servers may
// claim to be one site. We follow one of them: we treat it as the site. This file decides which, and when an
// administrator must choose between two rivals that are both alive.

// Lineage lists the incarnations of another site that were heard here.
type Lineage struct {
	Followed uint64             `cbor:"1,keyasint"`           // only its links and acknowledgements count; 0: none was heard
	Since    Millis             `cbor:"2,keyasint,omitempty"` // since when it is followed; 0: not recorded
	Others   []OtherIncarnation `cbor:"3,keyasint,omitempty"`
	// Mark is our last op before an incarnation was replaced. An incarnation that acknowledges a later op is
	// therefore still alive.
	Mark Described `cbor:"4,keyasint"`
	// Original says that the followed incarnation worked with us first. So we take it for the real site, and the
	// incarnation that it has replaced for a copy, such as a restored backup.
	Original bool `cbor:"5,keyasint,omitempty"`
}

// OtherIncarnation is an incarnation that isn't followed.
type OtherIncarnation struct {
	Incarnation uint64   `cbor:"1,keyasint"`
	Standing    Standing `cbor:"2,keyasint"`
	At          Millis   `cbor:"3,keyasint"`           // when it got this standing
	Address     string   `cbor:"4,keyasint,omitempty"` // from which it called, if that is known
}

// Standing says why an incarnation isn't followed.
type Standing string

// The standings.
const (
	Replaced  Standing = "replaced"  // it was silent when another incarnation came, and may return
	Rival     Standing = "rival"     // it is alive beside the followed one; an administrator must decide
	Dismissed Standing = "dismissed" // an administrator has chosen another one, or recovered the site
)

// Verdict says what to do when an incarnation is heard.
type Verdict uint8

// The verdicts.
const (
	Accept     Verdict = iota // it is the followed one
	ChangeOver                // follow it from now on
	Return                    // follow it again: its successor was a copy
	Contest                   // refuse it, and raise the alarm
	Refuse                    // it is a rival already, or dismissed
)

// settledAfter is how long a new incarnation must be followed before the one that it replaced can't displace it.
const settledAfter = Millis(24 * time.Hour / time.Millisecond)

// MaxOthers limits the incarnations that are remembered of one site.
const MaxOthers = 16

// Judge decides what to do on hearing an incarnation. followedAlive says that the followed one is alive too.
func (l Lineage) Judge(incarnation uint64, followedAlive bool, now Millis) Verdict {
	switch standing := l.Standing(incarnation); {
	case incarnation == l.Followed:
		return Accept
	case standing == Rival || standing == Dismissed:
		return Refuse
	case standing == Replaced && l.Original: // a copy takes over only while the original is silent
		if !followedAlive {
			return ChangeOver
		}
		return Contest
	case l.LostOnlyByNumber(incarnation, now):
		return ChangeOver
	// A predecessor returns if its successor is silent, or hasn't served for long.
	case standing == Replaced && (!followedAlive || now-l.Since < settledAfter):
		return Return
	// An unknown incarnation takes over if the followed one is silent, or if it is a recovery of that one.
	case standing == "" && (!followedAlive || Recovers(incarnation, l.Followed)):
		return ChangeOver
	}
	return Contest
}

// LostOnlyByNumber reports whether an incarnation was recently marked as replaced only because another one
// has a higher number, which was the rule until release 0.2. The followed one may then be a copy.
func (l Lineage) LostOnlyByNumber(incarnation uint64, now Millis) bool {
	followedByOldRule := l.Since == 0
	return followedByOldRule && slices.ContainsFunc(l.Others, func(o OtherIncarnation) bool {
		return o.Incarnation == incarnation && o.Standing == Replaced && now-o.At < settledAfter
	})
}

// Standing returns why an incarnation isn't followed. It is empty for the followed one and for unknown ones.
func (l Lineage) Standing(incarnation uint64) Standing {
	for _, o := range l.Others {
		if o.Incarnation == incarnation {
			return o.Standing
		}
	}
	return ""
}

// Rivals lists the incarnations that wait for an administrator's decision.
func (l Lineage) Rivals() []OtherIncarnation {
	return slices.DeleteFunc(slices.Clone(l.Others), func(o OtherIncarnation) bool { return o.Standing != Rival })
}

// Knows reports whether an incarnation is the followed one, or has a standing.
func (l Lineage) Knows(incarnation uint64) bool {
	return incarnation == l.Followed || l.Standing(incarnation) != ""
}

// Forget removes an incarnation's standing.
func (l *Lineage) Forget(incarnation uint64) {
	l.Others = slices.DeleteFunc(l.Others, func(o OtherIncarnation) bool { return o.Incarnation == incarnation })
}

// Note gives an incarnation a standing. At MaxOthers, the oldest entry is dropped.
func (l *Lineage) Note(o OtherIncarnation) {
	l.Forget(o.Incarnation)
	l.Others = append(l.Others[max(0, len(l.Others)+1-MaxOthers):], o)
}

// LineageOf returns a site's lineage. Until one is stored, the highest incarnation that was heard is followed.
func LineageOf(r kv.Source, s fusion.Site) Lineage {
	l, there := kv.Get[Lineage](r, LineageKey(s))
	if there {
		return l
	}
	p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
	l.Followed = ledger.LatestHeard(r, s)
	if ledger.Newer(p.Incarnation, l.Followed) {
		l.Followed = p.Incarnation
	}
	return l
}

// TracksLineage reports whether we choose among a site's incarnations. A terminal has no backups, so it never runs
// twice.
func TracksLineage(r kv.Source, s fusion.Site) bool {
	return !s.Terminal()
}

// Lineage returns what is known of another site's incarnations.
func (v *View) Lineage(s fusion.Site) (Lineage, error) {
	return kv.Ask(v.r, func(r kv.Source) Lineage { return LineageOf(r, s) })
}

// IncarnationChoice is an administrator's decision on which incarnation of a site is the real one. If the site is
// our own, the decision goes to the sites that have reported a rival.
type IncarnationChoice struct {
	Site        fusion.Site `json:"site"`
	Incarnation uint64      `json:"incarnation"`
}

// RivalReport says that another site hears other incarnations of ours.
type RivalReport struct {
	Site   fusion.Site `cbor:"1,keyasint"`
	Rivals []uint64    `cbor:"2,keyasint,omitempty"` // empty: the matter is settled
	Op     Described   `cbor:"3,keyasint"`
}

// RivalReports lists the unsettled reports of enrolled sites.
func RivalReports(r kv.Source) []RivalReport {
	return slices.DeleteFunc(kv.List[RivalReport](r, table.Lineage.Named(table.RivalReportTag)), func(x RivalReport) bool {
		p, _ := kv.Get[Peer](r, table.Peer.OfSite(x.Site))
		return len(x.Rivals) == 0 || !p.Enrolled()
	})
}

// RivalReports lists the sites that hear another incarnation of ours. It leaves out those for which we are the rival.
func (v *View) RivalReports() ([]RivalReport, error) {
	return kv.Ask(v.r, func(r kv.Source) []RivalReport {
		self, _ := kv.Get[Site](r, table.Site.Key())
		refusesUs := func(x RivalReport) bool { return slices.Contains(x.Rivals, self.Incarnation) }
		return slices.DeleteFunc(RivalReports(r), refusesUs)
	})
}

// Contested lists the enrolled sites of which we hear more than one incarnation.
func (v *View) Contested() ([]fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []fusion.Site) {
		kv.Each(r, table.Lineage.Named(table.LineageTag), nil, kv.Ascending, func(k kv.Key, l Lineage) bool {
			if len(l.Rivals()) > 0 {
				out = append(out, k.LastSite())
			}
			return true
		})
		return slices.DeleteFunc(out, func(s fusion.Site) bool {
			p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
			return !p.Enrolled()
		})
	})
}

// IncarnationHearing says that an incarnation of another site is alive.
type IncarnationHearing struct {
	Site         fusion.Site `json:"site"`
	Incarnation  uint64      `json:"incarnation"`
	AlsoFollowed bool        `json:"also_followed,omitempty"` // the followed one is alive too
	Address      string      `json:"address,omitempty"`
}

// ackMeaning is what an acknowledgement says about its author's incarnation.
type ackMeaning uint8

const (
	ackFollowed ackMeaning = iota // from the followed incarnation
	AckAlive                      // from another one, which is alive
	AckDoubtful                   // from an earlier one; it may have been on its way for long
	ackIgnored                    // it changes nothing
)

// MeaningOf judges an acknowledgement. Its author is incarnation a.ByIncarnation of site a.By; a.Incarnation
// is the incarnation of our site whose ops it acknowledges.
func MeaningOf(r kv.Source, a *op.Ack) ackMeaning {
	l := LineageOf(r, a.By)
	self, _ := kv.Get[Site](r, table.Site.Key())
	// l.Mark is our last op before an incarnation was replaced. An acknowledgement of a later op is fresh:
	// only a living incarnation can have seen that op.
	acksOurPresentOps := a.Incarnation == self.Incarnation && len(a.Numbers) > 0
	fresh := acksOurPresentOps && (a.Incarnation != l.Mark.Incarnation || a.Numbers.Highest() > l.Mark.Seq)
	switch standing := l.Standing(a.ByIncarnation); {
	case a.ByIncarnation == l.Followed:
		return ackFollowed
	case standing == "" && ledger.Newer(l.Followed, a.ByIncarnation): // unknown, and older than the followed one
		return AckDoubtful
	case standing == "" || (standing == Replaced && fresh):
		return AckAlive
	// A doubtful acknowledgement leads to a probe, which is an op about SiteRef. So ignore the acknowledgement
	// if we are a terminal, which sends no probes, or if a probe is waiting already.
	case standing == Replaced && !self.Number.Terminal() && !ledger.Waits(r, a.By, SiteRef):
		return AckDoubtful
	}
	return ackIgnored
}

// AckIsNews reports whether an acknowledgement would change the record.
func (v *View) AckIsNews(a *op.Ack) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		tracked := TracksLineage(r, a.By)
		if tracked {
			if meaning := MeaningOf(r, a); meaning != ackFollowed {
				return meaning != ackIgnored
			}
		}
		return ledger.AckIsNews(r, a, tracked) || NeedsProbe(r, a)
	})
}

func LineageKey(s fusion.Site) kv.Key { return table.Lineage.Named(table.LineageTag).Site(s) }
