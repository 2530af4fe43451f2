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
	// Enter returns an error if somebody may not join the conference.
	Enter(group, unit fusion.Number, name string) error
	// Silent reports whether somebody is muted.
	Silent(group, unit fusion.Number, name string) bool
	// Chair gives the unit that leads the conference. It always gets a turn.
	Chair(group fusion.Number) fusion.Number
	// Hand raises or lowers a participant's hand, the request to speak, after a key press.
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
	packetTimeout    = 2 * time.Second // a turn ends after so long without a packet: the far end is silent or gone
)

// speechDetection says when somebody counts as speaking: after 60 ms of speech, until 1.2 s of silence, so
// that a breath doesn't split a sentence.
var speechDetection = tone.VoiceConfig{Onset: 60 * time.Millisecond, Hang: 1200 * time.Millisecond}

// conference is the part of a room that only a conference has. The room's lock guards it.
type conference struct {
	timer    *time.Timer
	mainTurn fusion.ID            // the turn of the speaker who is shown large
	lanes    [maxLanes]*liveBurst // the turns that go live to other sites
}

// openConference makes the room of a conference. x.mu is held.
func (x *Exchange) openConference(t fusion.Talk) *room {
	r := x.newRoom([]fusion.Talk{t}, nil)
	r.duplex = true
	r.follows = false // without a floor there is no arbiter to follow
	r.conference = &conference{}
	return r
}

// checkEntry returns an error if the seat's group is a conference that its participant may not join.
func (x *Exchange) checkEntry(s *seat) error {
	g, ok := x.deps.Groups(s.talk.Group)
	if x.deps.House == nil || !ok || !g.Duplex || s.representsSite() {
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
	expelled := make(map[*seat]error)
	r.mu.Lock()
	for _, s := range r.joined {
		if s.representsSite() {
			r.applyMuteToSite(s)
			continue
		}
		if err := x.deps.House.Enter(group, s.leg.Unit(), s.opt.Name); err != nil {
			expelled[s] = err
			continue
		}
		r.applyMute(s)
	}
	r.publishSoon()
	r.mu.Unlock()
	for s, err := range expelled {
		s.end(fusion.ReasonOf(err))
	}
}

// applyMute mutes a seat or lets it speak again, and tells it so.
func (r *room) applyMute(s *seat) {
	detector := s.detector.Load()
	if detector == nil {
		return
	}
	silent := r.exchange.deps.House != nil && r.exchange.deps.House.Silent(s.talk.Group, s.leg.Unit(), s.opt.Name)
	wasSilent := detector.muted.Swap(silent)
	if wasSilent == silent {
		return
	}
	indication := Indication{Talk: s.talk, Kind: Granted, Cause: "unmuted", Hearing: 1}
	if silent {
		indication = Indication{Talk: s.talk, Kind: Revoked, Cause: "muted"}
		if n := len(s.requests); n > 0 {
			indication.Request = s.requests[n-1].ID
		}
		r.endStream(s, "muted")
	}
	s.leg.Indicate(indication)
}

// requestInConference handles a press of the talk key in a conference. Normally that raises the participant's
// hand. A radio sends only after a grant, so it gets one at once unless it is muted.
func (r *room) requestInConference(s *seat, q Request) {
	detector := s.detector.Load()
	isRadio := s.opt.Net != ""
	if !isRadio || detector == nil || s.left {
		r.raiseHand(s, true)
		return
	}
	s.requests, s.talkerName = append(s.requests[:0], q), q.Name
	indication := Indication{Talk: s.talk, Kind: Granted, Request: q.ID, Hearing: 1}
	if detector.muted.Load() {
		r.raiseHand(s, true)
		indication = Indication{Talk: s.talk, Kind: Denied, Request: q.ID, Cause: "muted"}
	}
	s.leg.Indicate(indication)
}

func (r *room) raiseHand(s *seat, up bool) {
	if h := r.exchange.deps.House; h != nil && !s.left && !s.representsSite() {
		h.Hand(s.talk.Group, s.leg.Unit(), s.opt.Name, up)
	}
}

// requestTurn gives a seat a turn, or returns nil if it can't have one. began is the time of the first
// packet.
func (s *seat) requestTurn(level float64, source codec.ID, began time.Time) *liveBurst {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if detector := s.detector.Load(); detector != nil && detector.muted.Load() {
		return nil // it was muted since the speech was detected
	}
	if s.left || r.conference == nil || r.exchange.emergencyOnly.Load() {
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
	burst := r.openBurst(s, info, source, thisNode, began)
	burst.duplex, burst.inConference = true, true
	r.assignLane(burst)
	for _, o := range r.joined {
		r.attachTurn(burst, o, false)
	}
	s.outgoing.Store(burst)
	if !r.exchange.singleNode() {
		r.exchange.send(allNodes, nodeMessage{Begin: burst.startMessage()})
	}
	r.watchTurns()
	r.publishSoon()
	return burst
}

// makeRoomForTurn reports whether s may have a turn. If all are taken and s is clearly louder, it ends the
// turn of the quietest speaker at this node. The chair's turn and those younger than minTurn are spared.
func (r *room) makeRoomForTurn(s *seat, level float64) bool {
	all := r.duplexStreams()
	if len(all) < maxSpeakers {
		return true
	}
	if r.isChair(s) && len(all) < maxStreams {
		return true
	}
	var quietest *seat
	lowestLevel := level - louderBy
	for _, burst := range all {
		if !burst.local || time.Since(burst.start) < minTurn || r.isChair(burst.talker) {
			continue
		}
		if detector := burst.talker.detector.Load(); detector != nil && detector.loudness() < lowestLevel {
			quietest, lowestLevel = burst.talker, detector.loudness()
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

// endTurn ends a turn because its speaker has fallen silent.
func (s *seat) endTurn(burst *liveBurst) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if s.outgoing.Load() == burst {
		r.endStream(s, "silent")
		r.publishSoon()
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
			detector := s.detector.Load()
			if detector == nil || s.outgoing.Load() == nil {
				continue
			}
			sinceLastPacket := now.Sub(time.Unix(0, detector.lastPacket.Load())).Abs()
			if sinceLastPacket > packetTimeout || r.exchange.emergencyOnly.Load() {
				r.endStream(s, "silent")
				r.publishSoon()
			}
		}
		if r.chooseMainSpeaker() {
			r.publishSoon()
		}
		if len(r.duplexStreams()) > 0 {
			r.watchTurns()
		}
	})
}

// chooseMainSpeaker chooses the speaker who is shown large: the latest to begin of those who have spoken for
// a while. So an interjection changes nothing, and all nodes choose the same.
func (r *room) chooseMainSpeaker() (changed bool) {
	previous := r.conference.mainTurn
	r.conference.mainTurn = fusion.ID{}
	var latest *liveBurst
	for _, burst := range r.duplexStreams() {
		if time.Since(burst.start) < mainSpeakerAfter {
			continue
		}
		if latest == nil || burst.beganAfter(latest) {
			latest = burst
		}
	}
	if latest != nil {
		r.conference.mainTurn = latest.info.Burst
	}
	return r.conference.mainTurn != previous
}

// beganAfter compares the starts of two bursts. If they are equal, the IDs decide.
func (burst *liveBurst) beganAfter(other *liveBurst) bool {
	return cmp.Or(burst.start.Compare(other.start), slices.Compare(burst.info.Burst[:], other.info.Burst[:])) > 0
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
		if s.opt.Monitor || s.representsSite() {
			continue
		}
		participant := Sitting{Unit: s.leg.Unit(), Name: s.opt.Name, Via: s.opt.Via}
		if detector := s.detector.Load(); detector != nil {
			participant.Talked = time.Duration(detector.talked.Load())
		}
		list = append(list, participant)
	}
	return list
}

// preRollPackets is how many packets are kept from before somebody counted as speaking: 200 ms, which is all
// that a browser takes at once.
const preRollPackets = 10

const (
	silenceLevel   = -96 // dBm0
	levelSmoothing = 8   // each frame moves the smoothed level by this part of the difference
)

// speechDetector detects speech by the audio level that the device sends, or else by decoding the packets.
type speechDetector struct {
	seat       *seat
	muted      atomic.Bool
	lastPacket atomic.Int64  // when a packet came, in Unix ns
	level      atomic.Uint64 // smoothed, as a float64 in dBm0
	talked     atomic.Int64  // total speaking time in ns

	mu              sync.Mutex // taken before the room's lock
	voice           *tone.Voice
	codec           codec.ID
	decoder         codec.Decoder
	pcm             []int16
	turnRequestedAt time.Time
	preRoll         [preRollPackets]voice.Packet // a ring buffer, with copies of the payloads
	preRollLen      int
	preRollNext     int
}

func newSpeechDetector(s *seat) *speechDetector {
	detector := &speechDetector{seat: s, voice: tone.NewVoice(speechDetection)}
	detector.level.Store(math.Float64bits(silenceLevel))
	if h := s.exchange.deps.House; h != nil {
		detector.muted.Store(h.Silent(s.talk.Group, s.leg.Unit(), s.opt.Name))
	}
	return detector
}

func (d *speechDetector) loudness() float64 { return math.Float64frombits(d.level.Load()) }

// push handles a packet of the leg's speech. It allocates only when a turn begins.
func (d *speechDetector) push(p *voice.Packet) {
	d.mu.Lock()
	defer d.mu.Unlock()
	last := d.lastPacket.Swap(p.Arrived.UnixNano())
	if d.muted.Load() || d.seat.onHold.Load() {
		d.preRollLen = 0
		return
	}
	speaks := d.detect(p)
	burst := d.seat.outgoing.Load()
	switch {
	case burst != nil && speaks:
		burst.push(p)
		d.talked.Add(min(max(p.Arrived.UnixNano()-last, 0), int64(turnCheckEvery))) // a long gap isn't speech
		return
	case burst != nil:
		d.seat.endTurn(burst)
	case speaks && p.Arrived.Sub(d.turnRequestedAt).Abs() >= turnRetryEvery:
		d.turnRequestedAt = p.Arrived
		d.beginTurn(p)
		return
	}
	d.addPreRoll(p)
}

// beginTurn asks for a turn, and sends the kept packets before the current one.
func (d *speechDetector) beginTurn(p *voice.Packet) {
	began := p.Arrived
	if d.preRollLen > 0 {
		began = d.oldestPreRoll().Arrived
	}
	burst := d.seat.requestTurn(d.loudness(), p.Codec, began)
	if burst == nil {
		d.addPreRoll(p)
		return
	}
	for ; d.preRollLen > 0; d.preRollLen-- {
		if kept := d.oldestPreRoll(); kept.Codec == p.Codec {
			burst.push(kept)
		}
	}
	burst.push(p)
}

func (d *speechDetector) oldestPreRoll() *voice.Packet {
	return &d.preRoll[(d.preRollNext-d.preRollLen+preRollPackets)%preRollPackets]
}

func (d *speechDetector) addPreRoll(p *voice.Packet) {
	kept := &d.preRoll[d.preRollNext]
	payload := append(kept.Payload[:0], p.Payload...)
	*kept = *p
	kept.Payload = payload
	d.preRollNext = (d.preRollNext + 1) % preRollPackets
	d.preRollLen = min(d.preRollLen+1, preRollPackets)
}

// detect reports whether somebody speaks, by this packet and those before it.
func (d *speechDetector) detect(p *voice.Packet) bool {
	// Packet.Level is in dB below the overload point (RFC 6464). A full-scale sine, +3.14 dBm0, is 3.01 dB below
	// it.
	const overloadDBm0 = 6.15
	if p.Level != 0 {
		return d.addLevel(overloadDBm0 - float64(p.Level))
	}
	if d.codec != p.Codec || d.decoder == nil {
		var err error
		if d.decoder, err = codec.NewDecoder(p.Codec); err != nil {
			return d.addLevel(0) // a radio's vocoder can't be decoded here; assume speech, as radios send nothing else
		}
		d.codec = p.Codec
	}
	pcm, err := d.decoder.Decode(d.pcm[:0], p.Payload)
	if err != nil {
		return d.voice.Active()
	}
	d.pcm = pcm
	speaks := d.voice.Active()
	for ; len(pcm) >= codec.FrameSamples; pcm = pcm[codec.FrameSamples:] {
		speaks = d.addLevel(tone.Level(pcm[:codec.FrameSamples]))
	}
	return speaks
}

// addLevel takes the level of a 20 ms frame in dBm0, and reports whether somebody speaks.
func (d *speechDetector) addLevel(level float64) bool {
	d.level.Store(math.Float64bits(d.loudness() + (level-d.loudness())/levelSmoothing))
	return d.voice.Hear(level)
}
