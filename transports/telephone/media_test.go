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

// seqRecorder records the sequence numbers with which speech is passed on.
type seqRecorder struct {
	seq  []uint16
	keys int
}

func (n *seqRecorder) audio(p *voice.Packet) { n.seq = append(n.seq, p.Seq) }
func (n *seqRecorder) event(event, uint32)   { n.keys++ }
func (n *seqRecorder) streamEnded()          {}

// TestAKeyIsNoGapInTheSpeech checks the numbering of speech around key presses. A telephone that sends speech
// while a key is down numbers both in one sequence (baresip does), and a listener conceals each missing
// number.
func TestAKeyIsNoGapInTheSpeech(t *testing.T) {
	const speech, keys = 8, 101
	from := netip.MustParseAddrPort("127.0.0.2:4000")
	rec := &seqRecorder{}
	m := &media{counters: &Counters{}, now: time.Now, sink: rec, negotiated: true, latched: true, peer: from,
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
	if want := []uint16{65533, 65534, 65535, 1, 2}; !slices.Equal(rec.seq, want) || rec.keys != 5 {
		t.Errorf("speech is numbered %v, want %v; %d keys", rec.seq, want, rec.keys)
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
			rec := &seqRecorder{}
			m.sink = rec
			theirs := newCrypto("1", suite)
			ours := newCrypto("1", suite)
			encrypter, err := newSRTP(theirs, false)
			if err != nil {
				t.Fatal(err)
			}
			decrypter, err := newSRTP(ours, true)
			if err != nil {
				t.Fatal(err)
			}
			from := far.LocalAddr().(*net.UDPAddr).AddrPort()
			renegotiate := func() { // the same keys, as from a re-INVITE
				in, out := theirs, ours
				in.key, out.key = bytes.Clone(in.key), bytes.Clone(out.key)
				if err := m.apply(session{codec: codec.PCMA, pt: 8, addr: from, send: true, recv: true, in: &in, out: &out}); err != nil {
					t.Fatal(err)
				}
			}
			renegotiate()
			m.seq = 65530
			seq, buf := uint16(65530), make([]byte, rtpMax)
			for i := range 20 {
				if i == 10 {
					renegotiate()
				}
				seq++
				plain := make([]byte, rtpHeader+160)
				voice.PutRTPHeader(plain, 8, false, seq, uint32(i)*160, 9)
				sealed, err := encrypter.seal(nil, plain)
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
				if _, err := decrypter.open(buf[:n]); err != nil {
					t.Fatalf("packet %d to the telephone: %v", i, err)
				}
			}
			if len(rec.seq) != 20 {
				t.Errorf("%d of 20 packets of the telephone were understood", len(rec.seq))
			}
		})
	}
}

// TestSpeechGoesOnFromAnotherPort checks a call whose port a NAT changes without the telephone's knowledge.
func TestSpeechGoesOnFromAnotherPort(t *testing.T) {
	now, rec := time.Now(), &seqRecorder{}
	low, high := rtpRange(2)
	m, err := newMedia(newPorts(low, high), &Counters{}, func() time.Time { return now }, func() uint64 { return 7 })
	if err != nil {
		t.Fatal(err)
	}
	defer m.close()
	m.sink = rec
	described := netip.MustParseAddrPort("127.0.0.1:4000")
	if err := m.apply(session{codec: codec.PCMA, pt: 8, addr: described, send: true, recv: true}); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		from  string
		pause time.Duration // before it
		heard bool
	}{
		{"127.0.0.1:4000", 0, true},
		{"127.0.0.1:4010", time.Second, false}, // another port, too soon
		{"127.0.0.1:4000", 0, true},
		{"127.0.0.2:4000", 3 * time.Second, false}, // another host
		{"127.0.0.1:4010", 0, true},                // another port after quietTime
		{"127.0.0.1:4000", time.Second, false},     // the old port, too soon
		{"127.0.0.1:4000", 5 * time.Second, true},
	} {
		now = now.Add(c.pause)
		m.loosen(now)
		b, before := make([]byte, rtpHeader+160), len(rec.seq)
		voice.PutRTPHeader(b, 8, false, uint16(i), uint32(160*i), 9)
		from := netip.MustParseAddrPort(c.from)
		m.handleDatagram(b, from, new(voice.Packet))
		if heard := len(rec.seq) > before; heard != c.heard || heard && m.peer != from {
			t.Errorf("packet %d from %s: heard %v; speech goes to %s", i, from, heard, m.peer)
		}
	}
}

func TestSpeechListensOnlyAtTheAddressOfSIP(t *testing.T) {
	b := newSwitchboard(t)
	rtp, rtcp, err := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{}, b, b).ports.pair()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []*net.UDPConn{rtp, rtcp} {
		if at := c.LocalAddr().(*net.UDPAddr); !at.IP.IsLoopback() {
			t.Errorf("it listens at %s", at)
		}
		_ = c.Close()
	}
}
