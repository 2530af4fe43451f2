package notify

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/state"
)

// This site's clock may be wrong, and must not end a warning early. So whether a warning is in force is judged by the
// clock of the site that wrote it, or, if that is unknown, by any clock that this node knows.

// issuerAhead is how long before a warning's date a clock may stand and still count: the issuer's may run ahead.
const issuerAhead = time.Hour

// knownTimes is what the clocks that may count for a warning show now.
type knownTimes struct {
	own    time.Time
	issuer []time.Time // of the site above that wrote it
	others []time.Time
	above  bool // a clock of a site above is known
	fresh  bool // the issuer's clocks, or for a foreign warning all above, were read after it had arrived
}

func (d Deps) knownTimes(n state.Notice, age time.Duration) knownTimes {
	k := knownTimes{own: d.Now()}
	if d.OtherClocks != nil {
		k.others = d.OtherClocks()
	}
	if d.ClocksAbove == nil {
		return k
	}
	above := d.ClocksAbove()
	// A reading from before the warning's arrival proves no expiry, since that clock may have been set
	// meanwhile.
	stale := func(s clocks.SiteTimes) bool { return s.Age > age.Milliseconds() }
	k.above = len(above) > 0
	k.fresh = k.above && !writtenBySite(n) && !slices.ContainsFunc(above, stale)
	for _, s := range above {
		list := &k.others
		if state.OwnWarningID(s.Site, fusion.ID{}).Sender == n.Warning.ID.Sender {
			list, k.fresh = &k.issuer, !stale(s)
		}
		for _, t := range s.Times {
			*list = append(*list, time.UnixMilli(t))
		}
	}
	return k
}

// writtenBySite reports whether a site's clock has dated a warning, and not a foreign issuer's.
func writtenBySite(n state.Notice) bool { return n.Warning.ID.Identifier == n.ID.String() }

// inForce reports whether any clock shows a time at which a warning is in force, and returns the earliest such time. If
// the issuer's clock is known, no other counts.
func (k knownTimes) inForce(n state.Notice) (time.Time, bool) {
	times := slices.Clone(k.issuer)
	if len(times) == 0 {
		times = append([]time.Time{k.own}, k.others...)
	}
	times = slices.DeleteFunc(times, func(t time.Time) bool { return !inSpan(n, t) })
	if len(times) == 0 {
		return k.own, false
	}
	if t := slices.MinFunc(times, time.Time.Compare); t.Sub(k.own).Abs() > clocks.Tolerance || !inSpan(n, k.own) {
		return t, true
	}
	return k.own, true // the clocks agree, and our own is read more exactly
}

// pastEnd reports whether a clock that counts has reached a warning's end.
func (k knownTimes) pastEnd(n state.Notice) bool {
	past := func(t time.Time) bool { return !t.Before(n.Warning.End()) }
	if len(k.issuer) > 0 {
		return slices.ContainsFunc(k.issuer, past)
	}
	return past(k.own) || slices.ContainsFunc(k.others, past)
}

// writtenAt returns when a warning was written, by its issuer's clock. Its start is used if its date may be too late: a
// site never dates an update before the message that it replaces, whose clock may have been ahead.
func writtenAt(n state.Notice) time.Time {
	sent, effective := n.Warning.ID.Sent, n.Part(0).Period.Effective
	misdated := (writtenBySite(n) && n.Kind == state.WarningUpdated) || !sent.Before(n.Warning.End())
	if misdated && !effective.IsZero() && effective.Before(sent) {
		return effective
	}
	return sent
}

func inSpan(n state.Notice, t time.Time) bool {
	return t.Before(n.Warning.End()) && t.After(writtenAt(n).Add(-issuerAhead))
}
