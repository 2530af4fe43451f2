package timeline_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const day = state.Millis(24 * 3600e3)

func (p *province) expire(s *virtual.Site, x state.ExpireChange) {
	p.t.Helper()
	for round := 0; must(s.State().ExpireDue(x)); round++ {
		if s.Do(command.Expire, x); round > 20 {
			p.t.Fatal("retention never ends")
		}
	}
}

// gatheredTownship returns the city's review with the township's one message, and the hash of its part.
func gatheredTownship(t *testing.T) (r review, part string) {
	p := newProvince(t)
	p.write(warden, patrol, "水位上涨")
	r = p.review(p.city)
	r.gather(2, 3)
	r.want(only(timeline.Message), "0 message 网格员 水位上涨")
	return r, must(p.city.State().Gatherings(r.id))[1].Copy.Parts[0].Hash
}

func TestRetentionDropsACopyButNotInItsFirstWeek(t *testing.T) {
	r, part := gatheredTownship(t)
	r.expire(r.city, state.ExpireChange{Now: r.now() + 8*day, Messages: r.began - 1})
	r.expire(r.city, state.ExpireChange{Now: r.now() + 6*day, Messages: r.now()})
	r.wantShare(3, "complete")
	r.expire(r.city, state.ExpireChange{Now: r.now() + 8*day, Recordings: r.now()})
	r.wantShare(3, "dropped", "copy_expired")
	r.want(only(timeline.Message))
	if must(r.city.State().FileReferenced(part)) {
		t.Error("the part is kept")
	}
	r.gather(3)
	r.wantShare(3, "complete")
	r.expire(r.city, state.ExpireChange{Now: r.now() + 91*day}) // the policy for tracks
	r.wantShare(3, "dropped", "copy_expired")
}

func TestAnErasureBelowDropsThatSitesCopiesAbove(t *testing.T) {
	r, part := gatheredTownship(t)
	r.township.Do(command.PersonErase, state.NumberKey{Number: warden})
	r.run(time.Minute)
	for range 2 { // before and after retention has come to it, and to files that nothing names
		r.wantShare(3, "dropped", "copy_erased")
		r.wantShare(2, "complete")
		r.want(only(timeline.Message))
		r.expire(r.city, state.ExpireChange{Now: r.now() + 2*day})
		r.expire(r.township, state.ExpireChange{Now: r.now() + 2*day})
	}
	for _, s := range []*virtual.Site{r.city, r.township} {
		if must(s.State().FileReferenced(part)) {
			t.Errorf("site %d keeps the part", must(s.State().Site()).Number)
		}
	}
	r.gather(3)
	r.wantShare(3, "complete")
	r.want(only(timeline.Message), "0 message 匿名 水位上涨")
}

func TestAnErasureHereDropsAllCopiesAndOpenQuestions(t *testing.T) {
	r, part := gatheredTownship(t)
	r.city.Do(command.UnitSet, state.Unit{Number: 10101, Name: "市长", Kind: state.PersonUnit})
	r.ask(2)
	r.city.Do(command.PersonErase, state.NumberKey{Number: 10101})
	r.answer()
	r.wantShare(2, "dropped", "copy_erased")
	r.wantShare(3, "dropped", "copy_erased")
	r.gather(3) // before retention has come to it
	r.expire(r.city, state.ExpireChange{Now: r.now() + 2*day})
	r.wantShare(3, "complete")
	r.wantShare(2, "dropped", "copy_erased")
	if !must(r.city.State().FileReferenced(part)) {
		t.Error("the new copy, which has the same content, has lost its file")
	}
}

func TestAClockThatWasSetAfterwardsIsCorrectedByHand(t *testing.T) {
	p := newProvince(t)
	p.township.ClockAhead = 3 * time.Minute
	p.run(5 * time.Second)
	p.write(warden, patrol, "水位上涨")
	p.run(10 * time.Minute)
	p.township.ClockAhead = 0
	r := p.review(p.city)
	correction := state.ClockCorrection{Timeline: r.id, Site: 3, Ahead: 180e3}
	if _, err := p.city.Try(command.TimelineClockSet, correction); fusion.ReasonOf(err) != "site_not_gathered" {
		t.Fatal(err)
	}
	r.gather(3)
	r.want(only(timeline.Message), "185 message 网格员 水位上涨")
	p.city.Do(command.TimelineClockSet, correction)
	r.want(only(timeline.Message), "5 message 网格员 水位上涨")
	r.wantShare(3, "complete", "later") // the copy now ends 3 minutes early
	r.gather(3)
	r.want(only(timeline.Message), "5 message 网格员 水位上涨")
	if s := r.wantShare(3, "complete"); s.Ahead != 180e3 || s.Entered == nil || s.Entered.Measured != 0 {
		t.Errorf("%+v", s)
	}
	p.city.Do(command.TimelineClockSet, state.ClockCorrection{Timeline: r.id, Site: 3, Measured: true})
	r.want(only(timeline.Message), "185 message 网格员 水位上涨")
	correction.Ahead = -p.now()
	if _, err := p.city.Try(command.TimelineClockSet, correction); fusion.ReasonOf(err) != "bad_clock_correction" {
		t.Fatal(err)
	}
}

func TestACorrectionThatNoMessageFitsIsNamedAsAGap(t *testing.T) {
	p := newProvince(t)
	p.run(5 * time.Second)
	p.write(warden, shared, "水位上涨")
	p.run(10 * time.Minute)
	r := p.review(p.county)
	r.gather(3)
	for ahead, want := range map[state.Millis]bool{2e3: false, 3600e3: true, -3600e3: true} {
		p.county.Do(command.TimelineClockSet, state.ClockCorrection{Timeline: r.id, Site: 3, Ahead: ahead})
		gaps := r.overview().Gaps
		if slices.ContainsFunc(gaps, func(g timeline.Gap) bool { return g.Reason == "doubtful_clock" }) != want {
			t.Errorf("%d ms ahead: %+v", ahead, gaps)
		}
	}
}
