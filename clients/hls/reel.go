package hls

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/bluenviron/gohlslib/v2"
	"github.com/bluenviron/gohlslib/v2/pkg/codecs"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

const (
	maxWaiting = 2048    // packets waiting to be packed
	maxSegment = 8 << 20 // octets
)

// The types of the NAL units that hold parameter sets.
const (
	h264TypeMask = 0x1f
	h264SPS      = 7
	h264PPS      = 8
	h265TypeMask = 0x3f
	h265VPS      = 32
	h265PPS      = 34
)

// packager packs one source for players. It watches the source like any viewer.
type packager struct {
	log          *slog.Logger
	codec        video.Codec
	packets      chan video.Packet
	soundPackets chan video.Sound
	watched      chan struct{} // closed when it is known whether the source can be watched
	err          error         // why it can't be watched
	ready        chan struct{} // closed when mux is ready
	done         chan struct{} // closed when the reel ends
	once         sync.Once
	lastRequest  atomic.Int64 // Unix ns

	// Only run's goroutine uses these, except mux once ready is closed.
	mux         *gohlslib.Muxer
	track       *gohlslib.Track
	lastRTPTime uint32
	pts         int64 // ticks since the beginning
	sound       sound
}

func newPackager(log *slog.Logger) *packager {
	return &packager{log: log, packets: make(chan video.Packet, maxWaiting), soundPackets: make(chan video.Sound, maxWaiting), watched: make(chan struct{}), ready: make(chan struct{}), done: make(chan struct{})}
}

func (l *packager) end() { l.once.Do(func() { close(l.done) }) }

// Outlet implements video.Sink.
func (l *packager) Outlet() video.Outlet { return l }

// Begin implements video.Sink.
func (l *packager) Begin(i video.Info) (int, bool) {
	l.codec, l.sound.expected = i.Codec, i.Powers&video.Sounds != 0
	return 0, i.Codec != video.VP8 // HLS has no VP8
}

// Show implements video.Sink.
func (l *packager) Show(int, video.Shown) {}

// End implements video.Sink.
func (l *packager) End(int, string) { l.end() }

// Deliver implements video.Outlet. It copies the packets. If too many wait, it drops them, and their pictures
// are lost.
func (l *packager) Deliver(p *video.Packet, to []video.Target) {
	for _, t := range to {
		k := video.Packet{Codec: p.Codec, Marker: p.Marker, Seq: t.Seq, Time: t.Time, Payload: append([]byte(nil), p.Payload...)}
		select {
		case l.packets <- k:
		default:
		}
	}
}

// Hear implements video.Listener. It copies as Deliver does.
func (l *packager) Hear(_ int, s *video.Sound) {
	select {
	case l.soundPackets <- video.Sound{Seq: s.Seq, Time: s.Time, Payload: append([]byte(nil), s.Payload...)}:
	default:
	}
}

// watch packs a source while somebody asks for it. It may block while a camera begins or ends.
func (l *packager) watch(sw *video.Switch, source fusion.ID) {
	view, err := sw.Watch(source, l)
	l.err = err
	close(l.watched)
	if err != nil {
		return
	}
	view.Listen(true)
	l.run(view)
	view.Close()
}

// run packs until the source ends or nobody asks for it any more.
func (l *packager) run(view *video.View) {
	defer l.end()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var joiner *frame.Joiner
	defer func() {
		if l.mux != nil {
			l.mux.Close()
		}
	}()
	for {
		select {
		case <-l.done:
			return
		case now := <-tick.C:
			if now.Sub(time.Unix(0, l.lastRequest.Load())) > idleAfter {
				return
			}
		case p := <-l.soundPackets:
			l.packSound(p)
		case p := <-l.packets:
			if joiner == nil {
				l.codec = p.Codec
				joiner = frame.NewJoiner(l.codec)
			}
			// The codec has changed: players ask again and get a new packager.
			if p.Codec != l.codec || l.codec == video.VP8 {
				return
			}
			pic, ok := joiner.Push(&p)
			if !ok {
				continue
			}
			if err := l.show(pic); err != nil {
				l.log.Warn("a source cannot be shown by HLS", "source", view.Info().Name, "error", err)
				return
			}
		}
	}
}

// show packs a picture, or holds it until it is known whether there is sound.
func (l *packager) show(pic frame.Picture) error {
	if l.mux != nil {
		return l.pack(pic)
	}
	for _, p := range l.sound.hold(pic) {
		if err := l.pack(p); err != nil {
			return err
		}
	}
	return nil
}

// pack adds a picture. It begins with the first key frame.
func (l *packager) pack(pic frame.Picture) error {
	var nalUnits [][]byte
	for u := range frame.Units(pic.Data) {
		if len(u) > 0 {
			nalUnits = append(nalUnits, u)
		}
	}
	if l.mux == nil {
		if !pic.Key {
			return nil
		}
		if err := l.startMuxer(nalUnits); err != nil || l.mux == nil {
			return err
		}
		l.lastRTPTime = pic.Time
		close(l.ready)
	}
	l.pts += int64(int32(pic.Time - l.lastRTPTime))
	l.lastRTPTime = pic.Time
	// An error means that the picture doesn't fit after a loss or a jump in time. The next key frame repairs
	// that.
	if l.codec == video.H265 {
		_ = l.mux.WriteH265(l.track, time.Now(), l.pts, nalUnits)
	} else {
		_ = l.mux.WriteH264(l.track, time.Now(), l.pts, nalUnits)
	}
	l.fillSilence()
	return nil
}

// startMuxer makes the muxer from a key frame, which contains the codec's parameters.
func (l *packager) startMuxer(nalUnits [][]byte) error {
	const vps, sps, pps = 0, 1, 2 // indexes of paramSets, in the order of their NAL types
	var paramSets [3][]byte
	for _, u := range nalUnits {
		switch h265Type := u[0] >> 1 & h265TypeMask; {
		case l.codec == video.H264 && (u[0]&h264TypeMask == h264SPS || u[0]&h264TypeMask == h264PPS):
			paramSets[u[0]&h264TypeMask-(h264SPS-sps)] = u
		case l.codec == video.H265 && h265Type >= h265VPS && h265Type <= h265PPS:
			paramSets[h265Type-h265VPS] = u
		}
	}
	l.track = &gohlslib.Track{ClockRate: video.ClockRate}
	switch {
	case paramSets[sps] == nil || paramSets[pps] == nil:
		return nil // the next key frame may have them
	case l.codec == video.H264:
		l.track.Codec = &codecs.H264{SPS: paramSets[sps], PPS: paramSets[pps]}
	default:
		l.track.Codec = &codecs.H265{VPS: paramSets[vps], SPS: paramSets[sps], PPS: paramSets[pps]}
	}
	m := &gohlslib.Muxer{Tracks: append([]*gohlslib.Track{l.track}, l.sound.newTracks()...), SegmentMaxSize: maxSegment, OnEncodeError: func(error) {}}
	if err := m.Start(); err != nil {
		return err
	}
	l.mux = m
	return nil
}
