package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func TestAPhotoHasItsOwnArrival(t *testing.T) {
	p := newProvince(t)
	p.write(warden, shared, "桥塌了", p.photo(p.township, "photo"))
	p.run(time.Hour)
	r := p.review(p.county)
	if f := r.items(only(timeline.Picture))[0].Files[0]; !f.Awaited {
		t.Errorf("on its way: %+v", f)
	}
	came := p.now()
	r.deliverFiles()
	r.gather(3)
	p.photo(p.county, "photo") // a dispatcher passes it on
	if x := r.items(only(timeline.Picture))[0]; x.Known > p.began+60e3 || x.Files[0].Came != came || x.Files[0].Awaited {
		t.Errorf("it came at %d: %+v", came, x)
	}
}

func TestAMessageNamesTheSitesThatGotItLateOrNever(t *testing.T) {
	p := newProvince(t)
	p.township.Disconnect(p.county)
	p.write(chief, shared, "转移")
	p.run(time.Hour)
	r := p.review(p.county)
	wantText(t, "during the cut", r.items(only(timeline.Message))[0].LateAt, "[{古市镇 0 true}]")
	p.township.Connect(p.county)
	p.run(time.Minute)
	if late := r.items(only(timeline.Message))[0].LateAt; len(late) != 1 || late[0].Never || late[0].After < 3600e3 {
		t.Errorf("afterwards: %+v", late)
	}
}

func TestSpeechNamesTheSitesThatDidNotHearItLive(t *testing.T) {
	p := newProvince(t)
	b := state.Burst{ID: fusion.ID{1}, Groups: []fusion.Number{shared}, Talker: chief, Start: p.now(), Duration: 900,
		Codec: "opus", File: must(p.store([]byte("speech"))), Size: 6, Precedence: fusion.Routine, EndCause: "released"}
	p.city.DoAs(b.ID, command.BurstIndex, b)
	p.county.DoAs(b.ID, command.BurstIndex, b)
	p.run(time.Minute)
	wantText(t, "late", p.review(p.county).items(only(timeline.Speech))[0].LateAt, "[{古市镇 0 true}]")
}
