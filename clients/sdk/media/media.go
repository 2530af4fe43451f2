package media

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/dtls/v3"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/pion/stun/v4"

	"github.com/guantong-net/guantong/clients/internal/pipe"
)

const (
	opusPayloadType = 111
	checkEvery      = 50 * time.Millisecond // until a candidate answers
	datagramMax     = 2048
	ssrcOffset      = 8 // in an RTP header
	rtpHeaderSize   = 12
	minusOne        = ^uint64(0) // to decrement a counter
)

// Packet is one packet of speech from the server. Its Payload is valid only during the call.
type Packet struct {
	Slot    int
	Seq     uint16
	Time    uint32
	Marker  bool
	Payload []byte
}

// Config configures a client. Defaults for zero members are in brackets.
type Config struct {
	Slots int // receive slots in the offer [8]
	// Receive is called for each packet, always by the same goroutine. [packets are only counted]
	Receive     func(Packet)
	Consent     time.Duration    // time between STUN checks [2.5 s, like Chromium]
	Certificate *tls.Certificate // for DTLS; many clients may share one, which saves CPU time [a new one]
	// Drop is asked about each outgoing DTLS record and media packet, and gives true to lose it. Drills of
	// lossy networks use it. It must not keep the datagram. [nothing is lost]
	Drop func(datagram []byte) bool
}

// Signal takes an SDP offer to the server and returns its answer.
type Signal func(ctx context.Context, offer string) (answer string, err error)

// Stats are a client's counters.
type Stats struct {
	Received uint64 // speech packets
	Lost     uint64 // gaps in the slots' sequence numbers
	Late     uint64 // packets that came after a later one
	Bad      uint64 // packets that couldn't be decrypted or belong to no slot
}

// Conn is a client's media connection. Any goroutine may call its methods.
type Conn struct {
	cfg        Config
	sock       atomic.Pointer[net.UDPConn]
	readerDone chan struct{} // closed when sock's reader has ended; guarded by mu
	cert       *tls.Certificate
	answer     answer
	ufrag      string
	dtls       *dtls.Conn
	pipe       *pipe.Conn[struct{}]
	remote     atomic.Pointer[netip.AddrPort]

	done     chan struct{}
	doneOnce sync.Once
	wg       sync.WaitGroup
	srtpIn   atomic.Pointer[srtp.Context] // only for the reader
	nextSeq  map[int]uint16               // by slot; only for the reader
	mu       sync.Mutex
	srtpOut  *srtp.Context
	ssrc     uint32
	seq      uint16
	ts       uint32
	counts   struct{ received, lost, late, bad atomic.Uint64 }
	video    *Video // nil for speech
}

// Dial connects a client and returns when it can send and receive. It fails if ctx ends first.
func Dial(ctx context.Context, cfg Config, signal Signal) (*Conn, error) {
	c, err := open(cfg)
	if err != nil {
		return nil, fmt.Errorf("media: open: %w", err)
	}
	if err := c.negotiate(ctx, c.offer(), signal); err != nil {
		return nil, err
	}
	return c, nil
}

// negotiate connects the client, or closes it if that fails.
func (c *Conn) negotiate(ctx context.Context, offer string, signal Signal) error {
	text, err := signal(ctx, offer)
	if err != nil {
		return errors.Join(fmt.Errorf("media: signal: %w", err), c.Close())
	}
	if c.answer, err = parseAnswer(text); err != nil {
		return errors.Join(fmt.Errorf("media: answer: %w", err), c.Close())
	}
	if err := c.connect(ctx); err != nil {
		return errors.Join(fmt.Errorf("media: connect: %w", err), c.Close())
	}
	return nil
}

func open(cfg Config) (*Conn, error) {
	cfg.Slots = cmp.Or(cfg.Slots, 8)
	if cfg.Consent <= 0 {
		cfg.Consent = 2500 * time.Millisecond
	}
	c := &Conn{cfg: cfg, cert: cfg.Certificate, done: make(chan struct{}), nextSeq: make(map[int]uint16)}
	if c.cert == nil {
		var err error
		if c.cert, err = NewCertificate(); err != nil {
			return nil, err
		}
	}
	var b [14]byte
	_, _ = rand.Read(b[:])                          // never fails
	c.ssrc = binary.BigEndian.Uint32(b[:]) | 1      // never 0
	c.seq = binary.BigEndian.Uint16(b[4:]) & 0x7FFF // far from a rollover (RFC 3711 §3.3.1)
	c.ts = binary.BigEndian.Uint32(b[6:])
	c.ufrag = hex.EncodeToString(b[10:])
	sock, err := openSocket()
	if err != nil {
		return nil, err
	}
	c.sock.Store(sock)
	return c, nil
}

// socketBuffer is how many octets may wait while the reader is late: many seconds of speech.
const socketBuffer = 1 << 20

func openSocket() (*net.UDPConn, error) {
	sock, err := net.ListenUDP("udp", nil)
	if err == nil {
		_ = sock.SetReadBuffer(socketBuffer) // a smaller buffer also works
	}
	return sock, err
}

// NewCertificate makes a certificate, which any number of clients may share.
func NewCertificate() (*tls.Certificate, error) {
	c, err := pipe.Certificate(rand.Reader, time.Now())
	return &c, err
}

// connect runs ICE and the DTLS handshake, which gives the SRTP keys.
func (c *Conn) connect(ctx context.Context) error {
	found := make(chan netip.AddrPort, 1)
	c.pipe = pipe.New(net.Addr(&net.UDPAddr{}), func(data []byte, _ struct{}) {
		if to := c.remote.Load(); to != nil {
			_ = c.write(data, *to) // to DTLS an error is like a lost datagram
		}
	})
	c.startReader(found)
	if err := c.findCandidate(ctx, found); err != nil {
		return err
	}
	c.wg.Go(c.renewConsent)
	if err := c.handshake(ctx); err != nil {
		return err
	}
	c.wg.Go(c.awaitCloseNotify)
	return nil
}

// write sends a datagram, unless Drop loses it.
func (c *Conn) write(data []byte, to netip.AddrPort) error {
	if c.cfg.Drop != nil && c.cfg.Drop(data) {
		return nil
	}
	_, err := c.sock.Load().WriteToUDPAddrPort(data, to)
	return err
}

// startReader starts the socket's reader.
func (c *Conn) startReader(found chan<- netip.AddrPort) {
	ended := make(chan struct{})
	c.mu.Lock()
	c.readerDone = ended
	c.mu.Unlock()
	c.wg.Go(func() {
		defer close(ended)
		c.read(c.sock.Load(), found)
	})
}

// Rebind continues from another local port, like a client whose NAT has forgotten it. Don't call it together
// with Close.
func (c *Conn) Rebind() error {
	sock, err := openSocket()
	if err != nil {
		return fmt.Errorf("media: rebind: %w", err)
	}
	c.mu.Lock()
	ended := c.readerDone
	c.mu.Unlock()
	err = c.sock.Swap(sock).Close()
	<-ended
	c.startReader(make(chan netip.AddrPort, 1))
	c.check(*c.remote.Load())
	return err
}

// findCandidate sends checks to all candidates until one answers.
func (c *Conn) findCandidate(ctx context.Context, found <-chan netip.AddrPort) error {
	t := time.NewTicker(checkEvery)
	defer t.Stop()
	for {
		for _, a := range c.answer.candidates {
			c.check(a)
		}
		select {
		case a := <-found:
			c.remote.Store(&a)
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-t.C:
		}
	}
}

// check sends a connectivity check that nominates at once, since the server is ICE-lite (RFC 8445 §8.1.1).
func (c *Conn) check(a netip.AddrPort) {
	m, err := stun.Build(stun.TransactionID, stun.BindingRequest, stun.NewUsername(c.answer.ufrag+":"+c.ufrag),
		stun.RawAttribute{Type: stun.AttrPriority, Value: []byte{0x6E, 0x7F, 0xFF, 0xFF}},
		stun.RawAttribute{Type: stun.AttrICEControlling, Value: []byte("guantong")},
		stun.RawAttribute{Type: stun.AttrUseCandidate},
		stun.NewShortTermIntegrity(c.answer.pwd), stun.Fingerprint)
	if err == nil {
		_, _ = c.sock.Load().WriteToUDPAddrPort(m.Raw, a) // the next check follows soon
	}
}

// renewConsent sends the checks that renew the server's consent.
func (c *Conn) renewConsent() {
	t := time.NewTicker(c.cfg.Consent)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			c.check(*c.remote.Load())
		case <-c.done:
			return
		}
	}
}

func (c *Conn) handshake(ctx context.Context) error {
	conn, err := dtls.ClientWithOptions(c.pipe, &net.UDPAddr{},
		dtls.WithCertificates(*c.cert), dtls.WithInsecureSkipVerify(true),
		dtls.WithExtendedMasterSecret(dtls.RequireExtendedMasterSecret),
		dtls.WithSRTPProtectionProfiles(dtls.SRTP_AEAD_AES_128_GCM, dtls.SRTP_AES128_CM_HMAC_SHA1_80),
		dtls.WithFlightInterval(200*time.Millisecond), dtls.WithVerifyPeerCertificate(c.answer.verify))
	if err != nil {
		return err
	}
	c.dtls = conn
	if err := conn.HandshakeContext(ctx); err != nil {
		return err
	}
	state, ok := conn.ConnectionState()
	profile, chosen := conn.SelectedSRTPProtectionProfile()
	if !ok || !chosen {
		return errors.New("no SRTP profile")
	}
	k := srtp.Config{Profile: srtp.ProtectionProfile(profile)}
	const isClient = true
	if err := k.ExtractSessionKeysFromDTLS(&state, isClient); err != nil {
		return err
	}
	in, err := srtp.CreateContext(k.Keys.RemoteMasterKey, k.Keys.RemoteMasterSalt, k.Profile, srtp.SRTPReplayProtection(128))
	if err != nil {
		return err
	}
	c.srtpIn.Store(in)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.srtpOut, err = srtp.CreateContext(k.Keys.LocalMasterKey, k.Keys.LocalMasterSalt, k.Profile)
	return err
}

func (a *answer) verify(raw [][]byte, _ [][]*x509.Certificate) error {
	if len(raw) == 0 {
		return errors.New("no certificate")
	}
	sum := sha256.Sum256(raw[0])
	if !strings.EqualFold(hex.EncodeToString(sum[:]), a.fingerprint) {
		return errors.New("the certificate is not that of the answer")
	}
	return nil
}

// awaitCloseNotify ends the connection when the server closes DTLS.
func (c *Conn) awaitCloseNotify() {
	var b [64]byte
	for {
		if _, err := c.dtls.Read(b[:]); err != nil {
			c.doneOnce.Do(func() { close(c.done) })
			return
		}
	}
}

// read handles incoming datagrams until the socket is closed.
func (c *Conn) read(sock *net.UDPConn, found chan<- netip.AddrPort) {
	var buf, plain [datagramMax]byte
	var h rtp.Header
	for {
		n, from, err := sock.ReadFromUDPAddrPort(buf[:])
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || n == 0 {
			continue
		}
		// The first octet tells the protocols apart (RFC 7983).
		switch b := buf[0]; {
		case b <= 3: // STUN
			if c.isCheckResponse(buf[:n]) {
				select {
				case found <- from:
				default:
				}
			}
		case b >= 20 && b <= 63: // DTLS
			c.pipe.Push(buf[:n], struct{}{})
		case n >= rtpHeaderSize && b >= 128 && b <= 191: // RTP or RTCP
			isRTCP := buf[1]&0x7F >= 64 && buf[1]&0x7F <= 95 // RFC 5761 §4
			switch {
			case c.video != nil && isRTCP:
				c.video.handleRTCP(plain[:0], buf[:n])
			case c.video != nil:
				c.video.handleRTP(plain[:0], buf[:n], &h)
			case !isRTCP:
				c.handleRTP(plain[:0], buf[:n], &h)
			}
		}
	}
}

func (c *Conn) isCheckResponse(data []byte) bool {
	m := &stun.Message{Raw: append([]byte(nil), data...)}
	return m.Decode() == nil && m.Type == stun.BindingSuccess && stun.NewShortTermIntegrity(c.answer.pwd).Check(m) == nil
}

func (c *Conn) handleRTP(plain, data []byte, h *rtp.Header) {
	in := c.srtpIn.Load()
	slot, known := c.answer.slots[binary.BigEndian.Uint32(data[ssrcOffset:])]
	if in == nil || !known {
		c.counts.bad.Add(1)
		return
	}
	plain, err := in.DecryptRTP(plain, data, h)
	if err != nil {
		c.counts.bad.Add(1)
		return
	}
	if next, ok := c.nextSeq[slot]; ok {
		switch gap := int16(h.SequenceNumber - next); {
		case gap >= 0:
			c.counts.lost.Add(uint64(gap))
			c.nextSeq[slot] = h.SequenceNumber + 1
		default: // late: it was counted as lost
			c.counts.lost.Add(minusOne)
			c.counts.late.Add(1)
		}
	} else {
		c.nextSeq[slot] = h.SequenceNumber + 1
	}
	c.counts.received.Add(1)
	if c.cfg.Receive != nil {
		c.cfg.Receive(Packet{Slot: slot, Seq: h.SequenceNumber, Time: h.Timestamp, Marker: h.Marker, Payload: plain[h.MarshalSize():]})
	}
}

// Send sends one Opus packet. samples is its duration at 48 kHz (960 for 20 ms), and marker is set for the
// first one after silence.
func (c *Conn) Send(payload []byte, samples uint32, marker bool) error {
	return c.send(func(out *srtp.Context) ([]byte, error) {
		p := rtp.Packet{Header: rtp.Header{
			Version: 2, Marker: marker, PayloadType: opusPayloadType, SequenceNumber: c.seq, Timestamp: c.ts, SSRC: c.ssrc,
		}, Payload: payload}
		c.seq++
		c.ts += samples
		plain, err := p.Marshal()
		if err != nil {
			return nil, err
		}
		return out.EncryptRTP(nil, plain, nil)
	})
}

// send sends the datagram that f encrypts.
func (c *Conn) send(f func(*srtp.Context) ([]byte, error)) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	to := c.remote.Load()
	if c.srtpOut == nil || to == nil {
		return net.ErrClosed
	}
	data, err := f(c.srtpOut)
	if err == nil {
		err = c.write(data, *to)
	}
	if err != nil {
		return fmt.Errorf("media: send: %w", err)
	}
	return nil
}

// Done is closed after the server has closed the connection or Close was called.
func (c *Conn) Done() <-chan struct{} { return c.done }

// Stats gives the counters.
func (c *Conn) Stats() Stats {
	return Stats{Received: c.counts.received.Load(), Lost: c.counts.lost.Load(), Late: c.counts.late.Load(), Bad: c.counts.bad.Load()}
}

// Close sends close_notify and frees everything. It may be called more than once.
func (c *Conn) Close() error {
	c.doneOnce.Do(func() { close(c.done) })
	if c.dtls != nil {
		_ = c.dtls.Close() // the server needn't get the close_notify
	}
	if c.pipe != nil {
		c.pipe.Farewell(false) // closes the pipe without another close_notify
	}
	err := c.sock.Load().Close()
	c.wg.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
