package vsat

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// picturesWaiting is how many picture datagrams may wait. With few, the sender can choose late, and urgent
// data doesn't wait behind them.
const picturesWaiting = 2

// picturesOverhead is the overhead of a picture datagram in its packet, without IP and UDP.
const picturesOverhead = headerSize + tagSize + 3

// SendPictures implements transports.Pictures. It returns false if the queue is full.
func (l *link) SendPictures(datagram []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isEnded || len(datagram) == 0 || len(datagram) > l.liveProfile().Size {
		return true // dropped, since another attempt wouldn't help
	}
	l.liveAt = l.now()
	if len(l.pictures) >= picturesWaiting {
		return false
	}
	l.pictures = append(l.pictures, slices.Clone(datagram))
	l.wake()
	return true
}

// picturesAt returns when a picture datagram may be sent: after the modem's queue has drained, and not while
// the link is stalled. Zero means that none is waiting, or that data of flash precedence or above goes first.
func (s *session) picturesAt(now time.Time) (at time.Time) {
	if len(s.pictures) == 0 || s.sentPackets.stalled(now) {
		return at
	}
	for level := range s.out[:fusion.Flash+1] { // a smaller level is more urgent
		if s.out[level].ready() {
			return at
		}
	}
	if s.drainUntil.After(s.nextSendAt) {
		return s.drainUntil
	}
	return s.nextSendAt
}

// writePictures adds one picture datagram to a packet if it may be sent now.
func (s *session) writePictures(now time.Time, b []byte) []byte {
	if at := s.picturesAt(now); at.IsZero() || at.After(now) {
		return b
	}
	d := s.pictures[0]
	s.pictures = slices.Delete(s.pictures, 0, 1)
	return append(binary.AppendUvarint(append(b, chunkPictures), uint64(len(d))), d...)
}
