package gb28181

import (
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// platformCall is a higher platform's call for a source. To the switch it is a viewer, and it sends a program
// stream to the platform. It implements video.Listener and video.Outlet.
type platformCall struct {
	platform *platformClient
	source   *video.Source
	camera   ID // the platform's ID for the source
	conn     *rtpConn
	dialog   *dialog
	ssrc     uint32
	speed    int // of a download; 0: real time
	pictures chan video.Packet
	sounds   chan []byte // Opus
	cancel   context.CancelFunc

	mu        sync.Mutex
	view      *video.View
	endReason string // set when the switch ends the view
}

const (
	// Packets that may wait for the network; further ones are dropped, and a key frame is requested.
	maxQueuedPackets   = 2048
	maxPlatformPayload = 1300 // octets of the stream in each RTP packet
	noSeek             = -1   // as an offset in a replay: continue where it is
)

// fastDownload reports whether a recording is sent faster than real time. It then has no sound.
func (w *platformCall) fastDownload() bool { return w.speed > 1 }

// Outlet implements video.Sink.
func (w *platformCall) Outlet() video.Outlet { return w }

// Begin implements video.Sink. It accepts the source on slot 0, the only one.
func (w *platformCall) Begin(video.Info) (int, bool) { return 0, true }

// Show implements video.Sink.
func (w *platformCall) Show(int, video.Shown) {}

// End implements video.Sink.
func (w *platformCall) End(_ int, reason string) {
	w.mu.Lock()
	w.endReason = reason
	w.mu.Unlock()
	w.cancel()
}

// Deliver implements video.Outlet.
func (w *platformCall) Deliver(p *video.Packet, to []video.Target) {
	c := video.Packet{Marker: p.Marker, Seq: to[0].Seq, Time: to[0].Time, Payload: append([]byte(nil), p.Payload...)}
	select {
	case w.pictures <- c:
	default: // the gap in the numbers makes the stream wait for the next key frame
	}
}

// onInvite shows a source to a higher platform.
func (u *platformClient) onInvite(req *sip.Request, tx sip.ServerTransaction) {
	offer, err := parseSDP(sdpOf(req))
	id := u.requestedCamera(req)
	src := u.source(id)
	u.mu.Lock()
	full := len(u.calls) >= maxPlatformCalls
	u.mu.Unlock()
	switch {
	case err != nil || offer.media != "video" || offer.port == 0:
		u.server.bad.sdp.Add(1)
		u.server.answer(tx, req, 488, "Not Acceptable Here")
		return
	case u.offers[id].ID == "": // the camera isn't offered to this platform
		u.server.answer(tx, req, 404, "Not Found")
		return
	case src == nil || !src.Info().Online: // at startup its camera may not be known yet
		u.server.answer(tx, req, 480, "Temporarily Unavailable")
		return
	case full:
		u.server.answer(tx, req, 486, "Busy Here")
		return
	case offer.session == "Play": // live pictures; all other sessions ask for a recording
		u.acceptCall(req, tx, offer, src)
		return
	}
	archive, ok := u.server.deps.Video.Origin(src.Info().ID).(video.Archive)
	if !ok {
		u.server.answer(tx, req, 404, "No recordings")
		return
	}
	archive.Replay(video.Clip{From: offer.from, To: offer.to}, func(id fusion.ID, err error) {
		if err != nil {
			u.server.answer(tx, req, 480, "Temporarily Unavailable")
			return
		}
		u.acceptCall(req, tx, offer, u.server.deps.Video.Source(id))
	})
}

// requestedCamera returns the camera that a call is for. Some platforms call our own ID and name the
// camera in the Subject header: its ID, the stream's number, and the receiver (GB/T 28181 §9.2.1).
func (u *platformClient) requestedCamera(req *sip.Request) ID {
	id := ID(sipstack.User(req.Recipient))
	if _, offered := u.offers[id]; offered {
		return id
	}
	if h := req.GetHeader("Subject"); h != nil {
		sender, _, _ := strings.Cut(h.Value(), ":")
		if _, offered := u.offers[ID(strings.TrimSpace(sender))]; offered {
			return ID(strings.TrimSpace(sender))
		}
	}
	return id
}

func (u *platformClient) acceptCall(req *sip.Request, tx sip.ServerTransaction, offer description, src *video.Source) {
	s, media := u.server, mediaForOffer(offer)
	if src == nil {
		s.answer(tx, req, 480, "Temporarily Unavailable")
		return
	}
	conn, err := openRTPConn(&s.ports, media)
	if err != nil {
		s.answer(tx, req, 486, "Busy Here")
		return
	}
	recorded := offer.session != "Play"
	if offer.ssrc == 0 { // some platforms leave the SSRC to us
		offer.ssrc = s.ssrc(recorded)
	}
	w := &platformCall{platform: u, source: src, camera: u.requestedCamera(req), conn: conn, ssrc: offer.ssrc, speed: offer.speed,
		pictures: make(chan video.Packet, maxQueuedPackets), sounds: make(chan []byte, soundQueue)}
	answer := description{
		session: offer.session, addr: s.localAddr(sourceOf(req).Addr()), port: conn.port, media: "video",
		tcp: media != UDP, setup: media.setup(), payloads: []int{payloadPS},
		formats: map[int]string{payloadPS: "PS/90000"}, direction: "sendonly", ssrc: offer.ssrc, from: offer.from, to: offer.to,
	}
	w.dialog = s.acceptDialog(req)
	res := w.dialog.accept(req, []byte(answer.write(u.requestedCamera(req))))
	ctx, cancel := context.WithCancel(context.Background())
	w.cancel, w.dialog.onBye = cancel, cancel
	w.dialog.onInfo = w.handleInfo
	w.dialog.register()
	err = w.dialog.answerCall(ctx, cancel, tx, res)
	started := err == nil && s.spawn(func(serverCtx context.Context) {
		defer context.AfterFunc(serverCtx, cancel)()
		w.run(ctx, netip.AddrPortFrom(offer.addr, offer.port), recorded)
		cancel()
		w.dialog.unregister()
		conn.close()
	})
	if !started {
		cancel()
		w.dialog.unregister()
		conn.close()
	}
}

// run sends until the platform hangs up or the source ends.
func (w *platformCall) run(ctx context.Context, to netip.AddrPort, recorded bool) {
	u := w.platform
	u.mu.Lock()
	u.calls[w] = true
	u.mu.Unlock()
	defer func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		delete(u.calls, w)
	}()
	err := w.conn.setPeer(ctx, to)
	if err == nil && w.conn.media != UDP {
		go func() { // The platform connects but sends nothing. This ends with the connection.
			_ = w.conn.receive([]netip.Addr{to.Addr(), w.dialog.hop.to.Addr()}, func([]byte) {}, func() {
				u.server.bad.foreign.Add(1)
			})
			w.cancel()
		}()
		// Without a connection the platform would miss the first key frame and show nothing until the next
		// one.
		select {
		case <-w.conn.connected:
		case <-ctx.Done():
		case <-time.After(firstPacketTimeout):
			err = errSilent
		}
	}
	if err == nil {
		var v *video.View
		if v, err = u.server.deps.Video.Watch(w.source.Info().ID, w); err == nil {
			w.mu.Lock()
			w.view = v
			w.mu.Unlock()
			err = w.send(ctx, v)
			v.Close()
		}
	}
	w.mu.Lock()
	why := w.endReason
	w.mu.Unlock()
	if recorded && why != "" { // the switch has ended the view
		w.reportEnd(ctx)
	}
	u.server.deps.Log.Info("GB/T 28181: a higher platform watches no more", "name", u.cfg.Name,
		"source", w.source.Info().Name, "why", why, "error", err)
	w.dialog.hangUp()
}

// reportEnd tells the platform that the recording is over. The message belongs to the call, since platforms
// find the recording by its Call-ID (GB/T 28181 §9.8).
func (w *platformCall) reportEnd(ctx context.Context) {
	graceCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	body, err := encode(message{XMLName: element("Notify"), CmdType: "MediaStatus", SN: w.platform.server.nextSN(),
		DeviceID: w.camera, NotifyType: recordingOver})
	if err == nil {
		_, _ = w.dialog.do(graceCtx, sip.MESSAGE, contentXML, body) // if this fails, the BYE tells the platform
	}
}

// programStream is the MPEG program stream made from the switch's packets. It is for one goroutine.
type programStream struct {
	call             *platformCall
	view             *video.View
	joiner           *frame.Joiner
	codec            video.Codec
	writer           ps.Writer
	converter        *g711Converter
	soundAt          time.Time // when sound last came
	rtpHeader        rtp.Header
	buf              []byte
	keyFrameSent     bool
	pictureTimestamp uint32 // of the last picture
	pictureAt        time.Time
}

// send turns what the switch delivers into a program stream.
func (w *platformCall) send(ctx context.Context, v *video.View) error {
	converter, err := newG711Converter()
	if err != nil {
		return err
	}
	stream := &programStream{call: w, view: v, converter: converter, soundAt: time.Now(),
		rtpHeader: rtp.Header{Version: 2, PayloadType: payloadPS, SSRC: w.ssrc, SequenceNumber: uint16(sipstack.Random())}}
	v.Listen(!w.fastDownload()) // asks for the sound too
	for {
		select {
		case <-ctx.Done():
			return nil
		case p := <-w.pictures:
			err = stream.addPicture(&p)
		case b := <-w.sounds:
			err = stream.addSound(b)
		}
		if err != nil {
			return err
		}
	}
}

// addPicture takes a packet of a picture and sends the picture once it is complete. The first picture sent is
// a key frame.
func (t *programStream) addPicture(p *video.Packet) error {
	w := t.call
	if c := w.source.Info().Codec; t.joiner == nil || c != t.codec {
		t.codec, t.joiner = c, frame.NewJoiner(c)
		t.writer = ps.Writer{Video: map[video.Codec]byte{video.H264: ps.H264, video.H265: ps.H265}[c], Sound: ps.G711A}
		if w.fastDownload() {
			t.writer.Sound = 0 // no sound track
		}
		if t.writer.Video == 0 { // neither H.264 nor H.265
			return fmt.Errorf("pictures in %q do not go into a program stream", c)
		}
	}
	pic, ok := t.joiner.Push(p)
	if !ok && p.Marker {
		t.view.KeyFrame() // the picture has ended incomplete, so request a key frame
	}
	if !ok || (!t.keyFrameSent && !pic.Key) {
		return nil
	}
	if !t.keyFrameSent && w.fastDownload() {
		_ = w.source.Play(float64(w.speed), noSeek) // if this fails, the download only takes longer
	}
	t.keyFrameSent, t.pictureTimestamp, t.pictureAt = true, pic.Time, time.Now()
	t.buf = t.writer.Picture(t.buf[:0], pic.Data, uint64(pic.Time), pic.Key)
	const isPicture = true
	if err := w.sendPackets(&t.rtpHeader, t.buf, pic.Time, isPicture); err != nil {
		return err
	}
	return t.silence() // fills the sound track while the source sends no sound
}

// sendPackets sends a part of the stream in RTP packets. The last one of a picture has the marker.
func (w *platformCall) sendPackets(head *rtp.Header, b []byte, timestamp uint32, isPicture bool) error {
	var out [maxPlatformPayload + 64]byte
	head.Timestamp = timestamp
	for len(b) > 0 {
		n := min(len(b), maxPlatformPayload)
		head.Marker = isPicture && n == len(b)
		headerSize, err := head.MarshalTo(out[:])
		if err != nil {
			return err
		}
		head.SequenceNumber++
		if err := w.conn.send(append(out[:headerSize], b[:n]...)); err != nil && w.conn.media != UDP {
			return err // a TCP connection is unusable now; over UDP only this packet is lost
		}
		b = b[n:]
	}
	return nil
}

// handleInfo passes a platform's control of a replay to its source (GB/T 28181 annex B).
func (w *platformCall) handleInfo(req *sip.Request) int {
	speed, offset, ok := parsePlayControl(string(req.Body()))
	if !ok {
		w.platform.server.bad.commands.Add(1)
		return sip.StatusBadRequest
	}
	if w.source.Play(speed, offset) != nil {
		return sip.StatusTemporarilyUnavailable
	}
	return sip.StatusOK
}

// parsePlayControl reads a MANSRTSP request, such as PLAY with "Scale: 2" and "Range: npt=60-".
// It returns the speed (0: pause) and the offset, or noSeek.
func parsePlayControl(text string) (speed float64, offset time.Duration, ok bool) {
	first, rest, _ := strings.Cut(text, "\n")
	method, _, _ := strings.Cut(strings.TrimSpace(first), " ")
	speed, offset = 1, noSeek
	switch strings.ToUpper(method) {
	case "PAUSE":
		return 0, offset, true
	case "PLAY":
	default:
		return 0, offset, false
	}
	for line := range strings.Lines(rest) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		value = strings.TrimSpace(value)
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "scale":
			if speed, ok = parseNumber(value); !ok || speed <= 0 {
				return 0, offset, false
			}
		case "range":
			from, found := strings.CutPrefix(strings.ReplaceAll(value, " ", ""), "npt=")
			from, _, _ = strings.Cut(from, "-")
			if n, err := strconv.ParseFloat(from, 64); found && err == nil && n >= 0 && n < 1e7 {
				offset = time.Duration(n * float64(time.Second))
			}
		}
	}
	return speed, offset, true
}
