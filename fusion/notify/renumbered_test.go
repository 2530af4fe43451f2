package notify_test

import (
	"errors"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (s *site) setMobiles(unit fusion.Number, mobiles ...string) {
	c, _ := state.Find(s, (*state.View).Contact, unit)
	c.Mobiles = mobiles
	s.do(command.ContactSet, c)
}

func TestACorrectedMobileIsTextedAndCalledAnew(t *testing.T) {
	const right = "13700000001"
	for _, refusal := range []error{nil, errors.New("no such number")} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10001, Duty: "镇长"})
			s.addPerson(state.Contact{Unit: 10002, Duty: "村长"})
			var wrongText fusion.ID
			s.onText = func(_ string, x notify.Text) error {
				s.mu.Lock()
				defer s.mu.Unlock()
				if x.To == mobile(10001) {
					wrongText = x.ID
					return refusal
				}
				if x.ID == wrongText {
					t.Error("a gateway would take the new text for a repetition")
				}
				return nil
			}
			s.start("a", "sms")
			id := s.warn(warning.Red)
			s.runUntil(50 * time.Minute)
			rounds := len(s.sent("call", mobile(10001)))
			s.setMobiles(10001, mobile(10001)) // no change
			s.addFinding(state.Finding{Notice: id, Unit: 10002, What: state.FoundConfirmed, Means: state.ByPage})
			s.setMobiles(10002, "13700000002")
			s.runUntil(51 * time.Minute)
			s.setMobiles(10001, right)
			s.runUntil(51*time.Minute + 10*time.Second)
			want := func(number string, texts, calls int) {
				t.Helper()
				if x, c := len(s.sent("sms", number)), len(s.sent("call", number)); x != texts || c != calls {
					t.Errorf("%s got %d texts and %d calls, want %d and %d", number, x, c, texts, calls)
				}
			}
			want(right, 1, 1)
			if r := s.recipient(id, 10001); r.Unreachable != "" || r.Calls != rounds+1 {
				t.Errorf("%q after %d calls", r.Unreachable, r.Calls)
			}
			s.runUntil(100 * time.Minute)
			want(right, 1, rounds)
			want("13700000002", 0, 0)
		})
	}
}
