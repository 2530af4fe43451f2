package relay_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func siteKey(s fusion.Site) op.Key {
	return op.Key(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(s)}, ed25519.SeedSize)))
}

// record is a record in memory. It applies commands at once, unless it has no quorum.
type record struct {
	mu       sync.Mutex
	site     fusion.Site
	mem      *kv.Memory
	machine  *apply.Machine
	seq      uint64
	changed  chan struct{}
	noQuorum bool
	diskFull atomic.Bool
	ahead    atomic.Int64 // of its wall clock
}

func (r *record) now() time.Time { return time.Now().Add(time.Duration(r.ahead.Load())) }

func newRecord(t *testing.T, self, other fusion.Site) *record {
	r := &record{site: self, mem: memstate.Memory(), machine: rulebook.Current, changed: make(chan struct{})}
	r.do(t, command.SiteSet, state.Site{Number: self, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(self)})
	r.do(t, command.UnitSet, state.Unit{Number: fusion.NewNumber(self, 1), Name: "终端", Kind: state.PersonUnit})
	r.do(t, command.PeerSet, state.Peer{Site: other, Name: "站", CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(other)).Public().(ed25519.PublicKey), Box: boxKey(t, other).PublicKey().Bytes()})
	if self == 1 {
		r.do(t, command.GroupSet, state.Group{Number: 10100, Name: "指挥", Kind: state.TalkGroup})
		r.do(t, command.GroupShare, state.GroupSharing{Group: 10100, Sites: []fusion.Site{other}})
	}
	return r
}

func (r *record) do(t *testing.T, typ command.Type, payload any) fusion.ID {
	t.Helper()
	cmd, err := r.Command(typ, fusion.ID{}, "zhang", payload)
	if err != nil {
		t.Fatal(err)
	}
	res, err := r.Propose(t.Context(), cmd)
	if err := errors.Join(err, res.Err()); err != nil {
		t.Fatal(err)
	}
	return cmd.ID
}

func (r *record) View(f func(*state.View) error) error {
	r.mu.Lock()
	mem := r.mem.Clone()
	r.mu.Unlock()
	return f(rulebook.Current.View(mem))
}

func (r *record) Command(typ command.Type, id fusion.ID, by string, payload any) (command.Command, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seq++; id.IsZero() {
		id = fusion.ID{byte(r.site), byte(r.seq >> 8), byte(r.seq), 1}
	}
	at := r.now().UnixMilli()
	return command.New(typ, id, uint64(at)<<16|r.seq, at, by, payload)
}

func (r *record) Propose(_ context.Context, cmd command.Command) (state.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.noQuorum {
		return state.Result{}, fusion.E(fusion.CutOff, "no_leader", "no leader answers")
	}
	if r.diskFull.Load() {
		return state.Result{}, fusion.E(fusion.Full, "disk_reserve", "the disk is full")
	}
	res, _, err := r.machine.Apply(r.mem, cmd, 1)
	close(r.changed)
	r.changed = make(chan struct{})
	return res, err
}

func (r *record) setNoQuorum(yes bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noQuorum = yes
}

func (r *record) Wait(ctx context.Context, after uint64) error {
	for {
		r.mu.Lock()
		changed := r.changed
		last, err := rulebook.Current.View(r.mem).LastEvent()
		r.mu.Unlock()
		if err != nil || last > after {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *record) texts(t *testing.T) map[fusion.ID]string {
	t.Helper()
	out := make(map[fusion.ID]string)
	err := r.View(func(v *state.View) error {
		list, err := v.Messages(state.MessageFilter{Limit: state.MaxLimit})
		for _, m := range list {
			out[m.ID] = m.Text
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// pipe is one end of a link in memory.
type pipe struct {
	neighbour fusion.Site
	in, out   chan []byte
	once      *sync.Once
	done      chan struct{}
}

func newPipe(a, b fusion.Site) (*pipe, *pipe) {
	x, y, once, done := make(chan []byte, 1), make(chan []byte, 1), new(sync.Once), make(chan struct{})
	return &pipe{b, x, y, once, done}, &pipe{a, y, x, once, done}
}

func (p *pipe) Neighbour() fusion.Site { return p.neighbour }
func (p *pipe) Remote() string         { return "memory" }
func (p *pipe) Done() <-chan struct{}  { return p.done }
func (p *pipe) Close(string)           { p.once.Do(func() { close(p.done) }) }
func (p *pipe) Profile() bearer.Profile {
	return bearer.Profile{Name: "memory", Rate: 1_000_000, Frame: 500, Lowest: fusion.Routine}
}

func (p *pipe) Send(_ fusion.Precedence, f []byte) error {
	select {
	case p.out <- bytes.Clone(f):
		return nil
	case <-p.done:
		return errors.New("over")
	}
}

func (p *pipe) Receive(ctx context.Context) ([]byte, error) {
	select {
	case f := <-p.in:
		return f, nil
	case <-p.done:
		return nil, errors.New("over")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// pair is two running sites.
type pair struct {
	records [2]*record
	relays  [2]*relay.Relay

	announced sync.Map // the alerts that were announced without the record, by their texts
}

func startPair(t *testing.T, borders ...map[fusion.Site]queue.Border) *pair {
	p := &pair{}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for i := range 2 {
		self, other := fusion.Site(i+1), fusion.Site(2-i)
		p.records[i] = newRecord(t, self, other)
		c := relay.Config{Self: self, Key: siteKey(self), Record: p.records[i]}
		c.Sound = func(a state.Alert) { p.announced.Store(a.Text, a) }
		c.RefusedPlea = func(_ fusion.ID, m state.Message) { p.announced.Store(m.Text, m) }
		if len(borders) > 0 {
			c.Borders = borders[i%len(borders)]
		}
		p.relays[i] = relay.New(c)
		running.Go(func() { _ = p.relays[i].Run(ctx, func(context.Context) {}) })
	}
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	synctest.Wait()
	return p
}

func (p *pair) connect() *pipe {
	a, b := newPipe(1, 2)
	p.relays[0].Up(a)
	p.relays[1].Up(b)
	return a
}

func numberedMessage(i int) state.Message {
	return state.Message{From: 10001, To: []fusion.Number{10100}, Text: fmt.Sprint("第", i), Precedence: fusion.Precedence(i % 5)}
}

func TestAMessageCrossesAndWaitsWhileThereIsNoLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		link := p.connect()
		id := p.records[0].do(t, command.MessagePost, numberedMessage(1))
		time.Sleep(5 * time.Second)
		if got := p.records[1].texts(t); got[id] != "第1" {
			t.Fatalf("%v", got)
		}
		link.Close("test")
		time.Sleep(time.Second)
		for i := range 20 {
			p.records[0].do(t, command.MessagePost, numberedMessage(i))
		}
		time.Sleep(time.Hour)
		st, err := p.relays[0].Status()
		if err != nil || len(st) != 1 || st[0].Waiting == 0 || len(st[0].Links) != 0 || st[0].Seen == 0 || st[0].Explained == "" {
			t.Fatalf("%+v, %v", st, err)
		}
		p.connect()
		time.Sleep(10 * time.Second)
		if got := p.records[1].texts(t); len(got) != 21 {
			t.Errorf("%d messages of 21", len(got))
		}
		st, err = p.relays[0].Status()
		if err != nil || st[0].Waiting != 0 || len(st[0].Links) != 1 || !st[0].Links[0].Ready {
			t.Errorf("%+v, %v", st, err)
		}
	})
}

// variablePipe is an end of a link that gets slower.
type variablePipe struct {
	*pipe
	rate atomic.Int64
}

func (r *variablePipe) Profile() bearer.Profile {
	p := r.pipe.Profile()
	p.Rate = r.rate.Load()
	return p
}

func TestALinkThatSlowsDownIsReckonedSo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		a, b := newPipe(1, 2)
		link := &variablePipe{pipe: a}
		link.rate.Store(2_000_000)
		p.relays[0].Up(link)
		p.relays[1].Up(b)
		for _, rate := range []int64{2_000_000, 128_000} {
			link.rate.Store(rate)
			time.Sleep(2 * time.Second)
			if st, err := p.relays[0].Status(); err != nil || len(st[0].Links) != 1 || st[0].Links[0].Rate != rate {
				t.Errorf("at %d bit/s: %+v, %v", rate, st, err)
			}
		}
	})
}

func TestWhatComesInWaitsForAQuorumAndIsNotLost(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		p.connect()
		time.Sleep(5 * time.Second)
		p.records[1].setNoQuorum(true)
		for i := range 10 {
			p.records[0].do(t, command.MessagePost, numberedMessage(i))
		}
		time.Sleep(time.Minute)
		if got := p.records[1].texts(t); len(got) != 0 {
			t.Fatalf("%v", got)
		}
		p.records[1].setNoQuorum(false)
		time.Sleep(time.Minute)
		if got := p.records[1].texts(t); len(got) != 10 {
			t.Errorf("%d messages of 10", len(got))
		}
	})
}

func TestAnotherSitesAlertSoundsWhileThereIsNoQuorum(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		p.connect()
		raise := func(text string) fusion.ID {
			defer time.Sleep(5 * time.Second)
			return p.records[0].do(t, command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: text})
		}
		raise("recorded")
		p.records[1].setNoQuorum(true)
		p.records[0].do(t, command.MessagePost, numberedMessage(1))
		id := raise("waiting")
		if _, early := p.announced.Load("recorded"); early {
			t.Error("Sound is called for an alert that is in the record")
		}
		got, _ := p.announced.LoadAndDelete("waiting")
		if a, _ := got.(state.Alert); a.ID != id || a.Unit != 10001 || a.By != "zhang@1" || a.Group != 10100 {
			t.Fatalf("announced: %+v", got)
		}
		p.records[0].do(t, command.AlertAck, state.AlertChange{ID: id})
		time.Sleep(5 * time.Second)
		p.announced.Clear()
		time.Sleep(5 * time.Second)
		if _, still := p.announced.Load("waiting"); still {
			t.Error("the alert is still announced after a dispatcher took it")
		}
	})
}

func TestAnotherSitesPleaIsAnnouncedOnAFullDiskAndStoredLater(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		p.connect()
		post := func(text string) {
			m := state.Message{From: 10001, To: []fusion.Number{10100}, Text: text, Precedence: fusion.Routine}
			p.records[0].do(t, command.MessagePost, m)
		}
		post("出发")
		time.Sleep(5 * time.Second)
		p.records[1].diskFull.Store(true)
		post("已到位")
		post("救命")
		time.Sleep(10 * time.Second)
		var announced []any
		for text := range p.announced.Range {
			announced = append(announced, text)
		}
		if len(announced) != 1 || announced[0] != "【站 终端】救命" {
			t.Errorf("announced: %v", announced)
		}
		p.records[1].diskFull.Store(false)
		time.Sleep(2 * time.Minute)
		if got := p.records[1].texts(t); len(got) != 3 {
			t.Errorf("stored: %v", got)
		}
	})
}

func TestAnotherSitesPleaIsAnnouncedIfItIsTooLongForTheReserve(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		p.connect()
		p.records[0].do(t, command.MessagePost, numberedMessage(1))
		time.Sleep(5 * time.Second)
		p.records[1].diskFull.Store(true)
		text := "救命" + strings.Repeat("水还在涨。", 200)
		p.records[0].do(t, command.MessagePost,
			state.Message{From: 10001, To: []fusion.Number{10100}, Text: text, Precedence: fusion.Routine})
		time.Sleep(10 * time.Second)
		if _, announced := p.announced.Load("【站 终端】" + text); !announced {
			t.Error("the plea isn't announced")
		}
	})
}

func TestALinkOfASiteThatIsCutOutEnds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		link := p.connect()
		time.Sleep(time.Second)
		p.records[1].do(t, command.PeerCut, state.PeerKey{Site: 1})
		time.Sleep(time.Second)
		select {
		case <-link.Done():
		default:
			t.Error("the link is still up")
		}
	})
}

func TestTwoSitesThatNeverHaveALinkGetAllByHandOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startPair(t)
		for i := range 30 {
			p.records[0].do(t, command.MessagePost, numberedMessage(i))
		}
		carry := func(from, to int) relay.Imported {
			t.Helper()
			var file [][]byte
			if err := p.relays[from].Export(t.Context(), fusion.Site(to+1), func(b []byte) error { file = append(file, b); return nil }); err != nil {
				t.Fatal(err)
			}
			file = append(file, []byte("no bundle"))
			in, err := p.relays[to].Import(t.Context(), fusion.Site(from+1), file)
			if err != nil {
				t.Fatal(err)
			}
			again, err := p.relays[to].Import(t.Context(), fusion.Site(from+1), file)
			if err != nil || again.Taken != 0 || again.Known != in.Taken+in.Known {
				t.Fatalf("first %+v, then %+v, %v", in, again, err)
			}
			if in.Rejected["bundle_unknown"] != 1 {
				t.Errorf("%+v", in)
			}
			return in
		}
		if in := carry(0, 1); in.Taken < 31 {
			t.Errorf("%+v", in)
		}
		if got := p.records[1].texts(t); len(got) != 30 {
			t.Errorf("%d messages of 30", len(got))
		}
		carry(1, 0)
		st, err := p.relays[0].Status()
		if err != nil || st[0].Waiting != 0 || st[0].Acked == 0 {
			t.Errorf("%+v, %v", st, err)
		}
	})
}
