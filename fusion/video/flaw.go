package video

import "time"

// Flaw says why a source's pictures can't be shown, or not well. One rule finds it for all sources: see DESIGN.md.
type Flaw uint8

// The flaws, the mildest first. Other nodes and sites get these numbers.
const (
	NoFlaw     Flaw = iota
	BFrames         // the pictures come out of order, which WebRTC doesn't allow
	NoIDR           // it has only recovery points, at which recordings and players begin, but no browser
	NoStart         // pictures come, but none that decoding can begin with
	OtherCodec      // it announces H.264 and sends H.265, or the reverse
	Unreadable      // something comes, but no pictures
	NothingComes
)

// String returns the name of the fault, as gateways and clients know it.
func (f Flaw) String() string {
	switch f {
	case NoFlaw:
		return ""
	case BFrames:
		return "b_frames"
	case NoIDR:
		return "no_idr"
	case NothingComes:
		return "no_stream"
	}
	return "no_pictures"
}

// Fatal reports whether nothing at all can be shown or recorded.
func (f Flaw) Fatal() bool { return f > NoIDR }

const (
	// PictureTimeout is how long a source that should send may go without a picture.
	PictureTimeout = 8 * time.Second
	// KeyFrameTimeout is how long it may owe a key frame.
	KeyFrameTimeout = 20 * time.Second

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

func (h *health) arrive(announced Codec, head []byte, now time.Time) {
	h.arrivedAt = now
	if hasOtherCodec(announced, head) {
		h.foreign++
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
	switch {
	case noPictures && now.Sub(h.arrivedAt) > PictureTimeout/2:
		return NothingComes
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
	if _, timed := s.origin.(Timed); timed {
		h.needKeyFrame(now) // it can't be asked, so a viewer who comes now depends on its next one
	} else if s.shouldProbe(now) {
		s.requestKeyFrame(0, now) // find out whether a new viewer could begin
	}
	s.setFlaw(h.verdict(now), now)
}

// shouldProbe reports whether to ask a device for a key frame. Browsers and field terminals always answer, and may be
// on slow links.
func (s *Source) shouldProbe(now time.Time) bool {
	kind := s.info.Kind
	isDevice := s.alwaysOn || kind == Fixed || kind == Mobile || kind == Body || kind == Drone
	return isDevice && now.Sub(s.health.idrAt) > KeyFrameTimeout && now.Sub(s.health.dueSince) > PictureTimeout &&
		now.Sub(s.layers[0].keyRequestedAt) > PictureTimeout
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
