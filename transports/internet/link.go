package internet

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/quicnet"
)

// levels is the number of precedences. Level 0 is the most urgent.
const levels = int(fusion.Routine) + 1

// link is a QUIC connection with a neighbour. Each precedence (level) has a stream in each direction, which
// starts with an octet for the level. A frame's header has its length and, for each more urgent level, how many
// frames were sent there since this stream's previous frame. Receive waits for those frames.
type link struct {
	conn     *quic.Conn
	peer     pki.NodeName
	profile  transports.Profile // assumed; Profile returns what was measured
	outgoing bool

	sendWait   busyTimer // how long senders have waited for the path
	mu         sync.Mutex
	gauge      gauge         // has the path's capacity (0: unknown) and our pace (0: unlimited), in bit/s
	drainedAt  time.Time     // for Send: when the path will have carried what was sent
	asleep     bool          // the gauge
	unmeasured int           // octets sent since its last reading
	traffic    chan struct{} // wakes it

	streams   [levels]*quic.SendStream // for Send
	sent      counts                   // for Send: number of frames by level
	announced [levels]counts           // for Send: the part of sent that each stream has announced
	buf       []byte                   // for Send

	received [levels]chan arrival
	heads    [levels]*arrival  // for Receive: the next frame of each level
	returned counts            // for Receive: number of returned frames by level
	readable chan struct{}     // signals that a frame has arrived
	speech   chan liveDatagram // speech datagrams that wait for QUIC
	pictures chan []byte       // picture datagrams, sent while no speech waits
	workers  sync.WaitGroup
}

// counts holds a number of frames for each level.
type counts [levels]uint64

// arrival is a received frame, and the number of more urgent frames that were sent before it.
type arrival struct {
	frame      []byte
	precededBy counts
}

// readAhead is how many frames of a level are read in advance.
const readAhead = 4

const (
	maxQueuedSpeech   = 64                     // speech datagrams that may wait for QUIC
	maxLiveDelay      = 200 * time.Millisecond // speech that has waited longer is dropped
	maxQueuedPictures = 2                      // few, so that the backlog stays with the caller, who chooses what goes next
	livePart          = 0.8                    // the part of the path's rate for live speech and pictures
	paceSlack         = 50 * time.Millisecond  // how much idle time a sender may make up for
)

func newLink(conn *quic.Conn, peer pki.NodeName, p transports.Profile, outgoing bool) *link {
	l := &link{conn: conn, peer: peer, profile: p, outgoing: outgoing, readable: make(chan struct{}, 1),
		traffic: make(chan struct{}, 1),
		speech:  make(chan liveDatagram, maxQueuedSpeech), pictures: make(chan []byte, maxQueuedPictures)}
	for i := range l.received {
		l.received[i] = make(chan arrival, readAhead)
	}
	l.workers.Go(l.accept)
	l.workers.Go(l.sendDatagrams)
	l.workers.Go(l.measure)
	return l
}

// Neighbour implements transports.Link.
func (l *link) Neighbour() fusion.Site { return l.peer.Site }

// Profile implements transports.Link. It contains the measured rate if that is lower than the assumed one.
func (l *link) Profile() transports.Profile {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.profile
	if c := l.gauge.capacity; c != 0 {
		p.Rate, p.Live.Rate = min(p.Rate, int64(c)), min(p.Live.Rate, int64(c*livePart))
	}
	return p
}

// Answers lets the relay watch an urgent frame. progress grows when more is acknowledged, and roundTrip is
// how long that may take.
func (l *link) Answers() (progress uint64, roundTrip time.Duration) {
	s := l.conn.ConnectionStats()
	roundTrip = s.SmoothedRTT + 4*s.MeanDeviation // RFC 9002 §6.2.1
	airTime := quicnet.MaxPacket * 8 * time.Second / time.Duration(max(l.Profile().Rate, minPace))
	return quicnet.Acknowledged(l.conn), roundTrip + airTime
}

// measure feeds QUIC's statistics to the gauge until the link ends. It sleeps while too little is sent to measure.
func (l *link) measure() {
	ticker := jobs.NewTicker(context.Background(), sampleEvery)
	for n, period := 1, sampleEvery; ; n++ {
		select {
		case <-ticker.NextEvery(period):
		case <-l.traffic:
		case <-l.Done():
			return
		}
		s, now := l.conn.ConnectionStats(), time.Now()
		l.mu.Lock()
		l.gauge.sample(now, s.BytesSent)
		if l.asleep || n == int(gaugeEvery/sampleEvery) {
			idle := l.unmeasured < wakeOctets && l.gauge.isIdle(now, s.BytesSent)
			l.gauge.tick(now, reading{sent: s.BytesSent, lost: s.BytesLost, smoothedRTT: s.SmoothedRTT,
				latestRTT: s.LatestRTT, minRTT: s.MinRTT, busy: l.sendWait.busy(now)})
			n, period, l.asleep, l.unmeasured = 0, sampleEvery, idle, 0
			if idle {
				period = idleGaugeEvery
			}
		}
		l.mu.Unlock()
	}
}

// noteTraffic wakes the gauge when enough has been sent.
func (l *link) noteTraffic(octets int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.unmeasured += octets; l.asleep && l.unmeasured >= wakeOctets {
		jobs.Poke(l.traffic)
	}
}

// waitForPace waits until the path has carried a frame, so that no queue builds up. The caller chooses the
// next frame after that, so an urgent one waits for one frame at most.
func (l *link) waitForPace(octets int) {
	now := time.Now()
	l.mu.Lock()
	if earliest := now.Add(-paceSlack); l.drainedAt.Before(earliest) {
		l.drainedAt = earliest
	}
	if p := l.gauge.pace; p != 0 {
		l.drainedAt = l.drainedAt.Add(time.Duration(float64(octets) * 8 / p * float64(time.Second)))
	}
	wait := l.drainedAt.Sub(now)
	l.mu.Unlock()
	if wait < time.Millisecond {
		return // the next wait makes up for it
	}
	t := time.NewTimer(wait)
	defer t.Stop()
	select {
	case <-t.C:
	case <-l.Done():
	}
}

// Remote implements transports.Link.
func (l *link) Remote() string { return l.peer.Node + " at " + l.conn.RemoteAddr().String() }

// Outgoing implements transports.Link.
func (l *link) Outgoing() bool { return l.outgoing }

// Done implements transports.Link.
func (l *link) Done() <-chan struct{} { return l.conn.Context().Done() }

// Close implements transports.Link.
func (l *link) Close(reason string) { _ = l.conn.CloseWithError(normalClose, reason) }

// Send implements transports.Link.
func (l *link) Send(level fusion.Precedence, frame []byte) error {
	if len(frame) > l.profile.Frame || len(frame) == 0 || !level.Valid() {
		return transports.ErrTooLarge
	}
	s := l.streams[level]
	l.buf = l.buf[:0]
	if s == nil {
		var err error
		if s, err = l.conn.OpenUniStream(); err != nil {
			return l.closedError(err)
		}
		l.streams[level] = s
		l.buf = append(l.buf, byte(level))
	}
	l.buf = binary.AppendUvarint(l.buf, uint64(len(frame)))
	for i := range level { // the more urgent levels
		l.buf = binary.AppendUvarint(l.buf, l.sent[i]-l.announced[level][i])
		l.announced[level][i] = l.sent[i]
	}
	l.sent[level]++
	l.buf = append(l.buf, frame...)
	l.noteTraffic(len(l.buf))
	l.sendWait.begin(time.Now())
	defer func() { l.sendWait.end(time.Now()) }()
	if _, err := s.Write(l.buf); err != nil {
		return l.closedError(err)
	}
	l.waitForPace(len(l.buf))
	return nil
}

func (l *link) closedError(err error) error {
	return fmt.Errorf("%w: %w", transports.ErrClosed, err)
}

// Receive implements transports.Link.
func (l *link) Receive(ctx context.Context) ([]byte, error) {
	for {
		if f := l.nextFrame(); f != nil {
			return f, nil
		}
		select {
		case <-l.readable:
		case <-l.Done():
			return nil, l.closedError(context.Cause(l.conn.Context()))
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// nextFrame returns the most urgent frame that doesn't have to wait for another one, or nil. The frame that
// was sent first never has to wait, so the levels can't block each other for ever.
func (l *link) nextFrame() []byte {
	for level := range levels {
		if l.heads[level] == nil {
			select {
			case a := <-l.received[level]:
				l.heads[level] = &a
			default:
				continue
			}
		}
		if a := l.heads[level]; l.returned.covers(a.precededBy) {
			l.heads[level] = nil
			l.returned[level]++
			return a.frame
		}
	}
	return nil
}

// covers reports whether c has reached other at every level.
func (c counts) covers(other counts) bool {
	for i := range c {
		if c[i] < other[i] {
			return false
		}
	}
	return true
}

// accept accepts the neighbour's streams until the link is over.
func (l *link) accept() {
	var seen [levels]bool
	for {
		s, err := l.conn.AcceptUniStream(l.conn.Context())
		if err != nil {
			return
		}
		r := bufio.NewReader(s)
		_ = s.SetReadDeadline(time.Now().Add(headerTimeout))
		level, err := r.ReadByte()
		if err != nil || int(level) >= levels || seen[level] {
			l.Close("a stream of no level, or one too many")
			return
		}
		_ = s.SetReadDeadline(time.Time{})
		seen[level] = true
		l.workers.Go(func() { l.read(r, int(level)) })
	}
}

// headerTimeout is how long a stream may take to name its level. The first octet is sent with its opening.
const headerTimeout = 10 * time.Second

// maxFrame is the largest accepted frame, whatever the other end's profile says.
const maxFrame = 64 << 10

func (l *link) read(r *bufio.Reader, level int) {
	var precededBy counts
	for {
		f, err := readFrame(r, precededBy[:level])
		if err != nil {
			l.Close(err.Error())
			return
		}
		select {
		case l.received[level] <- arrival{f, precededBy}:
		case <-l.Done():
			return
		}
		jobs.Poke(l.readable)
	}
}

// readFrame reads the next frame of a stream, and adds its counts of more urgent frames to precededBy.
func readFrame(r *bufio.Reader, precededBy []uint64) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err == nil && (n == 0 || n > maxFrame) {
		err = errors.New("a frame that is too large")
	}
	for i := range precededBy {
		if err == nil {
			var delta uint64
			delta, err = binary.ReadUvarint(r)
			precededBy[i] += delta
		}
	}
	if err != nil {
		return nil, err
	}
	f := make([]byte, n)
	_, err = io.ReadFull(r, f)
	return f, err
}

// SendLive implements transports.Live.
func (l *link) SendLive(datagram []byte) error {
	if len(datagram) > l.profile.Live.Size || len(datagram) == 0 {
		return transports.ErrTooLarge
	}
	if l.conn.Context().Err() != nil {
		return l.closedError(context.Cause(l.conn.Context()))
	}
	d := liveDatagram{time.Now(), bytes.Clone(datagram)}
	for {
		select {
		case l.speech <- d:
			return nil
		default:
		}
		select {
		case <-l.speech: // drop the oldest
		default:
		}
	}
}

// SendPictures implements transports.Pictures. It returns false if the queue is full for now.
func (l *link) SendPictures(datagram []byte) bool {
	if len(datagram) > l.profile.Live.Size || len(datagram) == 0 {
		return true // dropped: offering it again would not help
	}
	if len(l.pictures) == cap(l.pictures) { // saves the copy below
		return false
	}
	select {
	case l.pictures <- bytes.Clone(datagram):
		return true
	default:
		return false
	}
}

// liveDatagram is a speech datagram, and when it was handed to SendLive.
type liveDatagram struct {
	at   time.Time
	data []byte
}

// sendDatagrams hands datagrams to QUIC when they can leave at once, so that speech which has become old
// meanwhile is dropped.
func (l *link) sendDatagrams() {
	for {
		l.sendWait.begin(time.Now())
		err := quicnet.Ready(l.conn)
		l.sendWait.end(time.Now())
		if err != nil {
			return
		}
		d := l.nextDatagram()
		if d == nil {
			return
		}
		l.noteTraffic(len(d))
		_ = quicnet.SendDatagram(l.conn, d) // a datagram that is too large for the path is lost
	}
}

// nextDatagram waits for a datagram: recent speech, or else pictures. It returns nil when the link is over.
func (l *link) nextDatagram() []byte {
	for {
		var s liveDatagram
		select {
		case s = <-l.speech:
		default:
			select {
			case s = <-l.speech:
			case d := <-l.pictures:
				return d
			case <-l.Done():
				return nil
			}
		}
		if time.Since(s.at) <= maxLiveDelay {
			return s.data
		}
	}
}

// ReceiveLive implements transports.Live.
func (l *link) ReceiveLive(ctx context.Context) ([]byte, error) {
	d, err := l.conn.ReceiveDatagram(ctx)
	if err != nil && ctx.Err() == nil {
		err = l.closedError(err)
	}
	return d, err
}
