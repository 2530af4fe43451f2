package greeting

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
)

const (
	maxFrame    = 64 << 10
	callTimeout = 2 * time.Second // also limits the error of a clock's reading
)

// errOlderRelease means that the node answers, but knows no greetings.
var errOlderRelease = errors.New("the node runs an older release")

// greeting is the call, and also the answer.
type greeting struct {
	Process string            `cbor:"1,keyasint"`
	Address string            `cbor:"2,keyasint"`
	Others  map[string]string `cbor:"3,keyasint,omitempty"` // new addresses that the record lacks, by node
	Clocks  []clocks.Report   `cbor:"4,keyasint,omitempty"` // only in an answer
	IsCopy  bool              `cbor:"5,keyasint,omitempty"`
	// Original, in an answer, tells the caller that it is a copy of the node at this address.
	Original string `cbor:"6,keyasint,omitempty"`
	// Removed, in a leader's answer, tells the caller that it is no longer a node of the site.
	Removed bool `cbor:"7,keyasint,omitempty"`
}

func (g *Greeter) greeting() greeting {
	return greeting{Process: g.process, Address: g.cfg.Address, Others: g.Moved(), IsCopy: g.Original() != ""}
}

// call greets a node at an address. A copy's answer is an error.
func (g *Greeter) call(ctx context.Context, node, address string) (answer greeting, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	conn, err := g.cfg.Port.Dial(ctx, address, node, mux.Greet)
	if err != nil {
		return answer, err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	if conn.ConnectionState().NegotiatedProtocol != mux.Greet {
		return answer, errOlderRelease
	}
	if err := frame.Write(conn, g.greeting(), maxFrame); err != nil {
		return answer, err
	}
	if err := frame.Read(conn, &answer, maxFrame); err != nil {
		return answer, err
	}
	if answer.Removed {
		g.cfg.Removed()
		return answer, errors.New("this node was removed")
	}
	if answer.IsCopy {
		return answer, errors.New("a copy of the node answers there")
	}
	return answer, ctx.Err() // a late answer has an old time
}

// Serve answers the other nodes until ctx ends.
func (g *Greeter) Serve(ctx context.Context) error {
	var answers sync.WaitGroup
	defer answers.Wait()
	return jobs.Accept(ctx, g.cfg.Port.Listener(mux.Greet), "greetings", func(conn net.Conn) {
		answers.Go(func() { g.answer(conn) })
	})
}

func (g *Greeter) answer(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	var call greeting
	if conn.SetDeadline(time.Now().Add(callTimeout)) != nil || frame.Read(conn, &call, maxFrame) != nil {
		return
	}
	if g.cfg.Port.IsFormerNode(conn) {
		if g.cfg.Leads() { // any other node's record may be behind
			_ = frame.Write(conn, greeting{Removed: true}, maxFrame)
		}
		return
	}
	answer := g.greeting()
	answer.Original = g.noteCaller(mux.NodeOf(conn), call)
	answer.Clocks = g.cfg.Clocks.Reports()
	_ = frame.Write(conn, answer, maxFrame) // the caller tries again
}
