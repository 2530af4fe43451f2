package state

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Two incarnations of a site can be alive at once, for example when a backup was restored as a copy beside
// the running site. We "follow" one of them, that is, treat it as the site. The others get a Standing.

// lineageSubject declares the incarnations of other sites.
func lineageSubject() subject {
	return subject{
		commands: commands{
			command.PeerHeard: onCommand[IncarnationHearing]{
				run: (*change).hearIncarnation, reserve: wholeReserve,
			},
			command.PeerFollow: onCommand[IncarnationChoice]{
				run: (*change).chooseIncarnation, audit: "peer.follow", reserve: wholeReserve,
			},
		},
		ops: ops{
			op.RivalsHeard:       onOp[rivalsOp]{thin: op.State, fromSite: (*change).takeRivals, vital: true},
			op.IncarnationChosen: onOp[choiceOp]{thin: op.State, fromSite: (*change).takeChoice, vital: true},
		},
		again: resenders{
			rivalsRef: func(c *change, dest fusion.Site, _ string) { c.tellRivals(dest) },
		},
	}
}

// Lineage lists the incarnations of another site that were heard here.
type Lineage struct {
	Followed uint64             `cbor:"1,keyasint"`           // only its links and acknowledgements count; 0: none was heard
	Since    Millis             `cbor:"2,keyasint,omitempty"` // since when it is followed; 0: not recorded
	Others   []OtherIncarnation `cbor:"3,keyasint,omitempty"`
	// Mark is our last op before an incarnation was replaced. An incarnation that acknowledges a later op is
	// therefore still alive.
	Mark Described `cbor:"4,keyasint"`
	// Original says that we take the followed incarnation for the original, and the one that it has replaced
	// for a copy, because the followed one worked with us first.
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
	Replaced  Standing = "replaced"  // it was silent when another one came, and may return
	Rival     Standing = "rival"     // it lives beside the followed one, until an administrator decides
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

// settledAfter is how long a successor must have served before its predecessor can't displace it.
const settledAfter = Millis(24 * time.Hour / time.Millisecond)

// maxOthers limits the incarnations that are remembered of one site.
const maxOthers = 16

// Judge decides on an incarnation that is alive. followedAlive says that the followed one is alive too.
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
	case l.lostOnlyByNumber(incarnation, now):
		return ChangeOver
	// A predecessor returns if its successor is silent, or hasn't served for long.
	case standing == Replaced && (!followedAlive || now-l.Since < settledAfter):
		return Return
	// An unknown incarnation takes over if the followed one is silent, or if it is a recovery of that one.
	case standing == "" && (!followedAlive || recovers(incarnation, l.Followed)):
		return ChangeOver
	}
	return Contest
}

// lostOnlyByNumber reports whether an incarnation was recently marked as replaced only because another one
// has a higher number, which was the rule until release 0.2. The followed one may then be a copy.
func (l Lineage) lostOnlyByNumber(incarnation uint64, now Millis) bool {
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

func (l Lineage) knows(incarnation uint64) bool {
	return incarnation == l.Followed || l.Standing(incarnation) != ""
}

func (l *Lineage) forget(incarnation uint64) {
	l.Others = slices.DeleteFunc(l.Others, func(o OtherIncarnation) bool { return o.Incarnation == incarnation })
}

// note gives an incarnation a standing. The oldest entry makes room for it.
func (l *Lineage) note(o OtherIncarnation) {
	l.forget(o.Incarnation)
	l.Others = append(l.Others[max(0, len(l.Others)+1-maxOthers):], o)
}

// dismissOthers ends the claims of all incarnations but the followed one.
func (l *Lineage) dismissOthers(at Millis) {
	for i, o := range l.Others {
		if o.Standing != Dismissed {
			l.Others[i].Standing, l.Others[i].At = Dismissed, at
		}
	}
}

func lineageKey(s fusion.Site) kv.Key { return tLineage.Named(lineageTag).Site(s) }

// lineageOf returns a site's lineage. Until one is stored, the highest incarnation that was heard is followed.
func lineageOf(r kv.Source, s fusion.Site) Lineage {
	l, there := kv.Get[Lineage](r, lineageKey(s))
	if there {
		return l
	}
	p, _ := kv.Get[Peer](r, tPeer.OfSite(s))
	l.Followed = ledger.LatestHeard(r, s)
	if ledger.Newer(p.Incarnation, l.Followed) {
		l.Followed = p.Incarnation
	}
	return l
}

// tracksLineage reports whether we choose among a site's incarnations. A terminal has no backups, so no copies.
func tracksLineage(r kv.Source, s fusion.Site) bool {
	return !s.Terminal()
}

// Lineage returns what is known of another site's incarnations.
func (v *View) Lineage(s fusion.Site) (Lineage, error) {
	return kv.Ask(v.r, func(r kv.Source) Lineage { return lineageOf(r, s) })
}
