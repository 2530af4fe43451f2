package timeline_test

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func (r review) wantShare(site fusion.Site, want string, gaps ...string) timeline.Share {
	r.t.Helper()
	o := r.overview()
	var got []string
	for _, g := range o.Gaps {
		if g.Site == site {
			got = append(got, g.Reason)
		}
	}
	s := o.Below[site-2]
	if s.State != want || fmt.Sprint(got) != fmt.Sprint(gaps) {
		r.t.Fatalf("%+v with the gaps %q, want %s with %q", s, got, want, gaps)
	}
	return s
}

func TestACityGathersATownshipWithItsFiles(t *testing.T) {
	p := newProvince(t)
	p.storm()
	r := p.review(p.city)
	r.want(only(timeline.Speech, timeline.Message, timeline.Picture))
	r.wantShare(3, "not_asked", "not_gathered")
	p.township.Disconnect(p.county)
	r.ask(3)
	r.wantShare(3, "asked", "not_gathered")
	p.township.Connect(p.county)
	p.run(5 * time.Minute)
	r.wantShare(3, "packing", "not_gathered")
	r.answer()
	r.wantShare(3, "arriving", "not_gathered")
	r.deliverFiles()
	if s := r.wantShare(3, "complete"); s.Ahead != 0 {
		t.Errorf("the wait for the link is taken for a clock that is %d ms ahead", s.Ahead)
	}
	r.wantShare(2, "not_asked", "not_gathered")
	items := r.want(timeline.Filter{}, stormLines()...)
	for i, want := range map[int]string{2: "speech", 3: "photo"} {
		if got := must(io.ReadAll(must(r.reader().OpenFile(t.Context(), items[i].Files[0].Ref)))); string(got) != want {
			t.Errorf("the file of %+v is %q", items[i], got)
		}
		if items[i].Known != 0 || items[i].Site != 3 {
			t.Errorf("the city claims to have known %+v", items[i])
		}
	}
	if scene := must(r.reader().Scene(t.Context(), p.began+9000)); len(scene) != 2 {
		t.Errorf("the scene is %+v", scene)
	}
}

func TestAWrongClockIsCorrectedAndASharedMessageStandsOnce(t *testing.T) {
	for _, ahead := range []time.Duration{0, 3 * time.Minute, 24 * time.Hour} {
		t.Run(ahead.String(), func(t *testing.T) {
			p := newProvince(t)
			p.township.ClockAhead = ahead
			p.run(5 * time.Second)
			p.write(chief, shared, "一")
			p.write(warden, shared, "二")
			p.write(warden, patrol, "三")
			p.write(chief, shared, "四")
			p.run(10 * time.Minute)
			r := p.review(p.city)
			r.gather(2, 3)
			items := r.want(only(timeline.Message),
				"5 message 县长 一", "6 message 网格员 二", "7 message 网格员 三", "8 message 县长 四")
			if known := items[1].Known - items[1].At; known < 0 || known > 2000 {
				t.Errorf("the shared message was known after %d ms", known)
			}
			s := r.wantShare(3, "complete")
			if off := s.Ahead - state.Millis(ahead.Milliseconds()); max(off, -off) > s.Doubt || s.Doubt > 500 {
				t.Errorf("%+v", s)
			}
		})
	}
}

func TestOnlyASiteAboveMayGather(t *testing.T) {
	p := newProvince(t)
	r := p.review(p.township)
	request := state.GatherRequest{Timeline: r.id, Sites: []fusion.Site{2}, From: p.began, To: p.now()}
	if _, err := p.township.Try(command.TimelineGather, request); fusion.ReasonOf(err) != "site_not_below" {
		t.Fatal(err)
	}
}

func TestAFailedGatheringKeepsTheEarlierCopyAndDeletionFreesItsFiles(t *testing.T) {
	p := newProvince(t)
	p.write(warden, patrol, "水位上涨")
	r := p.review(p.city)
	r.gather(3)
	part := must(p.city.State().Gatherings(r.id))[0].Copy.Parts[0].Hash
	r.ask(3)
	q := must(p.township.State().OwedTimelines())[0]
	p.township.Do(command.TimelineAnswer,
		state.TimelineAnswer{Timeline: r.id, Request: q.Question.Request, Asker: 1, Failure: "disk_full"})
	p.run(time.Minute)
	r.wantShare(3, "failed")
	r.want(only(timeline.Message), "0 message 网格员 水位上涨")
	p.city.Do(command.TimelineDrop, state.IDKey{ID: r.id})
	for _, s := range p.Sites {
		s.Do(command.Expire, state.ExpireChange{Now: p.now() + 8*24*3600e3})
	}
	if must(p.city.State().FileReferenced(part)) || must(p.township.State().FileReferenced(part)) ||
		len(must(p.township.State().OwedTimelines())) > 0 {
		t.Fatal("a part or a question is kept for ever")
	}
}

func TestADamagedPartIsAnErrorAndNoQuietTime(t *testing.T) {
	p := newProvince(t)
	p.write(warden, patrol, "水位上涨")
	r := p.review(p.city)
	r.gather(3)
	clear(p.files[must(p.city.State().Gatherings(r.id))[0].Copy.Parts[0].Hash])
	if _, err := r.reader().Read(t.Context(), 0, 10, timeline.Filter{}); fusion.ReasonOf(err) != "part_unreadable" {
		t.Fatal(err)
	}
}

func TestWhatARestoredSiteHasLostStaysInTheTimelineAbove(t *testing.T) {
	p := newProvince(t)
	restore := p.township.Backup()
	p.write(warden, shared, "桥塌了")
	restore()
	p.run(10 * time.Minute)
	r := p.review(p.county)
	r.gather(3)
	if x := r.items(timeline.Filter{Words: "桥塌了"}); len(x) != 1 || r.overview().Below[0].State != "complete" {
		t.Fatalf("%+v %+v", x, r.overview().Below)
	}
}
