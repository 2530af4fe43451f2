package talk

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
)

// A room is one conversation at this node. It has one burst on the air, and tails: bursts that have ended or
// were replaced, whose packets may still arrive. One press of the talk key may start bursts in several
// conversations; a device that is in more than one of them must hear the speech only once.

// liveBurst is one burst on the air: its stream and its recording.
type liveBurst struct {
	stream       *voice.Stream
	recording    Recording
	info         voice.Info
	talker       *seat
	start        time.Time
	press        fusion.ID   // shared by the bursts of one key press in several conversations; may be zero
	duplex       bool        // one side of a full-duplex call, which has no floor
	inConference bool        // a turn in a conference: it lasts as long as somebody speaks
	cause        string      // why the burst ended
	timer        *time.Timer // closes the burst after it has ended or was replaced

	local       bool      // the talker is at this node
	origin      string    // the talker's node, or empty for this node
	grantNumber uint64    // of two competing bursts, the one with the higher number stays on the air
	resumedFrom fusion.ID // the burst that this one continues after the talker's node was lost

	finished  bool // ended, but its last packets may still arrive
	closeOnce sync.Once
	packetMu  sync.Mutex   // guards packet
	packet    voice.Packet // reused for each packet from another node
}

// close closes the stream and the recording, once.
func (burst *liveBurst) close() {
	burst.closeOnce.Do(func() {
		if burst.timer != nil {
			burst.timer.Stop()
		}
		if !burst.local {
			burst.talker.exchange.nodes.incoming.remove(burst.info.Burst)
		}
		burst.stream.Close()
		burst.recording.End(burst.cause, time.Now())
	})
}

// startBurst opens the stream of a burst that the floor has granted to a seat at this node.
func (r *room) startBurst(o floor.Output, grantNumber uint64) {
	s := r.seats[o.Talker]
	if s == nil {
		return
	}
	info := voice.Info{
		Burst: o.Burst, Talk: s.talk, Talker: s.unit(), Name: s.name(), Site: s.opt.Site, Net: s.opt.Net,
		Precedence: o.Precedence, Emergency: o.Emergency, Exercise: s.exercise(), From: s.opt.Site, Hops: s.speaker.Hops,
		Yields: s.opt.Yields,
	}
	if s.representsSite() && s.speaker.Burst == o.Burst { // use what that site has said about its talker
		info.Exercise, info.Site = s.speaker.Exercise, cmp.Or(s.speaker.Site, s.opt.Site)
	}
	burst := r.openLocalBurst(s, info)
	burst.press, burst.grantNumber = s.pressOf(o.Burst), grantNumber
	r.takeOffAir()
	r.onAir, r.lost = burst, lostBurst{}
	if !r.exchange.singleNode() {
		r.exchange.send(allNodes, nodeMessage{Begin: burst.startMessage()})
	}
	for _, id := range r.floor.Hears() {
		if listener := r.seats[id]; listener != nil {
			r.attach(burst, listener, true)
		}
	}
	s.mediaReportedAt.Store(0)
	s.outgoing.Store(burst)
	s.deferredMessage = nil
	r.notifySiteLegs(noEndCause)
}

// openLocalBurst opens a stream for a seat at this node.
func (r *room) openLocalBurst(s *seat, info voice.Info) *liveBurst {
	return r.openBurst(s, info, s.leg.Format().ID, thisNode, time.Now())
}

// asRecorded returns info as it is recorded. A radio without a unit gets its site's number 0000, as in an alert,
// because sites exchange a recording by the site in its talker's number.
func (r *room) asRecorded(info voice.Info) voice.Info {
	if info.Talker == 0 && info.Net != "" {
		info.Talker = fusion.NewNumber(cmp.Or(info.Site, r.exchange.deps.Site), 0)
	}
	return info
}

// groups lists the room's groups.
func (r *room) groups() []fusion.Number {
	var list []fusion.Number
	for _, t := range r.talks {
		if t.Group != 0 {
			list = append(list, t.Group)
		}
	}
	return list
}

// attach lets a seat of this node hear a burst. It skips the talker's own device, a seat on hold, a gateway
// outside the burst's exercise, and a device that already hears the same key press in another conversation.
func (r *room) attach(burst *liveBurst, s *seat, fromStart bool) {
	if s.node != thisNode || s.sameDevice(burst.talker) || s.held || s.excludedFromExercise(burst.info.Exercise) {
		return
	}
	if claimed := r.exchange.claimPress(burst, s); !claimed {
		return
	}
	burst.stream.Attach(s.sink(), fromStart)
}

func (r *room) detach(burst *liveBurst, s *seat) {
	burst.stream.Detach(s.sink())
	if r.exchange.releasePress(burst, s) {
		// The device may hear the press in another conversation. That needs other rooms' locks, hence the
		// goroutine.
		go r.exchange.reattachPress(burst.press)
	}
}

// claimPress makes s the only seat of its device that hears the burst's key press. It returns false if
// another seat of the device already does. r.mu is held.
func (x *Exchange) claimPress(burst *liveBurst, s *seat) bool {
	if burst.press.IsZero() {
		return true
	}
	k := pressKey{s.opt.Terminal, burst.press}
	x.pressMu.Lock()
	defer x.pressMu.Unlock()
	if claimant := x.pressListeners[k]; claimant != nil && claimant != s {
		return false
	}
	x.pressListeners[k] = s
	return true
}

// releasePress gives up the claim of s on a press, if it has one.
func (x *Exchange) releasePress(burst *liveBurst, s *seat) bool {
	if burst.press.IsZero() {
		return false
	}
	k := pressKey{s.opt.Terminal, burst.press}
	x.pressMu.Lock()
	defer x.pressMu.Unlock()
	if x.pressListeners[k] != s {
		return false
	}
	delete(x.pressListeners, k)
	return true
}

// finishBurst ends a burst, whether it is on the air or was replaced. Unless it is cut, its last packets may
// still arrive. A burst from another node ends when that node says so, unless it is cut.
func (r *room) finishBurst(o floor.Output) {
	burst := r.findBurst(o.Burst)
	if burst == nil {
		return
	}
	if !burst.local {
		r.endRemoteBurst(burst, burstEnd{Burst: o.Burst, Cause: o.Ended.String(), Cut: o.Cut})
		return
	}
	if burst.finished {
		return // it only waits for its last packets
	}
	burst.finished = true
	burst.talker.outgoing.CompareAndSwap(burst, nil)
	if burst == r.onAir {
		r.onAir = nil
		r.tails = append(r.tails, burst)
	}
	burst.cause = o.Ended.String()
	r.logEvent(burst.talker, "ended", burst.info.Burst, burst.cause)
	r.broadcastEnd(burst, o.Cut)
	r.releasePresses(burst)
	defer r.notifySiteLegs(burst.cause)
	defer r.restoreReplaced()
	if burst.timer != nil {
		burst.timer.Stop()
	}
	if o.Cut {
		r.tails = slices.DeleteFunc(r.tails, func(t *liveBurst) bool { return t == burst })
		burst.close()
		return
	}
	burst.timer = time.AfterFunc(tailTime, func() { r.exchange.closeTail(burst) })
}

// findBurst finds a burst that is on the air or still has packets on their way.
func (r *room) findBurst(id fusion.ID) *liveBurst {
	if r.onAir != nil && r.onAir.info.Burst == id {
		return r.onAir
	}
	for _, burst := range r.tails {
		if burst.info.Burst == id {
			return burst
		}
	}
	return nil
}

// releasePresses gives up the claims on a burst: a device that heard the press here may hear the rest in
// another conversation.
func (r *room) releasePresses(burst *liveBurst) {
	if burst.press.IsZero() {
		return
	}
	for _, s := range r.joined {
		r.exchange.releasePress(burst, s)
	}
	go r.exchange.reattachPress(burst.press) // takes the locks of other rooms
}

// reattachPress lets devices hear the rest of a press whose burst has ended in the conversation where they
// heard it.
func (x *Exchange) reattachPress(id fusion.ID) {
	for _, r := range x.allRooms() {
		r.mu.Lock()
		if !r.closed && r.onAir != nil && r.onAir.press == id {
			r.updateListeners()
		}
		r.mu.Unlock()
	}
}

// pushTailPacket adds a late packet, r.currentPacket, to the ended burst that it belongs to.
func (r *room) pushTailPacket(o floor.Output) {
	if r.currentPacket == nil {
		return
	}
	for _, burst := range r.tails {
		if burst.info.Burst == o.Burst {
			burst.push(r.currentPacket)
		}
	}
}

// applyHold attaches s to the burst on the air, or detaches it when it is on hold.
func (r *room) applyHold(s *seat) {
	if r.floor == nil {
		r.applyHoldDuplex(s)
		return
	}
	if r.onAir == nil {
		return
	}
	if s.held {
		r.detach(r.onAir, s)
	} else if r.isListener(s) {
		r.attach(r.onAir, s, false)
	}
}

// yieldsToRealSpeech reports whether the burst belongs to an exercise, and may be interrupted from a gateway that takes
// no part in it. An emergency or a flash override is never interrupted that way.
func (b *liveBurst) yieldsToRealSpeech() bool {
	return b.info.Exercise != "" && !b.info.Emergency && b.info.Precedence != fusion.FlashOverride
}
