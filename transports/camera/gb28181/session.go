package gb28181

import (
	"bytes"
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
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/sound"
	cameras "github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// callPurpose says what a camera is called for.
type callPurpose struct {
	kind     string // Play, Playback or Download
	from, to time.Time
	speed    int         // of a download
	paused   func() bool // a paused replay sends nothing
	// Called when the call has ended by itself, so that viewers can be told.
	ended          func(n *session, why string)
	layer          uint8  // the layer of its pictures
	onFirstPicture func() // called with the first picture; may be nil
	// Requests the smaller stream, which has no sound and doesn't affect the camera's state; empty: the
	// camera's main stream.
	second string
}

// session is one call to a camera, from the INVITE to its end.
type session struct {
	device    *device
	id        ID
	source    *video.Source
	view      callPurpose
	stop      context.CancelFunc
	done      chan struct{}
	dialog    atomic.Pointer[dialog] // set once the call is answered
	why       atomic.Pointer[string] // why it ended by itself
	over      atomic.Bool            // the recorder has reported the end of the recording
	once      sync.Once
	soundFeed *sound.Feed // only for the receiving goroutine
}

// begin calls a camera once the call before is over.
func (d *device) begin(id ID, source *video.Source, before *session, v callPurpose) *session {
	n := &session{device: d, id: id, source: source, view: v, done: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background())
	n.stop = stop
	started := d.server.spawn(func(life context.Context) {
		defer close(n.done)
		defer stop()
		defer context.AfterFunc(life, stop)()
		if before != nil {
			before.stop()
			<-before.done
		}
		n.run(ctx)
	})
	if !started {
		close(n.done)
		stop()
	}
	return n
}

// plays reports whether the camera has answered.
func (n *session) plays() bool { return n.dialog.Load() != nil }

// end ends the call and gives viewers the reason.
func (n *session) end(why string) {
	n.once.Do(func() {
		n.why.Store(&why)
		n.stop()
	})
}

// run calls, receives the pictures and hangs up. If the call ends by itself, viewers are told.
func (n *session) run(ctx context.Context) {
	err := n.serve(ctx)
	why := n.why.Load()
	switch {
	case why == nil && ctx.Err() != nil:
		return // nobody watches any more
	case why == nil:
		text := reasonOf(err)
		why = &text
	}
	n.device.server.deps.Log.Info("GB/T 28181: a camera gives no pictures", "id", n.id, "why", *why, "error", err)
	if *why != codecChanged { // viewers know this already
		n.view.ended(n, *why)
	}
}

// codecChanged is the reason if camera.Feed has already ended the stream.
const codecChanged = "codec_changed"

// reasonOf returns in snake_case why there are no pictures.
func reasonOf(err error) string {
	var r refusal
	switch {
	case errors.As(err, &r) && (r.code == 486 || r.code == 503 || r.code == 500):
		return "device_busy"
	case errors.As(err, &r):
		return "device_refuses"
	case errors.Is(err, errBadSDP):
		return "device_unclear"
	}
	return "device_silent"
}

// ssrc makes the SSRC of a stream: 0 for live or 1 for recorded, five digits of our domain, and four new ones
// (GB/T 28181-2022 §C.2.3).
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

// serve is the call itself.
func (n *session) serve(ctx context.Context) error {
	s, h := n.device.server, n.device.hop()
	media := cmp.Or(n.device.cfg.Media, s.cfg.Media)
	l, err := openLane(&s.ports, media)
	if err != nil {
		return err
	}
	defer l.close()
	ssrc := s.ssrc(n.view.kind != "Play")
	payloads, formats := picturesOffer()
	offer := description{
		session: n.view.kind, addr: s.localAddr(h.to.Addr()), port: l.port, media: "video", tcp: media != UDP, setup: media.setup(), payloads: payloads, formats: formats, way: "recvonly", ssrc: ssrc,
		from: n.view.from, to: n.view.to, speed: n.view.speed, second: n.view.second,
	}
	if n.view.kind != "Play" {
		offer.user = n.id
	}
	d := s.newDialog(h, s.cfg.ID, n.id, "")
	d.bye = func() { n.end("device_hung_up") }
	if n.view.kind != "Play" {
		d.bye = func() { n.end("recording_over") } // many recorders report the end only by hanging up
		d.finished = func() { n.over.Store(true) } // its last pictures are still on their way
	}
	d.register()
	defer d.unregister()
	text, err := d.invite(ctx, offer.write(s.cfg.ID), sip.NewHeader("Subject", fmt.Sprintf("%s:%010d,%s:0", n.id, ssrc, s.cfg.ID)))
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
	return n.receive(ctx, l, answer, ssrc, h.to.Addr())
}

const (
	firstPicture = 10 * time.Second // limit from the answer to the first packet
	noPicture    = 8 * time.Second  // limit between packets
	lastPicture  = time.Second / 2  // after a recorder has reported the end
)

// receive receives until the call is over.
func (n *session) receive(ctx context.Context, l *rtpConn, answer description, ssrc uint32, device netip.Addr) error {
	s := n.device.server
	if err := l.setPeer(ctx, netip.AddrPortFrom(answer.addr, answer.port)); err != nil {
		return err
	}
	from := []netip.Addr{device}
	if !slices.Contains(from, answer.addr) {
		from = append(from, answer.addr)
	}
	a := &reorderBuffer{ssrc: ssrc, bad: &s.bad, now: s.deps.Now, each: n.reader(answer),
		reception: s.reception(videoClock)}
	l.control = func(b []byte) { a.reception.control(b, s.deps.Now()) }
	over := make(chan error, 1)
	go func() { over <- l.receive(from, a.push, func() { s.bad.foreign.Add(1) }) }()
	defer func() { // no goroutine reads the connection after this
		l.close()
		<-over
		n.endSound()
	}()
	began := s.deps.Now()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-over:
			over <- err
			if ctx.Err() == nil {
				n.end("device_hung_up")
			}
			return err
		case <-tick.C:
			a.reception.sendReport(l, s.deps.Now())
			last := a.last.Load()
			if n.over.Load() && s.deps.Now().Sub(time.Unix(0, last)) > lastPicture {
				n.end("recording_over")
				return nil
			}
			if last == 0 && s.deps.Now().Sub(began) > firstPicture || last != 0 && s.deps.Now().Sub(time.Unix(0, last)) > noPicture && !(n.view.paused != nil && n.view.paused()) {
				s.bad.noPictures.Add(1)
				return errSilent
			}
		}
	}
}

// microphone returns the handler for the sound that comes with the pictures. Viewers can hear it, and so do
// the device's talk groups if its speech comes no other way.
func (n *session) microphone() func(kind byte, b []byte) {
	s := n.device.server
	var t *talkback
	if n.view.kind == "Play" {
		t = s.talkOf(n.device.id)
	}
	var came byte
	return func(kind byte, b []byte) {
		if t != nil && kind == ps.G711A {
			t.handlePictureSound(b)
		}
		if kind != came { // most devices announce the type with the first picture and never change it
			came = kind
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
func (s *Server) newSoundFeed(src *video.Source, kind byte) *sound.Feed {
	coding := map[byte]sound.Coding{ps.G711A: sound.PCMA, ps.G711U: sound.PCMU, ps.AAC: sound.AAC}[kind]
	if coding != 0 && !coding.Heard(s.deps.Ears) {
		s.bad.unheard.Add(1)
	}
	info := src.Info()
	if can := cameras.WithSound(info.Powers, coding, s.deps.Ears); can != info.Powers {
		info.Powers = can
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

// reader returns the handler for RTP packets. Pictures go to the source, and sound to viewers and talk
// groups.
func (n *session) reader(answer description) func(*rtp.Packet, bool) {
	s, feed, came := n.device.server, cameras.NewFeed(n.source), n.view.onFirstPicture
	feed.Layer, feed.Second = n.view.layer, n.view.second != ""
	show := func(c video.Codec, pic frame.Picture) {
		if !feed.Push(c, pic) {
			n.end(codecChanged)
		} else if came != nil {
			came()
			came = nil
		}
	}
	missing := func() {
		s.bad.incomplete.Add(1)
		feed.Lost()
	}
	var speech func(byte, []byte)
	if !feed.Second {
		speech = n.microphone()
	}
	program := newGatherer(show, speech, missing)
	var plain [128]*frame.Joiner
	var programs [128]bool // it sends a program stream, whatever its answer says
	return func(p *rtp.Packet, gap bool) {
		codec := map[string]video.Codec{"H264/90000": video.H264, "H265/90000": video.H265}[answer.formats[int(p.PayloadType)]]
		if codec == 0 || programs[p.PayloadType] || bytes.HasPrefix(p.Payload, []byte{0, 0, 1}) {
			programs[p.PayloadType] = true
			program.push(p.Payload, p.Timestamp, p.Marker, gap)
			return
		}
		j := plain[p.PayloadType]
		if j == nil {
			j = frame.NewJoiner(codec)
			plain[p.PayloadType] = j
		}
		if pic, ok := j.Push(&video.Packet{Seq: p.SequenceNumber, Time: p.Timestamp, Marker: p.Marker, Payload: p.Payload}); ok {
			show(codec, pic)
		} else if gap {
			missing()
		}
	}
}
