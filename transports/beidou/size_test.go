package beidou_test

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
)

// site is a terminal that was set up from a configuration file.
type site struct {
	*beidou.Terminal
	device *peer.BeidouTerminal

	mu     sync.Mutex
	newest transports.NetLink
	texts  []string
}

func startSite(t *testing.T, sky *peer.BeidouSky, card peer.BeidouCard, settings string) *site {
	t.Helper()
	var parsed beidou.Settings
	if err := yamlfile.Decode([]byte(settings), &parsed); err != nil {
		t.Fatal(err)
	}
	if err := parsed.Check(100, map[beidou.Number]fusion.Site{}); err != nil {
		t.Fatal(err)
	}
	s, cfg := &site{device: sky.Terminal(card)}, parsed.Config()
	cfg.Cards = beidou.NewCards("", boot(time.Now()), time.Now)
	cfg.Words = func(_ beidou.Number, text string) { s.mu.Lock(); defer s.mu.Unlock(); s.texts = append(s.texts, text) }
	cfg.Open = func(context.Context) (io.ReadWriteCloser, error) {
		host, end := net.Pipe()
		go func() { _ = s.device.Serve(end) }()
		return host, nil
	}
	s.Terminal = beidou.New(cfg)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = s.Run(t.Context()) })
	running.Go(func() {
		_ = s.Bearer().Run(t.Context(), func(l transports.ThinLink) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.newest = l.(transports.NetLink)
		})
	})
	time.Sleep(time.Second)
	return s
}

func (s *site) link() transports.NetLink {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.newest
}

func (s *site) desk() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.texts)
}

// sendFull offers a full packet to each new link, as the relay does, and returns the profile with which one left.
func (s *site) sendFull(t *testing.T, toAll bool) transports.Profile {
	t.Helper()
	if s.link() == nil {
		t.Fatalf("there is no link: %+v", s.State())
	}
	for range 10 {
		l := s.link()
		err := l.SendNet(t.Context(), fusion.Flash, make([]byte, l.Profile().Frame), toAll)
		if time.Sleep(time.Second); err == nil {
			return l.Profile()
		}
	}
	t.Fatalf("no packet has left: %+v", s.Status())
	return transports.Profile{}
}

func (s *site) sendText(t *testing.T, to beidou.Number, text string) error {
	t.Helper()
	done := make(chan error, 1)
	if _, err := s.Send(beidou.Message{To: to, Text: text, Done: func(err error) { done <- err }}); err != nil {
		t.Fatal(err)
	}
	defer time.Sleep(time.Second)
	return <-done
}

const (
	onePeer        = "peers: [{site: 2, card: 2}]"
	oneSubordinate = "peers: [{site: 2, card: 2, subordinate: true}]"
)

func TestAPacketHasTheSizeThatTheTerminalReports(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*peer.BeidouCard)
		settings string
		octets   int
		advice   string
	}{
		"the ordinary card":    {func(*peer.BeidouCard) {}, "", 229, ""},
		"level 3":              {func(c *peer.BeidouCard) { c.Level, c.Bits = 3, 3600 }, "", 450, ""},
		"a self-check":         {func(c *peer.BeidouCard) { c.Level, c.Bits, c.SelfCheck = 3, 4000, true }, "", 500, ""},
		"bits before that":     {func(c *peer.BeidouCard) { c.SelfCheck = true }, "bits: 800", 100, ""},
		"an unknown level":     {func(c *peer.BeidouCard) { c.Level = 7 }, "", 78, "set bits"},
		"a card of BDS-2":      {func(c *peer.BeidouCard) { c.Generation, c.Level, c.Bits = 2, 3, 628 }, "", 78, ""},
		"old sentences":        {func(c *peer.BeidouCard) { c.Generation = 2 }, "", 51, "BDS-3, or set bits"},
		"old ones, level 5":    {func(c *peer.BeidouCard) { c.Generation, c.Level = 2, 5 }, "", 78, "BDS-3, or set bits"},
		"old ones, level 0":    {func(c *peer.BeidouCard) { c.Generation, c.Level = 2, 0 }, "", 78, "BDS-3, or set bits"},
		"old ones, bits":       {func(c *peer.BeidouCard) { c.Generation = 2 }, "bits: 1835", 229, ""},
		"old ones, self-check": {func(c *peer.BeidouCard) { c.Generation, c.SelfCheck = 2, true }, "", 229, ""},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				card := peer.OrdinaryBeidouCard(1)
				c.change(&card)
				s := startSite(t, peer.NewBeidouSky(peer.BeidouSkyConfig{}), card, onePeer+"\n"+c.settings)
				if got := s.sendFull(t, false).Frame; got != c.octets || s.Status().Refused != 0 {
					t.Errorf("%d octets, want %d: %+v", got, c.octets, s.Status())
				}
				if st := s.State(); !st.Up || !strings.HasSuffix(st.Why, c.advice) || (st.Fault == "") != (c.advice == "") {
					t.Errorf("%+v", st)
				}
			})
		})
	}
}

func TestACardInBothSentencesIsOneOfBDS3(t *testing.T) {
	const older, newer = "$BDICI,4216930,0,0,3,60,2,N,22", "$BDICP,4216930,0,0,3,0,N,2,N,1,0,0,3,1,60,2"
	bubble.Test(t, func(t *testing.T) {
		host, end := net.Pipe()
		s := beidou.New(beidou.Config{Cards: beidou.NewCards("", boot(time.Now()), time.Now),
			Open: func(context.Context) (io.ReadWriteCloser, error) { return host, nil }})
		defer leaks.New(t).Run(s.Run)()
		go func() { _, _ = io.Copy(io.Discard, end) }()
		for _, line := range []string{older, newer, older} {
			fields := strings.Split(line[1:], ",")
			_, _ = end.Write(beidou.NewSentence(fields[0], fields[1:]...).Append(nil))
		}
		if time.Sleep(time.Second); s.Status().Card.Octets(beidou.Code) != 229 {
			t.Errorf("%+v", s.Status().Card)
		}
	})
}

func TestAfterARefusalTheLinksAreOfferedWithASmallerFrame(t *testing.T) {
	for name, c := range map[string]struct {
		generation int
		toAll      bool
		within     time.Duration
	}{
		"to one":                      {3, false, 70 * time.Second},
		"to all":                      {3, true, 70 * time.Second},
		"BDS-2, which gives no cause": {2, false, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				card, began := peer.OrdinaryBeidouCard(1), time.Now()
				card.Generation, card.Broadcast = c.generation, broadcastAddress
				s := startSite(t, peer.NewBeidouSky(peer.BeidouSkyConfig{}), card, oneSubordinate+"\nbits: 4522")
				if p := s.sendFull(t, c.toAll); p.Frame != 229 || !p.Broadcast || time.Since(began) > c.within {
					t.Errorf("after %v: %+v", time.Since(began), p)
				}
				s.device.Change(func(c *peer.BeidouCard) { c.Bits = 4522 })
				if time.Sleep(61 * time.Minute); s.sendFull(t, c.toAll).Frame != 565 {
					t.Errorf("the size isn't tried again: %+v", s.Status())
				}
			})
		})
	}
}

func TestARefusedTextArrivesInSmallerParts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky, card := peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.OrdinaryBeidouCard(1)
		card.Bits = 848
		s, handset := startSite(t, sky, card, onePeer), startSite(t, sky, peer.OrdinaryBeidouCard(3), "name: handset")
		if err := s.sendText(t, 3, strings.Repeat("水", 110)); err != nil {
			t.Fatal(err)
		}
		if got := handset.desk(); len(got) != 3 || strings.Count(strings.Join(got, ""), "水") != 110 {
			t.Errorf("%q", got)
		}
		if got := s.link().Profile().Frame; got != 106 {
			t.Errorf("the link has %d octets", got)
		}
	})
}

func TestAForbiddenRecipientLeavesTheSizeAsItIs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		card := peer.OrdinaryBeidouCard(1)
		card.Broadcast, card.Forbidden = broadcastAddress, []uint32{3, broadcastAddress}
		s := startSite(t, peer.NewBeidouSky(peer.BeidouSkyConfig{}), card, oneSubordinate)
		time.Sleep(64 * time.Second) // between two queries of the card, which update the links
		first := s.link()
		if err := s.sendText(t, 3, strings.Repeat("水", 110)); !errors.Is(err, beidou.ErrForbidden) || s.link() != first {
			t.Errorf("%v, and the link is kept: %v", err, s.link() == first)
		}
		if p := s.sendFull(t, true); p.Frame != 229 || p.Broadcast {
			t.Errorf("%+v", p)
		}
	})
}

func TestTheBroadcastAddressComesFromTheCard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky, card := peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.OrdinaryBeidouCard(1)
		s := startSite(t, sky, card, oneSubordinate)
		if why := s.State().Why; !strings.Contains(why, "set broadcast") || s.link().Profile().Broadcast {
			t.Errorf("without an address: %q", why)
		}
		s.device.Change(func(c *peer.BeidouCard) { c.Broadcast = broadcastAddress })
		// The township's card receives at that address, but doesn't report it.
		card.Number, card.Overhears = 2, []uint32{broadcastAddress}
		township := startSite(t, sky, card, "peers: [{site: 1, card: 1}]")
		time.Sleep(time.Minute)
		s.sendFull(t, true)
		if to := sky.Log()[0].To; to != broadcastAddress || s.State().Fault != "" {
			t.Errorf("it went to %d: %+v", to, s.State())
		}
		if packet, err := township.link().ReceivePacket(t.Context()); len(packet) != 229 {
			t.Errorf("%d octets, %v", len(packet), err)
		}
	})
}

func TestMessagesForOtherCardsAreDroppedUnlessTheyCallForHelp(t *testing.T) {
	const stranger = 8
	bubble.Test(t, func(t *testing.T) {
		sky, card := peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.OrdinaryBeidouCard(1)
		card.Broadcast, card.Overhears = broadcastAddress, []uint32{stranger}
		s := startSite(t, sky, card, oneSubordinate+"\nhandsets: [{number: \"3\", unit: 10812}]")
		handset := sky.Terminal(peer.OrdinaryBeidouCard(3))
		for _, m := range []struct {
			to   uint32
			text string
		}{{stranger, "收到"}, {stranger, "救命"}, {1, "已到达"}, {broadcastAddress, "各组注意"}} {
			words, _ := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte(m.text))
			handset.Type(m.to, words)
			time.Sleep(time.Minute)
		}
		if got := s.desk(); !slices.Equal(got, []string{"救命", "已到达", "各组注意"}) {
			t.Errorf("the desk got %q", got)
		}
		township := sky.Terminal(peer.OrdinaryBeidouCard(2))
		township.SendCode(stranger, []byte("\x01other"))
		time.Sleep(time.Minute)
		township.SendCode(1, []byte("\x01ours"))
		if packet, err := s.link().ReceivePacket(t.Context()); string(packet) != "\x01ours" {
			t.Errorf("%q, %v", packet, err)
		}
		if n := s.State().Bad["for_other_cards"]; n != 3 {
			t.Errorf("%d are counted", n)
		}
	})
}

func TestUnencryptedReachesTheLink(t *testing.T) {
	for settings, want := range map[string]bool{"": false, "unencrypted: true": true} {
		bubble.Test(t, func(t *testing.T) {
			s := startSite(t, peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.OrdinaryBeidouCard(1), onePeer+"\n"+settings)
			if got := s.link().Profile().Clear; got != want {
				t.Errorf("%q gives %v", settings, got)
			}
		})
	}
}
