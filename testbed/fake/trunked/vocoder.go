package trunked

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A packet is packetStart, the length of its fields (16 bits), its kind, and the fields.
const (
	packetStart  = 0x61
	packetHeader = 4 // octets

	controlPacket = 0
	channelPacket = 1 // a vocoder frame
	speechPacket  = 2 // samples

	fieldSpeech     = 0x00
	fieldChannel    = 0x01
	fieldRate       = 0x09
	fieldInit       = 0x0B
	fieldParity     = 0x2F
	fieldProductID  = 0x30
	fieldReset      = 0x33
	fieldReady      = 0x39
	fieldParityMode = 0x3F

	rateDMR   = 33 // index in the chip's table of rates
	frameBits = 72
)

// Chip emulates an AMBE-3000 in packet mode, according to its manual. After a reset it uses parity, and drops
// packets without it.
type Chip struct {
	book *Codebook

	mu     sync.Mutex
	parity bool
	rate   byte
	faults []string
	coded  int
}

// NewChip returns a chip whose frames refer to the codebook.
func NewChip(book *Codebook) *Chip { return &Chip{book: book, parity: true} }

// Faults returns the packets that the chip didn't understand.
func (c *Chip) Faults() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]string(nil), c.faults...)
}

// Reset resets the chip, as after a short loss of power.
func (c *Chip) Reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.parity, c.rate = true, 0
}

// Coded returns the number of frames encoded or decoded.
func (c *Chip) Coded() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.coded
}

// Serve answers until the port is closed. It drops octets between packets, as on a serial line.
func (c *Chip) Serve(port io.ReadWriter) error {
	var pending []byte
	buf := make([]byte, 4096)
	for {
		n, err := port.Read(buf)
		if err != nil {
			return fmt.Errorf("trunked: the vocoder's port: %w", err)
		}
		pending = append(pending, buf[:n]...)
		for {
			at := bytes.IndexByte(pending, packetStart)
			if at < 0 {
				pending = nil
				break
			}
			pending = pending[at:]
			if len(pending) < packetHeader || len(pending) < packetHeader+int(binary.BigEndian.Uint16(pending[1:])) {
				break
			}
			packet := pending[:packetHeader+int(binary.BigEndian.Uint16(pending[1:]))]
			pending = pending[len(packet):]
			if reply := c.answer(packet); reply != nil {
				if _, err := port.Write(reply); err != nil {
					return fmt.Errorf("trunked: the vocoder's port: %w", err)
				}
			}
		}
	}
}

func (c *Chip) answer(packet []byte) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	fields := packet[packetHeader:]
	if c.parity {
		var sum byte
		for _, octet := range packet[1:] {
			sum ^= octet
		}
		if len(fields) < 2 || fields[len(fields)-2] != fieldParity || sum != 0 {
			return nil // dropped without an answer
		}
		fields = fields[:len(fields)-2]
	}
	kind := packet[3]
	reply, err := c.handleFields(kind, fields)
	if err != nil {
		c.faults = append(c.faults, fmt.Sprintf("%v: % x", err, packet[:min(len(packet), 24)]))
		return nil
	}
	switch kind { // speech becomes a frame, and a frame becomes speech
	case speechPacket:
		kind = channelPacket
	case channelPacket:
		kind = speechPacket
	}
	return c.wrap(kind, reply)
}

func (c *Chip) wrap(kind byte, fields []byte) []byte {
	if c.parity {
		fields = append(fields, fieldParity, 0)
	}
	out := append([]byte{packetStart, byte(len(fields) >> 8), byte(len(fields)), kind}, fields...)
	if c.parity {
		for _, octet := range out[1 : len(out)-1] {
			out[len(out)-1] ^= octet
		}
	}
	return out
}

var errField = errors.New("a field that is none")

// handleFields returns the fields of the answer to a packet. A channel or speech field is its ID, the number
// of bits or samples, and the data.
func (c *Chip) handleFields(kind byte, f []byte) ([]byte, error) {
	if len(f) == 0 {
		return nil, errField
	}
	switch {
	case kind == controlPacket:
		return c.control(f)
	case c.rate != rateDMR:
		return nil, errors.New("speech before the rate was set")
	case kind == channelPacket && f[0] == fieldChannel && len(f) == 2+frameBits/8 && f[1] == frameBits:
		pcm, ok := c.book.Decode(dmr.Frame(f[2:]))
		if !ok {
			return nil, errors.New("a frame that this vocoder did not make")
		}
		out := []byte{fieldSpeech, FrameSamples}
		for _, s := range pcm {
			out = binary.BigEndian.AppendUint16(out, uint16(s))
		}
		c.coded++
		return out, nil
	case kind == speechPacket && f[0] == fieldSpeech && len(f) == 2+2*FrameSamples && f[1] == FrameSamples:
		var pcm [FrameSamples]int16
		for i := range pcm {
			pcm[i] = int16(binary.BigEndian.Uint16(f[2+2*i:]))
		}
		frame := c.book.Encode(pcm)
		c.coded++
		return append([]byte{fieldChannel, frameBits}, frame[:]...), nil
	}
	return nil, errField
}

func (c *Chip) control(f []byte) ([]byte, error) {
	switch {
	case f[0] == fieldParityMode && len(f) >= 2: // a parity field may follow, even with parity off
		c.parity = f[1] == 1
	case f[0] == fieldProductID && len(f) == 1:
		return append([]byte{fieldProductID}, "AMBE3000F\x00"...), nil
	case f[0] == fieldRate && len(f) == 2 && f[1] <= 63:
		c.rate = f[1]
	case f[0] == fieldInit && len(f) == 2 && f[1] >= 1 && f[1] <= 3: // encoder, decoder or both
	case f[0] == fieldReset && len(f) == 1:
		c.parity, c.rate = true, 0
		return []byte{fieldReady}, nil
	default:
		return nil, errField
	}
	return []byte{f[0], 0}, nil // 0: success
}

// VocoderServer makes a chip available over UDP, with one packet in each datagram, like real servers for such
// chips.
type VocoderServer struct {
	*Chip
	conn    *net.UDPConn
	running sync.WaitGroup
}

// StartVocoder starts a server on a free port of loopback.
func StartVocoder(book *Codebook) (*VocoderServer, error) {
	return StartVocoderAt("127.0.0.1:0", book)
}

// StartVocoderAt starts a server at an address.
func StartVocoderAt(address string, book *Codebook) (*VocoderServer, error) {
	at, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return nil, fmt.Errorf("trunked: listen: %w", err)
	}
	conn, err := net.ListenUDP("udp", at)
	if err != nil {
		return nil, fmt.Errorf("trunked: listen: %w", err)
	}
	v := &VocoderServer{Chip: NewChip(book), conn: conn}
	v.running.Go(func() { _ = v.Serve(&udpPort{conn: conn}) }) // ends when the socket is closed
	return v, nil
}

// Addr returns its address.
func (v *VocoderServer) Addr() string { return v.conn.LocalAddr().String() }

// Close ends it.
func (v *VocoderServer) Close() {
	_ = v.conn.Close()
	v.running.Wait()
}

// udpPort makes a UDP socket an io.ReadWriter. It writes to the latest sender.
type udpPort struct {
	conn *net.UDPConn
	to   *net.UDPAddr
}

func (d *udpPort) Read(b []byte) (n int, err error) {
	n, d.to, err = d.conn.ReadFromUDP(b)
	return n, err
}

func (d *udpPort) Write(b []byte) (int, error) { return d.conn.WriteToUDP(b, d.to) }
