package inbox_test

import (
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// slowSite is a neighbour whose clock is 14 days behind ours.
type slowSite struct {
	to  *site
	key ed25519.PrivateKey
	seq uint64
}

const slowWriter = 20001

func (s *site) newSlowNeighbour() *slowSite {
	x := &slowSite{to: s, key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	s.do(command.PeerSet, state.Peer{Site: 2, Name: "乡", CA: []byte{1}, Key: x.key.Public().(ed25519.PublicKey)})
	s.do(command.GroupShare, state.GroupSharing{Group: team, Sites: []fusion.Site{2}})
	x.send(op.UnitDefined, fusion.Routine, map[int]any{1: slowWriter, 2: "乡长", 3: state.PersonUnit})
	return x
}

func (x *slowSite) send(t op.Type, level fusion.Precedence, payload map[int]any) {
	x.seq++
	at := time.Now().AddDate(0, 0, -14).UnixMilli()
	o := op.Op{ID: x.to.newID(), Origin: 2, Incarnation: 1<<32 | 2, HLC: uint64(at) << 16, At: at, Type: t, Version: 1,
		Precedence: uint8(level), Audience: []op.Sequence{{Site: 1, Seq: x.seq}}, Payload: must(op.MarshalPayload(payload))}
	letter := state.RelayLetter{Dest: 1, Data: must(op.Seal(&o, op.Key(x.key)))}
	x.to.do(command.RelayTake, state.RelayTaking{From: 2, Letters: []state.RelayLetter{letter}})
}

func (x *slowSite) write(text string, level fusion.Precedence) {
	x.send(op.MessageSent, level, map[int]any{1: slowWriter, 3: []fusion.Number{team}, 4: text})
}

func TestMessagesWaitFromTheirArrivalWhateverTheirDate(t *testing.T) {
	s := newSite(t)
	neighbour, app := s.newSlowNeighbour(), s.attach(inbox.Device{Proof: inbox.ByArrival, Backlog: 5})
	neighbour.write("立即转移", fusion.Flash)
	neighbour.write("带上药品", fusion.Routine)
	if got := s.newHandset().receive(); !slices.Equal(got, []string{"立即转移", "带上药品"}) {
		t.Errorf("a handset gets %q", got)
	}
	for _, c := range []struct {
		after           time.Duration
		flash, ordinary bool
	}{{23 * time.Hour, true, true}, {71 * time.Hour, true, false}, {73 * time.Hour, false, false}} {
		s.ahead = c.after
		_, flash := app.item("立即转移")
		if _, ordinary := app.item("带上药品"); flash != c.flash || ordinary != c.ordinary {
			t.Errorf("after %v the flash message is open: %t, the ordinary one: %t", c.after, flash, ordinary)
		}
	}
}

func TestMessagesWaitOverAJumpOfOurOwnClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	s := newSite(t)
	neighbour, app := s.newSlowNeighbour(), s.attach(inbox.Device{Proof: inbox.ByArrival, Backlog: 5})
	neighbour.write("立即转移", fusion.Flash)
	neighbour.write("带上药品", fusion.Routine)
	s.jumps = clock.Jumps{{From: time.Now().UnixMilli(), By: year.Milliseconds()}}
	for _, c := range []struct {
		after           time.Duration
		flash, ordinary bool
	}{{23 * time.Hour, true, true}, {71 * time.Hour, true, false}, {73 * time.Hour, false, false}} {
		s.ahead = year + c.after
		_, flash := app.item("立即转移")
		if _, ordinary := app.item("带上药品"); flash != c.flash || ordinary != c.ordinary {
			t.Errorf("after %v the flash message is open: %t, the ordinary one: %t", c.after, flash, ordinary)
		}
	}
}

func TestADeviceThatWasHandedOutTodayGetsAFlashMessageWithAnOldDate(t *testing.T) {
	s := newSite(t)
	app := s.attach(inbox.Device{Proof: inbox.ByArrival, Since: state.MillisOf(time.Now().Add(-time.Hour))})
	s.newSlowNeighbour().write("立即转移", fusion.Flash)
	if _, open := app.item("立即转移"); !open {
		t.Error("it counts as the former holder's")
	}
}

func TestAFlashMessageWithAnOldDateWakesASilentPhone(t *testing.T) {
	s := newSite(t)
	s.newSlowNeighbour().write("立即转移", fusion.Flash)
	now, isSilent := state.MillisOf(time.Now()), func(n fusion.Number) bool { return n == person }
	due := must(state.Look(s, func(v *state.View) (map[fusion.Number][]inbox.Item, error) {
		return s.service.UrgentSince(v, now-60e3, isSilent, inbox.Device{Proof: inbox.ByArrival}, now)
	}))
	if len(due[person]) != 1 {
		t.Errorf("due: %+v", due)
	}
}

func TestACallOffWaitsAsLongAsSomebodyMayObeyItsOrder(t *testing.T) {
	for _, gotOrder := range []bool{true, false} {
		s := newSite(t)
		app := s.attach(inbox.Device{Proof: inbox.ByArrival})
		order := s.order(team, person, "撤到学校")
		deliver := func(text string) {
			it, _ := app.item(text)
			if err := app.Mark(t.Context(), it, state.Delivered); err != nil {
				t.Fatal(err)
			}
		}
		if gotOrder {
			deliver("撤到学校")
		}
		s.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: dora, Text: "可以回家"})
		s.ahead = 40 * 24 * time.Hour
		s.do(command.Expire, state.ExpireChange{Now: state.MillisOf(time.Now().Add(s.ahead))})
		if _, open := app.item("可以回家"); open != gotOrder {
			t.Fatalf("the person got the order: %t; its call-off is open: %t", gotOrder, open)
		}
		deliver("可以回家")
		if _, open := app.item("可以回家"); open {
			t.Error("the call-off is open after it has arrived")
		}
	}
}

func TestAFlashMessageWaitsForThePersonWhomItNames(t *testing.T) {
	s := newSite(t)
	neighbour, app := s.newSlowNeighbour(), s.attach(inbox.Device{Proof: inbox.ByArrival, Backlog: 5})
	handset := s.newHandset()
	handset.receive()
	neighbour.send(op.MessageSent, fusion.Flash, map[int]any{1: slowWriter, 3: []fusion.Number{person}, 4: "不要走东桥"})
	s.ahead = 20 * 24 * time.Hour
	if _, open := app.item("不要走东桥"); !open {
		t.Error("it no longer waits for the app")
	}
	if got := slices.Concat(handset.receive(), handset.receive()); len(got) != 1 {
		t.Errorf("a handset gets %q", got)
	}
}
