package api

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

type emptyRecord struct{ Record }

func (emptyRecord) View(f func(*state.View) error) error {
	return f(rulebook.Current.View(kv.NewMemory()))
}

func TestAnOverloadedNodeShedsOnlyForPhones(t *testing.T) {
	s, phone := &stormControl{base: base{record: emptyRecord{}}}, &caller{}
	if err := s.shed(phone); err != nil {
		t.Error(err)
	}
	for range 10 {
		s.overload.Note(1000)
	}
	if err := s.shed(phone); retryAfter(err) != shedSeconds {
		t.Errorf("a phone gets %v", err)
	}
	if err := s.shed(&caller{Actor: dispatch.Actor{Rights: identity.Rights{identity.TalkAnywhere: true}}}); err != nil {
		t.Errorf("a dispatcher gets %v", err)
	}
}

func TestAWaitingPhoneIsToldSoUntilItsAlertLetsItIn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, client := socketPair(t)
		defer c.socket.abort()
		phone := &caller{Actor: dispatch.Actor{Unit: state.Unit{Number: 10001}}}
		s := &stormControl{base: base{record: emptyRecord{}}, queue: admission.NewQueue(func() int { return 1000 })}
		for _, opt := range []socketOptions{{}, {ownOnly: true, urgent: true}} {
			if !s.awaitTurn(c.ws, phone, opt) {
				t.Errorf("a client with %+v waits", opt)
			}
		}
		admitted := make(chan bool)
		go func() { admitted <- s.awaitTurn(c.ws, phone, socketOptions{ownOnly: true}) }()
		for range 3 {
			var f waitFrame
			if err := client.ReadJSON(&f); err != nil || f.MS <= waitEvery.Milliseconds() {
				t.Fatalf("%+v, %v", f, err)
			}
		}
		if s.hurry(state.Event{Data: state.Alert{Unit: 10001}}); !<-admitted {
			t.Error("the caller for help stays out")
		}
	})
}
