package timeline_test

import (
	"encoding/json"
	"slices"
	"strings"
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
func gatheredTownship(t *testing.T, version uint32) (r review, part string) {
	p := newProvinceAt(t, version)
	p.write(warden, patrol, "水位上涨")
	r = p.review(p.city)
	r.gather(2, 3)
	r.want(only(timeline.Message), "0 message 网格员 水位上涨")
	return r, must(p.city.State().Gatherings(r.id))[1].Copy.Parts[0].Hash
}

func TestRetentionDropsACopyButNotInItsFirstWeek(t *testing.T) {
	r, part := gatheredTownship(t, state.ClusterVersion)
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

func TestAnErasureBelowHidesOnlyThatPersonAbove(t *testing.T) {
	p := newProvince(t)
	p.write(warden, patrol, "水位上涨")
	p.run(time.Second)
	p.rename(warden, "老网格员")
	p.run(time.Second)
	p.write(villager, warden, "收到")
	p.township.Do(command.FixSet, state.Fix{Unit: warden, Lat: 28.5, Lon: 119.4, At: p.now()})
	p.run(time.Minute)
	r := p.review(p.city)
	r.gather(2, 3)
	if got := r.everything(); !strings.Contains(got, "老网格员") || !strings.Contains(got, "119.4") {
		t.Fatalf("before the erasure: %s", got)
	}
	r.township.Do(command.PersonErase, state.NumberKey{Number: warden})
	r.run(time.Minute)
	for range 2 { // before and after retention has run
		r.wantShare(3, "complete")
		r.want(only(timeline.Message), "0 message 匿名 水位上涨", "3 message 村民 收到")
		if got := r.everything(); strings.Contains(got, "网格员") || strings.Contains(got, "119.4") {
			t.Errorf("after the erasure: %s", got)
		}
		r.expire(r.city, state.ExpireChange{Now: r.now() + 2*day})
	}
	r.expire(r.city, state.ExpireChange{Now: r.now() + 400*day, Messages: r.now() + 200*day})
	if left := must(r.city.State().ErasedPeople()); len(left) > 0 {
		t.Errorf("the note outlasts the copies: %+v", left)
	}
}

// everything returns all items of a review as JSON.
func (r review) everything() string {
	page := must(r.reader().Read(r.t.Context(), 0, 1000, timeline.Filter{}))
	return string(must(json.Marshal(page.Items)))
}

func TestAnErasureHereKeepsTheCopiesAndTheirNamesakes(t *testing.T) {
	r, _ := gatheredTownship(t, state.ClusterVersion)
	r.city.Do(command.UnitSet, state.Unit{Number: 10101, Name: "网格员", Kind: state.PersonUnit})
	r.ask(2)
	r.city.Do(command.PersonErase, state.NumberKey{Number: 10101})
	r.answer()
	r.expire(r.city, state.ExpireChange{Now: r.now() + 2*day})
	r.wantShare(2, "complete")
	r.wantShare(3, "complete")
	r.want(only(timeline.Message), "0 message 网格员 水位上涨")
}

func TestAnErasureByThePreviousReleaseDropsThatSitesCopies(t *testing.T) {
	r, part := gatheredTownship(t, state.PreviousVersion)
	r.township.Do(command.PersonErase, state.NumberKey{Number: warden})
	r.run(time.Minute)
	for range 2 { // before and after retention has come to it, and to files that nothing names
		r.wantShare(3, "dropped", "copy_erased")
		r.wantShare(2, "complete")
		r.want(only(timeline.Message))
		r.expire(r.city, state.ExpireChange{Now: r.now() + 2*day})
	}
	if must(r.city.State().FileReferenced(part)) {
		t.Error("the part is kept")
	}
	r.gather(3)
	r.want(only(timeline.Message), "0 message 匿名 水位上涨")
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
