package main

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/peer"
)

// party is a user at a console who calls or is called.
type party struct {
	*guest
	name, pass string
	unit       fusion.Number

	leave  func() // ends the previous session
	callMu sync.Mutex
	calls  map[fusion.ID]wire.CallInfo // the last state it was told
}

// insecure accepts any certificate. The nodes of a test share a host, and each is known by its own port only.
func insecure() *tls.Config { return &tls.Config{InsecureSkipVerify: true} }

// enrol creates a user who has already changed the first password.
func (r *realSite) enrol(name string, unit fusion.Number) *party {
	r.t.Helper()
	p := &party{name: name, pass: "kai-hu-zhan-tai-77-" + unit.String(), unit: unit, calls: make(map[fusion.ID]wire.CallInfo)}
	first := "ye-yu-chuan-deng-" + unit.String()
	admin := r.nodes[0].session.Load()
	user := map[string]any{"user": map[string]any{"name": name, "unit": unit, "roles": []string{"unit"}, "revision": 0}, "password": first}
	for path, body := range map[string]any{"/units/" + unit.String(): state.Unit{Number: unit, Name: name, Kind: state.PersonUnit}} {
		if err := admin.Call(r.t.Context(), http.MethodPut, path, body, nil); err != nil {
			r.t.Fatal(err)
		}
	}
	if err := admin.Call(r.t.Context(), http.MethodPut, "/users/"+name, user, nil); err != nil {
		r.t.Fatal(err)
	}
	var own *peer.API
	r.until(20*time.Second, name+" to be known", func() (ok bool) {
		api, _, err := r.nodes[0].API().Login(r.t.Context(), name, first)
		own = api
		return err == nil
	})
	if err := own.Call(r.t.Context(), http.MethodPost, "/me/password", map[string]string{"old": first, "new": p.pass}, nil); err != nil {
		r.t.Fatal(err)
	}
	return p
}

// at connects a party to a node, with speech, and disconnects it from the node before. That one could report
// a call that this node hasn't heard of yet.
func (p *party) at(r *realSite, n *siteNode) {
	r.t.Helper()
	if p.leave != nil {
		p.leave()
	}
	g := &guest{ear: newEar(r.t), moves: make(chan sdk.Move, 16)}
	p.guest = g
	var err error
	if g.line, err = media.NewLine(media.Config{Receive: g.hears}); err != nil {
		r.t.Fatal(err)
	}
	g.client = sdk.New("https://"+n.HTTP, sdk.Options{TLS: insecure()})
	r.until(20*time.Second, p.name+" to be let in", func() bool {
		_, err = g.client.Login(r.t.Context(), p.name, p.pass, "")
		return err == nil
	})
	connected := make(chan bool, 16)
	g.roamer = g.client.Roam(sdk.RoamConfig{After: -1, Moved: keepNewest(g.moves),
		Attach:  func(ctx context.Context, s *sdk.Session) error { return g.line.Attach(ctx, s.Offer) },
		Handler: sdk.Handler{Media: keepNewest(connected), Floor: keepNewest(g.floor), Call: p.told}})
	ctx, cancel := context.WithCancel(context.Background())
	over := make(chan error, 1)
	go func() { over <- g.roamer.Run(ctx) }()
	p.leave = sync.OnceFunc(func() {
		cancel()
		if err := errors.Join(<-over, g.line.Close()); err != nil && !errors.Is(err, context.Canceled) {
			r.t.Log(err)
		}
	})
	r.t.Cleanup(p.leave)
	<-g.moves
	<-connected
}

func (p *party) told(c wire.CallInfo) {
	p.callMu.Lock()
	defer p.callMu.Unlock()
	p.calls[c.ID] = c
}

// is reports whether the last state that a party was told for a call is the given one.
func (p *party) is(id fusion.ID, state string) bool {
	p.callMu.Lock()
	defer p.callMu.Unlock()
	return p.calls[id].State == state
}

// placed lets one party call another, and waits until it rings there.
func (r *realSite) placed(from, to *party, floor bool) fusion.ID {
	r.t.Helper()
	var c wire.CallInfo
	var err error
	r.until(20*time.Second, to.name+" to be reachable", func() bool {
		c, err = from.client.Place(r.t.Context(), sdk.Place{To: to.unit, Floor: floor})
		return fusion.ReasonOf(err) != "not_reachable"
	})
	if err != nil {
		r.t.Fatal(err)
	}
	r.until(20*time.Second, "the call to ring", func() bool {
		return to.is(c.ID, "dialling") && from.is(c.ID, "dialling")
	})
	return c.ID
}

// recorded checks that every running node has the call in its log once, with the given result.
func (r *realSite) recorded(id fusion.ID, result string, but *siteNode) {
	r.t.Helper()
	for _, n := range r.nodes {
		if n == but {
			continue
		}
		r.until(20*time.Second, n.id+" to log the call as "+result, func() bool {
			list, err := peer.List[state.CallRecord](r.t.Context(), n.session.Load(), "/calls/log")
			found := slices.DeleteFunc(list, func(c state.CallRecord) bool { return c.ID != id })
			return err == nil && len(found) == 1 && found[0].Result == result
		})
	}
}

// Users at different nodes of a site call each other. The call rings, is answered, refused or withdrawn, both
// hear each other, and it is recorded once. It continues when the node of either side dies, even if that node
// serves the call or leads.
func TestACallIsTheSitesAndOutlivesTheNodeOfEitherSide(t *testing.T) {
	t.Parallel()
	r := three(t)
	alice, bob := r.enrol("alice", 10051), r.enrol("bob", 10052)
	caller, called := r.roles(false)
	alice.at(r, caller)
	bob.at(r, called)
	r.until(20*time.Second, "the nodes to be told", func() bool {
		return len(alice.client.KnownNodes()) == 3 && len(bob.client.KnownNodes()) == 3
	})
	for who, p := range map[string]*party{"refused": bob, "taken back": alice} {
		id := r.placed(alice, bob, true)
		if err := p.client.CallDeed(t.Context(), id, "hang"); err != nil {
			t.Fatalf("%s: %v", who, err)
		}
		r.until(20*time.Second, "the call to be "+who, func() bool {
			return alice.is(id, "ended") && bob.is(id, "ended")
		})
		r.recorded(id, "missed", nil)
	}
	t.Run("the caller's node is killed, under a floor", func(t *testing.T) {
		r.callThrough(t, alice, bob, true, alice, caller)
	})
	r.again(caller)
	r.until(20*time.Second, "three nodes", func() bool { return r.apart() == 0 })
	alice.at(r, caller)
	bob.at(r, r.leader())
	t.Run("the leader, where the called one is, is killed, full duplex", func(t *testing.T) {
		r.callThrough(t, alice, bob, false, bob, r.leader())
	})
}

// callThrough lets one party call another. The node of one of them dies while that party talks. Then the
// other one answers.
func (r *realSite) callThrough(t *testing.T, from, to *party, floor bool, moves *party, dies *siteNode) {
	t.Helper()
	id := r.placed(from, to, floor)
	if err := to.client.CallDeed(t.Context(), id, "answer"); err != nil {
		t.Fatal(err)
	}
	r.until(20*time.Second, "the call to be taken", func() bool {
		return from.is(id, "answered") && to.is(id, "answered")
	})
	call := fusion.CallTalk(id)
	for _, p := range []*party{from, to} {
		if _, err := p.roamer.Join(t.Context(), call, false); err != nil {
			t.Fatal(err)
		}
	}
	speaks := func(p *party, say func()) {
		if floor {
			if _, err := p.roamer.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{call}}); err != nil {
				t.Fatal(err)
			}
			if i, err := p.await(t.Context(), talk.Granted); err != nil {
				t.Fatalf("%s was not granted the floor: %+v, %v", p.name, i, err)
			}
		}
		say()
		if err := p.roamer.Release(t.Context()); err != nil && floor {
			t.Error(err)
		}
	}
	other := to
	if moves == to {
		other = from
	}
	speaks(moves, func() {
		moves.say(1, 100, nil)
		if err := dies.Signal(syscall.SIGKILL); err != nil {
			t.Error(err)
		}
		if !moves.sayUntil(150, func() bool { return other.has(150) }) {
			t.Errorf("%s is not heard any more", moves.name)
		}
		moves.say(161, 200, nil)
	})
	m := <-moves.moves
	t.Logf("%s at %s, %.0f ms after it noticed; longest gap for the other side %v", moves.name, m.Node, float64(m.Took.Microseconds())/1000, other.gap())
	if lost := other.lost(1, 90) + other.lost(161, 200); lost > 20 {
		t.Errorf("%s did not hear %d of the packets before and after", other.name, lost)
	}
	if other.gap() > 4*time.Second {
		t.Error("too long")
	}
	speaks(other, func() { other.say(201, 250, nil) })
	if lost := moves.lost(211, 250); lost > 10 {
		t.Errorf("%s did not hear %d of 40 packets", moves.name, lost)
	}
	r.until(20*time.Second, "the call to be hung up", func() bool {
		err := moves.client.CallDeed(t.Context(), id, "hang")
		return err == nil || fusion.FaultOf(err) == fusion.NotFound
	})
	r.until(20*time.Second, "both to be told", func() bool { return from.is(id, "ended") && to.is(id, "ended") })
	r.recorded(id, "answered", dies)
}
