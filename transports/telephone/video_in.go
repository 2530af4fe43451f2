package telephone

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// pictureIntake passes the far end's packets to its source in the switch.
type pictureIntake struct {
	mu         sync.Mutex
	source     *video.Source // nil while nobody may see the picture
	fitter     *frame.Fitter
	keysBefore uint64 // the key frames that came before source was set
	started    bool   // a packet has come
	ssrc       uint32
	next       uint16 // the sequence number that is due
	lastPacket time.Time
	second     time.Time // the beginning of the second in which octets have come
	octets     int
}

func (in *pictureIntake) init() { in.fitter = frame.NewFitter(video.H264) }

// know takes the parameter sets of a session description.
func (in *pictureIntake) know(sets [][]byte) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.fitter.Know(sets...)
}

// feed sets the source that gets the packets, or nil.
func (in *pictureIntake) feed(source *video.Source) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.source, in.keysBefore = source, in.fitter.Keys()
}

// progress returns how many key frames the source has got, and when the last packet came.
func (in *pictureIntake) progress() (keys uint64, lastPacket time.Time) {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.fitter.Keys() - in.keysBefore, in.lastPacket
}

func (in *pictureIntake) isGarbled() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.fitter.Garbled()
}

// take passes a packet on. firstKey says that the source's first key frame begins with it. broken says that viewers
// can't decode it, since they lack a key frame or a packet.
func (in *pictureIntake) take(p rtpPacket, now time.Time) (firstKey, broken bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.overRate(len(p.payload), now) {
		return false, false // the next packet that passes shows the gap
	}
	newRun := in.started && p.ssrc != in.ssrc
	if newRun {
		in.fitter.Again(now.Sub(in.lastPacket))
	}
	ahead := int16(p.seq - in.next)
	lost := in.started && ahead > 0
	if !in.started || newRun || ahead >= 0 {
		in.next = p.seq + 1
	}
	in.started, in.ssrc, in.lastPacket = true, p.ssrc, now
	if in.source != nil {
		in.source.Arrived(video.H264, p.payload)
	}
	hadKey := in.fitter.Keys() > in.keysBefore
	in.fitter.Fit(p.seq, p.time, p.marker, p.payload, in.push)
	hasKey := in.fitter.Keys() > in.keysBefore
	restarts := video.H264.Begins(p.payload)
	return hasKey && !hadKey, !restarts && (lost || newRun || (!hasKey && p.marker))
}

func (in *pictureIntake) push(p *video.Packet) {
	if in.source != nil {
		in.source.Push(p)
	}
}

// overRate counts a packet, and reports whether this second has brought more than maxVideoRate.
func (in *pictureIntake) overRate(octets int, now time.Time) bool {
	if now.Sub(in.second) >= time.Second {
		in.second, in.octets = now, 0
	}
	in.octets += octets
	return in.octets > maxVideoRate/8
}
