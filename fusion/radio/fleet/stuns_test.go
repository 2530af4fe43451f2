package fleet_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// node has a system whose radios obey while they are on.
type node struct {
	*fleet.Fleet
	roll  *fleet.Roll
	on    atomic.Bool
	asked atomic.Int32
	stop  func()
}

func newRecord(t *testing.T) fleet.Record {
	record, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	return record
}

func startNode(t *testing.T, record fleet.Record) *node {
	n := &node{Fleet: fleet.New(record, nil, nil, slog.New(slog.DiscardHandler))}
	n.roll = n.NewRoll(fleet.System{Name: "PDT", Command: func(_ context.Context, verb fleet.Verb, number string) error {
		if n.asked.Add(1); !n.on.Load() {
			return errors.New("the radio is silent")
		}
		n.roll.Obeyed(number, verb)
		return nil
	}})
	n.roll.Up([]fleet.Verb{fleet.Stun, fleet.Revive})
	ctx, stop := context.WithCancel(t.Context())
	n.stop = stop
	go n.roll.Run(ctx)
	synctest.Wait()
	return n
}

func TestAStunIsOwedAcrossARestartUntilTheRadioConfirms(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		record := newRecord(t)
		first := startNode(t, record)
		if first.Command(t.Context(), "PDT", "0701", fleet.Stun) == nil {
			t.Fatal("a silent radio counts as stunned")
		}
		first.stop()

		second := startNode(t, record)
		second.roll.Leave("701")
		time.Sleep(time.Hour)
		if x := second.roll.Of("701"); !x.StunOwed || x.Stunned || second.asked.Load() != 1 {
			t.Fatalf("while it is off: %+v, asked %d times", x, second.asked.Load())
		}
		second.on.Store(true)
		second.roll.Told("701", false)
		second.roll.Register("701")
		time.Sleep(3 * time.Second)
		second.stop()

		third := startNode(t, record)
		if list := third.Of(0); len(list) != 1 || !list[0].Stunned || list[0].StunOwed {
			t.Fatalf("after it was switched on: %+v", list)
		}
		third.on.Store(true)
		if err := third.Command(t.Context(), "PDT", "701", fleet.Revive); err != nil || startNode(t, record).roll.Of("701").MayBeLost() {
			t.Errorf("it stays stunned after a revive: %v", err)
		}
	})
}

func TestReviveWithdrawsAnOwedStunThoughTheRadioIsSilent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNode(t, newRecord(t))
		_ = n.Command(t.Context(), "PDT", "701", fleet.Stun)
		if time.Sleep(150 * time.Second); n.asked.Load() != 3 {
			t.Errorf("the stun was sent %d times", n.asked.Load())
		}
		_ = n.Command(t.Context(), "PDT", "701", fleet.Revive)
		if time.Sleep(time.Hour); n.roll.Of("701").MayBeLost() || n.asked.Load() != 4 {
			t.Errorf("%+v, asked %d times", n.roll.Of("701"), n.asked.Load())
		}
	})
}

func TestAStunIsSentAgainAsSoonAsItsRadioRegistersUnstunned(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNode(t, newRecord(t))
		_ = n.Command(t.Context(), "PDT", "701", fleet.Stun)
		n.on.Store(true)
		for _, asked := range []int32{2, 3} { // it was off; it was reflashed
			n.roll.Told("701", false)
			if n.roll.Register("701"); !n.roll.Of("701").MayBeLost() {
				t.Error("its system has ended a dispatcher's stun")
			}
			if time.Sleep(3 * time.Second); !n.roll.Of("701").Stunned || n.asked.Load() != asked {
				t.Errorf("%+v, asked %d times", n.roll.Of("701"), n.asked.Load())
			}
		}
	})
}

func TestARadioThatObeyedAReviveUnheardIsNotStunnedAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNode(t, newRecord(t))
		n.on.Store(true)
		_ = n.Command(t.Context(), "PDT", "701", fleet.Stun)
		n.on.Store(false)
		if n.Command(t.Context(), "PDT", "701", fleet.Revive) == nil || !n.roll.Of("701").Stunned {
			t.Fatal("a silent radio counts as revived")
		}
		n.roll.Told("701", false)
		n.roll.Register("701")
		if time.Sleep(time.Hour); n.roll.Of("701").MayBeLost() || n.asked.Load() != 2 {
			t.Errorf("%+v, asked %d times", n.roll.Of("701"), n.asked.Load())
		}
	})
}
