package post_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/klauspost/reedsolomon"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
)

func drain(m *post.Machine) (packets [][]byte) {
	for p, _ := m.Next(start); p != nil; p, _ = m.Next(start) {
		packets = append(packets, p)
	}
	return packets
}

// shards splits a frame for all stations as release 0.4 does.
func shards(t testing.TB, data []byte) [][]byte {
	n := len(data)/(beidouCard.Packet-5) + 1
	code, err := reedsolomon.New(n, 1+(n+2)/4)
	if err != nil {
		t.Fatal(err)
	}
	all, err := code.Split(append(slices.Clip(data), 0x80))
	if err := errors.Join(err, code.Encode(all)); err != nil {
		t.Fatal(err)
	}
	sum := bits.CRC16(0xffff, data)
	for i, s := range all {
		all[i] = slices.Concat([]byte{0xf3, byte(sum >> 8), byte(sum), byte(i), byte(n - 1)}, s)
	}
	return all
}

func TestEachReceiverOfABroadcastMayLoseAnotherPacket(t *testing.T) {
	for _, size := range []int{71, 72, 73, 145, 146, 600} {
		data := append(frame(size, 1), 0) // ends like the padding
		all := shards(t, data)
		for lost := range all {
			m := post.New(beidouCard)
			var got [][]byte
			for _, p := range slices.Delete(slices.Clone(all), lost, lost+1) {
				if got = append(got, m.Receive(start, p)...); len(p) > beidouCard.Packet {
					t.Fatalf("packet %x", p)
				}
			}
			if _, asks := m.Due(start); asks || len(got) != 1 || !bytes.Equal(got[0], data) {
				t.Errorf("%d octets without packet %d: %d frames, asks: %v", size, lost, len(got), asks)
			}
		}
	}
}

func TestAUsualBroadcastSurvivesAnyTwoLosses(t *testing.T) {
	data := frame(180, 1)
	all := shards(t, data)
	for second := range all {
		for first := range second {
			m := post.New(beidouCard)
			var got [][]byte
			for i, p := range all {
				if i != first && i != second {
					got = append(got, m.Receive(start, p)...)
				}
			}
			if len(got) != 1 || !bytes.Equal(got[0], data) {
				t.Errorf("without packets %d and %d: %d frames", first, second, len(got))
			}
		}
	}
}

func TestTwoFramesShareThePacketOfTheirEnds(t *testing.T) {
	a, b := post.New(beidouCard), post.New(beidouCard)
	send(t, a, 1, fusion.Flash, frame(100, 1))
	send(t, a, 2, fusion.Flash, frame(100, 2))
	packets, frames := drain(a), 0
	for _, p := range packets {
		frames += len(b.Receive(start, p))
	}
	if len(packets) != 3 || frames != 2 {
		t.Errorf("%d frames in %d packets", frames, len(packets))
	}
}

func FuzzSharedPackets(f *testing.F) {
	all := shards(f, frame(100, 1))
	joined := slices.Concat([]byte{0xf4, byte(2 + len(all[0])), 0, 1}, all[0], []byte{3, 0, 2, 1})
	f.Add(joined, all[2])
	f.Fuzz(func(t *testing.T, first, second []byte) {
		m := post.New(beidouCard)
		for _, p := range append(post.OwnParts(first, 1), second) {
			for _, got := range m.Receive(start, p) {
				if len(got) == 0 || len(got) > len(first)+len(second) {
					t.Errorf("a frame of %d octets", len(got))
				}
			}
		}
	})
}
