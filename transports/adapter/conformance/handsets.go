package conformance

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// This file tests an adapter, the user's program, in the role of a gateway to handsets. The bench plays the server.
// An input is a text or an SOS from a handset, which the adapter must repeat until the server answers ok. The
// adapter is started three times: firstRun tests those repetitions, secondRun kills it with an input unanswered,
// and afterCrash tests what it has remembered.

const (
	repeatWithin = 12 * time.Second       // the longest wait for a repetition; the protocol asks for 1 to 10 s
	minRepeat    = 200 * time.Millisecond // a repetition that comes sooner counts as having no pause
)

// handsets carries messages from one run of the adapter to the next.
type handsets struct {
	acknowledged, unanswered protocol.Message // the first inputs of the first and of the second run
	sent                     protocol.Message // the second run's text
}

func testText(n int) protocol.Message {
	return protocol.Message{Type: protocol.Text, ID: newID(), Text: fmt.Sprintf("【测试%d】\"贯通\"\n请勿回复 \\ <1>", n)}
}

// firstRun exchanges a text, and checks the repetitions of an input. It stops the adapter by closing its stdin.
func (h *handsets) firstRun(b *bench) {
	var ok bool
	if h.acknowledged, ok = b.exchangesText(testText(1)); ok {
		b.keepsUntilStored(h.acknowledged)
	}
	b.endByClosingStdin()
}

// secondRun checks that the adapter doesn't reuse an ID, and kills it while an input is unanswered.
func (h *handsets) secondRun(b *bench) {
	defer b.crash()
	var ok bool
	h.sent = testText(2)
	if h.unanswered, ok = b.exchangesText(h.sent); !ok {
		return
	}
	var err error
	if len(b.lines(time.Time{}, repeats(h.acknowledged))) > 0 {
		err = fmt.Errorf("it has used the id %q again: a server would take a second SOS for a repetition",
			h.acknowledged.ID)
	}
	b.check("uses new IDs after a restart", err)
}

// afterCrash checks that the adapter still repeats that input, and doesn't send the second run's text twice.
func (h *handsets) afterCrash(b *bench) {
	defer b.endBySignal()
	defer b.acknowledgeFirst()
	_, err := b.await("it", time.Time{}, repeatWithin, repeats(h.unanswered))
	if err != nil {
		err = fmt.Errorf("%w: keep an input in the device or on a disk until the server says ok", err)
	}
	b.advise("repeats an unanswered input after a crash", err)
	if !b.check("answers a text that it gets again after a crash", b.send(h.sent)) || !b.Echo {
		return
	}
	jobs.Pause(b.ctx, time.Second+b.hello.Delay())
	err = nil
	isSecondEcho := func(m protocol.Message) bool { return m.Text == h.sent.Text && m.ID != h.unanswered.ID }
	if len(b.lines(time.Time{}, isSecondEcho)) > 0 {
		err = errors.New("the handset got it again: remember the last text's id on a disk")
	}
	b.advise("sends that text only once", err)
}

// repeats returns a filter for the repetitions of an input.
func repeats(input protocol.Message) filter {
	return func(m protocol.Message) bool { return isTextOrSOS(m) && m.ID == input.ID }
}

// exchangesText sends a text, and returns the run's first input.
func (b *bench) exchangesText(text protocol.Message) (first protocol.Message, ok bool) {
	if !b.check("sends a text", b.send(text)) ||
		(b.Echo && !b.check("brings it back unchanged", b.echoesText(text.Text))) {
		return first, false
	}
	b.prompt("send a text or an SOS from a handset")
	isInput := func(m protocol.Message) bool { return isTextOrSOS(m) && m.ID != "" }
	input, err := b.await("a text or an SOS with an id", time.Time{}, b.Wait, isInput)
	return input.Message, b.check("brings a text or an SOS", err)
}

// echoesText checks that a text comes back unchanged, from a far side that echoes everything.
func (b *bench) echoesText(text string) error {
	back, err := b.await("the text", time.Time{}, b.Wait, func(m protocol.Message) bool {
		return isTextOrSOS(m) && m.Text == text
	})
	if others := b.lines(time.Time{}, ofType(protocol.Text)); err != nil && len(others) > 0 {
		return fmt.Errorf("%q came back as %q", text, others[len(others)-1].Text)
	}
	if err == nil && string(back.From) != b.To {
		return fmt.Errorf("it came from %q and not from %q: a server would take it for a stranger's", back.From, b.To)
	}
	return err
}

// keepsUntilStored checks that an input is repeated until the answer ok, and no longer.
func (b *bench) keepsUntilStored(input protocol.Message) {
	unanswered := time.Now()
	again, err := b.await("a repetition with the same id", unanswered, repeatWithin, repeats(input))
	if err == nil && (again.Text != input.Text || again.From != input.From || again.Type != input.Type) {
		err = errors.New("the repetition has other words, and a server would store both")
	}
	if !b.check("repeats an input that isn't answered", err) {
		return
	}
	refused := time.Now()
	b.tell(protocol.Message{Type: protocol.Error, ID: input.ID, Why: "a test: repeat it later"})
	third, err := b.await("a repetition", refused, repeatWithin, repeats(input))
	period := third.at.Sub(again.at) // between two repetitions
	if err == nil && period+b.Slack < minRepeat {
		err = errors.New("it repeats at once: wait 1 to 10 s")
	}
	if !b.check("repeats an input after an error", err) {
		return
	}
	b.acknowledgeFirst()
	err = b.ping()
	// A repetition that was already on its way may still come until crossed. After that, listen for one whole period
	// and a spare second: an adapter that still repeats would do so in that time.
	crossed := time.Now().Add(minRepeat + b.Slack/10)
	jobs.Pause(b.ctx, time.Until(crossed)+period+time.Second)
	if len(b.lines(crossed, repeats(input))) > 0 {
		err = errors.New("it goes on repeating")
	}
	b.check("forgets an input after ok", err)
}

// acknowledgeFirst answers the input that the bench has left unanswered.
func (b *bench) acknowledgeFirst() {
	b.mu.Lock()
	id := b.first.ID
	b.mu.Unlock()
	if id != "" {
		b.tell(protocol.Message{Type: protocol.OK, ID: id})
		_ = b.ping() // the program has read the answer then
	}
}
