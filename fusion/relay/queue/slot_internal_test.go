package queue

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// commandCard is a Machine whose card has a stream for some townships, each of which is owed the same ops.
func commandCard(townships, ops int) (m *Machine, links []LinkID, now time.Time) {
	now = time.UnixMilli(1_800_000_000_000)
	m = New(Config{Self: 1, ReadsRecords: func(fusion.Site) bool { return true },
		Claim: func(Key) (op.Claim, error) { return op.Claim{Class: op.Words, Octets: 60, Copies: townships}, nil }})
	for i := range townships {
		links = append(links, LinkID(i+1))
		m.Handle(now, LinkUp{Link: links[i], Neighbour: fusion.Site(2 + i), Streams: true, Profile: bearer.Profile{
			Name: "beidou", Rate: 30, Packet: 229, Period: time.Minute, Bundles: true, Lowest: fusion.Routine,
			Device: "card", Broadcast: true}})
	}
	for n := range ops {
		for i := range townships {
			m.Handle(now, Offer{Letter{Key: opKey(i, n), Op: fusion.ID{1, byte(n), byte(n >> 8)}, Precedence: fusion.Routine,
				Size: 120}})
		}
	}
	return m, links, now
}

func opKey(township, n int) Key {
	return Key{Dest: fusion.Site(2 + township), Kind: op.OpLetter, Author: 1, Seq: uint64(n + 1)}
}

func TestASlotOffersAnOpOnceForAllItsSitesAndItsCopyForThoseThatLackIt(t *testing.T) {
	m, links, now := commandCard(4, 1)
	first := m.Slot(links).Letters
	if len(first) != 1 || len(first[0].Tickets) != 4 || first[0].IsCopy {
		t.Fatalf("%+v", first)
	}
	m.Handle(now, PacketSent{Link: 1, Left: first[0].Tickets})
	m.Handle(now, Withdraw{opKey(0, 0)})
	again := m.Slot(links).Letters
	if len(again) != 1 || len(again[0].Tickets) != 3 || !again[0].IsCopy {
		t.Fatalf("%+v", again)
	}
	if m.Handle(now.Add(time.Minute), PacketSent{Link: 1, Left: again[0].Tickets}); len(m.Slot(links).Letters) > 0 {
		t.Error("plain words are copied twice")
	}
}

func TestTheRepetitionOfABroadcastYieldsToNewWordsForAWhile(t *testing.T) {
	for after, first := range map[time.Duration]uint64{5 * time.Minute: 2, 11 * time.Minute: 1} {
		m, links, now := commandCard(4, 0)
		for i := range links {
			m.Handle(now, Offer{Letter{Key: opKey(i, 0), Op: fusion.ID{1}, Precedence: fusion.Immediate, Size: 120}})
		}
		for range 2 { // the broadcast and its copy
			m.Handle(now, PacketSent{Link: 1, Left: m.Slot(links).Letters[0].Tickets})
		}
		now = now.Add(after)
		for _, l := range m.links {
			l.heardAt = now
		}
		m.Handle(now, Tick{})
		m.Handle(now, Offer{Letter{Key: opKey(0, 1), Op: fusion.ID{2}, Precedence: fusion.Routine, Size: 120}})
		if line := m.Slot(links).Letters; len(line) != 2 || line[0].Tickets[0].Key.Seq != first {
			t.Errorf("after %v: %+v", after, line)
		}
	}
}

func TestANewBroadcastPassesTheCopyOfAnEarlierOne(t *testing.T) {
	m, links, now := commandCard(4, 2)
	m.Handle(now, PacketSent{Link: 1, Left: m.Slot(links).Letters[0].Tickets})
	if line := m.Slot(links).Letters; len(line) != 2 || line[0].IsCopy || !line[1].IsCopy {
		t.Errorf("%+v", line)
	}
}

func TestTheWaitFarDownALongLineGrowsWithThePlace(t *testing.T) {
	m, _, _ := commandCard(3, 2000)
	near, _ := m.ThinWay(opKey(0, 99))
	far, _ := m.ThinWay(opKey(2, 1999))
	if ratio := float64(far.Wait) / float64(near.Wait); near.Place != 100 || far.Place < 1900 || ratio < 18 || ratio > 22 {
		t.Errorf("%+v, %+v", near, far)
	}
}

func TestTheWaitCountsTheTextsForHandsets(t *testing.T) {
	m, links, now := commandCard(1, 15) // three letters fill a packet
	waits := func() (first, last time.Duration) {
		a, _ := m.ThinWay(opKey(0, 0))
		z, _ := m.ThinWay(opKey(0, 14))
		return a.Wait, z.Wait
	}
	first, last := waits()
	texts := bearer.Texts{LeftAt: now}
	texts.Waiting[flashLane], texts.Waiting[plainLane], texts.Waiting[lastLane] = 2, 50, 50
	m.Handle(now, Texts{links[0], texts})
	if a, z := waits(); a-first != 3*time.Minute || z-last != 4*time.Minute {
		t.Errorf("the first letter waits %v longer, and the last %v; want 3 and 4 minutes", a-first, z-last)
	}
}

func TestABusyCardHasRoomForOneSketchOfFlashSpeech(t *testing.T) {
	m, _, now := commandCard(1, 20)
	m.links[0].heardAt = now
	if routine, flash := m.Spare(2, fusion.Routine, time.Minute), m.Spare(2, fusion.Flash, time.Minute); routine > 0 || flash < 1625 {
		t.Fatalf("%d octets for routine speech, and %d for flash", routine, flash)
	}
	m.cfg.Claim = func(Key) (op.Claim, error) { return op.Claim{Class: op.State, Sketch: true}, nil }
	m.Handle(now, Offer{Letter{Key: opKey(0, 20), Op: fusion.ID{2}, Precedence: fusion.Flash, Size: 1625}})
	if n := m.Spare(2, fusion.Flash, time.Minute); n > 0 {
		t.Errorf("%d octets for a second one", n)
	}
}

func TestALinkIsThroughWhenItsLastLetterIs(t *testing.T) {
	m, _, _ := commandCard(3, 20)
	last, _ := m.ThinWay(opKey(0, 19))
	if got := m.Links()[0].Drains[fusion.Routine]; got != last.Wait {
		t.Errorf("the link says %v, and the line %v", got, last.Wait)
	}
}

func TestACardThatSendsNothingCountsAsStalled(t *testing.T) {
	m, _, now := commandCard(1, 1)
	m.Handle(now.Add(time.Minute), Tick{})
	before, _ := m.ThinWay(opKey(0, 0))
	m.Handle(now.Add(5*time.Minute), Tick{})
	if after, _ := m.ThinWay(opKey(0, 0)); before.Wait == 0 || after.Wait != 0 {
		t.Errorf("after a minute: %+v; after five: %+v", before, after)
	}
}

// BenchmarkLine is what a dispatcher's view of the line and the card's next packet cost the queue.
func BenchmarkLine(b *testing.B) {
	for _, waiting := range []int{200, 20_000} {
		b.Run(fmt.Sprint(waiting), func(b *testing.B) {
			m, links, now := commandCard(4, waiting/4)
			for b.Loop() {
				m.Handle(now, Tick{})
				m.Slot(links)
				first, _ := m.firstWords(150, compareRanks)
				for _, e := range first {
					m.thinWay(e)
				}
			}
		})
	}
}
