package video

import (
	"slices"
	"time"
)

// Flaw says why a source's pictures can't be shown, or not well. One rule finds it for all sources: see DESIGN.md.
type Flaw uint8

// The flaws, the mildest first. Other nodes and sites get these numbers.
const (
	NoFlaw     Flaw = iota
	BFrames         // the pictures come out of order, which WebRTC doesn't allow
	NoIDR           // it has only recovery points, at which recordings and players begin, but no browser
	NoStart         // pictures come, but none that decoding can begin with
	OtherCodec      // it announces H.264 and sends H.265, or the reverse
	BadCodec        // it sends a codec that no viewer could show, such as MPEG-2
	Unreadable      // something comes, but no pictures
	OnlySound       // sound comes, and no picture ever did
	Stopped         // the pictures have stopped, and the sound goes on
	NothingComes
)

var flawNames = [...]string{BFrames: "b_frames", NoIDR: "no_idr", NoStart: "no_key_frame", OtherCodec: "other_codec",
	BadCodec: "bad_codec", Unreadable: "no_pictures", OnlySound: "only_sound", Stopped: "pictures_stopped",
	NothingComes: "no_stream"}

// String returns the name of the fault, as gateways and clients know it.
func (f Flaw) String() string {
	if int(f) >= len(flawNames) { // from a newer site
		f = Unreadable
	}
	return flawNames[f]
}

// FlawNamed returns the flaw with a fault's name, or NoFlaw if the fault is of another kind.
func FlawNamed(fault string) Flaw { return Flaw(max(0, slices.Index(flawNames[:], fault))) }

// Fatal reports whether nothing at all can be shown or recorded.
func (f Flaw) Fatal() bool { return f > NoIDR }

const (
	// PictureTimeout is how long a source that should send may go without a picture.
	PictureTimeout = 8 * time.Second
	// KeyFrameTimeout is how long it may owe a key frame.
	KeyFrameTimeout = 20 * time.Second
	// A device is asked for a key frame early enough to answer within KeyFrameTimeout, even if a request is lost.
	probeAfter, probeEvery = 15 * time.Second, 2 * time.Second

	// A layer has B-frames if its time goes back flawSigns times within flawWindow pictures. One sign may be a
	// clock that is set.
	flawWindow, flawSigns = 50, 5
)

// health is what a source has sent lately. Source.mu guards it.
type health struct {
	flaw      Flaw
	flawSince time.Time

	dueSince  time.Time // since when pictures should come; zero: none should
	arrivedAt time.Time // when anything last came
	soundAt   time.Time
	pieceAt   time.Time // when something last came that should be part of a picture
	pictureAt time.Time
	startAt   time.Time // when the last key frame or recovery point came
	idrAt     time.Time // when the last real key frame came
	startOwed time.Time // since when another has been needed; zero: none is
	idrOwed   time.Time // the same for a real key frame
	foreign   int       // pieces in the other codec since startAt
	order     [MaxLayers]pictureOrder
}

// Flaw returns what is wrong with the source, and since when. A source that nobody watches, and that therefore
// doesn't send, keeps its last flaw.
func (s *Source) Flaw() (Flaw, time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.health.flaw, s.health.flawSince
}

// Works reports whether the source sends pictures that can be shown.
func (s *Source) Works() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.health.proven() && !s.health.flaw.Fatal()
}

// Arrived tells the source that its sender has sent something, whether or not it will be a picture. head is the
// beginning of an RTP payload or a NAL unit that should be in the announced codec, or nil.
func (s *Source) Arrived(announced Codec, head []byte) {
	now := s.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.health.arrive(announced, head, now)
}

// SoundArrived tells the source that its sender has sent sound, whether or not that can be decoded.
func (s *Source) SoundArrived() {
	now := s.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.health.arrivedAt, s.health.soundAt = now, now
}

func (h *health) arrive(announced Codec, head []byte, now time.Time) {
	h.arrivedAt = now
	if head != nil {
		h.pieceAt = now
	}
	if hasOtherCodec(announced, head) {
		h.foreign++
	} else if len(head) > 0 && head[0]&forbiddenBit != 0 { // noise looks like the other codec now and then
		h.foreign = 0
	}
}

// take notes a packet.
func (h *health) take(p *Packet, flags payloadFlags, now time.Time) {
	h.arrive(p.Codec, p.Payload, now)
	h.order[p.Layer].take(p)
	if flags&coded != 0 {
		h.pictureAt = now
	}
	if flags&(intra|recovers) != 0 {
		h.startAt, h.startOwed, h.foreign = now, time.Time{}, 0
	}
	if flags&intra != 0 {
		h.idrAt, h.idrOwed = now, time.Time{}
	}
}

// needKeyFrame notes that a key frame should come.
func (h *health) needKeyFrame(now time.Time) {
	if h.startOwed.IsZero() {
		h.startOwed = now
	}
	if h.idrOwed.IsZero() {
		h.idrOwed = now
	}
}

// proven reports whether decoding could begin since pictures became due.
func (h *health) proven() bool { return !h.dueSince.IsZero() && !h.startAt.Before(h.dueSince) }

// verdict applies the rule to a source whose pictures are due.
func (h *health) verdict(now time.Time) Flaw {
	overdue := func(owed time.Time) bool { return !owed.IsZero() && now.Sub(owed) > KeyFrameTimeout }
	noPictures := now.Sub(h.pictureAt) > PictureTimeout && now.Sub(h.dueSince) > PictureTimeout
	lately := func(at time.Time) bool { return now.Sub(at) <= PictureTimeout/2 }
	onlySound := noPictures && lately(h.soundAt) && !lately(h.pieceAt)
	switch {
	case noPictures && !lately(h.arrivedAt):
		return NothingComes
	case onlySound && h.pictureAt.Before(h.dueSince):
		return OnlySound
	case onlySound:
		return Stopped
	case (noPictures || overdue(h.startOwed)) && h.foreign >= flawSigns:
		return OtherCodec
	case noPictures:
		return Unreadable
	case overdue(h.startOwed):
		return NoStart
	case !h.proven():
		return h.flaw
	case overdue(h.idrOwed):
		return NoIDR
	}
	for i := range h.order {
		if h.order[i].reordered {
			return BFrames
		}
	}
	return NoFlaw
}

// isJudged reports whether this switch judges the source. A Borrowed one is judged where it comes in, and a
// recording may be paused.
func (s *Source) isJudged() bool {
	_, borrowed := s.origin.(Borrowed)
	return !borrowed && s.info.Powers&Plays == 0
}

// shouldSend reports whether the source's pictures are due.
func (s *Source) shouldSend() bool {
	wanted := s.alwaysOn
	for i := range s.layers {
		wanted = wanted || (s.running && s.layers[i].requestedRate > 0)
	}
	return wanted && s.info.Online && s.isJudged()
}

// judge brings the source's flaw up to date.
func (s *Source) judge(now time.Time) {
	h := &s.health
	if !s.shouldSend() {
		h.dueSince = time.Time{}
		return
	}
	if h.dueSince.IsZero() {
		h.dueSince, h.startOwed, h.idrOwed = now, now, now
	}
	_, timed := s.origin.(Timed)
	kind := s.info.Kind // browsers and field terminals always answer a request, and may be on slow links
	isDevice := s.alwaysOn || kind == Fixed || kind == Mobile || kind == Body || kind == Drone
	if timed || isDevice {
		h.needKeyFrame(now) // a viewer who comes now may depend on its next one
	}
	if isDevice && !timed && s.shouldProbe(now) {
		s.requestKeyFrame(0, now) // find out whether a new viewer could begin
	}
	s.setFlaw(h.verdict(now), now)
}

// shouldProbe reports whether to ask a device for a key frame.
func (s *Source) shouldProbe(now time.Time) bool {
	h, every := &s.health, probeEvery
	if h.flaw >= NoIDR {
		every = PictureTimeout
	}
	return now.Sub(h.idrAt) > probeAfter && now.Sub(h.dueSince) > PictureTimeout &&
		now.Sub(s.layers[0].keyRequestedAt) > every
}

func (s *Source) setFlaw(f Flaw, now time.Time) {
	if h := &s.health; f != h.flaw {
		h.flaw, h.flawSince = f, now
		s.pendingCalls = append(s.pendingCalls, s.videoSwitch.changed)
	}
}

// pictureOrder finds B-frames in the packets of one layer.
type pictureOrder struct {
	seq                 uint16
	time                uint32
	pictures, backwards int
	reordered           bool
}

func (o *pictureOrder) take(p *Packet) {
	step, inOrder := int32(p.Time-o.time), p.Seq == o.seq+1
	o.seq, o.time = p.Seq, p.Time
	if step != 0 {
		o.pictures++
	}
	if inOrder && step < 0 {
		o.backwards++
	}
	if o.pictures >= flawWindow {
		o.reordered, o.pictures, o.backwards = o.backwards >= flawSigns, 0, 0
	}
}

// hasOtherCodec recognises the usual headers of one codec in a stream of the other, where no camera uses them.
func hasOtherCodec(announced Codec, head []byte) bool {
	if len(head) < 2 {
		return false
	}
	first, likeH265 := head[0], head[1] == 1 // the second octet of H.265's base layer
	switch announced {
	case H264:
		return likeH265 && (first == 0x02 || first == 0x62) // H.265's slice and fragment
	case H265:
		return !likeH265 && (first&0x1f == 1 || first&0x5f == 0x5c) // H.264's slice and fragment
	}
	return false
}
