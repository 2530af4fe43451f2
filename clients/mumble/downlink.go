package mumble

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/internal/udp"
	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	maxSpeechBacklog = 16 << 10 // octets; further speech is dropped, since it would come too late
	maxBacklog       = 1 << 20  // octets; then the connection ends
	goodbyeTime      = time.Second
)

// downlink is the two ways to an app: datagrams, and the TLS connection.
type downlink struct {
	mu          sync.Mutex
	format      protocol.Format
	byUDP       bool // speech goes in datagrams
	hasAddress  bool
	sealer      protocol.Sealer
	destination udp.Destination
	received    uint64 // datagrams, as the app's last ping counted them
	sent        position
	backlog     []byte // waits for the TLS connection
	wake        chan struct{}
}

// queue adds a control message. mu is held.
func (d *downlink) queue(t protocol.Type, m protocol.Message) {
	if len(d.backlog) < maxBacklog {
		d.backlog = protocol.Append(d.backlog, t, m)
	}
	jobs.Poke(d.wake)
}

// send queues a control message. It doesn't block.
func (s *session) send(t protocol.Type, m protocol.Message) {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	s.out.queue(t, m)
}

// write sends the backlog until the session ends, and then closes the connection.
func (s *session) write() {
	hangUp := func() { _ = s.conn.NetConn().Close() }
	defer hangUp()
	defer s.stop()
	defer context.AfterFunc(s.ctx, func() { time.AfterFunc(goodbyeTime, hangUp) })()
	var data []byte
	for ended := false; !ended; {
		select {
		case <-s.out.wake:
		case <-s.ctx.Done():
			ended = true
		}
		s.out.mu.Lock()
		data, s.out.backlog = s.out.backlog, data[:0]
		s.out.mu.Unlock()
		_ = s.conn.SetWriteDeadline(time.Now().Add(maxSilence)) // on a closed connection the write fails too
		if _, err := s.conn.Write(data); err != nil || len(data) >= maxBacklog {
			jobs.Pause(s.ctx, goodbyeTime) // the reader may still have the app's last texts
			return
		}
	}
}

// answerPing also chooses the way for speech. Datagrams are used only while the app says that they arrive.
func (s *session) answerPing(m protocol.Message) {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	received := m.Number(protocol.PingGood)
	s.out.byUDP, s.out.received = s.out.hasAddress && received > s.out.received, received
	s.out.sent.pongs++
	s.out.queue(protocol.Ping, protocol.With(protocol.PingTime, m.Number(protocol.PingTime)).
		With(protocol.PingGood, uint64(s.in.good.Load())))
}

// probe asks the app for its nonce, and returns the position before that request.
func (s *session) probe() position {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	before := s.out.sent
	s.out.queue(protocol.CryptSetup, nil)
	s.out.sent.probes++
	return before
}

// exchangeNonce takes the answer to a probe, or answers the app's own.
func (s *session) exchangeNonce(m protocol.Message) {
	if nonce := m.Bytes(protocol.CryptClientNonce); len(nonce) == protocol.KeySize {
		s.in.catchUp([protocol.KeySize]byte(nonce))
		s.probeAnswered()
		return
	}
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	s.out.queue(protocol.CryptSetup, protocol.Message{}.WithBytes(protocol.CryptServerNonce, s.out.sealer.Nonce()))
}
