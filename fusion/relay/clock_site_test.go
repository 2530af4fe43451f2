package relay_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/warning"
)

// clockSite is a site with its own wall clock. Site n+1 is the parent of site n.
type clockSite struct {
	*record
	relay  *relay.Relay
	board  *clocks.Board
	sender *notify.Sender // only at site 1, which has one resident
	texted atomic.Int32

	cantList atomic.Bool // no list of recipients can be written
}

func runUntilCleanup(t *testing.T, run func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() { _ = run(t.Context()) })
	t.Cleanup(running.Wait)
	synctest.Wait()
}

func randomID() (id fusion.ID) {
	_, _ = rand.Read(id[:])
	return id
}

// startClockSite starts a site. Unless it tells the time, it is like an older release.
func startClockSite(t *testing.T, self fusion.Site, ahead time.Duration, tellsTime bool) *clockSite {
	s, began := &clockSite{record: newRecord(t, self, self+1)}, time.Now()
	s.ahead.Store(int64(ahead))
	if child := self - 1; child > 0 {
		s.do(t, command.PeerSet, state.Peer{Site: child, Name: "站", CA: []byte{2},
			Key: ed25519.PrivateKey(siteKey(child)).Public().(ed25519.PublicKey),
			Box: boxKey(t, child).PublicKey().Bytes()})
	}
	s.do(t, command.SitePlaceSet, state.SitePlace{Code: []string{"330324", "330300", "330000"}[self-1],
		Parent: self + 1})
	s.board = clocks.NewBoard(clocks.Config{Node: "a", Wall: s.now,
		Uptime: func() time.Duration { return time.Since(began) },
		Rank:   func(other fusion.Site) int { return int(other) - int(self) }})
	cfg := relay.Config{Self: self, Key: siteKey(self), Record: s.record, Box: boxKey(t, self), Now: s.now}
	if tellsTime {
		cfg.Clocks = s.board
	}
	s.relay = relay.New(cfg)
	runUntilCleanup(t, func(ctx context.Context) error { return s.relay.Run(ctx, func(context.Context) {}) })
	if self == 1 {
		s.do(t, command.ContactSet, state.Contact{Unit: 10001, Division: "330324000000",
			Mobiles: []string{"13900000001"}})
		never := func(fusion.Number) bool { return false }
		s.sender = notify.New(notify.Config{Texts: 1}, notify.Deps{Node: "a", Record: s, NewID: randomID, Now: s.now,
			Means: notify.Means{Texters: []notify.Texter{s}}, Log: slog.New(slog.DiscardHandler),
			Leads: func() bool { return true }, Alive: func(string) bool { return true },
			Listening: never, Registered: never,
			Push:        func(context.Context, fusion.Number, fusion.ID, string, string) {},
			OtherClocks: s.board.Times, ClocksAbove: s.board.Above, AskClocks: s.relay.AskClocksAbove})
		runUntilCleanup(t, s.sender.Run)
	}
	return s
}

// View makes no copy of the record, since the sender looks so often.
func (s *clockSite) View(f func(*state.View) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return f(rulebook.Current.View(s.mem))
}

func (s *clockSite) WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, _ string, payload any) error {
	if t == command.NoticeList && s.cantList.Load() {
		return fusion.E(fusion.Busy, "busy", "the record is busy")
	}
	cmd, err := s.Command(t, id, by, payload)
	if err != nil {
		return err
	}
	result, err := s.Propose(ctx, cmd)
	return errors.Join(err, result.Err())
}

func (s *clockSite) WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	return s.WriteAs(ctx, t, id, "system", "", payload)
}

func (*clockSite) Name() string { return "sms" }

func (*clockSite) Address(p notify.Person, _ string) (string, int) { return p.Mobile(), notify.OneSMS }

func (s *clockSite) Send(context.Context, notify.Text) error {
	s.texted.Add(1)
	return nil
}

// write stores the notice that a dispatcher has written.
func (s *clockSite) write(t *testing.T, f func(notify.Writer) (state.Notice, error)) fusion.ID {
	t.Helper()
	n, err := state.Look(s, func(v *state.View) (state.Notice, error) {
		return f(notify.Writer{View: v, ID: randomID(), Now: s.now()})
	})
	if err != nil {
		t.Fatal(err)
	}
	s.do(t, command.NoticeAdd, n)
	return n.ID
}

func issue(w notify.Writer, span time.Duration) (state.Notice, error) {
	return w.Issue(notify.WarningDraft{Hazard: "11B03", Colour: warning.Yellow, Divisions: []string{"330324"},
		Ends: state.MillisOf(w.Now.Add(span))})
}

func (s *clockSite) warn(t *testing.T, span time.Duration) fusion.ID {
	return s.write(t, func(w notify.Writer) (state.Notice, error) { return issue(w, span) })
}

func (s *clockSite) want(t *testing.T, id fusion.ID, cause state.NoticeEnd, texts, held int) {
	t.Helper()
	n, there := state.Find(s, (*state.View).Notice, id)
	if !there || n.Cause != cause || int(s.texted.Load()) != texts || len(s.sender.HeldWarnings()) != held {
		t.Fatalf("arrived %v, cause %q, %d texts, held %q; want %q, %d, %d",
			there, n.Cause, s.texted.Load(), s.sender.HeldWarnings(), cause, texts, held)
	}
}
