package udpcl_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"net"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/udpcl"
)

// vectors were written by hand from draft-ietf-dtn-udpcl.
var vectors = []struct {
	name, octets string
	want         udpcl.Packet
	err          error
}{
	{"keepalive", "00000000", udpcl.Packet{Padding: true}, nil},
	{"bare bundle of version 7", "9f01ff", udpcl.Packet{Bundle: []byte{0x9f, 1, 0xff}}, nil},
	{"bare bundle in a definite array", "8101", udpcl.Packet{Bundle: []byte{0x81, 1}}, nil},
	{"bundle of version 6", "0601", udpcl.Packet{}, udpcl.ErrOld},
	{"DTLS handshake record", "16fefd", udpcl.Packet{}, udpcl.ErrDTLS},
	{"DTLS record of a connection", "2f00", udpcl.Packet{}, udpcl.ErrDTLS},
	{"the example of the draft in a map", "a1 18 7b 86 02000000 0002", udpcl.Packet{Passed: 1}, nil},
	{"transfer in one segment", "a1 02 82 07 43 9f01ff", udpcl.Packet{Segments: []udpcl.Segment{{Transfer: 7, Whole: true, Data: []byte{0x9f, 1, 0xff}}}}, nil},
	{"two segments and padding", "a1 02 84 07 03 00 42 9f01 a1 02 84 07 03 02 41 ff 00aa",
		udpcl.Packet{Padding: true, Segments: []udpcl.Segment{{Transfer: 7, Total: 3, Data: []byte{0x9f, 1}}, {Transfer: 7, Total: 3, Offset: 2, Data: []byte{0xff}}}}, nil},
	{"sender listen and node ID", "a2 03 19 2710 04 67 69706e3a312e30", udpcl.Packet{Passed: 2}, nil},
	{"private extension", "a1 39 7f7f f6", udpcl.Packet{Passed: 1}, nil},
	{"extension ID beyond 16 bits", "a1 3a 00010000 00", udpcl.Packet{}, udpcl.ErrMalformed},
	{"the same extension twice", "a2 03 01 03 02", udpcl.Packet{}, udpcl.ErrMalformed},
	{"tags", "a1 c1 02 00", udpcl.Packet{}, udpcl.ErrMalformed},
	{"transfer of three items", "a1 02 83 07 03 41 ff", udpcl.Packet{}, udpcl.ErrMalformed},
	{"transfer of text", "a1 02 82 07 61 61", udpcl.Packet{}, udpcl.ErrMalformed},
	{"transfer with a negative ID", "a1 02 82 20 41 61", udpcl.Packet{}, udpcl.ErrMalformed},
	{"segment beyond its transfer", "a1 02 84 07 03 02 42 ffff", udpcl.Packet{}, udpcl.ErrMalformed},
	{"segment at the end of all numbers", "a1 02 84 07 1bffffffffffffffff 1bffffffffffffffff 41 ff", udpcl.Packet{}, udpcl.ErrMalformed},
	{"a map that is cut", "a1 02 82 07 43 9f01", udpcl.Packet{}, udpcl.ErrMalformed},
	{"nothing", "", udpcl.Packet{}, udpcl.ErrUnknown},
	{"an empty map", "a0", udpcl.Packet{}, udpcl.ErrUnknown},
	{"what there is not", "ff", udpcl.Packet{}, udpcl.ErrUnknown},
	{"text", "4747", udpcl.Packet{}, udpcl.ErrUnknown},
}

func octets(t testing.TB, text string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestDatagramsAreReadAsTheDraftHasThem(t *testing.T) {
	for _, v := range vectors {
		got, err := udpcl.Parse(octets(t, v.octets))
		if !errors.Is(err, v.err) || err == nil && !reflect.DeepEqual(got, v.want) {
			t.Errorf("%s: %+v, %v", v.name, got, err)
		}
	}
	if !bytes.Equal(udpcl.Keepalive(), []byte{0, 0, 0, 0}) {
		t.Error("a keepalive is four octets of zero")
	}
}

// FuzzParse checks that any input is read or refused, and that a segment lies within its transfer.
func FuzzParse(f *testing.F) {
	for _, v := range vectors {
		f.Add(octets(f, v.octets))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := udpcl.Parse(b)
		if err != nil {
			return
		}
		for _, s := range p.Segments {
			if !s.Whole && s.Offset+uint64(len(s.Data)) > s.Total {
				t.Errorf("%+v", s)
			}
		}
	})
}

// node is one end of a link.
type node struct {
	bearer *udpcl.Bearer
	links  chan transports.BundleLink
	dials  atomic.Bool
}

func open(t *testing.T, peers ...*udpcl.Peer) *node {
	t.Helper()
	n := &node{links: make(chan transports.BundleLink, 16)}
	n.dials.Store(true)
	n.bearer = udpcl.New(udpcl.Config{Listen: "127.0.0.1:0", Peers: peers, Dials: n.dials.Load, Every: 10 * time.Millisecond})
	if err := n.bearer.Open(t.Context()); err != nil {
		t.Fatal(err)
	}
	leaks.New(t).Run(func(ctx context.Context) error {
		return n.bearer.Run(ctx, func(l transports.BundleLink) { n.links <- l })
	})
	return n
}

func (n *node) link(t *testing.T) transports.BundleLink {
	t.Helper()
	select {
	case l := <-n.links:
		return l
	case <-time.After(10 * time.Second):
		t.Fatal("no link comes up")
		return nil
	}
}

func loopback() []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} }

func fast() transports.Profile {
	p := udpcl.DefaultProfile()
	p.Rate = 50_000_000
	return p
}

func sample(t *testing.T, size int) []byte {
	t.Helper()
	b, err := bundle.New(bundle.Primary{CRC: bundle.CRC32C, Destination: bundle.IPN(2, 1), Source: bundle.IPN(1, 0), Created: bundle.Timestamp{Time: 1, Seq: 1}, Lifetime: 1000},
		bytes.Repeat([]byte("x"), size)).Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func next(t *testing.T, l transports.BundleLink) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	p, err := l.ReceiveBundle(ctx)
	if err != nil || p.Answer != bearer.NoAnswer {
		t.Fatalf("%+v, %v", p, err)
	}
	return p.Data
}

func eventually(t *testing.T, failure string, cond func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !cond(); {
		if time.Now().After(deadline) {
			t.Fatal(failure)
		}
		<-time.After(5 * time.Millisecond)
	}
}

// TestABundleGoesBareAndALargeOneInFragments checks that each datagram holds one bundle and fits the path.
func TestABundleGoesBareAndALargeOneInFragments(t *testing.T) {
	receiver := open(t, &udpcl.Peer{Name: "here", Node: bundle.IPN(5001, 0), From: loopback(), Profile: fast()})
	sender := open(t, &udpcl.Peer{Name: "there", Node: bundle.IPN(5002, 0), Address: receiver.bearer.Addr().String(), Carries: []fusion.Site{2}, Datagram: 400, Profile: fast()})
	a, b := sender.link(t), receiver.link(t)
	if !bearer.IsForeign(a.Neighbour()) || !slices.Equal(a.Carries(), []fusion.Site{2}) || len(b.Carries()) != 0 || !a.Profile().OneWay {
		t.Errorf("%s carries %v, %s carries %v", a.Remote(), a.Carries(), b.Remote(), b.Carries())
	}
	small, large := sample(t, 100), sample(t, 3000)
	for i, data := range [][]byte{small, large} {
		if err := a.SendBundle(bearer.Bundle{Transfer: uint64(i), Data: data}); err != nil {
			t.Fatal(err)
		}
	}
	if got := next(t, b); !bytes.Equal(got, small) {
		t.Errorf("%x", got)
	}
	reassembler := bundle.NewReassembler(bundle.Hold{Payload: 1 << 20, Octets: 4 << 20, Bundles: 1, Parts: 100, WaitMS: 1000})
	for {
		got := next(t, b)
		if len(got) > 400 {
			t.Fatalf("a datagram of %d octets", len(got))
		}
		f, err := bundle.Decode(got, bundle.Limits{})
		if err != nil {
			t.Fatal(err)
		}
		x, err := reassembler.Add(f, 1, 1000)
		if err != nil {
			t.Fatal(err)
		}
		if x == nil {
			continue
		}
		if raw, err := x.Append(nil); err != nil || !bytes.Equal(raw, large) {
			t.Errorf("%d octets, %v", len(raw), err)
		}
		break
	}
}

func dial(t *testing.T, n *node) net.Conn {
	t.Helper()
	c, err := net.Dial("udp", n.bearer.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestSegmentsOfTheDraftArePutTogetherInAnyOrderAndOnce(t *testing.T) {
	n := open(t, &udpcl.Peer{Name: "draft", Node: bundle.IPN(5001, 0), From: loopback(), Profile: fast()})
	l, c := n.link(t), dial(t, n)
	for _, text := range []string{
		"a1 02 84 07 05 03 42 6465", "a1 02 84 07 05 02 42 6364", // overlapping segments are dropped
		"a1 02 84 07 05 00 43 616263", "a1 02 84 07 05 00 43 616263", // the same transfer again
		// The total differs, so transfer 8 is dropped.
		"a1 02 84 08 05 00 43 616263", "a1 02 84 08 06 03 42 6465",
		"a1 02 84 09 1a00100001 00 41 61", // too large
		"a1 02 82 0a 42 6f6b",
	} {
		if _, err := c.Write(octets(t, text)); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []string{"abcde", "ok"} {
		if got := next(t, l); string(got) != want {
			t.Errorf("%q instead of %q", got, want)
		}
	}
	if n := len(n.links); n != 0 {
		t.Errorf("%d links more", n)
	}
}

func TestStrangersAndGarbageAreCountedAndNotAnswered(t *testing.T) {
	n := open(t, &udpcl.Peer{Name: "a", Node: bundle.IPN(5001, 0), From: loopback(), Profile: fast()})
	n.link(t)
	c := dial(t, n)
	for _, text := range []string{"ff", "16", "06", "a1 02 81 00"} {
		if _, err := c.Write(octets(t, text)); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "garbage is not counted", func() bool { return n.bearer.Counters().Bad.Load() == 4 })
	_ = c.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
	if k, err := c.Read(make([]byte, 100)); err == nil {
		t.Errorf("an answer of %d octets", k)
	}
	// A valid bundle from an address that isn't listed.
	other := open(t, &udpcl.Peer{Name: "a", Node: bundle.IPN(5001, 0), From: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}})
	other.link(t)
	if _, err := dial(t, other).Write(sample(t, 10)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a stranger is not counted", func() bool { return other.bearer.Counters().Strangers.Load() == 1 })
}

func TestAFloodIsLimited(t *testing.T) {
	slow := udpcl.DefaultProfile()
	slow.Rate = 8000 // 1000 octets a second, after 256 KiB at once
	n := open(t, &udpcl.Peer{Name: "a", Node: bundle.IPN(5001, 0), From: loopback(), Profile: slow})
	l, c := n.link(t), dial(t, n)
	data := sample(t, 1000)
	go func() {
		for {
			if _, err := l.ReceiveBundle(t.Context()); err != nil {
				return
			}
		}
	}()
	for n.bearer.Counters().Limited.Load() == 0 {
		if _, err := c.Write(data); err != nil {
			t.Fatal(err)
		}
		if n.bearer.Counters().Received.Load() > 600 {
			t.Fatal("over 600 datagrams were accepted without any being limited")
		}
	}
	if got := n.bearer.Counters().Received.Load(); got < 100 {
		t.Errorf("only %d datagrams were accepted before the limit", got)
	}
}

func TestSendingIsPaced(t *testing.T) {
	p := udpcl.DefaultProfile()
	p.Rate = 100_000
	to, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	n := open(t, &udpcl.Peer{Name: "a", Node: bundle.IPN(5001, 0), Address: to.LocalAddr().String(), Profile: p, Datagram: 600})
	l, begin := n.link(t), time.Now()
	if err := l.SendBundle(bearer.Bundle{Transfer: 1, Data: sample(t, 3000)}); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(begin); took < 200*time.Millisecond {
		t.Errorf("3000 octets at 100 kbit/s in %s", took)
	}
}

func TestOnlyTheNodeThatLeadsSends(t *testing.T) {
	to, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	n := open(t, &udpcl.Peer{Name: "a", Node: bundle.IPN(5001, 0), Address: to.LocalAddr().String(), Carries: []fusion.Site{2}, From: loopback(), Profile: fast(), Keepalive: time.Millisecond})
	first := n.link(t)
	got := make([]byte, 10)
	if k, _, err := to.ReadFrom(got); err != nil || !bytes.Equal(got[:k], udpcl.Keepalive()) {
		t.Errorf("%x, %v", got[:k], err)
	}
	n.dials.Store(false)
	if l := n.link(t); len(l.Carries()) != 0 {
		t.Errorf("it carries to %v", l.Carries())
	}
	<-first.Done()
	if err := first.SendBundle(bearer.Bundle{Data: sample(t, 1)}); !errors.Is(err, transports.ErrClosed) {
		t.Error(err)
	}
}
