package participant

import (
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion/voice"
)

// A gap of so few packets, or of so short a time, costs no word.
const (
	harmlessPackets = 2
	harmlessTicks   = 300 * 48 // 300 ms of Opus's RTP clock
)

// uplinkCount counts the packets of a microphone. A session calls add for one packet at a time.
type uplinkCount struct {
	packets  atomic.Int64
	lastSeq  uint16
	lastTime uint32
}

func (u *uplinkCount) add(p *voice.Packet) {
	step := int64(int16(p.Seq - u.lastSeq))
	longGap := step-1 > harmlessPackets && p.Time-u.lastTime > harmlessTicks
	switch {
	case u.packets.Load() == 0 || longGap:
		step = 1
	case step <= 0: // late or repeated
		return
	}
	u.lastSeq, u.lastTime = p.Seq, p.Time
	u.packets.Add(step)
}

// Uplink returns how many packets have come from the microphone in the present media session. Those lost in short
// gaps count too, so a client that has sent more knows that words are missing.
func (p *Participant) Uplink() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.media == nil {
		return 0
	}
	return p.media.uplink.packets.Load()
}
