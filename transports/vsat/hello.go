package vsat

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
)

// helloKind is the type of a handshake packet.
type helloKind byte

const (
	// TLS data of the initial level, encrypted with a publicly known key against noise (RFC 9001 §5.2).
	kindInitial   helloKind = iota
	kindHandshake           // TLS data of the handshake level
	kindCookie              // asks the other end to return this token, to prove its address
)

const (
	version         = 1
	helloHeaderSize = 14 // mark, version, kind, to (4), from (4), number (2), length of the token
	tokenSize       = 16
	// helloOverhead is what a packet has besides its TLS octets.
	helloOverhead = helloHeaderSize + tokenSize + dataHeaderSize + tagSize
	// A dialler pads its first packets, so that forging an address doesn't pay. Release 0.4 takes only longHello.
	longHello, shortHello = 1200, minPacket

	maxTLS         = 16 << 10
	maxHeld        = 8 // packets that arrived before their keys
	dataHeaderSize = 4 // before the TLS octets in a body: offset (2), length (2)
)

// The encryption levels of the handshake, as indexes of tlsHandshake.levels.
const (
	initialLevel   = 0
	handshakeLevel = 1
	helloLevels    = 2
)

// hello is a packet of the handshake.
type hello struct {
	kind     helloKind
	to, from uint32 // the receiver's and the sender's session number; to is 0 until it is known
	number   uint16
	token    []byte
	head     []byte // everything before the body
	body     []byte
}

func readHello(b []byte) (h hello, ok bool) {
	if len(b) < helloHeaderSize || b[0] != markHello || b[1] != version || b[2] > byte(kindCookie) {
		return h, false
	}
	n := int(b[helloHeaderSize-1]) // length of the token
	if n > tokenSize || len(b) < helloHeaderSize+n {
		return h, false
	}
	return hello{
		kind: helloKind(b[2]), to: binary.BigEndian.Uint32(b[3:]), from: binary.BigEndian.Uint32(b[7:]),
		number: binary.BigEndian.Uint16(b[11:]),
		token:  b[helloHeaderSize : helloHeaderSize+n], head: b[:helloHeaderSize+n], body: b[helloHeaderSize+n:],
	}, true
}

func (h hello) append(b []byte) []byte {
	b = append(b, markHello, version, byte(h.kind))
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, h.to), h.from)
	b = binary.BigEndian.AppendUint16(b, h.number)
	return append(append(append(b, byte(len(h.token))), h.token...), h.body...)
}

// cryptoStream holds the TLS data of one level, in both directions.
type cryptoStream struct {
	out      []byte
	in       []byte
	received []bool // for each octet of in
	taken    int    // octets of in that were passed to TLS
}

var errHello = errors.New("vsat: a handshake that cannot be read, or is too long")

// add adds received data and returns what can be passed to TLS now.
func (c *cryptoStream) add(body []byte) ([]byte, error) {
	if len(body) < dataHeaderSize {
		return nil, errHello
	}
	offset, n := int(binary.BigEndian.Uint16(body)), int(binary.BigEndian.Uint16(body[2:]))
	if n > len(body)-dataHeaderSize || offset+n > maxTLS {
		return nil, errHello
	}
	for len(c.in) < offset+n {
		c.in, c.received = append(c.in, 0), append(c.received, false)
	}
	for i, b := range body[dataHeaderSize : dataHeaderSize+n] {
		if !c.received[offset+i] {
			c.in[offset+i], c.received[offset+i] = b, true
		}
	}
	from := c.taken
	for c.taken < len(c.in) && c.received[c.taken] {
		c.taken++
	}
	return c.in[from:c.taken], nil
}

// tlsHandshake is a TLS handshake in the form for QUIC. It uses no sockets and no clocks.
type tlsHandshake struct {
	conn          *tls.QUICConn
	client        bool
	local, remote uint32
	token         []byte
	levels        [helloLevels]cryptoStream
	maxPacket     int        // as configured
	short         bool       // the next flight has packets of shortHello
	sent          uint16     // packets
	initial       *direction // the publicly known key
	tx, rx        *direction // the keys of the handshake level
	appTx, appRx  *direction // the keys of the session
	held          [][]byte   // packets that arrived before their keys
	ours          parameters
	theirs        parameters
	hasParameters bool
	done          bool
}

func newTLSHandshake(ctx context.Context, conf *tls.Config, client bool, ours parameters) (*tlsHandshake, error) {
	initialKey, err := newDirection(tls.TLS_AES_128_GCM_SHA256, []byte("guantong vsat initial, version 1"))
	if err != nil {
		return nil, err
	}
	e := &tlsHandshake{client: client, ours: ours, initial: initialKey, maxPacket: longHello}
	q := &tls.QUICConfig{TLSConfig: conf}
	if client {
		e.conn = tls.QUICClient(q)
	} else {
		e.conn = tls.QUICServer(q)
	}
	e.conn.SetTransportParameters(ours.append(nil))
	if err := e.conn.Start(ctx); err != nil {
		return nil, err
	}
	return e, e.events()
}

func (t parameters) append(b []byte) []byte {
	for _, v := range []uint64{t.window, uint64(t.rate), uint64(t.packet)} {
		b = binary.AppendUvarint(b, v)
	}
	return append(b, t.reset[:]...)
}

func readParameters(b []byte) (t parameters, err error) {
	r := reader{rest: b}
	t.window = r.number()
	rate, packet := r.number(), r.number()
	copy(t.reset[:], r.take(resetTokenSize))
	badWindow := t.window < minWindow || t.window > maxWindow
	badPacket := packet < minPacket || packet > 1<<16
	if r.bad || badWindow || badPacket || rate > 1<<40 {
		return t, errHello
	}
	t.rate, t.packet = int64(rate), int(packet)
	return t, nil
}

// events handles the events of crypto/tls.
func (e *tlsHandshake) events() (err error) {
	for {
		ev := e.conn.NextEvent()
		switch ev.Kind {
		case tls.QUICNoEvent:
			return nil
		case tls.QUICErrorEvent:
			return ev.Err
		case tls.QUICWriteData:
			if l := &e.levels[handshakeLevel]; ev.Level == tls.QUICEncryptionLevelHandshake {
				l.out = append(l.out, ev.Data...)
			} else if ev.Level == tls.QUICEncryptionLevelInitial {
				e.levels[initialLevel].out = append(e.levels[initialLevel].out, ev.Data...)
			}
		case tls.QUICSetReadSecret:
			err = e.secret(ev, &e.rx, &e.appRx)
		case tls.QUICSetWriteSecret:
			err = e.secret(ev, &e.tx, &e.appTx)
		case tls.QUICTransportParameters:
			e.theirs, err = readParameters(ev.Data)
			e.hasParameters = true
		case tls.QUICHandshakeDone:
			e.done = true
		}
		if err != nil {
			return err
		}
	}
}

func (e *tlsHandshake) secret(ev tls.QUICEvent, handshake, application **direction) (err error) {
	switch ev.Level {
	case tls.QUICEncryptionLevelHandshake:
		*handshake, err = newDirection(ev.Suite, ev.Data)
	case tls.QUICEncryptionLevelApplication:
		*application, err = newDirection(ev.Suite, ev.Data)
	}
	return err
}

// receive handles a packet, and then the packets that were held for lack of keys.
func (e *tlsHandshake) receive(h hello) (hadNewData bool, err error) {
	if hadNewData, err = e.handlePacket(h); err != nil {
		return hadNewData, err
	}
	held := e.held
	e.held = nil
	for _, b := range held {
		if again, ok := readHello(b); ok {
			more, err := e.handlePacket(again)
			hadNewData = hadNewData || more
			if err != nil {
				return hadNewData, err
			}
		}
	}
	return hadNewData, nil
}

func (e *tlsHandshake) handlePacket(h hello) (hadNewData bool, err error) {
	key, level, tlsLevel := e.initial, initialLevel, tls.QUICEncryptionLevelInitial
	if h.kind == kindHandshake {
		if e.rx == nil {
			if len(e.held) < maxHeld {
				e.held = append(e.held, append(append([]byte(nil), h.head...), h.body...))
			}
			return false, nil
		}
		key, level, tlsLevel = e.rx, handshakeLevel, tls.QUICEncryptionLevelHandshake
	}
	body, err := key.open(h.head, append([]byte(nil), h.body...), uint64(h.number))
	if err != nil {
		return false, nil // anybody can send such a packet
	}
	data, err := e.levels[level].add(body)
	if err != nil || len(data) == 0 {
		return false, err
	}
	if err := e.conn.HandleData(tlsLevel, data); err != nil {
		return true, fmt.Errorf("vsat: handshake: %w", err)
	}
	return true, e.events()
}

func (e *tlsHandshake) helloSize() int {
	if e.short {
		return shortHello
	}
	return longHello
}

// flight returns packets with all TLS data that this end has to send now.
func (e *tlsHandshake) flight() (packets [][]byte, err error) {
	for level := range helloLevels {
		if e.client && level == initialLevel && e.done {
			continue // the server has answered it
		}
		out, helloData := e.levels[level].out, min(e.helloSize(), e.maxPacket)-helloOverhead
		for offset := 0; offset < len(out); offset += helloData {
			p, err := e.packet(level, offset, out[offset:min(len(out), offset+helloData)])
			if err != nil {
				return nil, err
			}
			packets = append(packets, p)
		}
	}
	return packets, nil
}

func (e *tlsHandshake) packet(level, offset int, data []byte) ([]byte, error) {
	e.sent++
	if e.sent == 0 {
		return nil, errHello // the counter has wrapped, and packet numbers must never be reused
	}
	h := hello{kind: kindInitial, to: e.remote, from: e.local, number: e.sent, token: e.token}
	body := binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(nil, uint16(offset)), uint16(len(data)))
	body = append(body, data...)
	key := e.initial
	if level == handshakeLevel {
		h.kind, key = kindHandshake, e.tx
	} else if padding := e.helloSize() - helloHeaderSize - len(h.token) - tagSize - len(body); e.client && padding > 0 {
		body = append(body, make([]byte, padding)...)
	}
	return key.seal(h.append(nil), body, uint64(e.sent))
}

// outputSize returns how many octets of TLS data this end has produced.
func (e *tlsHandshake) outputSize() int {
	return len(e.levels[initialLevel].out) + len(e.levels[handshakeLevel].out)
}
