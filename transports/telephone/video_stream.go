package telephone

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	videoBeat      = 500 * time.Millisecond // how often a stream checks what is due
	pictureTimeout = 3 * time.Second        // without packets for this long, the far end's picture no longer counts
	minKeyEvery    = 500 * time.Millisecond // shortest time between two requests for a key frame
	infoAfter      = time.Second            // if RTCP brings no key frame for this long, an INFO asks too
)

// videoStream joins a call's video to the video switch. One goroutine follows the switchboard's plan, so that neither
// the switchboard's lock nor the call's is held when the switch is called.
type videoStream struct {
	call   *call
	media  *media
	intake pictureIntake
	wake   chan struct{}
	done   chan struct{}

	keyWanted    atomic.Bool // we need a key frame
	peerWantsKey atomic.Bool
	infoPending  atomic.Bool // our INFO has no answer yet

	mu       sync.Mutex
	reported switchboard.Video

	// Only for the goroutine.
	source     *video.Source
	described  video.Info
	talks      []fusion.Talk // see video.Info
	showing    *showing      // nil while nothing is sent
	keyAskedAt time.Time
	keyAwaited time.Time // since when our requests have brought no key frame
	keysBefore uint64    // how many had come by then
	firs       uint8     // the sequence number of our last FIR
	infoSentAt time.Time
	reportedAt time.Time // our last RTCP report
}

// newVideoStream opens a stream's ports, or returns nil if that would leave too few for other calls.
func newVideoStream(c *call) *videoStream {
	server := c.server
	var m *media
	if server.videoCalls.Add(1) <= maxVideoCalls && server.ports.halfFree() {
		m, _ = newMedia(server.ports, &server.counters, server.now, sipstack.Random) // nil if no port is free
	}
	if m == nil {
		server.videoCalls.Add(-1)
		return nil
	}
	_, _ = m.rtp.SetReadBuffer(videoBuffer), m.rtp.SetWriteBuffer(videoBuffer) // the system may allow less
	s := &videoStream{call: c, media: m, wake: make(chan struct{}, 1), done: make(chan struct{}),
		reported: switchboard.Video{State: switchboard.VideoWaiting}}
	s.intake.init()
	m.startVideo(s)
	server.background.Go(s.run)
	return s
}

func (s *videoStream) close() {
	s.media.close()
	s.call.server.videoCalls.Add(-1)
	close(s.done)
}

func (s *videoStream) report() switchboard.Video {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reported
}

func (s *videoStream) run() {
	beat := time.NewTicker(videoBeat)
	defer beat.Stop()
	for {
		select {
		case <-s.done:
			s.stopShowing()
			s.removeSource()
			return
		case <-s.wake:
		case <-beat.C:
		}
		s.follow(s.call.server.now())
	}
}

// follow makes the switch do what the plan says, and tells the switchboard of any change.
func (s *videoStream) follow(now time.Time) {
	plan, agreed := s.call.video.current()
	sess := s.media.session()
	plan.Live = plan.Live && agreed
	report := switchboard.Video{State: switchboard.VideoWaiting, Shown: plan.Show}
	if s.offerSource(plan, now) {
		report.State = switchboard.VideoOn
	}
	if s.described.Online {
		report.Source = s.described.ID
	}
	report.Sending, report.Exceeds = s.show(plan, sess, now)
	if agreed {
		s.requestKeyFrame(sess.video.format, now)
		s.media.loosen(now)
		if now.Sub(s.reportedAt) > reportEvery {
			s.reportedAt = now
			s.media.report(now)
		}
	}
	s.mu.Lock()
	changed := s.reported != report
	s.reported = report
	s.mu.Unlock()
	if changed && s.call.server.deps.VideoChanged != nil {
		s.call.server.deps.VideoChanged(s.call)
	}
}

// offerSource keeps the far end's picture in the switch while the call is live, and reports whether pictures come.
// The source is online from its first key frame.
func (s *videoStream) offerSource(plan switchboard.VideoPlan, now time.Time) (flows bool) {
	if !plan.Live {
		s.removeSource()
		return false
	}
	keys, lastPacket := s.intake.progress()
	info := video.Info{ID: s.call.id, Name: plan.Name, Kind: video.Call, Codec: video.H264, Unit: s.call.account.Unit,
		Online: keys > 0}
	if plan.Group != 0 {
		info.Groups = []fusion.Number{plan.Group}
		s.noteTalk(fusion.GroupTalk(plan.Group))
	}
	s.noteTalk(fusion.CallTalk(plan.Call))
	info.Talks = s.talks
	switch was := s.described; {
	case s.source == nil:
		source, err := s.call.server.deps.Video.Add(info, s)
		if err != nil {
			return false // the switch is full; the next beat tries again
		}
		s.source = source
		s.intake.feed(source)
	case was.Online != info.Online || was.Name != info.Name || !slices.Equal(was.Groups, info.Groups),
		len(was.Talks) != len(info.Talks):
		s.source.Change(info)
	}
	s.described = info
	return info.Online && now.Sub(lastPacket) < pictureTimeout && !s.intake.isGarbled()
}

func (s *videoStream) noteTalk(t fusion.Talk) {
	if !t.IsZero() && !slices.Contains(s.talks, t) {
		s.talks = append(slices.Clip(s.talks), t) // the switch still reads the old list
	}
}

func (s *videoStream) removeSource() {
	if s.source != nil {
		s.intake.feed(nil)
		s.source.RemoveFor("call_over")
		s.source, s.described = nil, video.Info{}
	}
}

// show sends the plan's source, and says how or why not. A source that has failed is tried again.
func (s *videoStream) show(plan switchboard.VideoPlan, sess session, now time.Time) (sending string, exceeds bool) {
	switch {
	case !plan.Live || plan.Show.IsZero():
		s.stopShowing()
		return "", false
	case plan.Held || !sess.send:
		s.stopShowing()
		return "held", false
	}
	if x := s.showing; x != nil && (x.source != plan.Show || x.bps != sess.video.bps || x.isDueAgain(now)) {
		s.stopShowing()
	}
	if s.showing == nil {
		var err error
		if s.showing, err = newShowing(s, plan.Show, sess.video.bps, now); err != nil {
			return fusion.ReasonOf(err), false
		}
	}
	if s.peerWantsKey.Swap(false) {
		s.showing.requestKeyFrame(now)
	}
	sending, sps := s.showing.status()
	f := sess.video.format
	dropsFragments := !f.fragments && s.showing.struggles(now) // most decode them without saying so
	return sending, !f.decodes(sps[:]) || dropsFragments
}

func (s *videoStream) stopShowing() {
	if s.showing != nil {
		s.showing.view.Close()
		s.showing = nil
	}
}

// requestKeyFrame asks the far end for a key frame if one is wanted: by RTCP if it has announced that, and by INFO if
// it hasn't or ignores that.
func (s *videoStream) requestKeyFrame(f h264Format, now time.Time) {
	keys, _ := s.intake.progress()
	if keys != s.keysBefore {
		s.keysBefore, s.keyAwaited = keys, time.Time{}
	}
	if s.source == nil || now.Sub(s.keyAskedAt) < minKeyEvery || !s.keyWanted.Swap(false) {
		return
	}
	s.keyAskedAt = now
	if s.keyAwaited.IsZero() {
		s.keyAwaited = now
	}
	s.firs++
	byRTCP := s.media.requestKeyFrame(f, s.firs, now)
	needsInfo := !byRTCP || now.Sub(s.keyAwaited) >= infoAfter
	if needsInfo && now.Sub(s.infoSentAt) >= infoAfter && s.infoPending.CompareAndSwap(false, true) {
		s.infoSentAt = now
		s.call.server.background.Go(func() {
			defer s.infoPending.Store(false)
			s.call.sendFastUpdate()
		})
	}
}

// picture implements pictureReceiver.
func (s *videoStream) picture(p rtpPacket, now time.Time) {
	firstKey, broken := s.intake.take(p, now)
	if broken {
		s.KeyFrame(0)
	} else if firstKey {
		jobs.Poke(s.wake)
	}
}

// keyFrameRequested implements pictureReceiver.
func (s *videoStream) keyFrameRequested() {
	if !s.peerWantsKey.Swap(true) {
		jobs.Poke(s.wake)
	}
}

// KeyFrame implements video.Origin.
func (s *videoStream) KeyFrame(uint8) {
	if !s.keyWanted.Swap(true) {
		jobs.Poke(s.wake)
	}
}

// The far end sends whether or not anybody watches, so the rest of video.Brought has nothing to do.

func (s *videoStream) Brought()           {}
func (s *videoStream) Start()             {}
func (s *videoStream) Stop()              {}
func (s *videoStream) Rate(uint8, uint64) {}
