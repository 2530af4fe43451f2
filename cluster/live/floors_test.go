package live_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const (
	election  = 400 * time.Millisecond // heartbeat and election timeout of the simulated Raft
	aftermath = 3 * time.Second        // how long after a fault a node may still rely on outdated information
	members   = 3
	clients   = 2 // at each node
	held      = 600 * time.Millisecond
)

var squad = fusion.GroupTalk(10001)

// city is a site whose nodes run real floors over the real link, with a simulated Raft. Elections take time,
// may fail, and are noticed late by nodes that are cut off.
type city struct {
	t   *testing.T
	net *network
	rng *rand.Rand
	end context.Context

	mu    sync.Mutex
	halls [members]*hall
	ids   uint32
	holds []hold
	taken map[fusion.ID]bool // bursts whose talkers lost the floor at an unknown time
	asked map[*client]want
	lost  string // a request that nobody answered
	story []string
	begun time.Time
}

// hall is one node of the city.
type hall struct {
	c  *city
	id string

	*node
	x  *talk.Exchange
	sw *voice.Switch

	// Guarded by city.mu.
	alive   bool
	stands  time.Time // until then the process hangs
	stood   time.Time // since when it hangs because of a fault
	harmed  bool
	whole   time.Time // when its last fault ended
	term    uint64
	leads   bool
	contact time.Time // the last contact with a leader
	index   int       // of its log; a node that is behind can't be elected
	patient time.Duration
	life    int // number of its starts
}

// hold is one time that a client held the floor, as the client saw it.
type hold struct {
	at       int // node
	from, to time.Time
	burst    fusion.ID
}

func (c *city) tell(format string, args ...any) {
	c.story = append(c.story, fmt.Sprintf("%7.3f ", time.Since(c.begun).Seconds())+fmt.Sprintf(format, args...))
}

func (c *city) id() fusion.ID {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ids++
	return fusion.ID{0: 7, 12: byte(c.ids >> 24), 13: byte(c.ids >> 16), 14: byte(c.ids >> 8), 15: byte(c.ids)}
}

// number returns a random number in [0, n).
func (c *city) number(n int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rng.IntN(n)
}

func (c *city) draw(most time.Duration) time.Duration {
	return time.Duration(c.number(int(most/time.Millisecond)+1)) * time.Millisecond
}

// wait blocks while the node's process hangs.
func (h *hall) wait() {
	for {
		h.c.mu.Lock()
		d := time.Until(h.stands)
		h.c.mu.Unlock()
		if d <= 0 {
			return
		}
		time.Sleep(d)
	}
}

// finds adds to the story that this node found another one up or down.
func (h *hall) finds(node, how string) {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	h.c.tell("%s: %s is %s", h.id, node, how)
}

// words connects the exchange of one life of a node to the link of that life, so that nobody hears a dead
// one.
type words struct {
	h *hall
	n *node
	x *talk.Exchange
}

func (w *words) Up(n string)   { w.h.wait(); w.h.finds(n, "up"); w.x.Up(n) }
func (w *words) Down(n string) { w.h.wait(); w.h.finds(n, "down"); w.x.Down(n) }
func (w *words) Hear(n string, b []byte) {
	w.h.wait()
	w.x.Hear(n, b)
}

func (w *words) Send(n string, b []byte)  { w.n.say.Send(n, b) }
func (w *words) Broadcast(b []byte)       { w.n.say.Broadcast(b) }
func (w *words) Frame(n string, b []byte) { w.n.link.SendFrame(n, b) }

type mute struct{}

func (mute) Begin(talk.BurstInfo) talk.Recording { return mute{} }
func (mute) Packet(*voice.Packet)                {}
func (mute) End(string, time.Time)               {}

// start starts a node without any memory.
func (c *city) start(i int) {
	h := c.halls[i]
	ctx, cancel := context.WithCancel(c.net.ctx)
	n := &node{id: h.id, frames: make(map[string]int), stop: cancel, done: make(chan struct{})}
	w := &words{h: h, n: n}
	h.sw = voice.New(voice.Config{}, voice.Deps{})
	h.x = talk.New(talk.Deps{
		Switch: h.sw, Recorder: mute{}, NewID: c.id, Log: slog.New(teller{h}), Self: h.id, Nodes: w,
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, Note: func(talk.FloorEvent) {},
	})
	w.x = h.x
	p := &port{n: c.net, id: h.id, in: make(chan live.Path)}
	c.net.mu.Lock()
	c.net.ports[h.id] = p
	c.net.mu.Unlock()
	n.link = live.New(live.Config{
		Self: h.id, Port: p, Nodes: func() map[string]string { return map[string]string{"n1": "", "n2": "", "n3": ""} },
		Standing: func() (uint64, bool) {
			h.wait()
			c.mu.Lock()
			defer c.mu.Unlock()
			return h.term, h.leads
		},
		Arbiter: func(a live.Arbiter, silent []string) {
			h.wait()
			c.mu.Lock()
			c.tell("%s: %s arbitrates, term %d.%d, island %v", h.id, a.Node, a.Term, a.Round, a.Island)
			c.mu.Unlock()
			w.x.Arbitrate(talk.Arbiter{Node: a.Node, Term: a.Term, Round: a.Round, Island: a.Island, Silent: silent})
		},
	})
	h.node = n
	n.say = n.link.Topic("talk", w)
	go func() {
		_ = n.link.Run(ctx)
		close(n.done)
	}()
	c.mu.Lock()
	defer c.mu.Unlock()
	h.alive, h.leads, h.contact, h.patient = true, false, time.Now(), election
	h.life++
	c.tell("%s starts", h.id)
}

// teller adds a node's log to the story.
type teller struct{ h *hall }

func (teller) Enabled(context.Context, slog.Level) bool { return true }
func (t teller) WithAttrs([]slog.Attr) slog.Handler     { return t }
func (t teller) WithGroup(string) slog.Handler          { return t }
func (t teller) Handle(_ context.Context, r slog.Record) error {
	line := r.Message
	r.Attrs(func(a slog.Attr) bool { line += " " + a.String(); return true })
	t.h.c.mu.Lock()
	defer t.h.c.mu.Unlock()
	t.h.c.tell("%s: %s", t.h.id, line)
	return nil
}

// die kills a node like kill -9.
func (c *city) die(i int) {
	h := c.halls[i]
	c.mu.Lock()
	h.alive, h.leads = false, false
	c.mu.Unlock()
	c.net.kill(h.node)
	h.x.Close()
	h.sw.Close()
}

// hears reports whether Raft messages get from one node to another now. The caller holds c.mu.
func (c *city) hears(a, b *hall) bool {
	now := time.Now()
	return a == b || a.alive && b.alive && !now.Before(a.stands) && !now.Before(b.stands) && !c.net.broken(a.id, b.id)
}

// raft runs the simulated elections until ctx ends.
func (c *city) raft() {
	for c.end.Err() == nil {
		time.Sleep(10 * time.Millisecond)
		c.mu.Lock()
		for _, h := range c.halls {
			c.vote(h, time.Now())
		}
		c.mu.Unlock()
	}
}

func (c *city) vote(h *hall, now time.Time) {
	if !h.alive || now.Before(h.stands) {
		return
	}
	with, led := 0, false
	for _, o := range c.halls {
		if !c.hears(h, o) {
			continue
		}
		with++
		if o.term > h.term {
			h.term, h.leads = o.term, false
		}
		led = led || o != h && o.leads && o.term >= h.term
	}
	switch {
	case led:
		h.contact, h.leads = now, false
	case h.leads && with >= 2:
		h.contact = now
		h.index++
		for _, o := range c.halls {
			if c.hears(h, o) {
				o.index = h.index
			}
		}
	case h.leads && now.Sub(h.contact) > election/2:
		h.leads = false
		c.tell("%s leads no more", h.id)
	}
	if h.leads || led || with < 2 || now.Sub(h.contact) < h.patient {
		return
	}
	for _, o := range c.halls {
		if o != h && c.hears(h, o) && (now.Sub(o.contact) < election || o.index > h.index) {
			return // it still has a leader, or its log is ahead
		}
	}
	h.term++
	h.contact, h.patient = now, election+time.Duration(c.rng.IntN(int(election)))
	if h.leads = c.rng.IntN(3) > 0; h.leads {
		c.tell("%s leads, term %d", h.id, h.term)
	} else {
		c.tell("%s is not elected, term %d", h.id, h.term)
	}
}

// citizen is the leg of a client. It passes on what the floor says.
type citizen struct {
	h    *hall
	unit fusion.Number
	told chan talk.Indication
}

func (z *citizen) Unit() fusion.Number          { return z.unit }
func (z *citizen) Format() codec.Params         { return codec.Params{ID: codec.Opus} }
func (z *citizen) SingleStream() bool           { return false }
func (z *citizen) Outlet() voice.Outlet         { return nil }
func (z *citizen) Begin(voice.Info) (int, bool) { return 0, false }
func (z *citizen) End(voice.Info, int)          {}

func (z *citizen) Indicate(i talk.Indication) {
	z.h.c.mu.Lock()
	z.h.c.tell("%s: %s is told %s %s %s", z.h.id, z.unit, i.Kind, i.Burst.String()[24:], i.Cause)
	if i.Kind == talk.Revoked {
		z.h.c.taken[i.Burst] = true
	}
	for k, w := range z.h.c.asked {
		if w.id == i.Request && i.Kind == talk.Granted || w.id == i.Burst && i.Kind == talk.Revoked {
			z.h.c.asked[k] = want{w.id, w.since, i.Kind == talk.Granted}
		}
	}
	z.h.c.mu.Unlock()
	z.told <- i
}

// client is a talker. Like the Go client, it moves to another node if its own is dead or silent.
type client struct {
	c      *city
	unit   fusion.Number
	at     int
	life   int       // life of the node when the client joined
	resume fusion.ID // the burst in which its node died
	z      *citizen
	seat   talk.Seat
}

// deaf is how long a node is silent until its clients give it up.
const deaf = 800 * time.Millisecond

// work presses the key again and again until the test ends.
func (k *client) work() {
	for k.c.end.Err() == nil {
		if !k.join() {
			k.at = (k.at + 1) % members
			time.Sleep(10 * time.Millisecond)
			continue
		}
		for k.c.end.Err() == nil && k.press() {
			time.Sleep(k.c.draw(240 * time.Millisecond))
		}
		k.c.forget(k)
		go k.c.leave(k.z.h, k.life, k.seat)
	}
}

// leave ends a seat whose connection is closed, once its node can notice that.
func (c *city) leave(h *hall, life int, s talk.Seat) {
	h.wait()
	c.mu.Lock()
	same := h.alive && h.life == life
	c.mu.Unlock()
	if same {
		s.Leave()
	}
}

func (k *client) join() bool {
	h := k.c.halls[k.at]
	if k.c.gone(h) {
		return false
	}
	h.wait()
	k.c.mu.Lock()
	up, x := h.alive, h.x
	k.life = h.life
	k.c.mu.Unlock()
	if !up {
		return false
	}
	k.z = &citizen{h: h, unit: k.unit, told: make(chan talk.Indication, 4096)}
	var err error
	k.seat, err = x.Join(context.Background(), squad, k.z, talk.JoinOptions{Name: k.unit.String(), MayTalk: true, Via: "console"})
	return err == nil
}

// gone reports whether a node is dead, or has hung for longer than its clients wait.
func (c *city) gone(h *hall) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !h.alive || h.harmed && time.Now().Before(h.stands) && time.Since(h.stood) > deaf
}

// reaches reports whether the node still is the process that the client joined.
func (k *client) reaches() bool {
	h := k.c.halls[k.at]
	if k.c.gone(h) {
		return false
	}
	k.c.mu.Lock()
	defer k.c.mu.Unlock()
	return h.life == k.life
}

// press requests the floor once and holds it if it is granted. It returns false if the seat is useless now.
func (k *client) press() bool {
	id := k.c.id()
	k.c.asks(k, id)
	k.z.h.wait()
	k.seat.Request(talk.Request{ID: id, Precedence: fusion.Routine, Resume: k.resume})
	k.resume = fusion.ID{}
	late, look := time.NewTimer(6*time.Second), time.NewTicker(20*time.Millisecond)
	defer late.Stop()
	defer look.Stop()
	for {
		select {
		case i := <-k.z.told:
			switch {
			case i.Kind == talk.Ended:
				return false
			case i.Kind == talk.Granted && i.Request == id:
				return k.keep(id)
			case i.Kind == talk.Denied && i.Request == id:
				k.c.forget(k)
				return true
			}
		case <-look.C:
			if !k.reaches() {
				return false
			}
		case <-late.C:
			return false
		}
	}
}

func (k *client) keep(id fusion.ID) bool {
	c, one := k.c, hold{at: k.at, from: time.Now(), burst: id}
	apart := c.harmedSince(k.at, one.from)
	over, look := time.NewTimer(c.draw(held)), time.NewTicker(20*time.Millisecond)
	defer over.Stop()
	defer look.Stop()
	for open := true; open; {
		select {
		case i := <-k.z.told:
			open = i.Kind != talk.Revoked && i.Kind != talk.Ended
		case <-look.C:
			if !k.reaches() {
				k.resume = id
				return false
			}
		case <-over.C:
			open = false
		}
	}
	k.z.h.wait()
	one.to = time.Now()
	if !k.reaches() {
		return false
	}
	c.mu.Lock()
	c.tell("%s: %s releases %s", k.z.h.id, k.unit, id.String()[24:])
	c.mu.Unlock()
	k.seat.Release()
	c.forget(k)
	if !apart && !c.harmedSince(k.at, one.from) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.holds = append(c.holds, one)
	}
	return true
}

// asks records a request, forget removes it.
func (c *city) asks(k *client, id fusion.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !k.resume.IsZero() {
		c.tell("n%d: %s asks to go on with %s by %s", k.at+1, k.unit, k.resume.String()[24:], id.String()[24:])
	}
	c.asked[k] = want{id, time.Now(), false}
}

func (c *city) forget(k *client) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.asked, k)
}

// want is a pending request.
type want struct {
	id      fusion.ID
	since   time.Time
	granted bool
}

// patience is how long a floor may be idle while somebody wants it and the site has a leader.
const patience = 1500 * time.Millisecond

// watch looks for requests that nobody answers although the floor is free.
func (c *city) watch() {
	var free, led time.Time
	for c.end.Err() == nil {
		time.Sleep(20 * time.Millisecond)
		c.mu.Lock()
		now, talks, wants, leaders := time.Now(), false, "", 0
		for k, w := range c.asked {
			talks = talks || w.granted
			if h := c.halls[k.at]; !w.granted && now.Sub(w.since) > patience && !h.harmed {
				wants = fmt.Sprintf("%s at n%d wants %s since %.3f", k.unit, k.at+1, w.id.String()[24:], w.since.Sub(c.begun).Seconds())
			}
		}
		for _, h := range c.halls {
			if h.leads && !h.harmed {
				leaders++
			}
		}
		if talks || wants == "" {
			free = now
		}
		if leaders != 1 {
			led = now
		}
		if now.Sub(free) > patience && now.Sub(led) > patience && c.lost == "" {
			c.lost = fmt.Sprintf("%.3f: nobody talks: from %.3f: %s", now.Sub(c.begun).Seconds(), free.Sub(c.begun).Seconds(), wants)
		}
		c.mu.Unlock()
	}
}

func (c *city) harmedSince(at int, then time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.halls[at]
	return h.harmed || h.whole.Add(aftermath).After(then)
}

// harm causes one fault and ends it again.
func (c *city) harm() {
	i := c.number(members)
	o := (i + 1 + c.number(members-1)) % members
	lasts := 200*time.Millisecond + c.draw(3300*time.Millisecond)
	h, which := c.halls[i], []int{i}
	kind := []string{"kill", "stop", "cut", "isolate"}[c.number(4)]
	if kind == "cut" {
		which = append(which, o)
	}
	c.mu.Lock()
	c.tell("%s %s (%s) for %v", kind, h.id, c.halls[o].id, lasts)
	for _, w := range which {
		c.halls[w].harmed = true
	}
	if kind == "stop" {
		h.stood, h.stands = time.Now(), time.Now().Add(lasts)
	}
	c.mu.Unlock()
	cut := func(on bool) {
		for w := range members {
			if w != i && (kind == "isolate" || kind == "cut" && w == o) {
				c.net.set(h.id, c.halls[w].id, on)
			}
		}
	}
	cut(true)
	if kind == "kill" {
		c.die(i)
	}
	time.Sleep(lasts)
	cut(false)
	if kind == "kill" {
		c.start(i)
	}
	c.gather()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range which {
		c.halls[w].harmed, c.halls[w].whole = false, time.Now()
	}
	c.tell("whole again")
}

// gather waits until Raft has one leader that all nodes hear.
func (c *city) gather() {
	for {
		time.Sleep(20 * time.Millisecond)
		c.mu.Lock()
		leaders, good := 0, true
		for _, h := range c.halls {
			good = good && h.alive && time.Since(h.contact) < 100*time.Millisecond
			if h.leads {
				leaders++
			}
		}
		c.mu.Unlock()
		if good && leaders == 1 {
			return
		}
	}
}

// hiccup suspends nodes briefly, as on a busy machine. That doesn't count as a fault.
func (c *city) hiccup(most time.Duration) {
	for c.end.Err() == nil {
		time.Sleep(c.draw(600 * time.Millisecond))
		h, d := c.halls[c.number(members)], c.draw(most)
		c.mu.Lock()
		if until := time.Now().Add(d); until.After(h.stands) {
			h.stands = until
		}
		c.mu.Unlock()
	}
}

var (
	errTwo  = errors.New("two had the floor")
	errVoid = errors.New("a request was lost")
)

// judge looks for two talkers who had the floor at the same time.
func (c *city) judge() error {
	if c.lost != "" {
		return fmt.Errorf("%w: %s", errVoid, c.lost)
	}
	slices.SortFunc(c.holds, func(a, b hold) int { return a.from.Compare(b.from) })
	for i, a := range c.holds {
		for _, b := range c.holds[i+1:] {
			if b.from.Before(a.to) && b.from.Before(b.to) && !c.taken[a.burst] {
				at := func(t time.Time) float64 { return t.Sub(c.begun).Seconds() }
				return fmt.Errorf("%w: %v at n%d from %.3f to %.3f, %v at n%d from %.3f to %.3f", errTwo, a.burst, a.at+1, at(a.from), at(a.to), b.burst, b.at+1, at(b.from), at(b.to))
			}
		}
	}
	return nil
}

// around returns the lines of the story near an error.
func (c *city) around(err error) string {
	var from float64
	_, _ = fmt.Sscanf(err.Error()[strings.Index(err.Error(), "from ")+5:], "%f", &from)
	var out []string
	for _, line := range c.story {
		var at float64
		if _, e := fmt.Sscanf(line, "%f", &at); e == nil && at > from-5 && at < from+1.5 {
			out = append(out, line)
		}
	}
	return strings.Join(out, "\n")
}

// run runs a city with faults for a while.
func run(t *testing.T, seed uint64, lasts, hiccups time.Duration) *city {
	ctx, stop := context.WithCancel(t.Context())
	c := &city{t: t, net: newNetwork(t, seed), rng: rand.New(rand.NewPCG(seed, 2)), end: ctx, begun: time.Now(), taken: make(map[fusion.ID]bool), asked: make(map[*client]want)}
	for i := range c.halls {
		c.halls[i] = &hall{c: c, id: fmt.Sprintf("n%d", i+1), term: 1}
		c.start(i)
	}
	var all sync.WaitGroup
	all.Go(c.raft)
	c.gather()
	time.Sleep(time.Second)
	for i := range members {
		for k := range clients {
			one := &client{c: c, unit: fusion.Number(10101 + 10*i + k), at: i}
			all.Go(one.work)
		}
	}
	all.Go(c.watch)
	if hiccups > 0 {
		all.Go(func() { c.hiccup(hiccups) })
	}
	for time.Since(c.begun) < lasts {
		time.Sleep(500*time.Millisecond + c.draw(2*time.Second))
		c.harm()
	}
	time.Sleep(2 * time.Second)
	stop()
	all.Wait()
	for i := range members {
		c.die(i)
	}
	time.Sleep(5 * time.Second)
	return c
}

func TestFloorHasOneHolderDuringFaults(t *testing.T) {
	for seed := range uint64(10) {
		var err error
		var c *city
		bubble.Test(t, func(t *testing.T) {
			c = run(t, seed, time.Minute, 250*time.Millisecond)
			err = c.judge()
		})
		if err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, c.around(err))
			return
		}
		t.Logf("seed %d: %d holds", seed, len(c.holds))
	}
}
