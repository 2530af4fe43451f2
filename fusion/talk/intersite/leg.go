package intersite

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Each site grants the floor by itself, and sends the other its state of the group: who talks, and how many
// listen. A leg turns bursts here into such states, and the neighbour's states into calls of its seat:
// seat.Meet asks the floor here for the neighbour's talker, and seat.Over releases it.

// noRoom is the cause when a neighbour stops hearing a burst because a more urgent one needs the bandwidth.
const noRoom = "no_room"

// leg represents the neighbour in one group. Fields without a comment about locking belong to the session's
// goroutine.
type leg struct {
	session *session
	group   fusion.Number
	lane    uint8 // in a conference the neighbour has a leg for each speaker; otherwise 0
	seat    talk.SiteSeat
	gone    bool         // the group has ended
	rung    atomic.Int32 // its coding, as an index into ladder; atomic, as the voice path reads it

	// Speech from here.
	current   voice.Info    // the burst on the air, if it goes to the neighbour
	cause     string        // why the last burst ended, while none is being sent
	listeners int           // how many hear the group here
	away      []fusion.Site // in a conference of ours: sites that aren't heard here
	ours      stateRepeater // the group's state here, which is repeated until the neighbour acknowledges it

	// Speech from the neighbour.
	theirs     remoteState  // the group's latest state there
	rateWindow time.Time    // when the count of its bursts began
	bursts     int          // begun since rateWindow
	guest      floor.Guest  // tracks the neighbour's burst; says when to ask the floor here for it (seat.Meet)
	speaker    talk.Speaker // who talks there; zero if nobody does

	theirListeners int       // as its last state said
	treeListeners  int       // at other sites of the tree, if the neighbour is outside it
	heardAt        time.Time // when its last state or speech came
}

// Unit implements voice.Sink and talk.Leg.
func (g *leg) Unit() fusion.Number { return 0 }

// Format returns the best coding that the link has room for.
func (g *leg) Format() codec.Params { return ladder[g.rung.Load()] }

// Outlet returns the outlet that all legs of the session share.
func (g *leg) Outlet() voice.Outlet { return &g.session.out }

// Lane implements talk.Laner.
func (g *leg) Lane() int { return int(g.lane) }

func (g *leg) key() groupLane { return groupLane{g.group, g.lane} }

// SingleStream returns false: overlapping bursts are sent side by side.
func (g *leg) SingleStream() bool { return false }

// Begin implements voice.Sink.
func (g *leg) Begin(info voice.Info) (handle int, ok bool) {
	if !g.carries(info) {
		return 0, false
	}
	return int(g.session.out.begin(info, int(g.rung.Load()))), true
}

// End implements voice.Sink.
func (g *leg) End(_ voice.Info, handle int) {
	g.session.out.end(uint16(handle))
	g.session.post(event{restate: true}) // other bursts may fit into the link now
}

// Indicate implements talk.Leg.
func (g *leg) Indicate(i talk.Indication) {
	g.session.post(event{group: g.group, leg: g, indication: &i})
}

// OnAir implements talk.SiteLeg.
func (g *leg) OnAir(info voice.Info, cause string) {
	g.session.post(event{group: g.group, leg: g, onAir: &info, cause: cause})
}

// carries reports whether a burst goes to the neighbour by this leg. A burst from a third site does only if we are the
// group's home site, or if the link is in the tree and the burst is of this leg's group. In a patch, a burst uses the
// leg of its own group if that group is shared too.
func (g *leg) carries(info voice.Info) bool {
	home := g.group.Site() == g.session.bridge.cfg.Self
	alongTree := g.session.inTree.Load() && info.Talk.Group == g.group
	switch {
	case info.Burst.IsZero():
		return false
	case info.Site == g.session.site || info.From == g.session.site: // it came from this neighbour
		return false
	case info.Site != 0 && !home && !alongTree: // it came from a third site
		return false
	}
	return info.Talk.Group == g.group || !g.session.shares(info.Talk.Group)
}

// handleOnAir notes which burst is on the air here. A burst that this leg doesn't carry counts as silence.
func (g *leg) handleOnAir(info voice.Info, cause string) {
	if !g.carries(info) {
		if cause == "" && !info.Burst.IsZero() {
			cause = floor.Outranked.String() // the new burst has displaced the one that we were sending
		}
		info = voice.Info{}
	}
	if info.Burst == g.current.Burst {
		return
	}
	if !g.current.Burst.IsZero() {
		g.session.out.withdraw(g.current.Burst)
	}
	g.current = info
	g.updateState(cause)
}

// updateState updates the group's state, which is what we tell the neighbour about the group. It names
// the current burst if the link admits it, and otherwise the last burst and the cause of its end.
func (g *leg) updateState(cause string) {
	st := groupState{Hearing: min(g.listeners+g.treeListeners, maxListeners), Cause: cmp.Or(cause, g.cause), Away: g.away}
	if g.session.inTree.Load() {
		st.Hearing = 0 // interests count the listeners
	}
	if t := g.ours.state.Talk; t != nil {
		st.Ended = t.Burst
	} else {
		st.Ended = g.ours.state.Ended
	}
	g.cause = st.Cause
	if !g.current.Burst.IsZero() {
		if stream, ok := g.session.out.admit(g.current, g); ok {
			st.Ended, st.Cause, g.cause = fusion.ID{}, "", ""
			st.Talk = &burstState{
				Burst: g.current.Burst, Stream: stream, Unit: g.current.Talker, Name: label(g.current.Name),
				Precedence: g.current.Precedence, Emergency: g.current.Emergency, Exercise: label(g.current.Exercise),
				Yields: g.current.Yields,
				Site:   g.current.Site, Net: label(g.current.Net), Hops: g.current.Hops,
			}
		}
	}
	g.ours.set(st)
}

// handleIndication handles what the floor here tells the neighbour.
func (g *leg) handleIndication(i talk.Indication) {
	var messageType floor.Type
	switch i.Kind {
	case talk.Granted:
		messageType = floor.FloorGranted
	case talk.Denied:
		messageType = floor.FloorDeny
		i.Burst = i.Request // the burst that was refused
	case talk.Revoked:
		messageType = floor.FloorRevoke
	case talk.Idle:
		messageType = floor.FloorIdle
	case talk.Taken:
		messageType = floor.FloorTaken
		g.updateUrgency(i)
	case talk.Ended:
		g.gone = true
		return
	default:
		return
	}
	if messageType == floor.FloorGranted && i.Burst != g.speaker.Burst {
		g.seat.Over(i.Burst, floor.Released) // it ended before it was granted here
	}
	if mustRequest := g.guest.Told(messageType, i.Burst, i.Revoked); mustRequest {
		g.seat.Meet(g.speaker)
	}
	switch {
	case messageType == floor.FloorGranted && g.guest.Heard():
		g.session.in.release(g) // play the packets that waited for the floor
	case messageType == floor.FloorDeny:
		g.session.in.discard(g)
	}
}

// updateUrgency updates a burst's precedence and emergency while it lasts.
func (g *leg) updateUrgency(i talk.Indication) {
	isCurrent := i.Burst == g.current.Burst && !i.Burst.IsZero()
	changed := i.Emergency != g.current.Emergency || i.Prec != g.current.Precedence
	if isCurrent && changed {
		g.current.Emergency, g.current.Precedence = i.Emergency, i.Prec
		g.updateState("")
	}
}

// maxBurstRate is how many bursts may begin in a group in a second. Nobody presses the key faster.
const maxBurstRate = 5

// withinRate counts the bursts that the neighbour begins. It returns false for a state that begins one faster than
// people can press the key.
func (g *leg) withinRate(st groupState, now time.Time) bool {
	beginsBurst := st.Talk != nil && (g.theirs.talk == nil || g.theirs.talk.Burst != st.Talk.Burst)
	if !beginsBurst {
		return true
	}
	if now.Sub(g.rateWindow) >= time.Second || now.Before(g.rateWindow) {
		g.rateWindow, g.bursts = now, 0
	}
	g.bursts++
	return g.bursts <= maxBurstRate
}

// handleState handles the group's state at the neighbour.
func (g *leg) handleState(st groupState, now time.Time) {
	g.heardAt = now
	if !g.session.inTree.Load() {
		g.theirListeners = st.Hearing
		g.seat.Hearing(st.Hearing)
	}
	if st.Talk != nil && g.session.circles(st.Talk) {
		st.Talk = nil // a burst that has come round in a loop counts as silence
	}
	if st.Rev >= g.theirs.rev {
		g.handleAbsent(st) // notes the sites that aren't heard in the neighbour's conference
	}
	isNew, ended, cause := g.theirs.update(st)
	if !ended.IsZero() {
		g.endTheirBurst(ended, parseEndCause(cause))
	}
	burst := st.Talk
	if !isNew || burst == nil {
		return
	}
	site := burst.Site // where the burst was granted; 0: at the neighbour
	if site == g.session.bridge.cfg.Self || !g.mayPassOn(site) {
		site = 0 // it counts as the neighbour's own
	}
	if burst.Unit.Site() != cmp.Or(site, g.session.site) {
		burst.Unit = 0 // a site may name only its own units. Forwarded talkers are shown by name and site
	}
	g.speaker = talk.Speaker{Burst: burst.Burst, Unit: burst.Unit, Name: burst.Name, Precedence: burst.Precedence,
		Emergency: burst.Emergency, Exercise: burst.Exercise, Site: site, Net: burst.Net, Hops: burst.Hops + 1,
		Yields: burst.Yields}
	mustRequest := g.guest.Says(floor.Holding{Burst: burst.Burst, Unit: burst.Unit, Precedence: burst.Precedence,
		Emergency: burst.Emergency, Site: site})
	g.session.in.begin(g, burst.Stream, burst.Burst)
	if mustRequest {
		g.seat.Meet(g.speaker)
	}
}

func (g *leg) endTheirBurst(burst fusion.ID, why floor.EndCause) {
	g.session.in.ended(g, burst)
	g.speaker = talk.Speaker{}
	if mustRelease := g.guest.Ends(burst); mustRelease {
		g.seat.Over(burst, why)
	}
}

// abandonedAfter is how long a neighbour's burst lasts without a state or speech.
const abandonedAfter = 3 * refreshEvery

// endAbandonedBurst ends a burst whose end won't be told, because we have lost our seat at the neighbour.
func (g *leg) endAbandonedBurst(now time.Time) {
	if t := g.theirs.talk; t != nil && now.Sub(g.heardAt) > abandonedAfter {
		g.theirs.talk = nil
		g.endTheirBurst(t.Burst, floor.LinkLost)
	}
}

// parseEndCause converts the cause that a neighbour gives.
func parseEndCause(cause string) floor.EndCause {
	var c floor.EndCause
	if err := c.UnmarshalText([]byte(cause)); err != nil || c == 0 {
		return floor.Released
	}
	return c
}
