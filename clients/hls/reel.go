package hls

import (
	"log/slog"
	"slices"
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
	minSegment = time.Second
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

// packager packs one source into HLS segments for players. It watches the source like any viewer.
type packager struct {
	log           *slog.Logger
	codec         video.Codec
	packets       chan video.Packet
	soundPackets  chan video.Sound
	watchDecided  chan struct{} // closed when it is known whether the source can be watched
	watchErr      error         // why it can't be watched
	ready         chan struct{} // closed when mux is ready
	done          chan struct{} // closed when the packager ends
	segmented     chan struct{} // closed when a second key frame has ended the first segment
	endOnce       sync.Once
	segmentedOnce sync.Once
	lastRequest   atomic.Int64 // Unix ns

	// Only run's goroutine uses these, except mux once ready is closed.
	mux         *gohlslib.Muxer
	track       *gohlslib.Track
	lastRTPTime uint32
	pts         int64 // ticks since the beginning
	sound       sound
}

func newPackager(log *slog.Logger) *packager {
	return &packager{
		log: log, packets: make(chan video.Packet, maxWaiting), soundPackets: make(chan video.Sound, maxWaiting),
		watchDecided: make(chan struct{}), ready: make(chan struct{}), done: make(chan struct{}),
		segmented: make(chan struct{}),
	}
}

func (pk *packager) end() { pk.endOnce.Do(func() { close(pk.done) }) }

// Outlet implements video.Sink.
func (pk *packager) Outlet() video.Outlet { return pk }

// Begin implements video.Sink. It returns the only slot, 0, and whether the source can be played.
func (pk *packager) Begin(i video.Info) (int, bool) {
	pk.codec = i.Codec
	pk.sound.expected = i.Powers&video.Sounds != 0 // the source has a microphone
	return 0, i.Codec != video.VP8                 // HLS has no VP8
}

// Show implements video.Sink.
func (pk *packager) Show(int, video.Shown) {}

// End implements video.Sink.
func (pk *packager) End(int, string) { pk.end() }

// Deliver implements video.Outlet. It copies the packets. If too many wait, it drops them, and their pictures
// are lost.
func (pk *packager) Deliver(p *video.Packet, to []video.Target) {
	for _, t := range to {
		k := video.Packet{Codec: p.Codec, Marker: p.Marker, Seq: t.Seq, Time: t.Time, Payload: append([]byte(nil), p.Payload...)}
		select {
		case pk.packets <- k:
		default:
		}
	}
}

// Hear implements video.Listener. It copies as Deliver does.
func (pk *packager) Hear(_ int, s *video.Sound) {
	select {
	case pk.soundPackets <- video.Sound{Seq: s.Seq, Time: s.Time, Payload: append([]byte(nil), s.Payload...)}:
	default:
	}
}

// watch packs a source while somebody asks for it. It may block while a camera begins or ends.
func (pk *packager) watch(sw *video.Switch, source fusion.ID) {
	view, err := sw.Watch(source, pk)
	pk.watchErr = err
	close(pk.watchDecided)
	if err != nil {
		return
	}
	view.Listen(true)
	pk.run(view)
	view.Close()
}

// run packs until the source ends or nobody asks for it any more.
func (pk *packager) run(view *video.View) {
	defer pk.end()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var joiner *frame.Joiner
	defer func() {
		if pk.mux != nil {
			pk.mux.Close()
		}
	}()
	for {
		select {
		case <-pk.done:
			return
		case now := <-tick.C:
			if now.Sub(time.Unix(0, pk.lastRequest.Load())) > idleAfter {
				return
			}
		case p := <-pk.soundPackets:
			pk.packSound(p)
		case p := <-pk.packets:
			if joiner == nil {
				pk.codec = p.Codec
				joiner = frame.NewJoiner(pk.codec)
			}
			// Stop if the codec is VP8, or has changed. After a change, players ask again and get a new packager.
			if p.Codec != pk.codec || pk.codec == video.VP8 {
				return
			}
			pic, ok := joiner.Push(&p)
			if !ok {
				continue
			}
			if err := pk.packOrHold(pic); err != nil {
				pk.log.Warn("a source cannot be shown by HLS", "source", view.Info().Name, "error", err)
				return
			}
		}
	}
}

// packOrHold packs a picture, or holds it until it is known whether there is sound.
func (pk *packager) packOrHold(pic frame.Picture) error {
	if pk.mux != nil {
		return pk.pack(pic)
	}
	for _, p := range pk.sound.hold(pic) {
		if err := pk.pack(p); err != nil {
			return err
		}
	}
	return nil
}

// pack adds a picture. It begins with the first key frame.
func (pk *packager) pack(pic frame.Picture) error {
	var nalUnits [][]byte
	for u := range frame.Units(pic.Data) {
		if len(u) > 0 {
			nalUnits = append(nalUnits, u)
		}
	}
	if pk.mux == nil {
		if !pic.Key {
			return nil
		}
		if err := pk.startMuxer(nalUnits); err != nil || pk.mux == nil { // nil: no parameter sets yet
			return err
		}
		pk.lastRTPTime = pic.Time
		close(pk.ready)
	}
	pk.pts += int64(int32(pic.Time - pk.lastRTPTime)) // int32 handles the wrap-around of RTP time
	pk.lastRTPTime = pic.Time
	if pic.Key {
		nalUnits = markStart(pk.codec, nalUnits)
		if pk.pts >= video.ClockRate*int64(minSegment/time.Second) {
			pk.segmentedOnce.Do(func() { close(pk.segmented) })
		}
	}
	// An error means that the picture doesn't fit after a loss or a jump in time. The next key frame repairs
	// that.
	if pk.codec == video.H265 {
		_ = pk.mux.WriteH265(pk.track, time.Now(), pk.pts, nalUnits)
	} else {
		_ = pk.mux.WriteH264(pk.track, time.Now(), pk.pts, nalUnits)
	}
	pk.fillSilence()
	return nil
}

// markStart makes the library begin a segment with a picture where decoding can begin. It takes only key frames
// for that, and H.264's recovery points that are right at once.
func markStart(c video.Codec, units [][]byte) [][]byte {
	const h265IDR, h265CRA, h264IDR = 19, 21, 5
	mark := c.RecoveryUnit() // the picture's own message follows, and decoders take the later one
	if c == video.H265 {
		mark = []byte{h265IDR<<1 | 1, 0xf9, 0x80} // of layer 63, which decoders must ignore (ITU-T H.265 §7.4.2.2)
	}
	for i, unit := range units {
		kind := unit[0] >> 1 & h265TypeMask
		if c == video.H264 && unit[0]&h264TypeMask == h264IDR || c == video.H265 && kind >= h265IDR && kind <= h265CRA {
			break
		}
		if c == video.H264 && c.Recovery(unit) == video.Gradual || c == video.H265 && kind < h265VPS {
			return slices.Insert(units, i, mark)
		}
	}
	return units
}

// startMuxer makes the muxer from a key frame, which contains the codec's parameters.
func (pk *packager) startMuxer(nalUnits [][]byte) error {
	const vps, sps, pps = 0, 1, 2 // indexes of paramSets, in the order of their NAL types
	var paramSets [3][]byte
	for _, u := range nalUnits {
		h264Type := u[0] & h264TypeMask
		h265Type := (u[0] >> 1) & h265TypeMask
		switch {
		case pk.codec == video.H264 && h264Type == h264SPS:
			paramSets[sps] = u
		case pk.codec == video.H264 && h264Type == h264PPS:
			paramSets[pps] = u
		case pk.codec == video.H265 && h265Type >= h265VPS && h265Type <= h265PPS:
			paramSets[h265Type-h265VPS] = u
		}
	}
	pk.track = &gohlslib.Track{ClockRate: video.ClockRate}
	switch {
	case paramSets[sps] == nil || paramSets[pps] == nil:
		return nil // the next key frame may have them
	case pk.codec == video.H264:
		pk.track.Codec = &codecs.H264{SPS: paramSets[sps], PPS: paramSets[pps]}
	default:
		pk.track.Codec = &codecs.H265{VPS: paramSets[vps], SPS: paramSets[sps], PPS: paramSets[pps]}
	}
	m := &gohlslib.Muxer{
		Tracks: append([]*gohlslib.Track{pk.track}, pk.sound.newTracks()...), SegmentMaxSize: maxSegment,
		SegmentMinDuration: minSegment, OnEncodeError: func(error) {},
	}
	if err := m.Start(); err != nil {
		return err
	}
	pk.mux = m
	return nil
}
