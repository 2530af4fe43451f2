package relay_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const aDay, nineYears = 24 * time.Hour, 9 * 365 * 24 * time.Hour

// clockLink is a kind of link, with the time in which a warning and a comparison of clocks cross it.
type clockLink struct {
	name     string
	crossing time.Duration
	connect  func(a, b *clockSite) (cut func())
}

func connectFrames(a, b *clockSite) (cut func()) {
	x, y := newPipe(a.site, b.site)
	a.relay.Up(x)
	b.relay.Up(y)
	return func() { x.Close("test") }
}

func thinClockLink(p bearer.Profile, crossing time.Duration) clockLink {
	return clockLink{p.Name, crossing, func(a, b *clockSite) func() {
		x, y := newThinPipe(a.site, b.site, p, func([]byte) bool { return false })
		a.relay.UpThin(x)
		b.relay.UpThin(y)
		return func() { x.Close("test"); y.Close("test") }
	}}
}

func clockLinks() []clockLink {
	bundles := func(a, b *clockSite) func() {
		h := &hub{direct: true}
		h.connect(a.relay, b.relay)
		return func() { h.ends[0].Close("test"); h.ends[1].Close("test") }
	}
	return []clockLink{{"frames", time.Minute, connectFrames}, {"bundles", time.Minute, bundles},
		thinClockLink(shortwave, 7*time.Minute), thinClockLink(beidou, 25*time.Minute)}
}

func TestAWrongClockCostsNoWarningAndRevivesNone(t *testing.T) {
	// How far the clocks are ahead, from the receiver up to the issuer.
	all := [][]time.Duration{{nineYears, 0}, {0, 0, -aDay}, {-aDay, 0}, {0, nineYears}, {0, 0}, {aDay, 0},
		{-nineYears, 0}, {0, aDay}, {0, -aDay}, {0, -nineYears}, {0, 0, nineYears}, {aDay, -nineYears, 0}}
	cases := map[string]int{"frames": len(all), "bundles": 4, "shortwave": 3, "beidou": 1} // thin ones are slow
	for _, link := range clockLinks() {
		for _, ahead := range all[:cases[link.name]] {
			t.Run(fmt.Sprint(link.name, ahead), func(t *testing.T) {
				bubble.Test(t, func(t *testing.T) { warnInTimeAndTooLate(t, link, ahead) })
			})
		}
	}
}

func warnInTimeAndTooLate(t *testing.T, link clockLink, ahead []time.Duration) {
	county, city := startClockSite(t, 1, ahead[0], true), startClockSite(t, 2, ahead[1], true)
	issuer := city
	if len(ahead) > 2 {
		issuer = startClockSite(t, 3, ahead[2], true)
		connectFrames(city, issuer)
	}
	cut := link.connect(county, city)
	time.Sleep(link.crossing)
	// With only two clocks, the one above is presumed to be right.
	if v := county.board.Verdict(); len(ahead) == 2 && (v.Error-ahead[0]+ahead[1]).Abs() > link.crossing/2 {
		t.Errorf("the county's verdict: %+v", v)
	}
	id := issuer.warn(t, link.crossing*5/4)
	time.Sleep(link.crossing)
	county.want(t, id, "", 1, 0)
	cut()
	time.Sleep(time.Second)
	late := issuer.warn(t, 5*time.Second)
	time.Sleep(link.crossing / 2)
	county.want(t, id, state.NoticeExpired, 1, 0)
	link.connect(county, city)
	time.Sleep(link.crossing)
	county.want(t, late, state.NoticeExpired, 1, 0)
}

func TestAWarningOfUnknownAgeIsLeftToTheDispatcher(t *testing.T) {
	for _, ahead := range []time.Duration{aDay, nineYears} {
		bubble.Test(t, func(t *testing.T) {
			county, city := startClockSite(t, 1, ahead, true), startClockSite(t, 2, 0, false)
			connectFrames(county, city)
			time.Sleep(10 * time.Second)
			id := city.warn(t, time.Hour)
			time.Sleep(time.Minute)
			county.want(t, id, "", 0, 1)
			county.write(t, func(w notify.Writer) (state.Notice, error) {
				return w.Update(id, notify.WarningDraft{Ends: state.MillisOf(w.Now.Add(time.Hour))})
			})
			time.Sleep(time.Minute)
			county.want(t, id, state.NoticeReplaced, 1, 0)
		})
	}
}

func TestASiteCountsAsSilentUntilItHasListedItsPeople(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, city := startClockSite(t, 1, 0, true), startClockSite(t, 2, 0, true)
		connectFrames(county, city)
		time.Sleep(10 * time.Second)
		county.cantList.Store(true)
		id := city.warn(t, time.Hour)
		silent := func() []state.SentSite {
			time.Sleep(2 * time.Minute)
			n, _ := state.Find(city, (*state.View).Notice, id)
			sites, _ := state.Find(city, (*state.View).SilentSites, n)
			return sites
		}
		if got := silent(); len(got) != 1 {
			t.Errorf("nobody at the county is warned, and the city names %+v", got)
		}
		county.cantList.Store(false)
		if got := silent(); len(got) != 0 {
			t.Errorf("after the listing the city names %+v", got)
		}
		county.want(t, id, "", 1, 0)
	})
}

func TestAWarningDatedAheadIsSentThoughItsIssuerTellsNoTime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, city := startClockSite(t, 1, -nineYears, true), startClockSite(t, 2, 0, false)
		connectFrames(county, city)
		time.Sleep(10 * time.Second)
		id := city.warn(t, time.Hour)
		time.Sleep(time.Minute)
		county.want(t, id, "", 1, 0)
	})
}

func TestAnUpdateIsSentAfterTheIssuersClockWasSetBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, city := startClockSite(t, 1, 0, true), startClockSite(t, 2, aDay, true)
		connectFrames(county, city)
		time.Sleep(10 * time.Second)
		id := city.warn(t, time.Hour)
		time.Sleep(time.Minute)
		city.ahead.Store(0)
		id = city.write(t, func(w notify.Writer) (state.Notice, error) {
			return w.Update(id, notify.WarningDraft{Ends: state.MillisOf(w.Now.Add(time.Hour))})
		})
		time.Sleep(time.Minute)
		county.want(t, id, "", 2, 0)
	})
}

func TestAClockThatJumpsIsNamedAndEndsNoWarning(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, city := startClockSite(t, 1, 0, true), startClockSite(t, 2, 0, true)
		connectFrames(county, city)
		time.Sleep(10 * time.Second)
		id := city.warn(t, time.Hour)
		time.Sleep(10 * time.Second)
		city.ahead.Store(int64(aDay))
		time.Sleep(time.Minute)
		county.want(t, id, "", 1, 0)
		if v := county.board.Verdict(); len(v.Wrong) != 1 || v.Wrong[0].Site != 2 {
			t.Errorf("%+v", v)
		}
	})
}

func TestAWarningFromTheIssuersNodeWithASlowClockIsSent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		county, city := startClockSite(t, 1, 0, true), startClockSite(t, 2, 0, true)
		connectFrames(county, city)
		time.Sleep(10 * time.Second)
		slow := time.Now().Add(-aDay)
		city.board.Hear(clocks.Source{Node: "b"}, clocks.Reading{Time: slow.UnixMilli()})
		id := city.write(t, func(w notify.Writer) (state.Notice, error) {
			w.Now = slow
			return issue(w, time.Hour)
		})
		time.Sleep(time.Minute)
		county.want(t, id, "", 1, 0)
	})
}
