package talk

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// A conference (会商) has no floor, and a hundred may be in it. Participants get a stream only while they
// speak, a turn, which is recorded, announced and sent like any burst. Silent participants cost nothing, and
// the recording shows who said what. At most maxSpeakers have a turn at once; a clearly louder speaker takes
// the turn of the quietest.

// House knows the rules of conferences. Its methods do not block; they are called with a conversation's lock held.
type House interface {
	// Enter says why somebody may not join a conference.
	Enter(group, unit fusion.Number, name string) error
	// Silent reports whether somebody is muted.
	Silent(group, unit fusion.Number, name string) bool
	// Chair gives the unit that leads the conference. It always gets a turn.
	Chair(group fusion.Number) fusion.Number
	// Hand is told that a participant asks to speak by a key, or no longer does.
	Hand(group, unit fusion.Number, name string, up bool)
}

const (
	maxSpeakers = 4 // turns at once
	// Streams that a browser can take; beyond maxSpeakers only the chair gets a turn.
	maxStreams       = 8
	minTurn          = 2 * time.Second        // before a louder speaker may take a turn
	louderBy         = 6                      // dB above the quietest speaker
	turnRetryEvery   = 100 * time.Millisecond // after a turn was refused
	mainSpeakerAfter = 1500 * time.Millisecond
	turnCheckEvery   = 500 * time.Millisecond
	lostAfter        = 2 * time.Second // without a packet: the far end is silent and sends nothing, or is gone
)

// speechDetection says when somebody counts as speaking: after 60 ms of speech, until 1.2 s of silence, so
// that a breath doesn't split a sentence.
var speechDetection = tone.VoiceConfig{Onset: 60 * time.Millisecond, Hang: 1200 * time.Millisecond}

// conference is the part of a room that only a conference has. The room's lock guards it.
type conference struct {
	timer    *time.Timer
	mainTurn fusion.ID // the turn of the speaker who is shown large
	lanes    [maxLanes]*liveBurst
}

// openConference makes the room of a conference. x.mu is held.
func (x *Exchange) openConference(t fusion.Talk) *room {
	r := x.newRoom([]fusion.Talk{t}, nil)
	r.duplex, r.follows, r.conference = true, false, &conference{}
	return r
}

// checkEntry asks the house whether somebody may join.
func (x *Exchange) checkEntry(s *seat) error {
	g, ok := x.deps.Groups(s.talk.Group)
	if x.deps.House == nil || !ok || !g.Duplex || s.opt.Site != 0 {
		return nil
	}
	return x.deps.House.Enter(s.talk.Group, s.leg.Unit(), s.opt.Name)
}

// Rules applies changed rules of a conference: people who may no longer be there leave, and those who may not
// speak are silent at once.
func (x *Exchange) Rules(group fusion.Number) {
	x.mu.Lock()
	r := x.rooms[fusion.GroupTalk(group)]
	x.mu.Unlock()
	if r == nil || r.conference == nil || x.deps.House == nil {
		return
	}
	out := make(map[*seat]error)
	r.mu.Lock()
	for _, s := range r.joined {
		if s.opt.Site != 0 {
			r.applyMuteToSite(s)
			continue
		}
		if err := x.deps.House.Enter(group, s.leg.Unit(), s.opt.Name); err != nil {
			out[s] = err
			continue
		}
		r.applyMute(s)
	}
	r.changed()
	r.mu.Unlock()
	for s, err := range out {
		s.end(fusion.ReasonOf(err))
	}
}

// applyMute mutes a seat or lets it speak again, and tells it so.
func (r *room) applyMute(s *seat) {
	m := s.detector.Load()
	if m == nil {
		return
	}
	silent := r.exchange.deps.House != nil && r.exchange.deps.House.Silent(s.talk.Group, s.leg.Unit(), s.opt.Name)
	if m.muted.Swap(silent) == silent {
		return
	}
	i := Indication{Talk: s.talk, Kind: Granted, Cause: "unmuted", Hearing: 1}
	if silent {
		i = Indication{Talk: s.talk, Kind: Revoked, Cause: "muted"}
		if n := len(s.requests); n > 0 {
			i.Request = s.requests[n-1].ID
		}
		r.endStream(s, "muted")
	}
	s.leg.Indicate(i)
}

// requestInConference handles a press in a conference. For most it asks to speak. A radio sends only after a
// grant, so a press there lets it speak at once.
func (r *room) requestInConference(s *seat, q Request) {
	m := s.detector.Load()
	if s.opt.Net == "" || m == nil || s.left {
		r.raiseHand(s, true)
		return
	}
	s.requests, s.talkerName = append(s.requests[:0], q), q.Name
	i := Indication{Talk: s.talk, Kind: Granted, Request: q.ID, Hearing: 1}
	if m.muted.Load() {
		r.raiseHand(s, true)
		i = Indication{Talk: s.talk, Kind: Denied, Request: q.ID, Cause: "muted"}
	}
	s.leg.Indicate(i)
}

func (r *room) raiseHand(s *seat, up bool) {
	if h := r.exchange.deps.House; h != nil && !s.left && s.opt.Site == 0 {
		h.Hand(s.talk.Group, s.leg.Unit(), s.opt.Name, up)
	}
}

// requestTurn gives a seat a turn, if one is free. Packets that came since began belong to it.
func (s *seat) requestTurn(level float64, source codec.ID, began time.Time) *liveBurst {
	r := s.lock()
	defer r.mu.Unlock()
	if m := s.detector.Load(); m != nil && m.muted.Load() {
		return nil // it was muted since the speech was detected
	}
	if s.left || r.conference == nil || r.exchange.quiet.Load() {
		return nil
	}
	sameNet := func(burst *liveBurst) bool { return burst.info.Net == s.opt.Net }
	if s.opt.Net != "" && slices.ContainsFunc(r.duplexStreams(), sameNet) {
		return nil // another gateway hears the same radio
	}
	if !r.makeRoomForTurn(s, level) {
		return nil
	}
	info := voice.Info{Burst: r.exchange.deps.NewID(), Talk: s.talk, Talker: s.leg.Unit(), Name: s.name(),
		Precedence: r.exchange.defaultPrecedence(s.talk), Exercise: s.exercise(), Net: s.opt.Net}
	return r.openTurn(s, info, source, began)
}

// openTurn opens a turn for a seat at this node, and lets everybody hear it.
func (r *room) openTurn(s *seat, info voice.Info, source codec.ID, began time.Time) *liveBurst {
	burst := r.openBurst(s, info, source, "", began)
	burst.duplex, burst.inConference = true, true
	r.assignLane(burst)
	for _, o := range r.joined {
		r.attachTurn(burst, o, false)
	}
	s.out.Store(burst)
	if !r.exchange.alone() {
		r.exchange.send("", nodeMessage{Begin: burst.startMessage()})
	}
	r.watchTurns()
	r.changed()
	return burst
}

// makeRoomForTurn reports whether one more may speak. If need be, the quietest speaker at this node loses the
// turn, unless it has only begun.
func (r *room) makeRoomForTurn(s *seat, level float64) bool {
	all := r.duplexStreams()
	if len(all) < maxSpeakers {
		return true
	}
	if r.isChair(s) && len(all) < maxStreams {
		return true
	}
	var quietest *seat
	least := level - louderBy
	for _, burst := range all {
		if !burst.local || time.Since(burst.start) < minTurn || r.isChair(burst.talker) {
			continue
		}
		if m := burst.talker.detector.Load(); m != nil && m.loudness() < least {
			quietest, least = burst.talker, m.loudness()
		}
	}
	if quietest != nil {
		r.endStream(quietest, "outspoken")
	}
	return quietest != nil
}

func (r *room) isChair(s *seat) bool {
	h, unit := r.exchange.deps.House, s.leg.Unit()
	return h != nil && unit != 0 && h.Chair(s.talk.Group) == unit
}

// endTurn ends a turn.
func (s *seat) endTurn(burst *liveBurst) {
	r := s.lock()
	defer r.mu.Unlock()
	if s.out.Load() == burst {
		r.endStream(s, "silent")
		r.changed()
	}
}

// watchTurns ends silent turns and finds the main speaker, as long as there are turns.
func (r *room) watchTurns() {
	if r.conference.timer != nil || r.closed {
		return
	}
	r.conference.timer = time.AfterFunc(turnCheckEvery, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.conference.timer = nil
		now := time.Now()
		for _, s := range r.joined {
			m := s.detector.Load()
			if m != nil && s.out.Load() != nil &&
				(now.Sub(time.Unix(0, m.lastPacket.Load())).Abs() > lostAfter || r.exchange.quiet.Load()) {
				r.endStream(s, "silent")
				r.changed()
			}
		}
		if r.chooseMainSpeaker() {
			r.changed()
		}
		if len(r.duplexStreams()) > 0 {
			r.watchTurns()
		}
	})
}

// chooseMainSpeaker chooses the speaker who is shown large: the latest to begin of those who have spoken for
// a while. So an interjection changes nothing, and all nodes choose the same.
func (r *room) chooseMainSpeaker() (news bool) {
	was := r.conference.mainTurn
	r.conference.mainTurn = fusion.ID{}
	var best *liveBurst
	for _, burst := range r.duplexStreams() {
		if time.Since(burst.start) >= mainSpeakerAfter && (best == nil ||
			cmp.Or(burst.start.Compare(best.start), slices.Compare(burst.info.Burst[:], best.info.Burst[:])) > 0) {
			best = burst
		}
	}
	if best != nil {
		r.conference.mainTurn = best.info.Burst
	}
	return r.conference.mainTurn != was
}

func (r *room) addMainSpeaker(st *State) {
	for _, burst := range r.duplexStreams() {
		if burst.info.Burst == r.conference.mainTurn {
			st.Talker, st.Name, st.Burst, st.Since = burst.info.Talker, burst.info.Name, burst.info.Burst, burst.start
			st.Exercise = burst.info.Exercise
		}
	}
}

// Sitting is a participant of a conference at this node.
type Sitting struct {
	Unit   fusion.Number
	Name   string
	Via    string
	Talked time.Duration // since joining
}

// Sitting lists the participants of a conference at this node.
func (x *Exchange) Sitting(group fusion.Number) (list []Sitting) {
	x.mu.Lock()
	r := x.rooms[fusion.GroupTalk(group)]
	x.mu.Unlock()
	if r == nil || r.conference == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.joined {
		if s.opt.Monitor || s.opt.Site != 0 {
			continue
		}
		one := Sitting{Unit: s.leg.Unit(), Name: s.opt.Name, Via: s.opt.Via}
		if m := s.detector.Load(); m != nil {
			one.Talked = time.Duration(m.talked.Load())
		}
		list = append(list, one)
	}
	return list
}

// preRollPackets is how many packets are kept from before somebody counted as speaking: 200 ms, which is all
// that a browser takes at once.
const preRollPackets = 10

// speechDetector detects speech, by the loudness that the device tells, else by decoding.
type speechDetector struct {
	seat       *seat
	muted      atomic.Bool
	lastPacket atomic.Int64  // when a packet came, in Unix ns
	level      atomic.Uint64 // smoothed, as a float64 in dBm0
	talked     atomic.Int64  // ns

	mu      sync.Mutex // taken before the room's lock
	voice   *tone.Voice
	codec   codec.ID
	decoder codec.Decoder
	pcm     []int16
	askedAt time.Time
	preRoll [preRollPackets]voice.Packet // a ring; the payloads are its own
	count   int                          // packets in the ring
	next    int
}

func newSpeechDetector(s *seat) *speechDetector {
	m := &speechDetector{seat: s, voice: tone.NewVoice(speechDetection)}
	m.level.Store(math.Float64bits(-96))
	if h := s.exchange.deps.House; h != nil {
		m.muted.Store(h.Silent(s.talk.Group, s.leg.Unit(), s.opt.Name))
	}
	return m
}

func (m *speechDetector) loudness() float64 { return math.Float64frombits(m.level.Load()) }

// push handles a packet of the leg's speech. It allocates only when a turn begins.
func (m *speechDetector) push(p *voice.Packet) {
	m.mu.Lock()
	defer m.mu.Unlock()
	last := m.lastPacket.Swap(p.Arrived.UnixNano())
	if m.muted.Load() || m.seat.onHold.Load() {
		m.count = 0
		return
	}
	speaks := m.detect(p)
	burst := m.seat.out.Load()
	switch {
	case burst != nil && speaks:
		burst.push(p)
		m.talked.Add(min(max(p.Arrived.UnixNano()-last, 0), int64(turnCheckEvery)))
		return
	case burst != nil:
		m.seat.endTurn(burst)
	case speaks && p.Arrived.Sub(m.askedAt).Abs() >= turnRetryEvery:
		m.askedAt = p.Arrived
		m.beginTurn(p)
		return
	}
	m.addPreRoll(p)
}

// beginTurn asks for a turn, and sends the kept packets before the current one.
func (m *speechDetector) beginTurn(p *voice.Packet) {
	began := p.Arrived
	if m.count > 0 {
		began = m.preRoll[(m.next-m.count+preRollPackets)%preRollPackets].Arrived
	}
	burst := m.seat.requestTurn(m.loudness(), p.Codec, began)
	if burst == nil {
		m.addPreRoll(p)
		return
	}
	for ; m.count > 0; m.count-- {
		if k := &m.preRoll[(m.next-m.count+preRollPackets)%preRollPackets]; k.Codec == p.Codec {
			burst.push(k)
		}
	}
	burst.push(p)
}

func (m *speechDetector) addPreRoll(p *voice.Packet) {
	k := &m.preRoll[m.next]
	payload := append(k.Payload[:0], p.Payload...)
	*k = *p
	k.Payload = payload
	m.next, m.count = (m.next+1)%preRollPackets, min(m.count+1, preRollPackets)
}

// detect reports whether somebody speaks, by this packet and those before it.
func (m *speechDetector) detect(p *voice.Packet) bool {
	const dBm0 = 6.15 // the loudest level of RFC 6464: a full-scale sine is +3.14 dBm0, and 3.01 dB below it
	if p.Level != 0 {
		return m.addLevel(dBm0 - float64(p.Level))
	}
	if m.codec != p.Codec || m.decoder == nil {
		var err error
		if m.decoder, err = codec.NewDecoder(p.Codec); err != nil {
			return m.addLevel(0) // a radio's vocoder, which can't be decoded here: radios send only speech
		}
		m.codec = p.Codec
	}
	pcm, err := m.decoder.Decode(m.pcm[:0], p.Payload)
	if err != nil {
		return m.voice.Active()
	}
	m.pcm = pcm
	speaks := m.voice.Active()
	for ; len(pcm) >= codec.FrameSamples; pcm = pcm[codec.FrameSamples:] {
		speaks = m.addLevel(tone.Level(pcm[:codec.FrameSamples]))
	}
	return speaks
}

// addLevel adds the level of 20 ms.
func (m *speechDetector) addLevel(level float64) bool {
	m.level.Store(math.Float64bits(m.loudness() + (level-m.loudness())/8))
	return m.voice.Hear(level)
}
