package gb28181

import (
	"math"
	"sync"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// reception builds the RTCP reports about a device's stream (RFC 3550 §6.4.2). Without them many devices stop
// sending after 2 or 3 minutes.
type reception struct {
	localSSRC uint32
	cname     string
	clock     uint32 // clock rate of the stream's timestamps, in Hz

	mu             sync.Mutex
	ssrc           uint32
	received       uint32 // received packets; 0: none yet
	first          uint32 // sequence numbers extended to 32 bits
	highest        uint32
	transit        uint32 // transit time of the previous packet, in units of the stream's clock
	jitter         float64
	reportedAt     time.Time // time of the last report
	atLastReport   struct{ expected, received uint32 }
	lastSRTime     uint32    // middle 32 bits of the NTP time in the device's last sender report
	senderReportAt time.Time // when that report arrived
}

// reportEvery is the time between reports (RFC 3550 §6.2).
const reportEvery = 5 * time.Second

const (
	videoClock  = 90_000
	speechClock = 8000
)

func (s *Server) newReception(clock uint32) *reception {
	return &reception{localSSRC: uint32(sipstack.Random()), cname: string(s.cfg.ID), clock: clock}
}

// sendReport sends the next report if it is due. It ignores errors, since another report follows.
func (r *reception) sendReport(l *rtpConn, now time.Time) {
	if b := r.reportIfDue(now); b != nil {
		_ = l.sendRTCP(b)
	}
}

// countPacket counts a received packet (RFC 3550 appendix A.1).
func (r *reception) countPacket(h *rtp.Header, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	arrived := uint32(now.Unix()*int64(r.clock) + int64(now.Nanosecond())*int64(r.clock)/1e9)
	transit := arrived - h.Timestamp
	ahead := h.SequenceNumber - uint16(r.highest)
	behind := -ahead // both distances wrap around at 16 bits
	newSequence := ahead >= maxSeqJump && behind >= maxMisorder
	if r.received == 0 || h.SSRC != r.ssrc || newSequence {
		r.ssrc, r.received, r.jitter, r.lastSRTime = h.SSRC, 0, 0, 0
		r.first, r.highest = uint32(h.SequenceNumber), uint32(h.SequenceNumber)
		r.atLastReport.expected, r.atLastReport.received = 0, 0
	} else {
		r.jitter += (math.Abs(float64(int32(transit-r.transit))) - r.jitter) / 16 // RFC 3550 §6.4.1
		if ahead < halfSeqSpace {
			r.highest += uint32(ahead)
		}
	}
	r.received++
	r.transit = transit
}

// handleRTCP reads the device's sender reports. The device calculates the round-trip time from our answer.
func (r *reception) handleRTCP(b []byte, now time.Time) {
	list, err := rtcp.Unmarshal(b)
	if err != nil {
		return
	}
	for _, p := range list {
		if sr, ok := p.(*rtcp.SenderReport); ok {
			r.mu.Lock()
			r.lastSRTime, r.senderReportAt = uint32(sr.NTPTime>>16), now
			r.mu.Unlock()
		}
	}
}

// reportIfDue returns the next report, or nil if it isn't time yet.
func (r *reception) reportIfDue(now time.Time) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.reportedAt) < reportEvery {
		return nil
	}
	r.reportedAt = now
	report := &rtcp.ReceiverReport{SSRC: r.localSSRC}
	if r.received > 0 {
		report.Reports = []rtcp.ReceptionReport{r.block(now)}
	}
	// A packet always contains a report and a CNAME (RFC 3550 §6.1).
	b, err := rtcp.Marshal([]rtcp.Packet{report, rtcp.NewCNAMESourceDescription(r.localSSRC, r.cname)})
	if err != nil {
		return nil
	}
	return b
}

// block reports the losses in all and since the last report (RFC 3550 appendix A.3). Called with r.mu held.
func (r *reception) block(now time.Time) rtcp.ReceptionReport {
	expected := r.highest - r.first + 1
	expectedSince, receivedSince := expected-r.atLastReport.expected, r.received-r.atLastReport.received
	r.atLastReport.expected, r.atLastReport.received = expected, r.received
	b := rtcp.ReceptionReport{SSRC: r.ssrc, LastSequenceNumber: r.highest, Jitter: uint32(r.jitter),
		LastSenderReport: r.lastSRTime}
	if expected > r.received {
		b.TotalLost = min(expected-r.received, 1<<23-1) // the field is a signed 24-bit number
	}
	if expectedSince > receivedSince {
		b.FractionLost = uint8(min(256*uint64(expectedSince-receivedSince)/uint64(expectedSince), 255))
	}
	if r.lastSRTime != 0 {
		b.Delay = uint32(now.Sub(r.senderReportAt) * 65536 / time.Second)
	}
	return b
}

// isRTCP tells RTCP from RTP on a shared port: version 2 and a packet type of 192 to 223 (RFC 5761 §4).
func isRTCP(b []byte) bool { return len(b) >= 8 && b[0]>>6 == 2 && b[1] >= 192 && b[1] <= 223 }
