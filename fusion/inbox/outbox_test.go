package inbox_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
)

// handset is the person's device behind an Outbox.
type handset struct {
	site    *site
	kind    inbox.Device
	memory  inboxtest.Memory
	outbox  *inbox.Outbox
	failure error
	last    inbox.Item // the latest that was offered
}

func (s *site) newHandset() *handset {
	h := &handset{site: s, kind: inbox.Device{Proof: inbox.ByReply, Backlog: 3}}
	h.restart()
	return h
}

func (h *handset) restart() { h.outbox = inbox.NewOutbox(&h.memory, slog.New(slog.DiscardHandler)) }

func (h *handset) inbox() *inbox.Inbox {
	return h.site.service.Attach(h.site.service.Carrier(person, "bd"), h.kind)
}

func (h *handset) offer(send inbox.Send) {
	if err := h.outbox.Offer(h.inbox(), "h", send); err != nil {
		h.site.t.Fatal(err)
	}
}

// receive returns the words of all that is sent in some rounds.
func (h *handset) receive() (texts []string) {
	for range 10 {
		h.offer(func(it inbox.Item, done func(error)) (func(), error) {
			h.last = it
			if done(h.failure); h.failure == nil {
				texts = append(texts, it.Text)
			}
			return nil, nil
		})
	}
	return texts
}

func (h *handset) giveUp() { h.outbox.Undelivered(h.inbox(), "h", h.last) }

func (h *handset) say(text string) (inbox.Outcome, string) {
	o, answer, _ := h.outbox.Say(h.site.t.Context(), h.inbox(), inbox.Incoming{Text: text}, time.Now(), "h")
	return o, answer
}

func (s *site) howConfirmed(order fusion.ID) string {
	r, _, _ := state.Get(s, (*state.View).RollCall, order)
	return r.Called[0].How
}

func TestAnOutboxSendsAStandingOrderOnceHoweverLateAndOverARestart(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	s.order(team, person, "上山")
	h.failure = fusion.E(fusion.CutOff, "down", "there is no network")
	h.receive()
	h.failure, s.ahead = nil, 10*24*time.Hour
	if got := h.receive(); !slices.Equal(got, []string{"上山"}) {
		t.Errorf("after ten days: %q", got)
	}
	s.ahead *= 2
	if h.restart(); len(h.receive()) > 0 {
		t.Error("the order was sent again")
	}
}

func TestAnOutboxCountsAnOldBacklogInOneLine(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	for i := range 150 {
		s.post(person, fmt.Sprint(i), fusion.Routine, false)
	}
	got := h.receive()
	if h.restart(); len(got) != 4 || !has(got[:1], "147 条") || !slices.Equal(got[1:], []string{"147", "148", "149"}) {
		t.Errorf("sent: %q", got)
	}
	if got = h.receive(); len(got) > 0 {
		t.Errorf("after a restart: %q", got)
	}
}

func TestAFlashMessagePassesAWaitingOrdinaryOneAndOldFlashMessages(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	s.post(person, "开饭", fusion.Routine, false)
	s.post(person, "回话", fusion.Routine, false)
	var queued []string
	queue := func(it inbox.Item, _ func(error)) (func(), error) {
		queued = append(queued, it.Text)
		return nil, nil
	}
	h.offer(queue)
	s.do(command.MessagePost, state.Message{From: dora, To: []fusion.Number{team}, Text: "旧的", Precedence: fusion.Flash,
		At: state.MillisOf(time.Now().Add(-2 * time.Hour))})
	s.post(team, "决口", fusion.Flash, false)
	h.offer(queue)
	if h.offer(queue); !slices.Equal(queued, []string{"开饭", "决口"}) {
		t.Errorf("the gateway has %q", queued)
	}
}

func TestATypedWordConfirmsOnlyAnOrderThatHasLeftAndTheListSaysHow(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	order := s.order(team, person, "上山")
	h.say("收到")
	var left func(error)
	h.offer(func(_ inbox.Item, done func(error)) (func(), error) {
		left = done
		return nil, nil
	})
	h.say("收到")
	left(nil)
	if _, answer := h.say("收到，我不走"); answer == "" || s.howConfirmed(order) != "" {
		t.Fatalf("the answer is %q, and the list says %q", answer, s.howConfirmed(order))
	}
	h.restart()
	if _, answer := h.say("收到"); answer != "" || s.howConfirmed(order) != state.RollByText {
		t.Errorf("the answer is %q, and the list says %q", answer, s.howConfirmed(order))
	}
}

func TestAWordWithoutACodeConfirmsNeitherOfTwoOrders(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	first, second := s.order(team, person, "上山"), s.order(team, person, "过桥")
	h.receive()
	if o, answer := h.say("收到"); !o.Confirmed.IsZero() || answer == "" {
		t.Errorf("%+v, %q", o, answer)
	}
	h.say("收到 " + inbox.Item{ID: state.OrderMessageID(second)}.Code())
	if s.howConfirmed(first) != "" || s.howConfirmed(second) != state.RollByText {
		t.Errorf("the lists say %q and %q", s.howConfirmed(first), s.howConfirmed(second))
	}
}

func TestARadioWithoutAKeypadConfirmsTwoOrdersOneByOne(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	orders := map[string]fusion.ID{"上山": s.order(team, person, "上山"), "过桥": s.order(team, person, "过桥")}
	h.receive()
	began := time.Now()
	at := began.Add(time.Minute) // a press with time to read
	press := func(id byte, arrives bool) (question string) {
		in := inbox.Incoming{ID: fusion.ID{id}, Text: "收到", ByKey: true}
		_, _, _ = h.outbox.Say(t.Context(), h.inbox(), in, at, "h")
		h.outbox.Ask(h.inbox(), "h", in.ID, func(text string, left func(bool)) {
			question = text
			left(arrives)
			left(true) // the network's report may overtake the gateway's answer
		})
		return question
	}
	confirmed := func() (words []string) {
		for word, id := range orders {
			if s.howConfirmed(id) != "" {
				words = append(words, word)
			}
		}
		return words
	}
	asksFor := func(question, word string) bool { return has([]string{question}, "值班：撤离令："+word) }
	press(1, false)
	question := press(2, true)
	press(2, true) // the network repeats it
	if h.say("收到"); len(confirmed()) > 0 {
		t.Fatalf("%q is confirmed without an answer to a question that has arrived", confirmed())
	}
	at = began.Add(2*time.Second - 1) // too soon, however long this test takes
	if press(5, true); len(confirmed()) > 0 {
		t.Fatalf("a key that is pressed twice has confirmed %q", confirmed())
	}
	at = time.Now().Add(time.Minute)
	next := press(3, true)
	if got := confirmed(); len(got) != 1 || !asksFor(question, got[0]) || asksFor(next, got[0]) {
		t.Fatalf("it was asked %q, has confirmed %q, and is asked %q", question, got, next)
	}
	if last := press(4, true); len(confirmed()) != 2 || last != "" {
		t.Errorf("it has confirmed %q, and is asked %q", confirmed(), last)
	}
}

func TestAWordWithoutACodeConfirmsNoOrderThatAnotherTextHasFollowed(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	order := s.order(team, person, "上山")
	h.receive()
	h.say("已到岗")
	s.post(person, "请报告位置", fusion.Routine, false)
	h.receive()
	if _, answer := h.say("收到"); answer == "" || s.howConfirmed(order) != "" {
		t.Errorf("the answer is %q, and the list says %q", answer, s.howConfirmed(order))
	}
	if _, answer := h.say("收到"); answer != "" {
		t.Errorf("a telephone that answers by itself is answered again: %q", answer)
	}
}

func TestNoWordConfirmsAnOrderThatTheNetworkHasGivenUp(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	order := s.order(team, person, "上山")
	h.receive()
	h.giveUp()
	if h.say("收到"); s.howConfirmed(order) != "" {
		t.Errorf("the list says %q", s.howConfirmed(order))
	}
}

func TestATextThatTheNetworkGivesUpIsSentAgainAfterGrowingPauses(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	order := s.order(team, person, "上山")
	h.receive()
	wantAfter := func(wait time.Duration, texts int) {
		t.Helper()
		if s.ahead += wait; len(h.receive()) != texts {
			t.Fatalf("after %v it isn't sent %d times", s.ahead, texts)
		}
	}
	h.giveUp()
	wantAfter(20*time.Second, 0)
	wantAfter(10*time.Minute, 1)
	h.giveUp()
	h.restart()
	wantAfter(9*time.Minute, 0)
	wantAfter(2*time.Minute, 1)
	h.giveUp()
	wantAfter(time.Minute, 0)
	h.outbox.Heard("h")
	wantAfter(0, 1)
	wantAfter(time.Hour, 0)
	h.giveUp()
	s.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: dora, Text: "解除"})
	if s.ahead += 2 * time.Hour; slices.Contains(h.receive(), "上山") {
		t.Error("the order is sent again after its call-off")
	}
}

func TestAnOrderPassesAMessageToSignAndIsWithdrawnAtItsCallOff(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	var queued []string
	queue := func(it inbox.Item, done func(error)) (func(), error) {
		queued = append(queued, it.Text)
		return func() {
			queued = slices.DeleteFunc(queued, func(text string) bool { return text == it.Text })
			done(context.Canceled)
		}, nil
	}
	s.post(person, "签收", fusion.Routine, true)
	h.offer(queue)
	order := s.order(team, person, "上山")
	if h.offer(queue); !slices.Equal(queued, []string{"签收", "上山"}) {
		t.Fatalf("the gateway has %q", queued)
	}
	s.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: dora, Text: "解除"})
	h.offer(queue)
	if h.offer(queue); !slices.Equal(queued, []string{"签收", "解除"}) {
		t.Errorf("after the call-off the gateway has %q", queued)
	}
}

func TestAnOutboxThatBeganLaterSendsAGroupsFlashMessageAsLongAsAnOrdinaryOne(t *testing.T) {
	for after, want := range map[time.Duration][]string{
		23 * time.Hour: {"上山", "决口", "签收", "快回", "带药"},
		25 * time.Hour: {"上山", "签收", "快回"},
	} {
		s := newSite(t)
		h := s.newHandset()
		s.order(team, person, "上山")
		s.post(team, "决口", fusion.Flash, false)
		s.post(team, "带药", fusion.Routine, false)
		s.post(person, "签收", fusion.Routine, true)
		s.post(person, "快回", fusion.Flash, false)
		s.ahead = after
		if err := h.memory.Save(map[string]int64{"began": time.Now().Add(s.ahead).Unix()}); err != nil {
			t.Fatal(err)
		}
		slices.Sort(want)
		if got := slices.Sorted(slices.Values(h.receive())); !slices.Equal(got, want) {
			t.Errorf("sent after %v: %q", after, got)
		}
	}
}

func TestAnOutboxReadsAnInboxOnlyAfterAChangeThatConcernsIt(t *testing.T) {
	s := newSite(t)
	h := s.newHandset()
	s.order(team, person, "上山")
	h.receive()
	readings, carrier := 0, s.service.Carrier(person, "bd")
	box := s.service.Attach(func(v *state.View) (*dispatch.Visibility, error) {
		readings++
		return carrier(v)
	}, h.kind)
	readings = 0
	s.order(others, mate, "过桥")
	for range 10 {
		s.post(mate, "水位", fusion.Flash, false)
		if err := h.outbox.Offer(box, "h", nil); err != nil || readings > 0 {
			t.Fatalf("%d readings, %v", readings, err)
		}
	}
	s.do(command.MemberSet, state.Member{Group: others, Unit: person})
	if got := h.receive(); !slices.Equal(got, []string{"过桥"}) {
		t.Errorf("a new member is sent %q", got)
	}
	s.list(team, person, "下山")
	if got := h.receive(); !slices.Equal(got, []string{"下山"}) {
		t.Errorf("of an order without a message it is sent %q", got)
	}
	s.post(team, "决口", fusion.Flash, false)
	for range state.MaxLimit {
		s.post(mate, "水位", fusion.Routine, false)
	}
	if got := h.receive(); !slices.Equal(got, []string{"决口"}) {
		t.Errorf("behind more events than it reads it is sent %q", got)
	}
}
