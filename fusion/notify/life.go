package notify

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// clockWait is how long the other clocks may take to be known, after a start or when a link comes up.
	clockWait = 15 * time.Second
	// A warning of unknown age is held for its own span, within these limits.
	shortestHold, longestHold = time.Hour, 24 * time.Hour
)

// standing says whether a warning may be sent.
type standing int

const (
	inForce    standing = iota
	ageUnknown          // it stays open, and isn't sent
	lifeOver
)

// life is what this node knows about the age of a warning. See "A warning's life" in DESIGN.md.
type life struct {
	title    string
	standing standing
	arrived  time.Time // on the monotonic clock, like the next three
	seen     time.Time // when this node first judged it
	askAt    time.Time // when to ask for the other clocks again
	datedAt  time.Time // when it was last found to be in force; zero: never
	dated    time.Time // the issuer's time at datedAt
}

// lives has the open warnings that have an end. The rounds and the lister share it.
type lives struct {
	mu   sync.Mutex
	byID map[fusion.ID]*life
}

func (l *lives) keepOnly(open []fusion.ID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.byID, func(id fusion.ID, _ *life) bool { return !slices.Contains(open, id) })
}

// standingOf returns a notice's standing, and the present time by its issuer's clock.
func (s *Sender) standingOf(n state.Notice) (standing, time.Time) {
	if !n.Kind.Warns() || n.Warning.End().IsZero() {
		return inForce, s.deps.Now()
	}
	if n.Warning.OnlyEnds() { // by any clock
		return lifeOver, s.deps.Now()
	}
	s.lives.mu.Lock()
	defer s.lives.mu.Unlock()
	if s.lives.byID == nil {
		s.lives.byID = make(map[fusion.ID]*life)
	}
	l := s.lives.byID[n.ID]
	if l == nil {
		l = &life{title: n.Title, arrived: s.toMonotonic(n.At), seen: time.Now()}
		s.lives.byID[n.ID] = l
	}
	if !l.running(n) {
		l.standing = l.judge(n, s.deps)
	}
	if l.standing == ageUnknown && s.deps.AskClocks != nil && !time.Now().Before(l.askAt) {
		l.askAt = time.Now().Add(min(time.Second+time.Since(l.seen)/2, time.Hour))
		s.deps.AskClocks()
	}
	if l.standing != inForce {
		return l.standing, s.deps.Now()
	}
	return inForce, l.now()
}

func (l *life) now() time.Time { return l.dated.Add(time.Since(l.datedAt)) }

func (l *life) running(n state.Notice) bool {
	return !l.datedAt.IsZero() && l.now().Before(n.Warning.End())
}

// runFrom lets the rest of a warning's life pass on the monotonic clock, where no jump can shorten it.
func (l *life) runFrom(n state.Notice, t time.Time) standing {
	if l.dated, l.datedAt = t.Round(0), time.Now(); l.running(n) {
		return inForce
	}
	return lifeOver
}

// judge decides whether a warning is in force, although any clock may be wrong. came is its arrival by our clock,
// and sent its date by the issuer's; adding age to either estimates the present. A warning from above that isn't
// listed yet may wait (mayHold) for a clock above that proves its age.
func (l *life) judge(n state.Notice, d Deps) standing {
	age, came, sent := time.Since(l.arrived), time.UnixMilli(int64(n.At)), writtenAt(n)
	k := d.knownTimes(n, age)
	t, found := k.inForce(n)
	hasRun, byIssuer := !l.datedAt.IsZero(), len(k.issuer) > 0
	mayHold := d.ClocksAbove != nil && len(n.Above) > 0 && !distributedBelow(n) && !listComplete(n)
	switch {
	// A warning that has run out starts again only if the issuer's own clock clearly gives it more time.
	case found && (!hasRun || (byIssuer && n.Warning.End().Sub(t) > clocks.Tolerance)):
		return l.runFrom(n, t)
	case hasRun:
		return lifeOver
	case inSpan(n, came) && inSpan(n, came.Add(age)) && (!byIssuer || listComplete(n)): // a clock has jumped since
		return l.runFrom(n, came.Add(age))
	case listComplete(n) && !inSpan(n, came) && inSpan(n, sent.Add(age)): // it was in force before this node started
		return l.runFrom(n, sent.Add(age))
	case !mayHold && came.Before(sent), k.above && !writtenBySite(n) && !k.pastEnd(n): // the issuer is ahead
		return l.runFrom(n, sent.Add(age))
	case d.OtherClocks != nil && time.Since(l.seen) < clockWait && !(byIssuer && k.fresh): // more clocks may be read
		return ageUnknown
	case !byIssuer && came.Before(sent) && !k.pastEnd(n): // no clock says that it is over, so people are warned
		return l.runFrom(n, sent.Add(age))
	case !mayHold, k.fresh && k.pastEnd(n), age >= min(max(n.Warning.End().Sub(sent), shortestHold), longestHold):
		return lifeOver
	}
	return ageUnknown
}

// HeldWarnings returns the titles of the warnings that aren't sent, because nothing shows whether they have expired.
func (s *Sender) HeldWarnings() (titles []string) {
	s.lives.mu.Lock()
	defer s.lives.mu.Unlock()
	for _, l := range s.lives.byID {
		if l.standing == ageUnknown && time.Since(l.seen) > 2*clockWait {
			titles = append(titles, l.title)
		}
	}
	slices.Sort(titles)
	return slices.Compact(titles)
}
