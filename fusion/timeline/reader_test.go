package timeline_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/timeline"
)

// storm lets one of each kind happen at the township, a second apart.
func (p *province) storm() {
	s, second := p.township, func() { p.run(time.Second) }
	s.Do(command.FixSet, state.Fix{Unit: warden, Lat: 28.5, Lon: 119.4})
	second()
	p.write(warden, patrol, "水位上涨")
	recording := must(p.store([]byte("speech")))
	s.DoAs(fusion.ID{1}, command.BurstIndex, state.Burst{ID: fusion.ID{1}, Groups: []fusion.Number{patrol}, Talker: warden,
		Start: p.now(), Duration: 900, Codec: "opus", File: recording, Size: 6, Precedence: fusion.Routine,
		EndCause: "released"})
	second()
	p.write(villager, warden, "桥塌了", p.photo(s, "photo"))
	alert := s.Do(command.AlertRaise, state.Alert{Unit: villager, Text: "救命"})
	second()
	s.Do(command.AlertAck, state.AlertChange{ID: alert})
	second()
	s.DoAs(fusion.ID{2}, command.RollCallSet, state.RollCall{ID: fusion.ID{2}, Group: patrol, Lines: 1, Start: p.now(),
		Order: "撤离", Called: []state.RollEntry{
			{Unit: warden, State: state.RollAnswered, At: p.now() + 1000}, {Unit: villager, State: state.RollSilent},
		}})
	p.run(2 * time.Second)
	s.Do(command.CallLog,
		state.CallRecord{From: warden, To: villager, Start: p.now(), End: p.now() + 500, Result: "missed"})
	second()
	s.Do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "已封路"})
	second()
}

func stormLines() []string {
	return []string{
		"0 position 网格员", "1 message 网格员 水位上涨", "2 speech 网格员", "3 picture 村民 桥塌了", "4 alert raised 村民 救命",
		"5 alert acknowledged zhiban", "6 order order 撤离", "6 receipt unconfirmed 村民 撤离", "7 receipt confirmed 网格员 撤离",
		"8 call missed 网格员", "9 log note zhiban 已封路",
	}
}

func TestATimelineHasAllKindsInOneOrderWhateverThePageSize(t *testing.T) {
	p := newProvince(t)
	p.storm()
	r := p.review(p.township)
	whole := r.want(timeline.Filter{}, stormLines()...)
	for limit := 1; limit < len(whole); limit++ {
		if got := r.itemsInPages(timeline.Filter{}, limit); !reflect.DeepEqual(got, whole) {
			t.Fatalf("pages of %d give %+v", limit, got)
		}
	}
}

func TestFiltersSelectByGroupPersonWordsAndPlace(t *testing.T) {
	p := newProvince(t)
	p.storm()
	r, all := p.review(p.township), stormLines()
	r.want(timeline.Filter{Group: "巡查"}, all[1], all[2], all[6], all[7], all[8])
	r.want(timeline.Filter{Person: "村民"}, all[3], all[4], all[5], all[7], all[9])
	r.want(timeline.Filter{Words: "桥"}, all[3])
	r.want(timeline.Filter{Kinds: []timeline.Kind{timeline.Speech, timeline.Picture},
		Area: &[4]float64{119, 28, 120, 29}}, all[2])
	r.want(timeline.Filter{Area: &[4]float64{120, 28, 121, 29}})
}

// A neighbour's clock drags stamps ahead by minutes. After our own clock was set back, they stay a day ahead.
func TestAMessageStaysInPlaceWhenItsStampIsAhead(t *testing.T) {
	p := newProvince(t)
	for _, ahead := range []state.Millis{24 * 3600e3, 200e3, 0} {
		p.township.Do(command.MessagePost, state.Message{From: warden, To: []fusion.Number{patrol}, Text: fmt.Sprint(ahead),
			Precedence: fusion.Routine, HLC: uint64(clock.At(int64(p.now() + ahead)))})
		p.run(time.Second)
	}
	lines := []string{"0 message 网格员 86400000", "1 message 网格员 200000", "2 message 网格员 0"}
	p.review(p.township).want(timeline.Filter{}, lines...)
	p.run(25 * time.Hour)
	p.review(p.township).want(timeline.Filter{}, lines...)
}

func TestAMessageFromBehindACutIsKnownOnlyWhenItCame(t *testing.T) {
	p := newProvince(t)
	p.township.Disconnect(p.county)
	p.write(warden, shared, "断路")
	p.run(time.Hour)
	during := p.began
	p.began = p.now()
	p.township.Connect(p.county)
	p.run(time.Minute)
	if x := p.review(p.county).items(only(timeline.Message)); len(x) != 1 || x[0].Written != during || x[0].At < p.began {
		t.Fatalf("a timeline that begins after it was written has %+v", x)
	}
	p.began = during
	if x := p.review(p.county).want(only(timeline.Message), "0 message 网格员 断路")[0]; x.Known < during+3600e3 {
		t.Fatalf("known after %d ms", x.Known-during)
	}
}

func TestTheSceneHasWhereSomebodyWasAndWhereTheSiteBelievedThem(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.FixSet, state.Fix{Unit: warden, Lat: 28, Lon: 119})
	alert := p.township.Do(command.AlertRaise, state.Alert{Unit: villager})
	p.run(10 * time.Minute)
	p.township.Do(command.FixSet, state.Fix{Unit: warden, Lat: 29, Lon: 119, At: p.began + 60e3}) // from a phone's outbox
	p.township.Do(command.AlertClear, state.AlertChange{ID: alert, Result: "获救"})
	r := p.review(p.township)
	for after, want := range map[state.Millis]string{30e3: "alert 28 ", 120e3: "alert 28 29 ", 600_500: "29 "} {
		got := ""
		for _, x := range must(r.reader().Scene(t.Context(), p.began+after)) {
			if x.Kind == timeline.Alert {
				got = "alert " + got
			} else {
				got += fmt.Sprint(x.Place.Lat, " ")
			}
		}
		if got != want {
			t.Errorf("after %d ms the scene has %q, want %q", after, got, want)
		}
	}
}

func TestChunksFollowEachOtherAndEachBeginsWithItsScene(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.FixSet, state.Fix{Unit: villager, Lat: 28, Lon: 119})
	const fixes = 4500
	p.run(fixes*10*time.Second + time.Minute)
	for i := range state.Millis(fixes) {
		p.township.Do(command.FixSet, state.Fix{Unit: warden, Lat: 28, Lon: 119, At: p.began + (i+1)*10e3})
	}
	r, items := p.review(p.township), 0
	at, end := r.reader().Span()
	var last timeline.Chunk
	err := r.reader().Chunks(t.Context(), func(c timeline.Chunk) error {
		if c.From != at {
			t.Errorf("a chunk begins at %d, want %d", c.From, at)
		}
		at, items, last = c.To, items+len(c.Items), c
		return nil
	})
	if err != nil || at != end || items != fixes+1 || len(last.Scene) != 2 {
		t.Fatalf("%v: %d items up to %d of %d; the last scene is %+v", err, items, at, end, last.Scene)
	}
}

func TestWhatRetentionHasDeletedIsNamedAsAGap(t *testing.T) {
	p := newProvince(t)
	p.run(3 * time.Hour)
	r := p.review(p.township)
	site := p.site(p.township)
	site.KeepRecordings = time.Hour
	gaps := must(must(site.Open(r.id, p.now())).Overview()).Gaps
	want := state.TimelineGap{Reason: "recordings", From: p.began, To: p.now() - 3600e3}
	if len(gaps) != 1 || gaps[0].TimelineGap != want {
		t.Fatalf("%+v", gaps)
	}
}

func TestOnlyItsWriterDeletesAMarkAndATimelineTakesItsMarksAlong(t *testing.T) {
	p := newProvince(t)
	r := p.review(p.city)
	for _, wrong := range []state.TimelineMark{
		{Timeline: r.id, At: p.began, Text: " "}, {Timeline: r.id, At: 1, Text: "早"},
	} {
		if _, err := p.city.Try(command.TimelineMarkAdd, wrong); err == nil {
			t.Errorf("%+v is taken", wrong)
		}
	}
	mark := p.city.Do(command.TimelineMarkAdd, state.TimelineMark{Timeline: r.id, At: p.began, Text: "应早下令"})
	drop := must(command.New(command.TimelineMarkDrop, fusion.ID{9}, 1<<63, int64(p.now()), "other",
		state.TimelineMark{Timeline: r.id, ID: mark}))
	if res, _, _ := rulebook.Current.Apply(p.city.Record.Clone(), drop, 1<<40); res.Reason != "mark_not_yours" {
		t.Errorf("%+v", res)
	}
	if marks := r.overview().Marks; len(marks) != 1 || marks[0].Who != "zhiban" {
		t.Fatalf("%+v", marks)
	}
	p.city.Do(command.TimelineDrop, state.IDKey{ID: r.id})
	if marks := must(p.city.State().TimelineMarks(r.id)); len(marks) != 0 {
		t.Fatalf("%+v", marks)
	}
}

func TestARowOfTheDutyLogNamesItsIncident(t *testing.T) {
	p := newProvince(t)
	incident := p.township.Do(command.IncidentOpen, state.IncidentOpening{Title: "树倒"})
	p.township.Do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "无伤亡", Incident: incident})
	p.run(time.Second)
	wantText(t, "its text", p.review(p.township).items(timeline.Filter{Words: "无伤亡"})[0].Text, "无伤亡\n事件：树倒")
}
