package srt

import (
	"bufio"
	"io"

	"github.com/guantong-net/guantong/fusion/video/frame"
)

const (
	packetSize = 188
	syncOctet  = 0x47
	patPID     = 0
	maxTable   = 64 << 10 // octets of a table, or of a packet of sound (PES)
)

// packets stands between a sender and the library. It finds the packets of a transport stream (ISO/IEC 13818-1
// §2.4.3.2), and passes on those of the wanted PIDs. The library would buffer all others without a limit, and
// doesn't tell of losses.
type packets struct {
	in      *bufio.Reader
	wanted  map[uint16]*pidState
	onLoss  func(pid uint16)
	onNoise func()
	rest    []byte // of the packet that is being read
	err     error  // what has ended the stream
}

type pidState struct {
	limit   int // octets of one table or PES packet
	left    int // of the current one; 0: wait for the next
	counter byte
	passed  byte // the counter that the library sees, which jumps once after each loss
	seen    bool
}

func newPackets(r io.Reader, onLoss func(uint16), onNoise func()) *packets {
	return &packets{in: bufio.NewReader(r), wanted: map[uint16]*pidState{patPID: {limit: maxTable}},
		onLoss: onLoss, onNoise: onNoise}
}

// want passes on these PIDs from now on, besides the table of programs. The first one may have whole pictures.
func (p *packets) want(pictures uint16, others ...uint16) {
	old := p.wanted
	p.wanted = map[uint16]*pidState{patPID: old[patPID]}
	for _, pid := range append(others, pictures) {
		if p.wanted[pid] = old[pid]; old[pid] == nil {
			p.wanted[pid] = &pidState{limit: maxTable}
		}
	}
	if pictures != patPID {
		p.wanted[pictures].limit = frame.MaxPicture + frame.MaxPicture/8
	}
}

// Read implements io.Reader. Every end is io.EOF, on which the library gives what it still holds.
func (p *packets) Read(b []byte) (int, error) {
	for len(p.rest) == 0 {
		if p.err != nil {
			return 0, io.EOF
		}
		if packet := p.next(); packet != nil && p.passes(packet) {
			p.rest = packet
		}
	}
	n := copy(b, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// next returns the next packet, which is valid until the next call, or nil.
func (p *packets) next() []byte {
	for skipped := false; ; skipped = true {
		packet, err := p.in.Peek(packetSize)
		if p.err = err; err != nil {
			return nil
		}
		// After noise a sync octet may be chance, so the next packet must begin with one too.
		if skipped && packet[0] == syncOctet {
			if packet, p.err = p.in.Peek(packetSize + 1); p.err != nil {
				return nil
			}
		}
		if packet[0] == syncOctet && (!skipped || packet[packetSize] == syncOctet) {
			_, _ = p.in.Discard(packetSize)
			return packet[:packetSize]
		}
		if !skipped {
			p.onNoise()
		}
		_, _ = p.in.Discard(1)
	}
}

func (p *packets) passes(packet []byte) bool {
	const damaged, begins, hasAdaptation, hasPayload, mayJump = 0x80, 0x40, 0x20, 0x10, 0x80
	pid, counter := uint16(packet[1]&0x1f)<<8|uint16(packet[2]), packet[3]&0x0f
	s := p.wanted[pid]
	if s == nil || packet[1]&damaged != 0 || packet[3]&hasPayload == 0 {
		return false
	}
	announced := packet[3]&hasAdaptation != 0 && packet[4] > 0 && packet[5]&mayJump != 0
	if repeated := s.seen && counter == s.counter && !announced; repeated && s.limit > maxTable {
		return false // pictures only: some senders never count their tables
	} else if s.seen && !announced && !repeated && counter != (s.counter+1)&0x0f {
		p.lose(pid)
	}
	s.seen, s.counter = true, counter
	if packet[1]&begins != 0 {
		s.left = s.limit
	}
	if s.left == 0 {
		return false
	}
	if s.left <= packetSize {
		p.lose(pid)
		return false
	}
	s.left, s.passed = s.left-packetSize, s.passed+1
	packet[3] = packet[3]&0xf0 | s.passed&0x0f
	return true
}

// lose gives up the rest of a table or PES packet, and makes the library drop its beginning.
func (p *packets) lose(pid uint16) {
	if s := p.wanted[pid]; s.left > 0 {
		s.left, s.passed = 0, s.passed+1
		p.onLoss(pid)
	}
}
