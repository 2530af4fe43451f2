package turns

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const sampleFrame = "\x2a\x27\x00\x00\x01" + "\xf2\x00\x00\x01\x07\x08" + "\x02\x09\x00\x00\x00hi" +
	"\xff\x01\x00\x00\x03"

func TestFrameLayoutStays(t *testing.T) {
	want := &frame{handover: poll, grant: 2, heardPeer: true, wants: fusion.Flash, index: 1, urgentOnly: true,
		opening: true, peer: 1, receipts: []receipt{{1, []byte{7, 8}}}, packets: []numbered{{All, 9, []byte("hi")}},
		hears: []Address{3}}
	if got, err := decode([]byte(sampleFrame + "\x00\x00")); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

const samplePoll = "\x3c\xa2\x00\x00\x00" + "\xf1\x00\x00\x02\x07" + "\x00\x02\x00\x00\x02\x00\x00\x01"

func TestLayoutOfSlotsStays(t *testing.T) {
	want := &frame{handover: poll, grant: longTurn, wants: nothing, urgentOnly: true,
		receipts: []receipt{{2, []byte{7}}}, slots: []Address{2, 1}}
	if got, err := decode([]byte(samplePoll + "\x00\x00")); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
	if _, err := decode([]byte(samplePoll[:len(samplePoll)-1])); !errors.Is(err, ErrCut) {
		t.Errorf("a cut list: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(samplePoll))
	f.Add([]byte(samplePoll[:headSize] + "\x00\xff\x01"))
	f.Add([]byte(sampleFrame))
	f.Fuzz(func(t *testing.T, octets []byte) {
		first, err := decode(octets)
		if err != nil {
			return
		}
		again, err := decode(first.encode())
		if err != nil || !reflect.DeepEqual(first, again) || first.size() != len(first.encode()) {
			t.Errorf("%+v became %+v, %v", first, again, err)
		}
	})
}

func FuzzNetOutlivesForgedFrames(f *testing.F) {
	for _, fixedLength := range []bool{false, true} {
		f.Add([]byte("\x04"+sampleFrame+"|\x18\x5d\x01\x00\x00\x01|\x21\x1c\x00\x00\x00\x02"), fixedLength)
		f.Add([]byte("\x26"+samplePoll+"|\x07"+samplePoll+"|\x44\x70\x22\x00\x00\x01"), fixedLength)
	}
	f.Fuzz(func(t *testing.T, script []byte, fixedLength bool) {
		c := open(3)
		if fixedLength {
			c = c.fixedLength()
		}
		s := newSim(c, 1)
		s.send(county, everyone, fusion.Flash, 300)
		s.send(1, county, fusion.Routine, 300)
		for step := range bytes.SplitSeq(script, []byte("|")) {
			if len(step) > 0 { // the first octet chooses receiver, sender and pause
				_, _ = s.stations[step[0]&1].Hear(s.now, Address(step[0]>>1&7), step[1:])
				s.wait(time.Duration(step[0]>>4) * time.Second)
			}
		}
		s.wait(time.Hour)
		for i, station := range s.stations {
			if _, next := station.Due(s.now); !next.IsZero() || station.outbox.packets.Len() > 0 {
				t.Errorf("station %d doesn't come to rest", i)
			}
		}
		if took := s.cross(1, county, fusion.Flash, 120); took > time.Minute {
			t.Errorf("a flash took %v", took)
		}
	})
}

func TestEndlessForgedTurnNeitherMutesNorFillsAStation(t *testing.T) {
	s := newSim(open(3), 1)
	l := s.send(1, county, fusion.Flash, 20)
	for i := range 200 {
		forged := frame{handover: more, grant: longTurn, packets: []numbered{{All, byte(i), []byte{1}}},
			hears: []Address{Address(100 + i)}}
		_, _ = s.stations[1].Hear(s.now, 3, forged.encode())
		s.wait(8 * time.Second)
	}
	if p := s.stations[1].peer(3); !l.at(county) || len(p.inbox) > keptArrivals || len(p.hears) > 0 {
		t.Errorf("arrived: %v; kept: %d packets, %d stations", l.at(county), len(p.inbox), len(p.hears))
	}
}
