package intersite

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/branch"
	"github.com/guantong-net/guantong/fusion/voice"
)

// A session seats the neighbour in each shared group. Both ends repeat their groups' states until they are
// acknowledged. A rung is one of the codings that speech steps down through when the link is full. The rider
// is the protocol for pictures, which shares the link.

// Each end numbers its lives. It begins a new one when it loses the neighbour, and then forgets all that either end has
// said. Every control message names both lives, so the neighbour knows when to say everything again.

const (
	sharingCheckEvery = time.Second // how often the shared groups are read
	maxDatagramRate   = 2000        // accepted from a neighbour in a second
	maxReceiveQueue   = 64          // received datagrams that wait
	// Below this rate in bit/s, no keepalives are sent while speech shows that we are here.
	thinRate = 64_000
)

// groupLane identifies one of the neighbour's legs in a group. The lane is 0 except in conferences.
type groupLane struct {
	group fusion.Number
	lane  uint8
}

// event is a change in a group here, on its way to the session's goroutine. It is posted while the
// conversation is locked.
type event struct {
	group      fusion.Number
	leg        *leg
	onAir      *voice.Info
	cause      string
	indication *talk.Indication
	hearing    int           // how many hear the group here
	hasHearing bool          // hearing is set
	restate    bool          // write the states again, because the available bandwidth has changed
	sound      *decodedSound // the neighbour's speech, back from the decoder
}

// session is the live speech of one link. Fields that aren't shared belong to the goroutine of run.
type session struct {
	bridge *Bridge
	link   Link
	site   fusion.Site
	bearer string
	live   bearer.Live   // the link's limits for speech
	delay  time.Duration // one way
	wake   chan struct{}

	eventsMu sync.Mutex
	events   []event
	shared   atomic.Pointer[map[fusion.Number]bool] // the groups that are shared with the neighbour
	away     atomic.Pointer[[]absentSites]          // sites that aren't heard in the neighbour's conferences

	number           uint64 // serial number among this node's sessions
	up               bool   // the neighbour answers
	hearsUs          bool   // its last message named our life
	seated           bool   // the neighbour has seats in the groups through this link
	weSaidStandby    bool   // we have said that speech uses another link
	theySaidStandby  bool   // the neighbour has said so
	life             uint32 // increases whenever we start afresh with the neighbour
	theirLife        uint32 // the neighbour's life; 0 while it is disconnected
	heardAt          time.Time
	nextBeat         time.Time // when the next keepalive is due
	nextSharingCheck time.Time
	legs             map[groupLane]*leg
	in               inbound
	acks             []ack
	rateWindow       time.Time // when the count of datagrams began
	datagrams        int

	weSaidTree, theySaidTree bool        // see controlMessage.Tree
	inTree                   atomic.Bool // both have said so
	plan                     *branch.Plan
	interests                interestTable
	lastRev                  uint32 // above the revisions of every dropped leg
	publishedMu              sync.Mutex
	published                interests // the neighbour's, for the planner

	speechMayCross  bool
	pace, theirPace pace
	theirEcho       uint8

	bearerProgress uint64      // see answeringLink
	bearerHeardAt  time.Time   // when that last grew
	dead           atomic.Bool // neither the neighbour nor its bearer answers

	out       outbound
	riderLane *Lane // nil: the rider hasn't been told of this link

	answers atomic.Bool // a copy of up for other goroutines
	standby atomic.Bool // speech uses another link
	tooThin atomic.Bool // not one burst fits

	tooManyGroups atomic.Bool // the neighbour has more interests than we keep
	// The neighbour is late, or doesn't hear us: another link takes over, if there is one.
	suspect                     atomic.Bool
	groups                      atomic.Int32
	refused, dropped, malformed atomic.Uint64
}

func newSession(b *Bridge, link Link, p bearer.Profile) *session {
	l := &session{
		bridge: b, link: link, site: link.Neighbour(), bearer: p.Name, live: p.Live, delay: p.Delay,
		wake: make(chan struct{}, 1), legs: make(map[groupLane]*leg), in: newInbound(),
		plan: b.plan.Load(), published: make(interests),
	}
	l.interests.reset()
	l.shared.Store(&map[fusion.Number]bool{})
	l.away.Store(&[]absentSites{})
	l.out.init(l)
	l.newLife()
	return l
}

// decideStandby reports whether speech uses another link to the neighbour. The site with the lower number
// chooses among the links of all its nodes, and the other site follows.
func (l *session) decideStandby() bool {
	if l.bridge.cfg.Self > l.site {
		return l.theySaidStandby
	}
	standby := l.bridge.hasBetterLink(l)
	if standby != l.weSaidStandby {
		l.weSaidStandby, l.nextBeat = standby, time.Time{} // tell the neighbour at once
	}
	return standby
}

// busy reports whether somebody talks on this link, or the end of a burst hasn't been told yet.
func (l *session) busy() bool {
	for _, g := range l.legs {
		somebodyTalks := g.theirs.talk != nil || g.ours.state.Talk != nil
		repeatsEnd := !g.ours.state.Ended.IsZero() && g.ours.pending() && g.ours.tries < quickRepeats
		if somebodyTalks || repeatsEnd {
			return true
		}
	}
	return false
}

// newLife picks a new life number, which tells the neighbour that nothing said before counts.
func (l *session) newLife() {
	l.life = max(uint32(l.bridge.cfg.Now().UnixMilli()), l.life+1, 1)
}

func (l *session) shares(g fusion.Number) bool { return (*l.shared.Load())[g] }

func (l *session) post(ev event) {
	l.eventsMu.Lock()
	l.events = append(l.events, ev)
	l.eventsMu.Unlock()
	jobs.Poke(l.wake)
}

// run works until the link or ctx ends.
func (l *session) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var reading sync.WaitGroup
	defer reading.Wait()
	defer cancel()
	defer l.disconnect(floor.LinkLost)
	in := make(chan []byte, maxReceiveQueue)
	toRider := make(chan []byte, maxRiderQueue)
	reading.Go(func() { l.read(ctx, in, toRider) })
	if l.bridge.cfg.Beside != nil {
		reading.Go(func() { l.feedRider(ctx, toRider) })
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case d := <-in:
			l.handleDatagram(ctx, d)
		case <-l.wake:
		case <-timer.C:
		case <-l.link.Done():
			return
		case <-ctx.Done():
			return
		}
		l.handleEvents()
		now := l.bridge.cfg.Now()
		l.checkLink(ctx, now)
		l.recode()
		l.updatePace(now)
		l.sendDueControl(now)
		timer.Reset(max(l.nextWakeup(now).Sub(now), time.Millisecond))
	}
}

func (l *session) read(ctx context.Context, speech, toRider chan<- []byte) {
	for {
		d, err := l.link.ReceiveLive(ctx)
		if err != nil {
			return
		}
		in := speech
		if len(d) > 0 && d[0] >= firstRiderKind && l.bridge.cfg.Beside != nil {
			in = toRider
		}
		select {
		case in <- d:
		default:
			l.dropped.Add(1)
		}
	}
}

// silenceLimit returns how long the neighbour may be silent before it counts as gone.
func (l *session) silenceLimit() time.Duration { return l.bridge.cfg.Quiet + l.delay/2 }

// checkLink updates all that depends on time or on other links: the link's limits, whether the neighbour is still
// there, whether this link carries the speech, and in which groups the neighbour has seats.
func (l *session) checkLink(ctx context.Context, now time.Time) {
	l.updateLimits(now)
	l.followPlan()
	if l.pace == resting {
		l.heardAt = now // silence is expected
	}
	if l.up && now.Sub(l.heardAt) > l.silenceLimit() {
		l.bridge.cfg.Log.Warn("another site is not heard live any more", "site", l.site, "remote", l.link.Remote())
		l.disconnect(floor.LinkLost)
	}
	suspectAfter := l.bridge.cfg.Quiet*2/3 + l.delay/4 // shorter than silenceLimit
	suspect := l.up && (now.Sub(l.heardAt) > suspectAfter || !l.hearsUs)
	standby := l.up && l.decideStandby()
	tooThin := l.up && capacity(l.out.live()) == 0
	if suspect != l.suspect.Load() || standby != l.standby.Load() || tooThin != l.tooThin.Load() {
		l.tooThin.Store(tooThin)
		l.suspect.Store(suspect)
		l.standby.Store(standby)
		l.bridge.linkChanged(l)
	}
	l.checkBearer(now)
	for _, g := range l.legs {
		g.endAbandonedBurst(now)
	}
	// A link that goes on standby keeps its seats until nobody talks on it.
	wasSeated := l.seated
	l.seated = l.up && (!standby || (l.seated && l.busy()))
	if wasSeated && !l.seated {
		l.unseatAll(floor.LinkLost)
	}
	if l.up && (l.seated != wasSeated || !l.nextSharingCheck.After(now)) {
		l.checkSharing(ctx, now)
	}
	l.updateRider()
	l.out.flush(now)
}

// updateLimits updates the link's limits for speech, which rain may lower.
func (l *session) updateLimits(now time.Time) {
	if p := l.link.Profile(); p.Live != l.live {
		l.live = p.Live
		l.out.limit(p.Live, now)
	}
	l.out.settle(now)
}

// recode tells the legs which coding they get.
func (l *session) recode() {
	for g, rung := range l.out.takeRecoded() {
		if l.legs[g.key()] != g {
			continue // the leg has been dropped since
		}
		previous := int(g.rung.Swap(int32(rung)))
		if previous != rung {
			g.seat.Reformat()
		}
	}
	for _, g := range l.legs {
		if g.current.Burst.IsZero() {
			g.rung.Store(l.out.nextRung.Load()) // for its next burst
		}
	}
}

// nextWakeup returns when something must be done even if nothing happens.
func (l *session) nextWakeup(now time.Time) time.Time {
	at := l.nextBeat
	if l.pace == resting {
		at = l.nextSharingCheck
	}
	if len(l.interests.unacked) > 0 && l.interests.nextSend.Before(at) {
		at = l.interests.nextSend
	}
	for _, g := range l.legs {
		if g.ours.pending() && g.ours.next.Before(at) {
			at = g.ours.next
		}
	}
	if l.up && l.nextSharingCheck.Before(at) {
		at = l.nextSharingCheck
	}
	if l.up && l.busy() && now.Add(settleEvery).Before(at) {
		at = now.Add(settleEvery)
	}
	if l.out.hasPartialDatagram() && now.Add(l.live.Pack/2).Before(at) {
		at = now.Add(l.live.Pack / 2)
	}
	return at
}

// checkSharing brings interests and seats up to date. A link on standby has interests too, so that it can
// take over at once.
func (l *session) checkSharing(ctx context.Context, now time.Time) {
	l.nextSharingCheck = now.Add(sharingCheckEvery)
	l.interests.say(l.branches(), now)
	if groups := l.chooseGroups(); l.seated {
		l.seatSharedGroups(ctx, groups)
	}
	if !l.inTree.Load() {
		l.publishPair()
		l.countTreeListeners()
	}
}

// seatSharedGroups seats the neighbour in some groups, and in no others.
func (l *session) seatSharedGroups(ctx context.Context, shared map[fusion.Number]bool) {
	l.shared.Store(&shared)
	for at, g := range l.legs {
		if !shared[at.group] || g.gone {
			l.drop(g, l.whyUnseated(g))
		}
	}
	for n := range shared {
		for lane := range l.bridge.cfg.Talks.Lanes(n) {
			if at := (groupLane{n, uint8(lane)}); l.legs[at] == nil {
				l.seat(ctx, at)
			}
		}
	}
	for n, b := range l.branches() {
		if g := l.legs[groupLane{group: n}]; g != nil {
			g.seat.Hearing(b.Hearing)
		}
	}
	l.groups.Store(l.countGroups())
	l.reportAbsent()
}

// whyUnseated returns the cause with which a dropped leg's burst ends. In the tree that is LinkLost unless the group
// has ended, since a link further on may have failed.
func (l *session) whyUnseated(g *leg) floor.EndCause {
	if l.inTree.Load() && !g.gone {
		return floor.LinkLost
	}
	return floor.Withdrawn
}

// countGroups returns in how many groups the neighbour has a seat, or gets one as soon as it has listeners.
func (l *session) countGroups() (n int32) {
	for _, b := range l.branches() {
		if b.Connected && !b.Attended {
			n++
		}
	}
	for at := range l.legs {
		if at.lane == 0 {
			n++
		}
	}
	return n
}

// seat makes a leg for the neighbour, and joins it to a group here.
func (l *session) seat(ctx context.Context, at groupLane) {
	n := at.group
	g := &leg{session: l, group: n, lane: at.lane}
	g.ours.state.Group, g.ours.state.Lane = n, at.lane
	g.ours.state.Rev = l.lastRev // the neighbour may still know the states of an earlier leg
	seat, err := l.bridge.cfg.Talks.JoinSite(ctx, n, l.site, l.bridge.cfg.Name(l.site), g)
	if err != nil {
		return // the group isn't known here yet; try again in a second
	}
	g.seat = seat
	l.legs[at] = g
	st, _ := l.bridge.cfg.Talks.State(fusion.GroupTalk(n))
	g.listeners = countListeners(st)
	g.updateState("")
}

func (l *session) drop(g *leg, why floor.EndCause) {
	delete(l.legs, g.key())
	l.lastRev = max(l.lastRev, g.ours.state.Rev+1)
	l.in.forget(g)
	if !g.current.Burst.IsZero() {
		l.out.withdraw(g.current.Burst)
	}
	if g.seat != nil {
		g.seat.LeaveFor(why)
	}
}

// connect connects the groups when the neighbour answers.
func (l *session) connect(ctx context.Context) {
	l.up, l.nextSharingCheck = true, time.Time{}
	l.suspect.Store(!l.hearsUs)
	l.answers.Store(true)
	l.bridge.cfg.Log.Info("another site is heard live", "site", l.site, "remote", l.link.Remote())
	l.checkLink(ctx, l.bridge.cfg.Now())
	l.bridge.linkChanged(l)
}

// unseatAll removes the neighbour's seats.
func (l *session) unseatAll(why floor.EndCause) {
	for _, g := range slices.Collect(maps.Values(l.legs)) {
		l.drop(g, why)
	}
	l.groups.Store(0)
	l.away.Store(&[]absentSites{})
	l.nextSharingCheck = time.Time{}
}

// disconnect handles a neighbour that is gone. Its bursts end here.
func (l *session) disconnect(why floor.EndCause) {
	l.up, l.seated, l.theirLife = false, false, 0
	l.answers.Store(false)
	l.suspect.Store(false)
	l.unseatAll(why)
	l.updateRider()
	l.bridge.linkChanged(l)
	l.in.end()
	l.in = newInbound()
	l.acks = nil
	l.interests.reset()
	l.publishInterests()
	l.newLife()
}

// handleEvents handles the posted events.
func (l *session) handleEvents() {
	l.eventsMu.Lock()
	events := l.events
	l.events = nil
	l.eventsMu.Unlock()
	for _, ev := range events {
		g := l.legs[groupLane{group: ev.group}]
		if ev.leg != nil {
			g = ev.leg
		}
		switch {
		case ev.sound != nil:
			l.in.playDecoded(ev.sound, l.bridge.cfg.Now())
		case ev.restate:
			l.restate(ev.cause)
		case ev.group == 0: // only wakes the session
		case g == nil || l.legs[g.key()] != g: // the leg has been dropped since
		case ev.hasHearing:
			g.listeners = ev.hearing
			g.updateState(g.cause)
		case ev.onAir != nil:
			g.handleOnAir(*ev.onAir, ev.cause)
		case ev.indication != nil:
			g.handleIndication(*ev.indication)
		}
	}
}

// restate writes the states of the current bursts again.
func (l *session) restate(cause string) {
	for _, g := range l.legs {
		if !g.current.Burst.IsZero() {
			g.updateState(cause)
		}
	}
}

// handleDatagram handles a datagram from the neighbour.
func (l *session) handleDatagram(ctx context.Context, d []byte) {
	now := l.bridge.cfg.Now()
	if now.Sub(l.rateWindow) >= time.Second || now.Before(l.rateWindow) {
		l.rateWindow, l.datagrams = now, 0
	}
	l.datagrams++
	if l.datagrams > maxDatagramRate {
		l.dropped.Add(1)
		return
	}
	if len(d) == 0 {
		l.malformed.Add(1)
		return
	}
	if isRouted(d) {
		l.handleRouted(d, now)
		return
	}
	if d[0] != kindControl {
		l.handleSpeech(d, now)
		return
	}
	msg, err := decodeControl(d)
	if err != nil {
		l.malformed.Add(1)
		return
	}
	if l.theirLife != 0 && int32(msg.Life-l.theirLife) < 0 {
		return // it is from an earlier life
	}
	l.heardAt = now
	l.handleControl(ctx, msg, now)
}

// handleControl handles a control message: first what it says about the link, then acknowledgements and group states.
func (l *session) handleControl(ctx context.Context, msg controlMessage, now time.Time) {
	if msg.Life != l.theirLife && l.up {
		// The neighbour has forgotten what we said, and numbers its states from the beginning.
		for _, g := range l.legs {
			g.ours.resend()
			g.theirs.rev = 0
		}
		l.interests.reset()
		l.publishInterests()
		l.nextSharingCheck = time.Time{}
	}
	last := lowestOpusRung // the lowest rung that both sites can decode
	if msg.Codec2 && l.bridge.cfg.Codec2 != nil {
		last = lowestRung
	}
	l.out.setLastRung(last)
	standbyChanged := l.theySaidStandby != msg.Aside
	l.theySaidStandby = msg.Aside
	l.theirLife, l.theySaidTree, l.hearsUs = msg.Life, msg.Tree, msg.PeerLife == l.life
	l.followPlan()
	l.handlePace(msg)
	l.handleInterests(msg, now)
	if !l.up {
		l.connect(ctx)
	} else if standbyChanged {
		l.checkLink(ctx, now) // seats must exist before its group states are handled
	}
	if msg.PeerLife == l.life { // otherwise it acknowledges states of an earlier life of ours
		for _, a := range msg.Acks {
			if g := l.legs[groupLane{a.Group, a.Lane}]; g != nil {
				g.ours.ack(a.Rev, now)
			}
		}
	}
	for _, st := range msg.Groups {
		g := l.legs[groupLane{st.Group, st.Lane}]
		if g == nil {
			l.handleUnseated(st)
			continue
		}
		if !g.withinRate(st, now) {
			l.refused.Add(1)
			continue
		}
		l.acks = append(l.acks, ack{st.Group, st.Rev, st.Lane})
		g.handleState(st, now)
	}
}

// sendDueControl sends the group states and acknowledgements that are due.
func (l *session) sendDueControl(now time.Time) {
	roundTrip := 2*l.delay + 40*time.Millisecond
	var due []groupState
	for _, g := range l.legs {
		if g.ours.due(now) {
			due = append(due, g.ours.state)
			g.ours.noteSent(now, roundTrip)
		}
	}
	if at := l.out.lastSpeech().Add(l.bridge.cfg.Beat); l.live.Rate < thinRate && at.After(l.nextBeat) &&
		at.After(now) {
		l.nextBeat = at // speech also shows that we are here
	}
	msg := controlMessage{
		Life: l.life, PeerLife: l.theirLife, Groups: due, Acks: l.acks, Aside: l.weSaidStandby,
		Codec2: l.bridge.cfg.Codec2 != nil, Tree: l.weSaidTree, Interests: l.interests.due(now, roundTrip),
		InterestAcks: l.interests.acks, Pace: l.pace, Echo: echoOf(l.theySaidStandby, l.theySaidTree),
	}
	if msg.longestList() == 0 && !l.beatDue(now) {
		return
	}
	l.nextBeat, l.acks, l.interests.acks = now.Add(l.bridge.cfg.Beat), nil, nil
	l.sendControl(msg, now)
}

// sendControl sends a control message, in as many datagrams as necessary.
func (l *session) sendControl(msg controlMessage, now time.Time) {
	b, err := encodeControl(msg)
	if err != nil {
		l.bridge.cfg.Log.Error("words for another site cannot be written", "error", err)
		return
	}
	if len(b) <= l.live.Size && msg.longestList() <= maxGroups {
		const isControl = true
		l.out.send(b, now, isControl)
		return
	}
	if len(msg.Groups)+len(msg.Acks)+len(msg.Interests)+len(msg.InterestAcks) < 2 { // it can't be split any further
		l.dropped.Add(1)
		return
	}
	first, rest := split(msg)
	l.sendControl(first, now)
	l.sendControl(rest, now)
}

// split divides a control message that doesn't fit into a datagram. Both parts say the same about the sender.
func split(msg controlMessage) (first, rest controlMessage) {
	first, rest = msg, msg
	left := (len(msg.Interests) + len(msg.Groups) + len(msg.Acks) + len(msg.InterestAcks)) / 2
	first.Interests, rest.Interests = cutList(msg.Interests, &left)
	first.Groups, rest.Groups = cutList(msg.Groups, &left)
	first.Acks, rest.Acks = cutList(msg.Acks, &left)
	first.InterestAcks, rest.InterestAcks = cutList(msg.InterestAcks, &left)
	return first, rest
}

// cutList takes up to *left entries from the front of a list, and counts them off.
func cutList[T any](list []T, left *int) (front, rest []T) {
	n := min(len(list), *left)
	*left -= n
	return list[:n], list[n:]
}

func (l *session) status() Status {
	s := Status{
		Site: l.site, Bearer: l.bearer, Remote: l.link.Remote(), Live: l.answers.Load(), Groups: int(l.groups.Load()),
		Sends: l.out.count(), Room: capacity(l.out.live()), Refused: l.refused.Load(),
		Dropped: l.dropped.Load() + l.out.dropped.Load(), Bad: l.malformed.Load(),
		Fullest: l.out.fullest(),
	}
	return s
}
