package conformance

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// This file tests what a radio system can do with the single radio that Trial.To names.

// system tries what the hello offers.
func (b *bench) system() {
	defer b.endByClosingStdin()
	defer b.acknowledgeFirst()
	switch {
	case b.hello.Can == "":
		return
	case b.To == "":
		b.advise("does what it has in can", errors.New("not tried, since -to names no radio"))
		return
	}
	if b.hello.Offers(protocol.Check) {
		b.check("checks a radio", b.command(protocol.Check))
	}
	if b.hello.Offers(protocol.Locate) {
		b.check("locates a radio", b.locates())
	}
	if b.hello.Offers(protocol.Stun) {
		b.check("stuns a radio", b.command(protocol.Stun))
		b.check("revives it", b.command(protocol.Revive))
	}
	if b.hello.Offers(protocol.Call) {
		b.callsRadio()
		b.takesCall()
	}
	var err error
	if len(b.lines(time.Time{}, ofType(protocol.Register))) == 0 {
		err = errors.New("no line of the type register has come, so dispatchers won't see who is on")
	}
	b.advise("tells after hello which radios are on", err)
}

func (b *bench) command(lineType string) error {
	return b.ask(protocol.Message{Type: lineType, To: protocol.Word(b.To)}, protocol.RadioWithin)
}

func (b *bench) locates() error {
	asked := time.Now()
	if err := b.command(protocol.Locate); err != nil {
		return err
	}
	_, err := b.await("a place from "+b.To, asked, protocol.RadioWithin, func(m protocol.Message) bool {
		return m.Type == protocol.Place && strings.TrimLeft(string(m.From), "0") == strings.TrimLeft(b.To, "0")
	})
	return err
}

func (b *bench) callsRadio() {
	call, dialled := newID(), time.Now()
	dial := protocol.Message{Type: protocol.Dial, Call: call, To: protocol.Word(b.To), From: "10101"}
	if !b.check("calls a radio", b.ask(dial, protocol.AnswerWithin)) {
		return
	}
	defer b.tell(protocol.Message{Type: protocol.Hang, Call: call, Why: "normal"})
	b.prompt("answer the call at the radio")
	reply, err := b.await("a line of the type answer, with the same call", dialled, b.Wait, func(m protocol.Message) bool {
		return m.Call == call && (m.Type == protocol.Answer || m.Type == protocol.Hang)
	})
	if err == nil && reply.Type == protocol.Hang {
		err = fmt.Errorf("it has hung up: %s", reply.Why)
	}
	if b.check("says that the radio has answered", err) {
		b.on(protocol.Message{Call: call}, "in the call").exchangesSpeech()
	}
}

func (b *bench) takesCall() {
	const rule = "brings a radio's call"
	if b.Echo {
		b.advise(rule, errors.New("not tried with -echo: try it with the radio"))
		return
	}
	b.prompt("call the dispatcher from a radio")
	dial, err := b.await("a line of the type dial", time.Now(), b.Wait, ofType(protocol.Dial))
	if b.advise(rule, err); err == nil {
		b.tell(protocol.Message{Type: protocol.Answer, Call: dial.Call})
		b.on(protocol.Message{Call: dial.Call}, "in its call").exchangesSpeech()
		b.tell(protocol.Message{Type: protocol.Hang, Call: dial.Call, Why: "normal"})
	}
}
