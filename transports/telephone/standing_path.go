package telephone

import (
	"errors"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/transports"
)

// pathProbeEvery is the longest time for which a standing call sends nothing to the device's RTP port.
const pathProbeEvery = time.Second

// CheckPath probes an idle port with an empty datagram (RFC 6263 §4.1). That is no RTP, so it keys no transmitter.
func (c *standingCall) CheckPath() transports.SoundPath {
	m := c.call.media
	path := transports.SoundPath{Rejected: transports.TakeRejections(m.rtp), Unreadable: m.unreadable.Swap(false)}
	m.mu.Lock()
	defer m.mu.Unlock()
	if c.probedAt == 0 { // only from now on are they taken regularly
		transports.KeepRejections(m.rtp)
	}
	now := m.at(m.now())
	if m.closed || !m.agreed.send || time.Duration(now-max(m.lastSent.Load(), c.probedAt)) < pathProbeEvery {
		return path
	}
	c.probedAt = now
	if _, err := m.rtp.WriteToUDPAddrPort(nil, m.peer); isRejection(err) {
		path.Rejected = true
	}
	return path
}

// isRejection reports whether a socket's error says that its packets don't arrive.
func isRejection(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}

// mayBeSound tells RTP with a payload from the keep-alives of RFC 6263, which needn't be understood.
func mayBeSound(datagram []byte) bool {
	const rtpVersion, leastSound = 2, 20 // octets: 20 ms of G.729
	return len(datagram) >= rtpHeader+leastSound && datagram[0]>>6 == rtpVersion
}
