package telephone

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// Limits of video.
const (
	maxVideoCalls  = 32        // at one node
	askedVideoRate = 4_000_000 // bit/s that we ask the far end to keep to
	maxVideoRate   = 2 * askedVideoRate
	videoBuffer    = 1 << 20 // octets of the socket's buffers, since a key frame comes in one burst
)

// callVideo negotiates a call's video. Trouble with the video never fails the call, which then has sound alone. Its
// lock comes after the call's and the switchboard's.
type callVideo struct {
	mu      sync.Mutex
	plan    switchboard.VideoPlan
	state   switchboard.VideoState // the result of the negotiation; VideoWaiting if it is agreed
	stream  *videoStream           // nil until video is offered or accepted; then it lasts as long as the call
	line    *localVideo            // our side of what is agreed; nil: nothing is
	keys    []crypto               // our SRTP keys, one for each suite
	early   *description           // the caller's offer, until the call is answered
	stopped bool                   // the call is over
}

var _ switchboard.VideoLine = (*call)(nil)

// PlanVideo implements switchboard.VideoLine.
func (c *call) PlanVideo(plan switchboard.VideoPlan) {
	v := &c.video
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.plan != plan && v.stream != nil {
		jobs.Poke(v.stream.wake)
	}
	v.plan = plan
}

// Video implements switchboard.VideoLine.
func (c *call) Video() switchboard.Video {
	v := &c.video
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.state == switchboard.NoVideo && v.early != nil && c.server.deps.Video != nil {
		return switchboard.Video{State: switchboard.VideoOffered}
	}
	if !v.state.Agreed() {
		return switchboard.Video{State: v.state}
	}
	report := v.stream.report()
	if report.Shown != v.plan.Show { // the stream hasn't followed the plan yet
		report.Shown, report.Sending, report.Exceeds = v.plan.Show, "", false
	}
	return report
}

// current returns the plan, and whether video is agreed.
func (v *callVideo) current() (plan switchboard.VideoPlan, agreed bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.plan, v.state.Agreed()
}

// opened returns the stream, or nil if the call has never had one.
func (v *callVideo) opened() *videoStream {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.stream
}

func (v *callVideo) close() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.stream != nil && !v.stopped {
		v.stream.close()
	}
	v.stopped = true
}

// openVideo makes sure that the call has a stream, and reports whether it has. The caller holds the video's lock.
func (c *call) openVideo() bool {
	v := &c.video
	if v.stream == nil && !v.stopped {
		v.stream, v.keys = newVideoStream(c), newKeys()
	}
	if v.stream == nil {
		v.state = switchboard.VideoNoRoom
	}
	return v.stream != nil
}

// offerVideo returns the video line of our first offer, or nil if there is no room for video.
func (c *call) offerVideo(secure bool) *localVideo {
	v := &c.video
	v.mu.Lock()
	defer v.mu.Unlock()
	if c.server.deps.Video == nil || !c.openVideo() {
		return nil
	}
	v.state = switchboard.VideoOffered
	line := &localVideo{port: v.stream.media.port, protocol: "RTP/AVP", formats: ourH264(), send: true, recv: true,
		mux: true}
	if secure {
		line.protocol, line.keys = "RTP/SAVP", v.keys
	}
	return line
}

// keepVideoOffer keeps the caller's offer, since the switchboard has yet to say whether this call may have video.
func (c *call) keepVideoOffer(offer description) {
	c.video.mu.Lock()
	defer c.video.mu.Unlock()
	if len(offer.video) > 0 {
		c.video.early = &offer
	}
}

// answerVideoOffer settles on the offer that was kept.
func (c *call) answerVideoOffer() {
	c.video.mu.Lock()
	offer := c.video.early
	c.video.mu.Unlock()
	if offer != nil {
		c.agreeVideo(*offer, c.secure)
	}
}

// expectsVideoOffer reports whether a caller that made no offer should get one with video. That is a conference system,
// or a terminal that says so in its Contact (RFC 3840); exchanges aren't troubled with it.
func (c *call) expectsVideoOffer() bool {
	plan, _ := c.video.current()
	contact := c.invite.Contact()
	return plan.Allowed && (c.isConference() || (contact != nil && contact.Params.Has("video")))
}

// agreeVideo settles on the video in a peer's offer or answer, after its sound has been agreed.
func (c *call) agreeVideo(d description, tls bool) {
	soundIsSecure := c.media.session().in != nil
	v := &c.video
	v.mu.Lock()
	defer v.mu.Unlock()
	v.early = nil
	if changed := c.server.deps.VideoChanged; changed != nil && (len(d.video) > 0 || v.state != switchboard.NoVideo) {
		c.server.background.Go(func() { changed(c) }) // it waits for the lock, and so finds the result
	}
	asked := v.state != switchboard.NoVideo || (len(d.video) > 0 && v.plan.Allowed)
	if !asked || c.server.deps.Video == nil {
		return
	}
	theirs, state := chooseVideo(d.video, soundIsSecure, tls)
	if len(d.video) > 0 || v.state.Agreed() || v.state == switchboard.VideoOffered { // else the earlier reason stays
		v.state = state
	}
	v.line = nil
	if v.state.Agreed() && c.openVideo() && v.use(theirs, c.media.signalSource()) != nil {
		v.state = switchboard.VideoRefused
	}
	if v.stream != nil {
		if v.line == nil {
			v.stream.media.pause()
		}
		jobs.Poke(v.stream.wake)
	}
}

// videoLine returns our side of the agreed video, or nil.
func (c *call) videoLine() *localVideo {
	c.video.mu.Lock()
	defer c.video.mu.Unlock()
	return c.video.line
}

// use applies a peer's video line to the stream. The caller holds the lock.
func (v *callVideo) use(theirs videoLine, signalAddr netip.Addr) error {
	f := theirs.best()
	s := theirs.session()
	s.pt, s.video = f.pt, &videoSession{format: f, bps: theirs.bps}
	// The peer's answer has its own numbers for what it gets, but it sends with those of our offer.
	for _, other := range slices.Concat(theirs.formats, ourH264()) {
		s.video.inbound = append(s.video.inbound, other.pt)
	}
	if s.addr.Addr().IsUnspecified() { // the old way to put a call on hold
		old := v.stream.media.session()
		s.addr, s.rtcp = old.addr, old.rtcp
	}
	line := &localVideo{index: theirs.index, port: v.stream.media.port, protocol: theirs.protocol,
		formats: []h264Format{f}, send: s.send, recv: s.recv, mux: s.mux}
	if theirs.secure {
		s.in = &theirs.cryptos[0]
		ours := v.keys[slices.IndexFunc(v.keys, func(k crypto) bool { return k.suite == s.in.suite })]
		ours.tag = s.in.tag
		s.out, line.keys = &ours, []crypto{ours}
	}
	v.stream.media.setSignalAddr(signalAddr)
	if err := v.stream.media.apply(s); err != nil {
		return err
	}
	v.stream.intake.know(f.sets)
	v.line = line
	return nil
}

// mediaControl is the type of an INFO that asks for a key frame, and fastUpdate is its body (RFC 5168).
const (
	mediaControl = "application/media_control+xml"
	fastUpdate   = `<?xml version="1.0" encoding="utf-8"?>` + "\r\n" +
		"<media_control><vc_primitive><to_encoder><picture_fast_update/></to_encoder></vc_primitive></media_control>\r\n"
)

// asksForKeyFrame reports whether an INFO asks for a key frame.
func asksForKeyFrame(req *sip.Request) bool {
	return strings.HasPrefix(strings.ToLower(contentType(req)), mediaControl) &&
		strings.Contains(string(req.Body()), "picture_fast_update")
}

// sendFastUpdate asks the far end for a key frame by INFO, and waits for its answer.
func (c *call) sendFastUpdate() {
	c.mu.Lock()
	d, over := c.dialog, c.state != up
	c.mu.Unlock()
	if over {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), c.server.cfg.Timers.PingTimeout)
	defer cancel()
	_, err := c.server.ask(ctx, d, func() *sip.Request {
		req := c.server.inDialog(d, sip.INFO, nextCSeq)
		req.AppendHeader(sip.NewHeader("Content-Type", mediaControl))
		req.SetBody([]byte(fastUpdate))
		return req
	})
	if err != nil {
		c.server.deps.Log.Debug("telephone: request for a key frame", "call", c.id, "error", err)
	}
}
