package telephone

import (
	"bytes"
	"encoding/binary"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// numbers records the sequence numbers with which speech is passed on.
type numbers struct {
	seq  []uint16
	keys int
}

func (n *numbers) audio(p *voice.Packet) { n.seq = append(n.seq, p.Seq) }
func (n *numbers) event(event, uint32)   { n.keys++ }
func (n *numbers) streamEnded()          {}

// TestAKeyIsNoGapInTheSpeech checks the numbering of speech around key presses. A telephone that sends speech
// while a key is down numbers both in one sequence (baresip does), and a listener conceals each missing
// number.
func TestAKeyIsNoGapInTheSpeech(t *testing.T) {
	const speech, keys = 8, 101
	from := netip.MustParseAddrPort("127.0.0.2:4000")
	on := &numbers{}
	m := &media{counters: &Counters{}, now: time.Now, sink: on, ready: true, latched: true, peer: from,
		agreed: session{codec: codec.PCMA, pt: speech, event: keys, hasEvent: true, recv: true}}
	var p voice.Packet
	for _, x := range []struct {
		seq uint16
		pt  byte
	}{{65533, speech}, {65534, keys}, {65535, speech}, {0, keys}, {1, keys}, {1, keys}, {2, speech}, {4, speech}, {3, keys}, {5, speech}} {
		b := make([]byte, 12+160)
		b[0], b[1] = 0x80, x.pt
		binary.BigEndian.PutUint16(b[2:], x.seq)
		if x.pt == keys {
			b = b[:12+4]
		}
		m.handleDatagram(b, from, &p)
	}
	// The listener has concealed the late packet already, so the gap before 4 stays.
	if want := []uint16{65533, 65534, 65535, 1, 2}; !slices.Equal(on.seq, want) || on.keys != 5 {
		t.Errorf("speech is numbered %v, want %v; %d keys", on.seq, want, on.keys)
	}
}

func TestAServerWithoutIPv6OutlivesAnIPv6Description(t *testing.T) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	s, err := newSender(conn)
	if err != nil {
		t.Fatal(err)
	}
	for _, to := range []netip.AddrPort{netip.MustParseAddrPort("[::1]:4000"), {}} {
		if s.aim(to); s.send([]byte("x")) {
			t.Errorf("something was sent to %s", to)
		}
	}
	if s.aim(conn.LocalAddr().(*net.UDPAddr).AddrPort()); !s.send([]byte("x")) {
		t.Error("nothing is sent any more")
	}
}

// TestAKeyThatStaysKeepsItsPlace checks that an SRTP key that stays keeps its count of sequence wraps: a
// telephone on hold keeps both.
func TestAKeyThatStaysKeepsItsPlace(t *testing.T) {
	for _, suite := range []suite{suiteGCM, suiteSHA1} {
		t.Run(string(suite), func(t *testing.T) {
			far, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = far.Close() }()
			low, high := rtpRange(2)
			m, err := newMedia(newPorts(low, high), &Counters{}, time.Now, func() uint64 { return 7 })
			if err != nil {
				t.Fatal(err)
			}
			defer m.close()
			on := &numbers{}
			m.sink = on
			theirs := newCrypto("1", suite)
			ours := newCrypto("1", suite)
			seals, err := newSRTP(theirs, false)
			if err != nil {
				t.Fatal(err)
			}
			opens, err := newSRTP(ours, true)
			if err != nil {
				t.Fatal(err)
			}
			from := far.LocalAddr().(*net.UDPAddr).AddrPort()
			agreed := func() { // from a description that was read again
				in, out := theirs, ours
				in.key, out.key = bytes.Clone(in.key), bytes.Clone(out.key)
				if err := m.apply(session{codec: codec.PCMA, pt: 8, addr: from, send: true, recv: true, in: &in, out: &out}); err != nil {
					t.Fatal(err)
				}
			}
			agreed()
			m.seq = 65530
			seq, buf := uint16(65530), make([]byte, rtpMax)
			for i := range 20 {
				if i == 10 {
					agreed()
				}
				seq++
				plain := make([]byte, rtpHeader+160)
				voice.PutRTPHeader(plain, 8, false, seq, uint32(i)*160, 9)
				sealed, err := seals.seal(nil, plain)
				if err != nil {
					t.Fatal(err)
				}
				m.handleDatagram(sealed, from, new(voice.Packet))
				m.frame(new(scratch), make([]byte, 160), false, time.Now())
				_ = far.SetReadDeadline(time.Now().Add(20 * time.Second))
				n, err := far.Read(buf)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := opens.open(buf[:n]); err != nil {
					t.Fatalf("packet %d to the telephone: %v", i, err)
				}
			}
			if len(on.seq) != 20 {
				t.Errorf("%d of 20 packets of the telephone were understood", len(on.seq))
			}
		})
	}
}

// TestSpeechGoesOnFromAnotherPort checks a call whose port a NAT changes without the telephone's knowledge.
func TestSpeechGoesOnFromAnotherPort(t *testing.T) {
	now, on := time.Now(), &numbers{}
	low, high := rtpRange(2)
	m, err := newMedia(newPorts(low, high), &Counters{}, func() time.Time { return now }, func() uint64 { return 7 })
	if err != nil {
		t.Fatal(err)
	}
	defer m.close()
	m.sink = on
	described := netip.MustParseAddrPort("127.0.0.1:4000")
	if err := m.apply(session{codec: codec.PCMA, pt: 8, addr: described, send: true, recv: true}); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		from  string
		pause time.Duration // before it
		heard bool
	}{
		{"127.0.0.1:4000", 0, true}, {"127.0.0.1:4010", time.Second, false}, {"127.0.0.1:4000", 0, true},
		{"127.0.0.2:4000", 3 * time.Second, false}, {"127.0.0.1:4010", 0, true}, {"127.0.0.1:4000", time.Second, false},
		{"127.0.0.1:4000", 5 * time.Second, true},
	} {
		now = now.Add(c.pause)
		m.loosen(now)
		b, before := make([]byte, rtpHeader+160), len(on.seq)
		voice.PutRTPHeader(b, 8, false, uint16(i), uint32(160*i), 9)
		from := netip.MustParseAddrPort(c.from)
		m.handleDatagram(b, from, new(voice.Packet))
		if heard := len(on.seq) > before; heard != c.heard || heard && m.peer != from {
			t.Errorf("packet %d from %s: heard %v; speech goes to %s", i, from, heard, m.peer)
		}
	}
}
