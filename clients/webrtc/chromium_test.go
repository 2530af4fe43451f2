package webrtc

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

//go:embed testdata/page.html
var page []byte

// fakeMicrophone writes a WAV file of a tone with syllables: 48 kHz, mono, 10 s.
func fakeMicrophone(t *testing.T) string {
	t.Helper()
	const rate, n = 48000, 480000
	b := []byte("RIFF....WAVEfmt ")
	b = binary.LittleEndian.AppendUint32(b, 16) // size of the format chunk
	b = binary.LittleEndian.AppendUint16(b, 1)  // PCM
	b = binary.LittleEndian.AppendUint16(b, 1)  // channels
	b = binary.LittleEndian.AppendUint32(b, rate)
	b = binary.LittleEndian.AppendUint32(b, 2*rate) // octets per second
	b = binary.LittleEndian.AppendUint16(b, 2)      // octets per sample
	b = binary.LittleEndian.AppendUint16(b, 16)     // bits per sample
	b = append(b, "data"...)
	b = binary.LittleEndian.AppendUint32(b, 2*n)
	binary.LittleEndian.PutUint32(b[4:], 2*n+36)
	for i := range n {
		x := float64(i) / rate
		v := 9000 * math.Sin(2*math.Pi*300*x) * (0.6 + 0.4*math.Sin(2*math.Pi*4*x))
		b = binary.LittleEndian.AppendUint16(b, uint16(int16(v)))
	}
	path := filepath.Join(t.TempDir(), "speech.wav")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// signalling is the API layer of the test: it answers offers, and forwards whatever is said to every other page.
type signalling struct {
	t      *testing.T
	server *Server
	ptime  string // a line that is added to each offer

	mu    sync.Mutex
	pages map[string]*consolePage
}

// consolePage is a page's session; it forwards its uplink to the others.
type consolePage struct {
	*eventRecorder
	name         string
	sig          *signalling
	session      *Session
	sink         voice.Sink
	up           bool
	to           []voice.Target // its listeners
	withoutLevel int            // packets that lack the audio level
	payloads     [][]byte
}

func (c *consolePage) Connected() {
	c.sig.mu.Lock()
	defer c.sig.mu.Unlock()
	c.up = true
	for _, other := range c.sig.pages {
		if other != c && other.up {
			c.hear(other)
			other.hear(c)
		}
	}
	c.eventRecorder.Connected()
}

// hear puts another page's speech on a slot. signalling.mu is held.
func (c *consolePage) hear(talker *consolePage) {
	handle, ok := c.sink.Begin(burst(byte(len(talker.name)), 4))
	if !ok {
		c.sig.t.Error("Begin refused")
	}
	talker.to = append(talker.to, voice.Target{Sink: c.sink, Handle: handle})
}

func (c *consolePage) Packet(p *voice.Packet) {
	c.sig.mu.Lock()
	to := c.to
	c.payloads = append(c.payloads, slices.Clone(p.Payload))
	if p.Level == 0 {
		c.withoutLevel++
	}
	c.sig.mu.Unlock()
	c.sig.server.Deliver(p, to)
}

func (g *signalling) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		_, _ = w.Write(page)
		return
	}
	offer, err := io.ReadAll(io.LimitReader(r.Body, offerMax))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	c := &consolePage{eventRecorder: newEventRecorder(), name: strings.TrimPrefix(r.URL.Path, "/"), sig: g}
	g.mu.Lock()
	defer g.mu.Unlock()
	x, answer, err := g.server.Open(r.Context(), string(offer)+g.ptime, c)
	if err != nil {
		g.t.Errorf("Open: %v\n%s", err, offer)
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	c.session, c.sink = x, x.Sink(c.name)
	g.pages[c.name] = c
	_, _ = io.WriteString(w, answer)
}

// pageReport is what the page's report() gives.
type pageReport struct {
	State string `json:"state"`
	Codec string `json:"codec"`
	SRTP  string `json:"srtp"`

	Slots []struct {
		Packets uint64
		Lost    int64
		Energy  float64
	} `json:"slots"`
}

func browser(t *testing.T) context.Context {
	t.Helper()
	needs.Browser(t)
	opts := []chromedp.ExecAllocatorOption{
		chromedp.ExecPath("chromium"), chromedp.UserDataDir(t.TempDir()),
		chromedp.NoSandbox, chromedp.DisableGPU, chromedp.NoFirstRun,
		chromedp.Flag("headless", "new"), chromedp.Flag("disable-quic", true), chromedp.Flag("disable-background-networking", true),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-sync", true),
		chromedp.Flag("use-fake-ui-for-media-stream", true), chromedp.Flag("use-fake-device-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-audio-capture", fakeMicrophone(t)), chromedp.Flag("autoplay-policy", "no-user-gesture-required"),
	}
	ctx, stop := chromedp.NewExecAllocator(context.Background(), opts...)
	t.Cleanup(stop)
	ctx, quit := chromedp.NewContext(ctx)
	t.Cleanup(quit)
	if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
		t.Fatalf("chromium: %v", err)
	}
	return ctx
}

// evaluate runs an asynchronous function of the page and reads its JSON.
func evaluate(ctx context.Context, script string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 2*testTimeout)
	defer cancel()
	text, err := chromedp.Run(ctx, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
	if err != nil {
		return fmt.Errorf("%s: %w", script, err)
	}
	return json.Unmarshal([]byte(text), into)
}

func TestTwoChromiumPagesHearEachOther(t *testing.T) {
	s := startServer(t, Config{Listen: "[::]:0"})
	g := &signalling{t: t, server: s, pages: make(map[string]*consolePage)}
	web := httptest.NewServer(g)
	t.Cleanup(web.Close)
	url := strings.Replace(web.URL, "127.0.0.1", "localhost", 1)
	first := browser(t)
	second, stop := chromedp.NewContext(first)
	t.Cleanup(stop)
	tabs := map[string]context.Context{"a": first, "bb": second} // a name's length is its talker's number
	for _, name := range []string{"a", "bb"} {
		if err := chromedp.Do(tabs[name], chromedp.Navigate(url+"/"+name)); err != nil {
			t.Fatal(err)
		}
		var state string
		if err := evaluate(tabs[name], `connect()`, &state); err != nil {
			t.Fatalf("%v; server %+v", err, s.Stats())
		}
	}
	for name, tab := range tabs {
		var r pageReport
		eventually(t, "page "+name+" decodes speech", func() bool {
			if err := evaluate(tab, `report()`, &r); err != nil {
				t.Fatal(err)
			}
			return slices.ContainsFunc(r.Slots, func(s struct {
				Packets uint64
				Lost    int64
				Energy  float64
			}) bool {
				return s.Packets >= 100 && s.Energy > 0.01
			})
		})
		t.Logf("page %s: %+v", name, r)
		if r.State != "connected" || r.SRTP != "SRTP_AEAD_AES_128_GCM" {
			t.Errorf("page %s: state %s, SRTP %s", name, r.State, r.SRTP)
		}
	}
	rejoinRepeatedly(t, second)
	if err := evaluate(first, `hangUp()`, new(string)); err != nil {
		t.Fatal(err)
	}
	g.mu.Lock()
	n := g.pages["a"].withoutLevel
	g.mu.Unlock()
	if n != 0 {
		t.Errorf("%d of Chromium's packets lack the audio level", n)
	}
	if reason := await(t, "Closed", g.pages["a"].closed); reason != "peer_closed" {
		t.Errorf("closed: %s", reason)
	}
	t.Logf("server: %+v", s.Stats())
}

func TestChromiumOnAThinLinkSendsWhatItsListenersTake(t *testing.T) {
	tab := browser(t)
	for _, ptime := range []int{longPtime, longestPtime} {
		g := &signalling{t: t, server: startServer(t, Config{Listen: "[::]:0"}), pages: make(map[string]*consolePage),
			ptime: fmt.Sprintf("a=ptime:%d\r\n", ptime)}
		web := httptest.NewServer(g)
		t.Cleanup(web.Close)
		url := strings.Replace(web.URL, "127.0.0.1", "localhost", 1) + "/a"
		if err := cmp.Or(chromedp.Do(tab, chromedp.Navigate(url)), evaluate(tab, `connect()`, new(string))); err != nil {
			t.Fatal(err)
		}
		var sent [][]byte
		eventually(t, "two seconds of speech", func() bool {
			g.mu.Lock()
			defer g.mu.Unlock()
			sent = g.pages["a"].payloads
			return len(sent)*ptime >= 2000
		})
		limit := formatOf(ptime)
		for _, p := range sent {
			length, _ := codec.OpusDuration(p)
			if length != limit.Packet || 8000*len(p) > limit.Bitrate*ptime {
				t.Errorf("%d octets for %v, beyond %+v", len(p), length, limit)
			}
		}
	}
}

// rejoinRepeatedly reconnects a page several times while the other one talks, and waits for speech each time.
// It only logs the delay; guantong-drill checks it.
func rejoinRepeatedly(t *testing.T, tab context.Context) {
	t.Helper()
	var times []float64
	for range 5 {
		var state string
		if err := evaluate(tab, `hangUp()`, &state); err != nil {
			t.Fatal(err)
		}
		if err := evaluate(tab, `connect()`, &state); err != nil {
			t.Fatal(err)
		}
		var ms float64
		if err := evaluate(tab, `firstAudio()`, &ms); err != nil {
			t.Fatal(err)
		}
		times = append(times, ms)
	}
	slices.Sort(times)
	t.Logf("new PeerConnection → first decoded audio, ms: %.0f (median %.0f)", times, times[len(times)/2])
}
