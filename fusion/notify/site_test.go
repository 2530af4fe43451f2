package notify_test

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// site is a county in virtual time: one record, the nodes that share it, and the world outside.
type site struct {
	t     *testing.T
	cfg   notify.Config
	began time.Time
	ids   atomic.Uint64
	skew  atomic.Int64 // of the wall clock

	record  sync.Mutex
	machine *state.Machine
	memory  *kv.Memory
	nodes   []*node

	mu         sync.Mutex
	pages      []fusion.Number
	extensions []fusion.Number // those that are registered
	noTrunk    bool
	deeds      []deed
	text       func(gateway string, t notify.Text) error               // nil: every text leaves
	answer     func(ctx context.Context, c notify.Call) notify.Outcome // nil: nobody answers
}

// deed is something that left the site.
type deed struct {
	at            time.Duration
	by, to, words string
}

func county(t *testing.T) *site {
	severe := []warning.Colour{warning.Red, warning.Orange}
	s := &site{t: t, machine: state.New(), memory: kv.NewMemory(), began: time.Now(), cfg: notify.Config{
		PageWait: 30 * time.Second, Lines: 2, Ring: 40 * time.Second, Texts: 16, TextExpiry: true, Lists: notify.Times{Overdue: 15 * time.Minute},
		Rules: []notify.Rule{
			{Colours: severe, Duties: []string{"*"}, Confirm: true, Times: notify.Times{Unread: 3 * time.Minute, Read: 8 * time.Minute, Overdue: 15 * time.Minute}},
			{Colours: severe, Times: notify.Times{Unread: 3 * time.Minute, Rounds: 1}},
		}}}
	s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1})
	s.do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
	s.do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	s.do(command.GroupSet, state.Group{Number: 11001, Name: "防汛", Kind: state.TalkGroup, Precedence: fusion.Routine})
	return s
}

func (s *site) newID() (id fusion.ID) {
	binary.BigEndian.PutUint64(id[:], s.ids.Add(1))
	return id
}

func (s *site) now() time.Time { return time.Now().Add(time.Duration(s.skew.Load())).Round(0) }

func (s *site) View(f func(*state.View) error) error {
	s.record.Lock()
	defer s.record.Unlock()
	return f(state.NewView(s.memory))
}

func (s *site) apply(t command.Type, id fusion.ID, payload any) error {
	at := s.now().UnixMilli()
	cmd, err := command.New(t, id, uint64(at)<<16, at, "zhang", payload)
	if err != nil {
		return err
	}
	s.record.Lock()
	defer s.record.Unlock()
	res, events, err := s.machine.Apply(s.memory, cmd, 0)
	if err != nil {
		return err
	}
	for _, n := range s.nodes {
		for _, e := range events {
			n.Follow(e)
		}
	}
	return res.Err()
}

func (s *site) do(t command.Type, payload any) {
	s.t.Helper()
	s.ok(s.apply(t, s.newID(), payload))
}

func (s *site) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func mobile(unit fusion.Number) string { return fmt.Sprintf("139%08d", unit) }

// person adds somebody whose mobile number follows from the unit, unless the contact has a list.
func (s *site) person(c state.Contact) {
	if c.Mobiles == nil {
		c.Mobiles = []string{mobile(c.Unit)}
	}
	s.do(command.UnitSet, state.Unit{Number: c.Unit, Name: "人" + c.Unit.String(), Kind: state.PersonUnit})
	s.do(command.ContactSet, c)
}

func (s *site) write(f func(notify.Writer) (state.Notice, error)) fusion.ID {
	s.t.Helper()
	id := s.newID()
	n, err := state.Look(s, func(v *state.View) (state.Notice, error) { return f(notify.Writer{View: v, ID: id, Now: s.now()}) })
	s.ok(err)
	s.ok(s.apply(command.NoticeAdd, id, n))
	return id
}

func (s *site) warn(colour warning.Colour, divisions ...string) fusion.ID {
	s.t.Helper()
	return s.write(func(w notify.Writer) (state.Notice, error) {
		return w.Issue(notify.WarningDraft{Hazard: "11B03", Colour: colour, Divisions: divisions})
	})
}

func (s *site) find(f state.Finding) {
	s.do(command.NoticeFind, state.Findings{Items: []state.Finding{f}})
}

func (s *site) notice(id fusion.ID) state.Notice {
	n, _ := state.Find(s, (*state.View).Notice, id)
	return n
}

func (s *site) tally(id fusion.ID) state.Tally {
	t, _ := state.Find(s, (*state.View).NoticeTally, id)
	return t
}

func (s *site) recipient(id fusion.ID, unit fusion.Number) (r state.Recipient) {
	s.ok(s.View(func(v *state.View) (err error) {
		r, _, err = v.Recipient(id, 1, unit)
		return err
	}))
	return r
}

// until lets virtual time pass until so long after the start.
func (s *site) until(d time.Duration) {
	time.Sleep(time.Until(s.began.Add(d)))
	synctest.Wait()
}

func (s *site) did(by, to, words string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deeds = append(s.deeds, deed{time.Since(s.began), by, to, words})
}

// done lists what left by one way, to one address or ("") to any.
func (s *site) done(by, to string) []deed {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.deeds), func(d deed) bool { return d.by != by || to != "" && d.to != to })
}

// node is one server of the site. The first that is alive leads.
type node struct {
	*notify.Sender
	site *site
	name string
	dead atomic.Bool
	stop context.CancelFunc
}

func (n *node) View(f func(*state.View) error) error { return n.site.View(f) }

func (n *node) WriteAs(ctx context.Context, t command.Type, id fusion.ID, _, _ string, payload any) error {
	return n.WriteOrHold(ctx, t, id, payload)
}

func (n *node) WriteOrHold(_ context.Context, t command.Type, id fusion.ID, payload any) error {
	if n.dead.Load() {
		return fusion.E(fusion.CutOff, "no_leader", "")
	}
	return n.site.apply(t, id, payload)
}

// kill ends a node without any last words.
func (n *node) kill() {
	n.dead.Store(true)
	n.stop()
}

func (s *site) alive(is func(*node) bool) *node {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return !n.dead.Load() && is(n) }); i >= 0 {
		return s.nodes[i]
	}
	return nil
}

// start starts a node with a telephone line, a loudspeaker, a broadcast platform, and some gateways for texts.
func (s *site) start(name string, gateways ...string) *node {
	n := &node{site: s, name: name}
	means := notify.Means{Caller: world{s, "call"}, Announcer: world{s, "radio"}, Outlets: []notify.Outlet{world{s, "broadcast"}}}
	means.NoTrunk = func(string) bool { return s.noTrunk }
	for _, g := range gateways {
		means.Texters = append(means.Texters, world{s, g})
	}
	n.Sender = notify.New(s.cfg, notify.Deps{
		Node: name, Record: n, Means: means, NewID: s.newID, Now: s.now, Log: slog.New(slog.DiscardHandler),
		Leads:      func() bool { return s.alive(func(*node) bool { return true }) == n },
		Alive:      func(name string) bool { return s.alive(func(n *node) bool { return n.name == name }) != nil },
		Listening:  func(unit fusion.Number) bool { return slices.Contains(s.pages, unit) },
		Registered: func(unit fusion.Number) bool { return slices.Contains(s.extensions, unit) },
		Push: func(_ context.Context, unit fusion.Number, _ fusion.ID, text, _ string) {
			s.did("push", unit.String(), text)
		},
		Store: func(r io.Reader) (string, error) {
			data, err := io.ReadAll(r)
			return fmt.Sprintf("sha256:%x", sha256.Sum256(data)), err
		},
	})
	s.record.Lock()
	s.mu.Lock()
	s.nodes = append(s.nodes, n)
	s.mu.Unlock()
	s.record.Unlock()
	var ctx context.Context
	var running sync.WaitGroup
	ctx, n.stop = context.WithCancel(s.t.Context())
	running.Go(func() { _ = n.Run(ctx) })
	s.t.Cleanup(running.Wait)
	return n
}

// world is every means, under one name.
type world struct {
	*site
	name string
}

func (w world) Name() string { return w.name }

func (w world) Address(p notify.Person, _ string) (string, int) { return p.Mobile(), notify.OneSMS }

func (w world) Send(_ context.Context, t notify.Text) error {
	if w.text != nil {
		if err := w.text(w.name, t); err != nil {
			return err
		}
	}
	w.did(w.name, t.To, t.Text)
	return nil
}

func (w world) Call(ctx context.Context, c notify.Call) (notify.Outcome, error) {
	w.did(w.name, c.Digits, c.Text)
	if w.answer != nil {
		if outcome := w.answer(ctx, c); outcome != "" {
			return outcome, nil
		}
	}
	if !jobs.Pause(ctx, c.Ring) {
		w.did("hung up", c.Digits, "")
	}
	return notify.NoAnswer, nil
}

func (w world) TakeOver(_ context.Context, _ fusion.ID, user string, _ fusion.Number) error {
	w.did("handed over", user, "")
	return nil
}

func (w world) Announce(_ context.Context, _ fusion.ID, group fusion.Number, s notify.Speech) ([]fusion.Number, error) {
	w.did(w.name, group.String(), s.Text)
	return []fusion.Number{10001}, nil
}

func (w world) Takes(x warning.Warning, _ string) bool { return x.Colour().Above(warning.Yellow) }

func (w world) Publish(ctx context.Context, p notify.Publication) ([]string, error) {
	w.did(w.name, string(p.Warning.Kind), fmt.Sprint(p.Earlier))
	jobs.Pause(ctx, 20*time.Second)
	return []string{"ebm-" + string(p.Warning.Kind)}, nil
}
