package connection

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Protocol is the value of the header Upgrade.
const Protocol = "guantong-adapter"

const switching = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + Protocol + "\r\n\r\n"

// Accept takes over the connection of a request that has been authenticated.
func Accept(w http.ResponseWriter, r *http.Request) (net.Conn, error) {
	if r.TLS == nil {
		return nil, fusion.E(fusion.NotAllowed, "needs_tls", "an adapter connects by TLS, to the node itself")
	}
	if !strings.EqualFold(r.Header.Get("Upgrade"), Protocol) {
		return nil, fusion.E(fusion.BadRequest, "needs_upgrade", "send Upgrade: %s, by HTTP/1.1", Protocol)
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, err
	}
	_ = conn.SetDeadline(time.Time{})      // pings find a dead peer
	_, _ = io.WriteString(conn, switching) // the first read tells of a failure
	return taken{conn, buffered.Reader}, nil
}

// taken first reads what came together with the request.
type taken struct {
	net.Conn
	in *bufio.Reader
}

func (c taken) Read(p []byte) (int, error) { return c.in.Read(p) }
