package notify_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// warnHeadAndDeputy runs until the deputy has confirmed for himself, and the head has missed his first call.
func warnHeadAndDeputy(t *testing.T, answer func(context.Context, notify.Call) notify.Outcome) (*site, *node, fusion.ID) {
	s := newCounty(t)
	s.onCall = answer
	s.addPerson(state.Contact{Unit: deputy, Duty: "副镇长"})
	s.addPerson(state.Contact{Unit: head, Duty: "镇长", Deputy: deputy})
	n := s.start("a", "sms")
	id := s.warn(warning.Red)
	s.runUntil(10 * time.Second)
	s.reply(n, deputy)
	s.runUntil(4 * time.Minute)
	return s, n, id
}

func (s *site) reply(n *node, from fusion.Number) {
	s.t.Helper()
	if confirmed, err := n.Replied(s.t.Context(), mobile(from), "1"); !confirmed {
		s.t.Fatalf("the reply confirms nothing: %v", err)
	}
}

func TestADeputysOwnConfirmationCoversNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, _, id := warnHeadAndDeputy(t, nil)
		// The deputy's confirmation for himself comes again, late, from a page's outbox.
		s.addFinding(state.Finding{Notice: id, Unit: deputy, What: state.FoundConfirmed, Means: state.ByPage})
		s.runUntil(16 * time.Minute)
		if r := s.recipient(id, head); r.Covered != 0 || r.Calls < 3 || !r.Late() || s.recipient(id, deputy).Late() {
			t.Errorf("%+v", r)
		}
		const request = "联系不上人10002，请您代为处置。"
		texts, calls := s.sent("sms", mobile(deputy)), s.sent("call", mobile(deputy))
		if len(texts) != 2 || !strings.HasPrefix(texts[1].text, request) ||
			len(calls) < 2 || !strings.HasPrefix(calls[0].text, request) {
			t.Errorf("the deputy got %+v and %+v", texts, calls)
		}
	})
}

func TestADeputyCoversByAnsweringTheRequest(t *testing.T) {
	for name, agree := range map[string]func(*site, *node, fusion.ID){
		"by a key":   func(*site, *node, fusion.ID) {},
		"by a reply": func(s *site, n *node, _ fusion.ID) { s.reply(n, deputy) },
		"on a page": func(s *site, _ *node, id fusion.ID) {
			s.addFinding(state.Finding{Notice: id, Unit: deputy, What: state.FoundAgreed, Means: state.ByPage,
				Attempt: state.StandInID(id, 1)})
		},
		"by word": func(s *site, _ *node, id fusion.ID) {
			s.addFinding(state.Finding{Notice: id, Unit: deputy, What: state.FoundConfirmed, Means: state.ByOperator})
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				// The deputy presses the key only in the case "by a key".
				s, n, id := warnHeadAndDeputy(t, confirms(map[string]fusion.Number{"by a key": deputy}[name]))
				agree(s, n, id)
				s.runUntil(20 * time.Minute)
				if r := s.recipient(id, head); r.Covered == 0 || r.Calls != 1 || s.tally(id).ToCall != 0 {
					t.Errorf("%+v, %+v", r, s.recipient(id, deputy))
				}
			})
		})
	}
}

func TestTheDeputyIsLeftAloneOnceTheHeadConfirms(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, n, id := warnHeadAndDeputy(t, nil)
		s.reply(n, head)
		s.runUntil(20 * time.Minute)
		if r := s.recipient(id, deputy); !r.Settled() || r.StandIn.Agreed != 0 || r.Calls != 1 {
			t.Errorf("%+v", r)
		}
	})
}

func TestADeputyWhoSaysMoreThanReceivedCoversNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, n, id := warnHeadAndDeputy(t, nil)
		confirmed, err := n.Replied(t.Context(), mobile(deputy), "收到，我在住院，请找别人")
		s.runUntil(16 * time.Minute)
		if r := s.recipient(id, head); confirmed || err != nil || !r.Late() {
			t.Errorf("confirmed %v, error %v; the head is %+v", confirmed, err, r)
		}
	})
}

func TestADeputyIsNotAskedRightAfterTheText(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Rules[0].Unread = time.Second
		s.onCall = func(context.Context, notify.Call) notify.Outcome { return notify.Busy }
		s.addPerson(state.Contact{Unit: deputy, Duty: "副镇长"})
		s.addPerson(state.Contact{Unit: head, Duty: "镇长", Deputy: deputy})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(110 * time.Second)
		if r := s.recipient(id, head); r.Deputy != 0 || r.Texts != 1 || r.Calls == 0 {
			t.Errorf("before the head had time to reply: %+v", r)
		}
		s.runUntil(130 * time.Second)
		if r := s.recipient(id, head); r.Deputy != deputy {
			t.Errorf("after two minutes: %+v", r)
		}
	})
}
