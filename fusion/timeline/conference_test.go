package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func TestAConferenceTellsWhoCameAndWhoDidNot(t *testing.T) {
	p := newProvince(t)
	const room fusion.Number = 39001
	s := p.township
	s.Do(command.GroupSet, state.Group{Number: room, Name: "会商", Kind: state.TemporaryGroup, Ends: p.now() + 3600e3})
	id := s.Do(command.ConferenceOpen,
		state.ConferenceOpening{Group: room, Name: "防台", Opener: warden, Called: []fusion.Number{warden, villager}})
	for _, gone := range []bool{false, true} {
		people := []state.Presence{{Unit: warden, Name: "网格员", Via: "console", Gone: gone}}
		p.run(10 * time.Second)
		s.Do(command.ConferenceAttend, state.Attendance{Conference: id, Node: "a", People: people})
	}
	p.run(time.Second)
	s.Do(command.ConferenceAct, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: 2, On: true})
	p.run(time.Minute)
	r := p.review(s)
	rows := r.want(only(timeline.Call), "0 call conference 网格员 防台", "0 call not_joined 村民", "10 call joined 网格员",
		"20 call left 网格员", "21 call away 古市镇")
	wantText(t, "the site that dropped out", rows[4].To, "[松阳县]")
	wantText(t, "telephone calls", r.figures().Counts[timeline.Call], "0")
}
