package sipstack

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"

	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Stack makes a server's SIP stack and the client for its own requests. Each incoming request runs handle as
// a job in handlers. tlsConfig is for the TLS connections that the stack opens; nil means the system's
// certificates.
func Stack(
	parser *sip.Parser, tlsConfig *tls.Config, malformed *atomic.Uint64, handlers *jobs.Group, handle sipgo.RequestHandler,
) (*sipgo.UserAgent, *sipgo.Client, error) {
	allowLong()
	log := slog.New(stackLog{malformed})
	ua, err := sipgo.NewUA(
		sipgo.WithUserAgent("Guantong"), sipgo.WithUserAgentParser(parser), sipgo.WithUserAgenTLSConfig(tlsConfig),
		sipgo.WithUserAgentTransportLayerOptions(sip.WithTransportLayerLogger(log)),
		sipgo.WithUserAgentTransactionLayerOptions(
			// Without our own handler the stack logs each late response.
			sip.WithTransactionLayerLogger(log), sip.WithTransactionLayerUnhandledResponseHandler(func(*sip.Response) {})),
	)
	if err != nil {
		return nil, nil, fmt.Errorf("SIP stack: %w", err)
	}
	srv, err := sipgo.NewServer(ua, sipgo.WithServerLogger(log))
	if err != nil {
		return nil, nil, fmt.Errorf("SIP server: %w", err)
	}
	srv.OnNoRoute(func(req *sip.Request, tx sip.ServerTransaction) {
		if !handlers.Do(func() { handle(req, tx) }) {
			// The server is closing, but the stack read this request before and may have opened a connection
			// for its answer since.
			_ = ua.Close()
		}
	})
	client, err := sipgo.NewClient(ua, sipgo.WithClientLogger(log))
	if err != nil {
		return nil, nil, fmt.Errorf("SIP client: %w", err)
	}
	return ua, client, nil
}

// Attach makes a socket known to the stack before it is served, since we may send a request before that.
func Attach(ua *sipgo.UserAgent, c *net.UDPConn) {
	name := c.LocalAddr().String()
	ua.TransportLayer().Pool("udp").Add(name, &sip.UDPConnection{PacketConn: c, PacketAddr: name, Listener: true})
}

// AsBuilt keeps the client from adding headers to a request that is already complete.
func AsBuilt(*sipgo.Client, *sip.Request) error { return nil }

// stackLog keeps the stack's log entries out of our log, since they quote messages. It counts those about
// malformed messages, which the stack logs at debug level.
type stackLog struct{ malformed *atomic.Uint64 }

func (l stackLog) Enabled(context.Context, slog.Level) bool { return true }
func (l stackLog) WithAttrs([]slog.Attr) slog.Handler       { return l }
func (l stackLog) WithGroup(string) slog.Handler            { return l }
func (l stackLog) Handle(_ context.Context, r slog.Record) error {
	if r.Message == "failed to parse" {
		l.malformed.Add(1)
	}
	return nil
}
