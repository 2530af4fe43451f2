package sdk_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

var group = fusion.GroupTalk(11001)

func login(t *testing.T, h *apitest.House, user string, opt sdk.Options) *sdk.Client {
	t.Helper()
	opt.HTTP = h.Client
	c := sdk.New(h.URL, opt)
	if _, err := c.Login(t.Context(), user, apitest.Password, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

// testRoamer is a Roamer with channels for what it gets.
type testRoamer struct {
	*sdk.Roamer
	moves chan sdk.Move
	floor chan talk.Indication
	seen  chan string // IDs of messages
	done  chan error
}

func startRoamer(t *testing.T, c *sdk.Client) *testRoamer {
	t.Helper()
	r := &testRoamer{
		moves: make(chan sdk.Move, 16), floor: make(chan talk.Indication, 256), seen: make(chan string, 256),
		done: make(chan error, 1),
	}
	r.Roamer = c.Roam(sdk.RoamConfig{After: -1, Moved: func(m sdk.Move) { r.moves <- m }, Handler: sdk.Handler{
		Floor: func(i talk.Indication) { r.floor <- i },
		Event: func(e sdk.Event) {
			if e.Type == "message" {
				r.seen <- e.Key
			}
		},
	}})
	ctx, cancel := context.WithCancel(context.Background())
	go func() { r.done <- r.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-r.done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	r.awaitMove(t)
	return r
}

func (r *testRoamer) awaitMove(t *testing.T) sdk.Move {
	t.Helper()
	select {
	case m := <-r.moves:
		return m
	case <-time.After(20 * time.Second):
		t.Fatal("timed out waiting for the client to reach a node")
		return sdk.Move{}
	}
}

func (r *testRoamer) await(t *testing.T, kind talk.Kind) talk.Indication {
	t.Helper()
	limit := time.After(20 * time.Second)
	for {
		select {
		case i := <-r.floor:
			if i.Kind == kind {
				return i
			}
		case <-limit:
			t.Fatalf("timed out waiting for the indication %s", kind)
		}
	}
}

// wantMessages fails unless exactly these messages arrive, in this order.
func (r *testRoamer) wantMessages(t *testing.T, want []string) {
	t.Helper()
	for _, id := range want {
		select {
		case got := <-r.seen:
			if got != id {
				t.Errorf("saw %s, want %s", got, id)
			}
		case <-time.After(10 * time.Second):
			t.Fatalf("did not see %s", id)
		}
	}
	if len(r.seen) > 0 {
		t.Errorf("saw more: %s", <-r.seen)
	}
}

func post(t *testing.T, c *sdk.Client) state.Message {
	t.Helper()
	m, err := c.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{11001}, Text: "x"})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// If its node is killed or falls silent, a client continues at the next one: in its group, talking, and
// without missing an event.
func TestAClientWhoseNodeDiesGoesOnAtAnother(t *testing.T) {
	for name, die := range map[string]func(*apitest.House){"killed": (*apitest.House).Kill, "silent": (*apitest.House).Freeze} {
		t.Run(name, func(t *testing.T) {
			a := apitest.New(t, apitest.Options{})
			b := apitest.New(t, apitest.Options{Beside: a})
			writer := login(t, b, "bob", sdk.Options{})
			r := startRoamer(t, login(t, a, "alice", sdk.Options{}))
			if _, err := r.Join(t.Context(), group, false); err != nil {
				t.Fatal(err)
			}
			press, err := r.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}})
			if err != nil {
				t.Fatal(err)
			}
			if i := r.await(t, talk.Granted); i.Request != press {
				t.Errorf("granted %v, pressed %v", i.Request, press)
			}
			want := []string{post(t, writer).ID.String()}
			began := time.Now()
			die(a)
			want = append(want, post(t, writer).ID.String(), post(t, writer).ID.String())
			m := r.awaitMove(t)
			t.Logf("at %s %.0f ms after the death; noticed %.0f ms before", m.Node, float64(time.Since(began).Microseconds())/1000, float64(m.Took.Microseconds())/1000)
			if m.Node != b.URL || m.From != a.URL || !m.Spoke {
				t.Errorf("%+v", m)
			}
			if i := r.await(t, talk.Granted); i.Request != press {
				t.Errorf("after the move granted %v, pressed %v", i.Request, press)
			}
			want = append(want, post(t, writer).ID.String())
			r.wantMessages(t, want)
			if err := r.Release(t.Context()); err != nil {
				t.Fatal(err)
			}
			r.await(t, talk.Idle)
		})
	}
}

// A node whose disk is full can't show new events and sends its clients away. They miss nothing at the next
// node.
func TestAClientThatIsSentAwayGoesOnAtAnotherNode(t *testing.T) {
	var away atomic.Bool
	a := apitest.New(t, apitest.Options{Away: away.Load})
	b := apitest.New(t, apitest.Options{Beside: a})
	r := startRoamer(t, login(t, a, "alice", sdk.Options{}))
	away.Store(true)
	if m := r.awaitMove(t); m.Node != b.URL || m.From != a.URL || fusion.ReasonOf(m.Why) != "behind" {
		t.Errorf("%+v", m)
	}
	r.wantMessages(t, []string{post(t, login(t, b, "bob", sdk.Options{})).ID.String()})
}

// Requests to a node that has stopped are sent to another one under the same ID, and carried out once.
func TestARequestWithoutAnAnswerIsMadeAgainAtTheNextNode(t *testing.T) {
	a := apitest.New(t, apitest.Options{})
	b := apitest.New(t, apitest.Options{Beside: a})
	c := login(t, a, "alice", sdk.Options{Patience: 200 * time.Millisecond})
	if got := c.KnownNodes(); len(got) != 2 || got[0] != a.URL {
		t.Fatal(got)
	}
	patient := login(t, a, "alice", sdk.Options{}) // c would give up the living node too, if the machine is busy
	a.Freeze()
	first := post(t, c)
	if c.Node() != b.URL {
		t.Error("still at", c.Node())
	}
	// The same ID, sent again, gives the same message.
	a.Kill()
	again, err := patient.Send(t.Context(), first.ID, sdk.Message{To: []fusion.Number{11001}, Text: "x"})
	if err != nil || again.Seq != first.Seq {
		t.Error(again.Seq, first.Seq, err)
	}
	// With no node left, a request fails.
	b.Kill()
	_, err = c.Groups(t.Context())
	if fusion.FaultOf(err) != fusion.CutOff {
		t.Error(err)
	}
}

// A request that waits for an answer doesn't hang when its node is given up.
func TestWhatIsUnderWayAtALostNodeEnds(t *testing.T) {
	a := apitest.New(t, apitest.Options{})
	apitest.New(t, apitest.Options{Beside: a})
	c := login(t, a, "alice", sdk.Options{Patience: time.Minute})
	r := startRoamer(t, c)
	a.Freeze()
	began := time.Now()
	post(t, c) // waits for node a until the session notices that a is dead
	if took := time.Since(began); took > 15*time.Second {
		t.Errorf("took %v", took)
	}
	r.awaitMove(t)
}

func TestARevokedLogInEndsTheStay(t *testing.T) {
	a := apitest.New(t, apitest.Options{})
	apitest.New(t, apitest.Options{Beside: a})
	c := login(t, a, "alice", sdk.Options{})
	done := make(chan error, 1)
	up := make(chan sdk.Move, 4)
	r := c.Roam(sdk.RoamConfig{After: -1, Moved: func(m sdk.Move) { up <- m }})
	go func() { done <- r.Run(t.Context()) }()
	<-up
	if err := c.Logout(t.Context()); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-done:
		if fusion.ReasonOf(err) != "logged_out" {
			t.Error(err)
		}
	case <-time.After(10 * time.Second):
		t.Error("Run didn't return after the log-out")
	}
}
