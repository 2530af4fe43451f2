package queue

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASiteMayBringInSoMuchAndItsFlashDoesNotEndWithItsRoutine(t *testing.T) {
	o := NewLetters(LettersConfig{Self: 1})
	o.begin(time.Unix(1e9, 0))
	bring := func(from fusion.Site, p fusion.Precedence, octets, times int) (taken int) {
		for range times {
			if o.chargeAllowance(&op.Op{Origin: from, Precedence: uint8(p)}, octets) {
				taken++
			}
		}
		return taken
	}
	if n := bring(2, fusion.Flash, 100, 5000); n != urgentAtOnce {
		t.Errorf("%d flash letters at once", n)
	}
	if n := bring(2, fusion.Routine, 100, 100); n != 100 {
		t.Errorf("its routine ends with its flash: %d", n)
	}
	if n := bring(3, fusion.Flash, 100, 10); n != 10 {
		t.Errorf("another site pays for it: %d", n)
	}
	if n := bring(2, fusion.Routine, 1<<20, 1000); n > octetsAtOnce>>20 || n < 500 {
		t.Errorf("%d MiB at once", n)
	}
	o.begin(o.now.Add(time.Hour))
	if n := bring(2, fusion.Flash, 100, 5000); n != 1800 {
		t.Errorf("%d flash letters an hour later", n)
	}
}

// A site that forwards for another one may vouch for its letters, until that one has a link of its own.
func TestWhoSpeaksForItselfNeedsNobodyWhoVouches(t *testing.T) {
	o := NewLetters(LettersConfig{Self: 1})
	o.peers[3] = state.Peer{Site: 3, Via: []fusion.Site{2}}
	now := time.Unix(1e9, 0)
	if !o.mayVouch(2, 3) || o.mayVouch(4, 3) {
		t.Error("who forwards may vouch, and nobody else")
	}
	o.machine.Handle(now, LinkUp{Link: 1, Neighbour: 3,
		Profile: bearer.Profile{Name: "wired", Rate: 1000, Frame: 200, Lowest: fusion.Routine}})
	o.machine.Handle(now, Received{Link: 1, Data: (&frame{kind: helloFrame, site: 3}).append(nil)})
	if o.mayVouch(2, 3) {
		t.Error("another site still speaks in its name")
	}
	o.machine.Handle(now, LinkDown{Link: 1})
	if !o.mayVouch(2, 3) {
		t.Error("when its link is gone nobody speaks for it")
	}
}
