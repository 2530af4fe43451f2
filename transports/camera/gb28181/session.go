package gb28181

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	cameras "github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// callPurpose says what a camera is called for.
type callPurpose struct {
	kind     string // Play (live pictures), Playback or Download
	from, to time.Time
	speed    int         // of a download
	paused   func() bool // a paused replay sends nothing
	// Called when the call has ended by itself, so that viewers can be told.
	onEnded        func(n *session, why string)
	layer          uint8  // the layer of its pictures
	onFirstPicture func() // called with the first picture; may be nil
	// SDP attribute that requests the camera's smaller stream, which has no sound and doesn't affect the
	// camera's state; empty: the main stream.
	smallStreamAttribute string
}

// session is one call to a camera, from the INVITE to its end.
type session struct {
	device         *device
	cameraID       ID
	source         *video.Source
	purpose        callPurpose
	stop           context.CancelFunc
	done           chan struct{}
	dialog         atomic.Pointer[dialog] // set once the call is answered
	endReason      atomic.Pointer[string] // set by end; nil if the call was merely stopped
	recordingEnded atomic.Bool            // the recorder has reported the end of the recording
	endOnce        sync.Once
	soundFeed      *sound.Feed // only for the receiving goroutine
}

// startSession calls a camera once the previous call is over.
func (d *device) startSession(id ID, source *video.Source, previous *session, purpose callPurpose) *session {
	n := &session{device: d, cameraID: id, source: source, purpose: purpose, done: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background())
	n.stop = stop
	started := d.server.spawn(func(serverCtx context.Context) {
		defer close(n.done)
		defer stop()
		defer context.AfterFunc(serverCtx, stop)()
		if previous != nil {
			previous.stop()
			<-previous.done
		}
		n.run(ctx)
	})
	if !started {
		close(n.done)
		stop()
	}
	return n
}

// answered reports whether the camera has answered.
func (n *session) answered() bool { return n.dialog.Load() != nil }

func (n *session) isPaused() bool { return n.purpose.paused != nil && n.purpose.paused() }

// end ends the call and gives viewers the reason.
func (n *session) end(why string) {
	n.endOnce.Do(func() {
		n.endReason.Store(&why)
		n.stop()
	})
}

// run calls, receives the pictures and hangs up. If the call ends by itself, viewers are told.
func (n *session) run(ctx context.Context) {
	err := n.serve(ctx)
	why := n.endReason.Load()
	switch {
	case why == nil && ctx.Err() != nil:
		return // nobody watches any more
	case why == nil:
		text := reasonOf(err)
		why = &text
	}
	n.device.server.deps.Log.Info("GB/T 28181: a camera gives no pictures", "id", n.cameraID, "why", *why, "error", err)
	if *why != video.CodecChanged { // the feed has told the viewers
		n.purpose.onEnded(n, *why)
	}
}

// reasonOf returns in snake_case why there are no pictures.
func reasonOf(err error) string {
	var r refusal
	switch {
	case errors.As(err, &r) &&
		(r.code == sip.StatusBusyHere || r.code == sip.StatusServiceUnavailable || r.code == sip.StatusInternalServerError):
		return "device_busy"
	case errors.As(err, &r):
		return "device_refuses"
	case errors.Is(err, errBadSDP):
		return "device_unclear"
	}
	return "device_silent"
}

// ssrc makes the SSRC of a stream: 0 for live or 1 for recorded, five digits of our domain, and four random
// digits (GB/T 28181-2022 §C.2.3).
func (s *Server) ssrc(recorded bool) uint32 {
	n := uint32(sipstack.Random() % 10000)
	domain := uint32(0)
	for _, c := range []byte(s.cfg.ID[3:8]) {
		domain = domain*10 + uint32(c-'0')
	}
	n += domain * 10000
	if recorded {
		n += 1_000_000_000
	}
	return n
}

// serve sends the INVITE, receives until the call ends, and hangs up.
func (n *session) serve(ctx context.Context) error {
	s, deviceHop := n.device.server, n.device.hop()
	media := cmp.Or(n.device.cfg.Media, s.cfg.Media)
	conn, err := openRTPConn(&s.ports, media)
	if err != nil {
		return err
	}
	defer conn.close()
	recorded := n.purpose.kind != "Play"
	ssrc := s.ssrc(recorded)
	payloads, formats := picturesOffer()
	offer := description{
		session: n.purpose.kind, addr: s.localAddr(deviceHop.to.Addr()), port: conn.port, media: "video",
		tcp: media != UDP, setup: media.setup(), payloads: payloads, formats: formats,
		direction: "recvonly", ssrc: ssrc,
		from: n.purpose.from, to: n.purpose.to, speed: n.purpose.speed, secondStream: n.purpose.smallStreamAttribute,
	}
	if recorded {
		offer.user = n.cameraID
	}
	d := s.newDialog(deviceHop, s.cfg.ID, n.cameraID, "")
	d.onBye = func() { n.end("device_hung_up") }
	if recorded {
		d.onBye = func() { n.end("recording_over") }            // many recorders report the end only by hanging up
		d.onReplayEnd = func() { n.recordingEnded.Store(true) } // its last pictures are still on their way
	}
	d.register()
	defer d.unregister()
	text, err := d.invite(ctx, offer.write(s.cfg.ID), sip.NewHeader("Subject", fmt.Sprintf("%s:%010d,%s:0", n.cameraID, ssrc, s.cfg.ID)))
	if err != nil {
		return err
	}
	defer d.hangUp()
	n.dialog.Store(d)
	answer, err := parseSDP(text)
	if err != nil {
		s.bad.sdp.Add(1)
		return err
	}
	if answer.ssrc != 0 {
		ssrc = answer.ssrc // some devices choose another SSRC and announce it
	}
	return n.receive(ctx, conn, answer, ssrc, deviceHop.to.Addr())
}

const (
	firstPacketTimeout = 10 * time.Second // limit from the answer to the first packet
	packetTimeout      = 8 * time.Second  // limit between packets
	drainTimeout       = time.Second / 2  // after a recorder has reported the end
)

// receive receives until the call is over.
func (n *session) receive(ctx context.Context, conn *rtpConn, answer description, ssrc uint32, device netip.Addr) error {
	s := n.device.server
	if err := conn.setPeer(ctx, netip.AddrPortFrom(answer.addr, answer.port)); err != nil {
		return err
	}
	from := []netip.Addr{device}
	if !slices.Contains(from, answer.addr) {
		from = append(from, answer.addr)
	}
	feed := cameras.NewFeed(n.source)
	feed.Layer, feed.Second = n.purpose.layer, n.purpose.smallStreamAttribute != ""
	buffer := &reorderBuffer{ssrc: ssrc, bad: &s.bad, now: s.deps.Now, onPacket: n.newPacketHandler(feed, answer),
		reception: s.newReception(videoClock)}
	conn.onRTCP = func(b []byte) { buffer.reception.handleRTCP(b, s.deps.Now()) }
	onData := func(b []byte) {
		feed.Arrived()
		buffer.push(b)
	}
	receiveErr := make(chan error, 1)
	go func() { receiveErr <- conn.receive(from, onData, func() { s.bad.foreign.Add(1) }) }()
	defer func() { // no goroutine reads the connection after this
		conn.close()
		<-receiveErr
		feed.Flush()
		n.endSound()
	}()
	began := s.deps.Now()
	var lastPaused time.Time // the silence of a paused replay doesn't count
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-receiveErr:
			receiveErr <- err // for the deferred function
			if ctx.Err() == nil {
				n.end("device_hung_up")
			}
			return err
		case <-tick.C:
			buffer.reception.sendReport(conn, s.deps.Now())
			lastPacketNs := buffer.last.Load() // when the last packet came, in Unix ns; 0: none has come
			if n.recordingEnded.Load() && s.deps.Now().Sub(time.Unix(0, lastPacketNs)) > drainTimeout {
				n.end("recording_over")
				return nil
			}
			if n.isPaused() {
				lastPaused = s.deps.Now()
			}
			neverBegan := lastPacketNs == 0 && s.deps.Now().Sub(began) > firstPacketTimeout
			stalled := lastPacketNs != 0 && s.deps.Now().Sub(time.Unix(0, lastPacketNs)) > packetTimeout
			if neverBegan || (stalled && s.deps.Now().Sub(lastPaused) > packetTimeout) {
				s.bad.noPictures.Add(1)
				return errSilent
			}
		}
	}
}

// newSoundHandler returns the handler for the sound that comes with the pictures. Viewers can hear it. So can
// the device's talk groups (talkback), unless its separate call for speech brings the sound.
func (n *session) newSoundHandler() func(kind byte, b []byte) {
	s := n.device.server
	var t *talkback
	if n.purpose.kind == "Play" {
		t = s.talkbackOf(n.device.id)
	}
	var lastKind byte
	return func(kind byte, b []byte) {
		if t != nil && kind == ps.G711A {
			t.handlePictureSound(b)
		}
		if kind != lastKind { // most devices announce the type with the first picture and never change it
			lastKind = kind
			n.endSound()
			n.soundFeed = s.newSoundFeed(n.source, kind)
		}
		if n.soundFeed != nil {
			n.soundFeed.Push(b)
		}
	}
}

// endSound ends the conversion of the device's sound.
func (n *session) endSound() {
	if n.soundFeed != nil {
		n.soundFeed.Close()
		n.soundFeed = nil
	}
}

// newSoundFeed makes the feed that brings a device's sound to its viewers, or returns nil if it can't be
// decoded. It also records that the device has a microphone, which wasn't known before.
func (s *Server) newSoundFeed(src *video.Source, streamType byte) *sound.Feed {
	coding := map[byte]sound.Coding{ps.G711A: sound.PCMA, ps.G711U: sound.PCMU, ps.AAC: sound.AAC}[streamType]
	if coding != 0 && !coding.Heard(s.deps.Ears) { // a known codec, but its external decoder (Ears) is missing
		s.bad.undecodable.Add(1)
	}
	info := src.Info()
	if powers := cameras.WithSound(info.Powers, coding, s.deps.Ears); powers != info.Powers {
		info.Powers = powers
		src.Change(info)
	}
	if !coding.Heard(s.deps.Ears) {
		return nil
	}
	feed, err := sound.NewFeed(src, coding, s.deps.Ears)
	if err != nil {
		return nil
	}
	return feed
}

// newPacketHandler returns the handler for RTP packets. Pictures go to the feed, and sound to viewers and
// talk groups. The handler's second argument says that packets before this one were lost.
func (n *session) newPacketHandler(feed *cameras.Feed, answer description) func(*rtp.Packet, bool) {
	var onSound func(byte, []byte)
	if !feed.Second {
		onSound = n.newSoundHandler()
	}
	demuxer, onFirst := newDemuxer(feed, answer.formats, onSound), n.purpose.onFirstPicture
	return func(p *rtp.Packet, gap bool) {
		lossesBefore := feed.Losses()
		demuxer.push(p, gap)
		if feed.Losses() > lossesBefore {
			n.device.server.bad.incomplete.Add(1)
		}
		if feed.CodecChanged() {
			n.end(video.CodecChanged)
		} else if onFirst != nil && feed.Pictures() > 0 {
			onFirst()
			onFirst = nil
		}
	}
}
