package harness

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Console is a console built on the Go client. It moves to another node when its own dies, and records when
// it heard which packet.
type Console struct {
	Home   *site.Node // where it was opened
	group  fusion.Talk
	Roamer *sdk.Roamer // keeps a session open, at another node if necessary
	line   *media.Line // its WebRTC connection
	floor  chan talk.Indication
	moves  chan sdk.Move
	stop   context.CancelFunc
	done   chan struct{}

	mu             sync.Mutex
	events         []string       // floor events and moves, for debugging
	indexByPayload map[string]int // the talker's packets: payload to index
	heard          []arrival
	recorded       [][]byte // payloads that were heard; nil: not recorded
}

// Arguments for the Go client.
const (
	noSecondFactor = ""
	onlyNewEvents  = -1
	notAsMonitor   = false
)

// arrival is a received packet.
type arrival struct {
	index int // index among the talker's packets; negative: not one of them
	at    time.Time
	stamp uint32 // its RTP timestamp
}

// Packets returns speech of this many seconds as Opus packets, and the index of each by its content.
func (d *Drill) Packets(seconds float64) (frames [][]byte, known map[string]int, err error) {
	sound, err := speech.Load("dispatcher")
	if err != nil {
		return nil, nil, err
	}
	sound = sound.Loop(0.1, seconds).Cut(0, seconds)
	for i := range sound.Samples {
		// Noise of a room; without it, packets of silence would be identical.
		sound.Samples[i] += (d.Rand.Float64() - 0.5) * 0.01
	}
	if frames, err = load.OpusFrames(sound); err != nil {
		return nil, nil, err
	}
	known = make(map[string]int)
	for i, f := range frames {
		known[string(f)] = i
	}
	if len(known) < len(frames) {
		err = errors.New("some packets of the speech are the same")
	}
	return frames, known, err
}

// OpenConsoleAt opens a console at a node, joins a group, and returns when media is connected. A console
// connects to the node that answers first, so if that was another one, it is closed and opened again.
func (d *Drill) OpenConsoleAt(ctx context.Context, n *site.Node, group fusion.Number,
	a peer.Account) (*Console, error) {
	for range 10 {
		c, at, err := openConsole(ctx, d.Life, n, group, a)
		if err != nil || at == "https://"+n.HTTP {
			return c, err
		}
		c.Close()
	}
	return nil, fmt.Errorf("console at %s: other nodes are faster each time", n.ID)
}

// openConsole opens a console, and returns the address of its node. The console runs until life ends.
func openConsole(ctx, life context.Context, n *site.Node, group fusion.Number,
	a peer.Account) (c *Console, at string, err error) {
	c = &Console{Home: n, group: fusion.GroupTalk(group), floor: make(chan talk.Indication, 256),
		moves: make(chan sdk.Move, 16), done: make(chan struct{})}
	trust, err1 := n.Site().Trust()
	certificate, err2 := media.NewCertificate() // made now, so that a move to another node needs none
	if err := errors.Join(err1, err2); err != nil {
		return nil, "", err
	}
	if c.line, err = media.NewLine(media.Config{Certificate: certificate, Receive: c.hear}); err != nil {
		return nil, "", err
	}
	client := sdk.New("https://"+n.HTTP, sdk.Options{TLS: trust})
	if _, err := client.Login(ctx, a.User, a.Password, noSecondFactor); err != nil {
		return nil, "", fmt.Errorf("console at %s: %w", n.ID, err)
	}
	mediaUp := make(chan bool, 16)
	c.Roamer = client.Roam(sdk.RoamConfig{After: onlyNewEvents,
		Moved: func(m sdk.Move) {
			c.note("at %s after %v (%v)", m.Node, m.Took.Round(time.Millisecond), m.Why)
			Offer(c.moves, m)
		},
		Attach: func(ctx context.Context, s *sdk.Session) error { return c.line.Attach(ctx, s.Offer) },
		Handler: sdk.Handler{Media: func(connected bool) { Offer(mediaUp, connected) }, Floor: func(i talk.Indication) {
			c.note("%s %s %.8s", i.Kind, i.Cause, i.Request.String())
			Offer(c.floor, i)
		}},
	})
	life, c.stop = context.WithCancel(life)
	go func() {
		defer close(c.done)
		// The error is ignored: a console that no node accepts hears nothing, which the drill measures.
		_ = c.Roamer.Run(life)
	}()
	if err := c.awaitReady(ctx, client, group, mediaUp); err != nil {
		c.Close()
		return nil, "", fmt.Errorf("console at %s: %w", n.ID, err)
	}
	return c, client.Node(), nil
}

func (c *Console) note(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events = append(c.events, time.Now().Format("05.000 ")+fmt.Sprintf(format, args...))
}

// Events returns the console's events, for error reports.
func (c *Console) Events() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.events, "; ")
}

// Offer sends a value without blocking. If the channel is full, the value is dropped.
func Offer[T any](ch chan<- T, v T) {
	select {
	case ch <- v:
	default:
	}
}

// awaitReady waits until the console has connected, joined its group and got media, and knows its site's
// nodes, or at least three of them.
func (c *Console) awaitReady(ctx context.Context, client *sdk.Client, group fusion.Number, mediaUp <-chan bool) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	select {
	case <-c.moves: // the first connection counts as a move
	case <-ctx.Done():
		return ctx.Err()
	}
	if _, err := c.Roamer.Join(ctx, fusion.GroupTalk(group), notAsMonitor); err != nil {
		return err
	}
	for connected := false; !connected; {
		select {
		case connected = <-mediaUp:
		case <-ctx.Done():
			return errors.Join(errors.New("no media"), ctx.Err())
		}
	}
	for len(client.KnownNodes()) < min(3, len(c.Home.Site().Nodes)) {
		if err := Pause(ctx, 50*time.Millisecond); err != nil {
			return fmt.Errorf("it knows only %v: %w", client.KnownNodes(), err)
		}
	}
	return nil
}

func (c *Console) hear(p media.Packet) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	n, ok := c.indexByPayload[string(p.Payload)]
	if !ok {
		n = -1
	}
	c.heard = append(c.heard, arrival{n, now, p.Time})
	if c.recorded != nil {
		c.recorded = append(c.recorded, bytes.Clone(p.Payload))
	}
}

// ListenFor starts to record which of a talker's packets arrive.
func (c *Console) ListenFor(known map[string]int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.indexByPayload, c.heard, c.recorded = known, nil, nil
}

// Record starts to keep the sound that is heard, from any talker.
func (c *Console) Record() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.indexByPayload, c.heard, c.recorded = nil, nil, [][]byte{}
}

// Sound returns the sound that was heard since Record, without pauses.
func (c *Console) Sound() (speech.Sound, error) {
	c.mu.Lock()
	kept := c.recorded
	c.mu.Unlock()
	return DecodeOpus(kept)
}

// DecodeOpus joins the sound of Opus packets.
func DecodeOpus(packets [][]byte) (speech.Sound, error) {
	out := speech.Sound{Rate: codec.PCMRate}
	decoder, err := codec.NewDecoder(codec.Opus)
	if err != nil {
		return out, err
	}
	var pcm []int16
	for _, p := range packets {
		if pcm, err = decoder.Decode(pcm[:0], p); err != nil {
			return out, err
		}
		for _, v := range pcm {
			out.Samples = append(out.Samples, float64(v)/32768)
		}
	}
	return out, nil
}

// Silence returns the longest gap between packets in this period, less the normal 20 ms.
func (c *Console) Silence(from, to time.Time) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	longest, last := time.Duration(0), from
	for _, a := range c.heard {
		if a.at.After(from) && a.at.Before(to) {
			longest, last = max(longest, a.at.Sub(last)), a.at
		}
	}
	return max(longest, to.Sub(last)) - 20*time.Millisecond
}

// Unheard returns which of the first n packets were not heard.
func (c *Console) Unheard(n int) (list []int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for k := range n {
		if !slices.ContainsFunc(c.heard, func(a arrival) bool { return a.index == k }) {
			list = append(list, k)
		}
	}
	return list
}

// Missing returns how many of the first n packets were not heard.
func (c *Console) Missing(n int) int { return len(c.Unheard(n)) }

// Await waits for a floor event of one of these kinds.
func (c *Console) Await(ctx context.Context, limit time.Duration, want ...talk.Kind) (talk.Indication, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		select {
		case i := <-c.floor:
			if slices.Contains(want, i.Kind) {
				return i, nil
			}
		case <-ctx.Done():
			return talk.Indication{}, fmt.Errorf("the floor said none of %v: %w", want, ctx.Err())
		}
	}
}

// Ask requests the floor in the console's group. It returns the first of the wanted answers to this request,
// and how long that took.
func (c *Console) Ask(ctx context.Context, p sdk.Press, limit time.Duration,
	want ...talk.Kind) (in talk.Indication, took time.Duration, err error) {
	p.Talks, p.Request = []fusion.Talk{c.group}, cmp.Or(p.Request, sdk.NewID())
	began := time.Now()
	_, err = c.Roamer.Press(ctx, p)
	for err == nil && in.Request != p.Request {
		in, err = c.Await(ctx, limit, want...)
	}
	if err != nil {
		return in, 0, fmt.Errorf("%w; %s", err, c.Events())
	}
	return in, time.Since(began), nil
}

// Speak sends up to n packets at the pace of speech, and repeats the packets if they are fewer. It calls
// stop, which may be nil, before each one. It returns when each was sent.
func (c *Console) Speak(packets [][]byte, n int, stop func(k int) bool) (sent []time.Time) {
	tick := time.NewTicker(FrameTime)
	defer tick.Stop()
	for k := 0; k < n && (stop == nil || !stop(k)); k++ {
		sent = append(sent, time.Now())
		marker := k == 0
		_ = c.line.Send(packets[k%len(packets)], frameTicks, marker) // listeners miss a packet that can't be sent
		<-tick.C
	}
	return sent
}

func (c *Console) Close() {
	c.stop()
	<-c.done
	_ = c.line.Close() // its node may be gone
}

// FrameTime is the time between two packets.
const FrameTime = 20 * time.Millisecond

// frameTicks is FrameTime in units of the RTP timestamp, at 48 kHz.
const frameTicks = 960

// Ways returns how long each packet took from its sending until it was heard, in ms.
func (c *Console) Ways(sent []time.Time) (out []float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.heard {
		if h.index >= 0 && h.index < len(sent) {
			out = append(out, h.at.Sub(sent[h.index]).Seconds()*1000)
		}
	}
	return out
}

// Count returns how many packets were heard.
func (c *Console) Count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.heard)
}

// First returns how long after a moment the first packet was heard.
func (c *Console) First(from time.Time) (time.Duration, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.heard {
		if h.at.After(from) {
			return h.at.Sub(from), true
		}
	}
	return 0, false
}

// Lateness returns by how much each packet was slower than the fastest one. Each delay counts from the
// packet's sending, so that a talker with a busy processor isn't blamed on the link. Packets are matched by
// their timestamps, since they may be transcoded on their way. out is in ms; missing counts unheard packets.
func (c *Console) Lateness(sent []time.Time) (out []float64, missing int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// Find the timestamp of the first packet sent, by counting back from the first one that is recognised. If
	// none is, assume that the first packet heard was the first one sent.
	firstStamp := uint32(0)
	for i, h := range c.heard {
		if i == 0 || h.index >= 0 {
			firstStamp = h.stamp - uint32(max(h.index, 0))*frameTicks
		}
		if h.index >= 0 {
			break
		}
	}
	received := make(map[int]bool)
	for _, h := range c.heard {
		if k := int(int32(h.stamp-firstStamp)) / frameTicks; k >= 0 && k < len(sent) {
			received[k] = true
			out = append(out, h.at.Sub(sent[k]).Seconds()*1000)
		}
	}
	if len(out) > 0 {
		least := slices.Min(out)
		for i := range out {
			out[i] -= least
		}
	}
	return out, len(sent) - len(received)
}
