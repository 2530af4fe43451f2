package spoken

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestKeysBecomeAnswers(t *testing.T) {
	for keys, want := range map[string]string{
		"13": `[{"at_post":true}]`, "14": `[{"at_post":false}]`, "99": `[{"help":true}]`,
		"15129#": `[{"moved":129}]`, "1512*50#": `[{"moved":0}]`,
		"345": "null", "1512": "null", "15#": "null", "151234569#": "null",
	} {
		p := progress{keypad: keypad{takesHelp: true, asks: true}}
		for _, key := range []byte(keys) {
			p.press(key)
		}
		got := string(must(json.Marshal(p.keypad.said)))
		if got != want || p.confirmed != (keys[0] == '1' || keys[0] == '9') || p.repeats != 0 {
			t.Errorf("%s: %s, %+v", keys, got, p)
		}
	}
}

func TestKeysAreReportedWhileTheCallGoesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, got := newSite(t, 0), make(chan string, maxAnswers)
		s.caller.cfg.Answers = true
		result := s.call(t.Context(), notify.Call{Unit: 10801, AsksAnswers: true, Confirmed: func() { got <- "1" },
			Said: func(x state.Statement) { got <- string(must(json.Marshal(x))) }})
		l := <-s.dialled
		s.board.Answered(l, false)
		for _, step := range [][2]string{
			{"1", "1"}, {"3", `{"at_post":true}`}, {"512#", `{"moved":12}`}, {"9", `{"help":true}`},
		} {
			for _, key := range []byte(step[0]) {
				time.Sleep(2 * time.Second)
				s.board.Keyed(l, key)
			}
			if x := <-got; x != step[1] || len(result) > 0 {
				t.Fatalf("keys %s: %s, or the call has ended", step[0], x)
			}
		}
		if s.board.Ended(l, switchboard.Normal); <-result != "confirmed" {
			t.Error("the call isn't confirmed")
		}
	})
}

func TestAnUnendedNumberCountsAfterSilenceAndIsNotedAfterAHangUp(t *testing.T) {
	for hangsUp, want := range map[bool][2]int{false: {12, 0}, true: {0, 12}} {
		bubble.Test(t, func(t *testing.T) {
			s, counted, noted := newSite(t, 0), 0, 0
			s.caller.cfg.Answers = true
			result := s.call(t.Context(), notify.Call{Unit: 10801, AsksAnswers: true,
				Said: func(x state.Statement) { counted = *x.Moved }, Unfinished: func(n int) { noted = n }})
			l := <-s.dialled
			s.board.Answered(l, false)
			for _, key := range []byte("1512") {
				time.Sleep(3 * time.Second)
				s.board.Keyed(l, key)
			}
			if hangsUp {
				s.board.Ended(l, switchboard.Normal)
			}
			if <-result != "confirmed" || [2]int{counted, noted} != want {
				t.Errorf("hangs up: %t, counted %d, noted %d", hangsUp, counted, noted)
			}
		})
	}
}
