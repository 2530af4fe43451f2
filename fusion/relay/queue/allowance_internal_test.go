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
	q := NewLetters(LettersConfig{Self: 1})
	q.begin(time.Unix(1e9, 0))
	charge := func(from fusion.Site, p fusion.Precedence, octets, times int) (allowed int) {
		for range times {
			if q.chargeAllowance(&op.Op{Origin: from, Precedence: uint8(p)}, octets) {
				allowed++
			}
		}
		return allowed
	}
	if n := charge(2, fusion.Flash, 100, 5000); n != urgentAtOnce {
		t.Errorf("%d flash letters at once", n)
	}
	if n := charge(2, fusion.Routine, 100, 100); n != 100 {
		t.Errorf("%d of 100 routine letters are allowed after the flash allowance is used up", n)
	}
	if n := charge(3, fusion.Flash, 100, 10); n != 10 {
		t.Errorf("%d of 10 flash letters from another site are allowed", n)
	}
	if n := charge(2, fusion.Routine, 1<<20, 1000); n > octetsAtOnce>>20 || n < 500 {
		t.Errorf("%d MiB at once", n)
	}
	q.begin(q.now.Add(time.Hour))
	if n := charge(2, fusion.Flash, 100, 5000); n != 3600*urgentPerSecond {
		t.Errorf("%d flash letters an hour later", n)
	}
}

// A site that forwards for another one may vouch for its letters, until that one has a link of its own.
func TestWhoSpeaksForItselfNeedsNobodyWhoVouches(t *testing.T) {
	q := NewLetters(LettersConfig{Self: 1})
	q.peers[3] = state.Peer{Site: 3, Via: []fusion.Site{2}}
	now := time.Unix(1e9, 0)
	if !q.mayVouch(2, 3) || q.mayVouch(4, 3) {
		t.Error("only site 2, the forwarder, should be allowed to vouch for site 3")
	}
	q.machine.Handle(now, LinkUp{Link: 1, Neighbour: 3,
		Profile: bearer.Profile{Name: "wired", Rate: 1000, Frame: 200, Lowest: fusion.Routine}})
	q.machine.Handle(now, Received{Link: 1, Data: (&frame{kind: helloFrame, site: 3}).append(nil)})
	if q.mayVouch(2, 3) {
		t.Error("site 2 may still vouch although site 3 has its own link")
	}
	q.machine.Handle(now, LinkDown{Link: 1})
	if !q.mayVouch(2, 3) {
		t.Error("site 2 may not vouch after site 3 has lost its link")
	}
}
