package delivery_test

import (
	"crypto/ed25519"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (s *site) warn() state.Notice {
	w := warning.Warning{ID: warning.ID{Sender: "气象台", Identifier: "a", Sent: time.Unix(1_800_000_000, 0)},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{Hazard: "11B03", Colour: warning.Red, Texts: []warning.Text{{Headline: "暴雨红色预警"}}}}}
	s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	n, err := rulebook.Current.View(s).Notice(state.NoticeID(w))
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

func TestTheDutyLogNamesASiteThatHasNotAnsweredAWarning(t *testing.T) {
	s := newSite(t)
	s.do(command.PeerSet, state.Peer{Site: 2, Name: "乙镇", Parent: 1, CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize)})
	n := s.warn()
	for _, c := range []struct {
		after  state.Millis
		cutOff bool
		want   string
	}{{1000, false, ""}, {1000, true, "warning 乙镇 link_down"}, {50_000, false, "warning 乙镇 not_warned"}} {
		live := delivery.Live{Now: n.At + c.after, CutOff: map[fusion.Site]bool{2: c.cutOff},
			Presence: func(fusion.Number) (e presence.Entry) { return e }}
		lines, err := delivery.NewReader(rulebook.Current.View(s), live).Shortfalls(nil, []state.Notice{n})
		got := ""
		for _, l := range lines {
			got += fmt.Sprint(l.Kind, " ", l.Unreached[0].Name, " ", l.Unreached[0].Reason)
		}
		if got != c.want || err != nil {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestTheDutyLogNamesWhomAStepHasMissedUnlessItsCallListDoes(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "巡查员", state.PersonUnit)
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.MessageStep, Title: "泄洪"}}
	step.Result.Objects = []fusion.ID{s.post(false, 10002)}
	for _, listWithoutHim := range []fusion.ID{{}, s.warn().ID} {
		step.Result.Notice = listWithoutHim
		lines, err := s.reader().StepShortfalls([]state.RunStep{step})
		if err != nil || len(lines) != 1 || lines[0].Title != "泄洪" || lines[0].Unreached[0].Name != "巡查员" {
			t.Errorf("%+v, %v", lines, err)
		}
	}
}
