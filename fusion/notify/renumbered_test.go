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

func TestADeliveryToAWrongMobileDoesNotCountOnceItIsCorrected(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundDelivered, Means: state.ByText})
		s.runUntil(2 * time.Minute)
		s.setMobiles(10001, "13700000001")
		s.runUntil(3 * time.Minute)
		if r, texts := s.recipient(id, 10001), s.sent("sms", "13700000001"); r.Reached() || len(texts) != 1 {
			t.Errorf("%d texts to the right number; %+v", len(texts), r)
		}
	})
}

func TestAReplyFromAMobileThatIsTakenAwayDoesNotCount(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundConfirmed, Means: state.ByText})
		s.setMobiles(10001)
		s.runUntil(3 * time.Minute)
		if r := s.recipient(id, 10001); r.Reached() || r.Unreachable == "" {
			t.Errorf("the person isn't named as unreachable: %+v", r)
		}
	})
}

func TestAReplyFromAWrongMobileDoesNotSpareTheConfirmationOfAnExtension(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const right = "13700000001"
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Duty: "镇长"})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundConfirmed, Means: state.ByText})
		ends := state.MillisOf(s.now().Add(48 * time.Hour))
		extension := s.write(func(w notify.Writer) (state.Notice, error) { return w.Extend(id, ends) })
		s.runUntil(2 * time.Minute)
		s.setMobiles(10001, right)
		s.runUntil(50 * time.Minute)
		if r := s.recipient(extension, 10001); !r.Late() || len(s.sent("call", right)) == 0 {
			t.Errorf("the person isn't called: %+v", r)
		}
	})
}

func TestAReplyDoesNotConfirmATextThatTurnsOutUndelivered(t *testing.T) {
	for _, extended := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10001, Duty: "镇长"})
			s.start("a", "sms")
			id := s.warn(warning.Red)
			s.runUntil(5 * time.Second)
			s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundConfirmed, Means: state.ByText})
			latest := id
			if extended {
				ends := state.MillisOf(s.now().Add(48 * time.Hour))
				latest = s.write(func(w notify.Writer) (state.Notice, error) { return w.Extend(id, ends) })
			}
			s.runUntil(2 * time.Minute)
			before := s.recipient(id, 10001)
			s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundEnded, Outcome: state.AttemptFailed,
				Attempt: before.Last(state.ByText).ID})
			s.runUntil(50 * time.Minute)
			if r := s.recipient(latest, 10001); !r.Late() || r.Calls <= before.Calls {
				t.Errorf("the person isn't called: %+v", r)
			}
		})
	}
}

func TestADutyThatIsGivenDuringAWarningMustBeConfirmed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundDelivered, Means: state.ByText})
		s.runUntil(20 * time.Minute)
		contact, _ := state.Find(s, (*state.View).Contact, 10001)
		contact.Duty = "镇长"
		s.do(command.ContactSet, contact)
		s.runUntil(26 * time.Minute)
		if r := s.recipient(id, 10001); !r.MustConfirm || r.Calls == 0 || r.Late() || r.Duty != "镇长" {
			t.Errorf("after 6 minutes: %+v", r)
		}
		s.runUntil(38 * time.Minute)
		if r := s.recipient(id, 10001); !r.Late() {
			t.Errorf("after 18 minutes: %+v", r)
		}
	})
}

func TestAReplyToALaterMessageConfirmsNoWarning(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		n := s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		if got, err := n.RepliedAfter(t.Context(), mobile(10001), "1", s.now()); err != nil || got {
			t.Errorf("1 confirms a text that wasn't delivered: %t, %v", got, err)
		}
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundDelivered, Means: state.ByText})
		for _, reply := range []string{"收到", "1"} {
			if got, err := n.RepliedAfter(t.Context(), mobile(10001), reply, s.now()); err != nil || got != (reply == "1") {
				t.Errorf("%s confirms: %t, %v", reply, got, err)
			}
		}
	})
}
