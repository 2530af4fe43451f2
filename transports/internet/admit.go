package internet

import (
	"context"
	"errors"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

// Error codes with which we close a connection.
const (
	normalClose quic.ApplicationErrorCode = 0
	notEnrolled quic.ApplicationErrorCode = 1
	notAdmitted quic.ApplicationErrorCode = 2 // Config.Admit has refused or ended it
)

// badCertificate is the TLS alert bad_certificate as a QUIC error (RFC 9001 §4.8).
const badCertificate quic.TransportErrorCode = 0x100 + 42

// admit asks Config.Admit about a connection, and closes it if it is refused.
func (b *Bearer) admit(conn *quic.Conn, name pki.NodeName) bool {
	if b.cfg.Admit == nil {
		return true
	}
	c := bearer.Connection{
		Site: name.Site, Incarnation: name.Incarnation, Address: conn.RemoteAddr().String(),
		Received: func() uint64 { return conn.ConnectionStats().PacketsReceived },
		Done:     conn.Context().Done(),
		Reason:   func() string { return endReason(conn) },
		Close:    func(reason string) { _ = conn.CloseWithError(notAdmitted, reason) },
	}
	err := b.cfg.Admit(c)
	if err != nil {
		c.Close(err.Error())
	}
	return err == nil
}

// pauseIfRefused delays the next attempt if the other end refuses a connection that we have just dialled.
func (b *Bearer) pauseIfRefused(ctx context.Context, conn *quic.Conn, s fusion.Site) {
	jobs.Pause(conn.Context(), b.cfg.Every) // gives the other end one dialling interval to close the connection
	var closed *quic.ApplicationError
	if errors.As(context.Cause(conn.Context()), &closed) && closed.ErrorCode == notAdmitted {
		jobs.Pause(ctx, 2*b.cfg.Every)
	}
	// The other site keeps its link to another of our nodes, so each attempt would only cost a handshake.
	for conn.Context().Err() != nil && b.cfg.Elsewhere != nil && b.cfg.Elsewhere(s) && ctx.Err() == nil {
		jobs.Pause(ctx, b.cfg.Every)
	}
}

// endReason says why a connection has ended. It returns "" while the connection is open.
func endReason(conn *quic.Conn) string {
	err := context.Cause(conn.Context())
	var closed *quic.ApplicationError
	if errors.As(err, &closed) && closed.Remote {
		return bearer.OtherEnd + closed.ErrorMessage
	}
	// In TLS 1.3 the dialling end finishes its handshake first, so a refusal of its certificate arrives on the
	// established connection.
	var failed *quic.TransportError
	if errors.As(err, &failed) && failed.Remote && failed.ErrorCode == badCertificate {
		return bearer.CertificateRefused
	}
	if err == nil {
		return ""
	}
	return err.Error()
}
