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
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// site is a county in virtual time: one record, the nodes that share it, and the world outside.
type site struct {
	t     *testing.T
	cfg   notify.Config
	began time.Time
	ids   atomic.Uint64
	skew  atomic.Int64 // of the wall clock

	otherClocks func() []time.Time
	jumps       func() clock.Jumps

	recordMu sync.Mutex
	machine  *apply.Machine
	memory   *kv.Memory
	nodes    []*node

	mu           sync.Mutex
	pages        []fusion.Number // units with a connected page
	extensions   []fusion.Number // those that are registered
	outages      notify.Outages
	noTrunk      bool
	outsideLines func() int
	outputs      []output
	floorWait    time.Duration                                           // of an announcement
	onText       func(gateway string, t notify.Text) error               // nil: every text leaves
	onCall       func(ctx context.Context, c notify.Call) notify.Outcome // nil: nobody answers
}

// output is a text, call, announcement or publication that left the site.
type output struct {
	at            time.Duration
	via, to, text string
}

func newCounty(t *testing.T) *site {
	severe := []warning.Colour{warning.Red, warning.Orange}
	s := &site{t: t, machine: rulebook.Current, memory: memstate.Memory(), began: time.Now(), cfg: notify.Config{
		PageWait: 30 * time.Second, Lines: 2, Ring: 40 * time.Second, Texts: 16, TextExpiry: true, Lists: notify.Times{Overdue: 15 * time.Minute},
		Rules: []notify.Rule{
			{Colours: severe, Duties: []string{"*"}, Confirm: true, Times: notify.Times{Unread: 3 * time.Minute, Read: 8 * time.Minute, Overdue: 15 * time.Minute}},
			{Colours: severe, Times: notify.Times{Unread: 3 * time.Minute, Rounds: 1}},
		}}}
	s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1})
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
	s.recordMu.Lock()
	defer s.recordMu.Unlock()
	return f(rulebook.Current.View(s.memory))
}

func (s *site) apply(t command.Type, id fusion.ID, payload any) error {
	at := s.now().UnixMilli()
	cmd, err := command.New(t, id, uint64(at)<<16, at, "zhang", payload)
	if err != nil {
		return err
	}
	s.recordMu.Lock()
	defer s.recordMu.Unlock()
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
	s.must(s.apply(t, s.newID(), payload))
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func mobile(unit fusion.Number) string { return fmt.Sprintf("139%08d", unit) }

// addPerson adds somebody whose mobile number follows from the unit, unless the contact has a list.
func (s *site) addPerson(c state.Contact) {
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
	s.must(err)
	s.must(s.apply(command.NoticeAdd, id, n))
	return id
}

func (s *site) warn(colour warning.Colour, divisions ...string) fusion.ID {
	s.t.Helper()
	return s.write(func(w notify.Writer) (state.Notice, error) {
		return w.Issue(notify.WarningDraft{Hazard: "11B03", Colour: colour, Divisions: divisions})
	})
}

func (s *site) addFinding(f state.Finding) {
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
	s.must(s.View(func(v *state.View) (err error) {
		r, _, err = v.Recipient(id, 1, unit)
		return err
	}))
	return r
}

// runUntil advances virtual time to d after the start.
func (s *site) runUntil(d time.Duration) {
	time.Sleep(time.Until(s.began.Add(d)))
	synctest.Wait()
}

func (s *site) logOutput(via, to, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outputs = append(s.outputs, output{time.Since(s.began), via, to, text})
}

// sent lists the outputs of one means to the address to, or to any address if to is empty.
func (s *site) sent(via, to string) []output {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.outputs), func(d output) bool { return d.via != via || to != "" && d.to != to })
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

// kill stops a node as a crash would: it can write nothing more to the record.
func (n *node) kill() {
	n.dead.Store(true)
	n.stop()
}

func (s *site) firstAlive(matches func(*node) bool) *node {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return !n.dead.Load() && matches(n) }); i >= 0 {
		return s.nodes[i]
	}
	return nil
}

// start starts a node with a telephone line, a loudspeaker, a broadcast platform, and some gateways for texts.
func (s *site) start(name string, gateways ...string) *node {
	n := &node{site: s, name: name}
	means := notify.Means{Caller: fakeMeans{s, "call"}, Announcer: fakeMeans{s, "radio"}, Outlets: []notify.Outlet{fakeMeans{s, "broadcast"}}}
	means.NoTrunk = func(string) bool { return s.noTrunk }
	means.TestCall = fakeMeans{s, "test call"}.Call
	means.OutsideLines = s.outsideLines
	means.Outages = func() notify.Outages { return s.outages }
	for _, g := range gateways {
		means.Texters = append(means.Texters, fakeMeans{s, g})
	}
	n.Sender = notify.New(s.cfg, notify.Deps{
		Node: name, Record: n, Means: means, NewID: s.newID, Now: s.now, Log: slog.New(slog.DiscardHandler),
		OtherClocks: s.otherClocks, Jumps: s.jumps,
		Raise:      func(_, _ string, alert func() state.Alert) { s.logOutput("alert", "", alert().Text) },
		Leads:      func() bool { return s.firstAlive(func(*node) bool { return true }) == n },
		Alive:      func(name string) bool { return s.firstAlive(func(n *node) bool { return n.name == name }) != nil },
		Listening:  func(unit fusion.Number) bool { return slices.Contains(s.pages, unit) },
		Registered: func(unit fusion.Number) bool { return slices.Contains(s.extensions, unit) },
		Push: func(_ context.Context, unit fusion.Number, _ fusion.ID, text, _ string) {
			s.logOutput("push", unit.String(), text)
		},
		Store: func(r io.Reader) (string, error) {
			data, err := io.ReadAll(r)
			return fmt.Sprintf("sha256:%x", sha256.Sum256(data)), err
		},
	})
	s.recordMu.Lock()
	s.mu.Lock()
	s.nodes = append(s.nodes, n)
	s.mu.Unlock()
	s.recordMu.Unlock()
	var ctx context.Context
	var running sync.WaitGroup
	ctx, n.stop = context.WithCancel(s.t.Context())
	running.Go(func() { _ = n.Run(ctx) })
	s.t.Cleanup(running.Wait)
	return n
}

// fakeMeans implements Texter, Caller, Announcer and Outlet. It logs each output under its name.
type fakeMeans struct {
	*site
	name string
}

func (w fakeMeans) Name() string { return w.name }

func (w fakeMeans) Address(p notify.Person, _ string) (string, int) { return p.Mobile(), notify.OneSMS }

func (w fakeMeans) Send(_ context.Context, t notify.Text) error {
	if w.onText != nil {
		if err := w.onText(w.name, t); err != nil {
			return err
		}
	}
	w.logOutput(w.name, t.To, t.Text)
	return nil
}

func (w fakeMeans) Call(ctx context.Context, c notify.Call) (notify.Outcome, error) {
	w.logOutput(w.name, c.Digits, c.Text)
	if w.onCall != nil {
		if outcome := w.onCall(ctx, c); outcome == state.LineTaken {
			return "", fusion.E(fusion.Busy, state.LineTaken, "")
		} else if outcome != "" {
			return outcome, nil
		}
	}
	if !jobs.Pause(ctx, c.Ring) {
		w.logOutput("hung up", c.Digits, "")
	}
	return notify.NoAnswer, nil
}

func (w fakeMeans) TakeOver(_ context.Context, _ fusion.ID, user string, _ fusion.Number) error {
	w.logOutput("handed over", user, "")
	return nil
}

func (w fakeMeans) Announce(
	ctx context.Context, _ fusion.ID, group fusion.Number, s notify.Speech,
) ([]fusion.Number, error) {
	if w.floorWait > 0 && !jobs.Pause(ctx, w.floorWait) {
		return nil, ctx.Err()
	}
	w.logOutput(w.name, group.String(), s.Text)
	return []fusion.Number{10001}, nil
}

func (w fakeMeans) Takes(x warning.Warning, _ string) bool { return x.Colour().Above(warning.Yellow) }

func (w fakeMeans) Publish(ctx context.Context, p notify.Publication) ([]string, error) {
	w.logOutput(w.name, string(p.Warning.Kind), fmt.Sprint(p.Earlier))
	for _, id := range p.AlsoReplaces {
		w.logOutput("also replaces", id.Identifier, "")
	}
	jobs.Pause(ctx, 20*time.Second)
	return []string{"ebm-" + string(p.Warning.Kind)}, nil
}
