package conformance

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/adapter/child"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

func (b *bench) greet() error {
	b.tell(protocol.Message{Type: protocol.Start, Version: protocol.Version, Role: b.Role, Name: "test",
		Talkgroups: strings.Join(b.talkgroups(), " ")})
	first, err := b.await("hello", time.Time{}, protocol.HelloWithin, func(protocol.Message) bool { return true })
	switch {
	case err != nil && b.flaw() == nil && !b.hasEnded():
		return fmt.Errorf("%w: end each line with a line feed, and flush standard output", err)
	case err != nil && b.isEnding.Load():
		return errors.New("its hello isn't valid")
	case err != nil:
		return err
	case first.Type != protocol.Hello:
		return fmt.Errorf("its first valid line has the type %s", first.Type)
	}
	b.hello = first.Message
	b.running.Go(b.keepPinging)
	return nil
}

func (b *bench) ping() error {
	return b.ask(protocol.Message{Type: protocol.Ping}, protocol.AnswerWithin)
}

// keepPinging finds a program that answers no pings while it sends. A server would restart it.
func (b *bench) keepPinging() {
	for {
		select {
		case <-b.closed:
			return
		case <-time.After(time.Second):
		}
		if err := b.ping(); err != nil && !b.hasEnded() && !b.isEnding.Load() && b.ctx.Err() == nil {
			b.addFlaw(fmt.Errorf("a ping must be answered even while the device is busy: %w", err))
			return
		}
	}
}

// basics checks what every role must do.
func (b *bench) basics() bool {
	return b.check("answers a ping", b.ping()) &&
		b.check("reads lines that come joined or in pieces", b.readsPieces()) &&
		b.check("reads a long line, and ignores unknown fields", b.readsLongLine()) &&
		b.check("refuses a request of an unknown type", b.refusesUnknown()) &&
		b.check("ignores other unknown lines, and answers no answer", b.ignoresUnknown())
}

func (b *bench) readsPieces() error {
	one, two, asked := newID(), newID(), time.Now()
	both := append(protocol.Message{Type: protocol.Ping, ID: one}.Line(),
		protocol.Message{Type: protocol.Ping, ID: two}.Line()...)
	cut := len(both) - 10
	b.put(both[:cut], both[cut:])
	if _, err := b.answerTo(one, asked, protocol.AnswerWithin); err != nil {
		return err
	}
	_, err := b.answerTo(two, asked, protocol.AnswerWithin)
	return err
}

func (b *bench) readsLongLine() error {
	id, asked := newID(), time.Now()
	b.put(fmt.Appendf(nil, `{"type":"ping","id":"%s","later":"%s"}`+"\n", id, strings.Repeat("雨", 20_000)))
	_, err := b.answerTo(id, asked, protocol.AnswerWithin)
	return err
}

func (b *bench) refusesUnknown() error {
	id, asked := newID(), time.Now()
	b.tell(protocol.Message{Type: "later", ID: id})
	answer, err := b.answerTo(id, asked, protocol.AnswerWithin)
	if err == nil && answer.Type != protocol.Error {
		return errors.New("it answers ok, so a later server would believe that it has done something")
	}
	return err
}

func (b *bench) ignoresUnknown() error {
	id, asked := newID(), time.Now()
	b.tell(protocol.Message{Type: "later"})
	b.tell(protocol.Message{Type: protocol.OK, ID: id})
	b.tell(protocol.Message{Type: protocol.Error, ID: id, Why: "a test"})
	if err := b.ping(); err != nil {
		return fmt.Errorf("after these lines, a ping: %w", err)
	}
	if len(b.lines(asked, func(m protocol.Message) bool { return m.ID == id })) > 0 {
		return errors.New("it has answered an ok or an error")
	}
	return nil
}

func (b *bench) endByClosingStdin() {
	b.isEnding.Store(true)
	b.process.CloseInput()
	b.checkEnd("ends when its input ends", nil)
}

func (b *bench) endBySignal() {
	b.isEnding.Store(true)
	b.checkEnd("ends on SIGTERM", b.process.Signal(syscall.SIGTERM))
}

// checkEnd asks nothing of a program on another machine, which must outlive its connection.
func (b *bench) checkEnd(rule string, err error) {
	if b.Listen == "" {
		b.check(rule, errors.Join(err, b.awaitEnd()))
	}
}

func (b *bench) crash() {
	b.isEnding.Store(true)
	_ = b.process.Signal(syscall.SIGKILL)
}

func (b *bench) awaitEnd() error {
	select {
	case <-b.process.Ended():
		return nil
	case <-time.After(child.Grace + b.Slack):
		return fmt.Errorf("it still runs after %v", child.Grace)
	}
}

// send is ask for a packet or a text. It keeps the device's period, as a server does.
func (b *bench) send(m protocol.Message) error {
	jobs.Pause(b.ctx, time.Until(b.sentAt.Add(b.hello.Period())))
	b.sentAt, m.To, m.Precedence = time.Now(), protocol.Word(b.To), "routine"
	return b.ask(m, protocol.SendWithin)
}
