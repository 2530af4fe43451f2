package adapter

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/connection"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// remoteKind is the kind of a gateway whose adapter connects from another machine.
const remoteKind = "remote_adapter"

var errReplaced = errors.New("it has connected again, or two programs use its token")

// remote takes the connections of an adapter on another machine. The latest is the right one, at whichever node,
// since the adapter connects again as soon as it hears nothing.
type remote struct {
	adapter *Adapter
	door    *httpgate.Door
	holders *holders
	arrived chan net.Conn

	mu      sync.Mutex
	replace context.CancelCauseFunc // ends the present session; nil: there is none
}

func (a *Adapter) takeConnections(h *holders) (http.Handler, error) {
	const perSecond = 2
	door, err := httpgate.NewDoor(a.settings.TokenFile, perSecond)
	a.remote = &remote{adapter: a, door: door, holders: h, arrived: make(chan net.Conn)}
	a.health.down(transports.FaultNoAnswer, "the adapter hasn't connected")
	return a.remote, err
}

// ServeHTTP implements http.Handler.
func (r *remote) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	err := r.door.Serve(w, request, func() error {
		conn, err := connection.Accept(w, request)
		if err != nil {
			return err
		}
		r.dropSession()
		select {
		case r.arrived <- conn:
		case <-time.After(5 * time.Second): // a reload has replaced the adapter
			_ = conn.Close()
		}
		return nil
	})
	if err != nil {
		r.adapter.health.turnedAway(fusion.ReasonOf(err), request.RemoteAddr)
	}
}

func (r *remote) dropSession() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.replace != nil {
		r.replace(errReplaced)
	}
}

func (r *remote) setSession(replace context.CancelCauseFunc) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.replace = replace
}

// run serves one connection after the other, until ctx ends.
func (r *remote) run(ctx context.Context) {
	a := r.adapter
	defer r.holders.await(a.Name(), r.dropSession)()
	for tick := jobs.NewTicker(ctx, time.Second); ; {
		select {
		case conn := <-r.arrived:
			s := a.newSession(ctx)
			r.setSession(s.fail)
			r.holders.hold(a.Name(), true)
			a.health.connected(conn.RemoteAddr().String())
			a.serve(ctx, s, connected{conn})
			r.holders.hold(a.Name(), false)
			r.setSession(nil)
		case <-tick.NextEvery(time.Second):
			if a.Elsewhere() { // that node sends what is still owed
				a.sender.giveBackAll()
			}
		case <-ctx.Done():
			return
		}
	}
}

// Elsewhere implements notify.Standby.
func (a *Adapter) Elsewhere() bool { return a.remote != nil && a.remote.holders.elsewhere(a.Name()) }

func (a *Adapter) isShownElsewhere() bool {
	return a.remote != nil && a.remote.holders.shownElsewhere(a.Name())
}

// connected is a connection as a program.
type connected struct{ net.Conn }

func (c connected) Stderr() io.Reader { return strings.NewReader("") }
func (c connected) Close()            { _ = c.Stop() }

func (c connected) Stop() error {
	_ = c.SetDeadline(time.Now()) // TLS would wait to say goodbye
	_ = c.Conn.Close()
	return errors.New("its connection is closed")
}
