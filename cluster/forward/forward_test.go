package forward_test

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// fakeLeader is a node that returns a command's stamp as the sequence number, or an error, or hangs.
type fakeLeader struct {
	err        error
	hang       chan struct{}
	beforeHang func()
}

func (l fakeLeader) ProposeHere(ctx context.Context, cmd command.Command) (state.Result, error) {
	if l.hang != nil {
		l.beforeHang()
		select {
		case <-l.hang:
		case <-ctx.Done():
		}
	}
	return state.Result{Seq: cmd.HLC}, l.err
}

func (l fakeLeader) CommitHere(ctx context.Context, cmd command.Command) (forward.Committed, error) {
	res, err := l.ProposeHere(ctx, cmd)
	return forward.Committed{Result: res, Index: 7, Term: 3}, err
}

func (l fakeLeader) ProposeSaved(ctx context.Context, cmd command.Command) (state.Result, error) {
	res, err := l.ProposeHere(ctx, cmd)
	res.Seq += 1000 // shows the test which method was called
	return res, err
}

func (l fakeLeader) Index(context.Context) (uint64, error) { return 42, l.err }

func (l fakeLeader) Progress() forward.Progress {
	return forward.Progress{Applied: 1, Last: 2, Term: 3}
}

// serve starts a server and returns it with a client and its address.
func serve(t testing.TB, l fakeLeader) (*forward.Server, *forward.Client, string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := forward.NewServer(l, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = s.Serve(ctx, listener) })
	c := forward.NewClient(func(ctx context.Context, address, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "tcp", address)
	})
	t.Cleanup(func() {
		_ = c.Close()
		cancel()
		running.Wait()
	})
	return s, c, listener.Addr().String()
}

func encoded(t testing.TB, hlc uint64) []byte {
	t.Helper()
	cmd, err := command.New(command.MessagePost, fusion.ID{1}, hlc, 1, "zhang", state.Message{})
	if err != nil {
		t.Fatal(err)
	}
	data, err := command.Encode(cmd)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestManyRequestsShareAConnectionAndGetTheirOwnAnswers(t *testing.T) {
	_, c, addr := serve(t, fakeLeader{})
	var requests sync.WaitGroup
	for i := range uint64(500) {
		requests.Go(func() {
			done, err := c.Commit(t.Context(), "node-1", addr, encoded(t, i+1))
			if err != nil || done.Result.Seq != i+1 {
				t.Errorf("%d: %+v %v", i, done, err)
			}
		})
	}
	requests.Wait()
	if res, err := c.Route(t.Context(), "", addr, encoded(t, 5)); err != nil || res.Seq != 1005 {
		t.Error(res, err)
	}
	if done, err := c.Commit(t.Context(), "node-1", addr, encoded(t, 9)); err != nil || done.Result.Seq != 9 || done.Index != 7 || done.Term != 3 {
		t.Error(done, err)
	}
	if index, err := c.Index(t.Context(), "node-1", addr); err != nil || index != 42 {
		t.Error(index, err)
	}
	if p, err := c.Progress(t.Context(), "node-1", addr); err != nil || p.Last != 2 {
		t.Error(p, err)
	}
}

func TestARefusalKeepsItsFaultAndReason(t *testing.T) {
	_, c, addr := serve(t, fakeLeader{err: fusion.E(fusion.Full, "disk_reserve", "12 octets free")})
	_, err := c.Commit(t.Context(), "node-1", addr, encoded(t, 1))
	if !errors.Is(err, &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}) {
		t.Error(err)
	}
}

func TestALongRefusalIsShortenedBetweenCharacters(t *testing.T) {
	_, c, addr := serve(t, fakeLeader{err: fusion.E(fusion.Full, "disk_reserve", "%s", strings.Repeat("满", 200))})
	_, err := c.Commit(t.Context(), "node-1", addr, encoded(t, 1))
	if !errors.Is(err, &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}) {
		t.Error(err)
	}
}

func TestUnreachableNodeMeansNotProposed(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	_, c, _ := serve(t, fakeLeader{})
	_ = l.Close() // only now, or that server could get the port
	if _, err := c.Commit(t.Context(), "node-1", addr, encoded(t, 1)); fusion.ReasonOf(err) != "no_leader" {
		t.Error(err)
	}
}

func TestMissingAnswerMeansOutcomeUnknown(t *testing.T) {
	hang := make(chan struct{})
	defer close(hang)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	// Cancel only once the server has the command: before that, the outcome would be known.
	_, c, addr := serve(t, fakeLeader{hang: hang, beforeHang: giveUp})
	if _, err := c.Commit(ctx, "node-1", addr, encoded(t, 1)); fusion.ReasonOf(err) != "outcome_unknown" {
		t.Error(err)
	}
}

func TestMalformedFramesCloseTheConnection(t *testing.T) {
	s, c, addr := serve(t, fakeLeader{})
	for _, data := range [][]byte{
		binary.BigEndian.AppendUint32(nil, 1<<31), // too long
		{0, 0, 0, 0},             // empty
		{0, 0, 0, 2, 0xff, 0xff}, // invalid CBOR
		{0, 0, 0, 1, 0xa0},       // an empty map: well-formed, but no known request
	} {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = conn.Write(data)
		_ = conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		_, _ = conn.Read(make([]byte, 256)) // closed, or answered that there is no such request
		_ = conn.Close()
	}
	if got := s.Malformed(); got != 3 {
		t.Errorf("Malformed = %d, want 3", got)
	}
	if _, err := c.Index(t.Context(), "node-1", addr); err != nil {
		t.Error(err)
	}
}
