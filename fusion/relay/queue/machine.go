package queue

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// A letter waits in the queues of the links that would deliver it first. A transfer is one sending of it on
// one link. The neighbour answers that it has taken the letter, which is then "handed" to it, or refuses it,
// perhaps only until "later". Unless it is withdrawn by then, the letter is queued again at its retryAt.

// Config configures a Machine.
type Config struct {
	Self fusion.Site
	// Load returns a letter's bundle, the same octets each time, or nil if the letter no longer exists. After
	// an error it is called again later.
	Load func(Key) ([]byte, error)
	// LoadLetter is like Load for one of our own letters, without its bundle. If it is nil, all letters travel
	// in bundles, both ways.
	LoadLetter func(Key) ([]byte, error)
	// Claim returns what an op asks of thin links. If it is nil, all ops are words.
	Claim func(Key) (op.Claim, error)
	// ReadsSigned reports whether a neighbour knows signed frames on thin links. If it is nil, none does.
	ReadsSigned func(fusion.Site) bool
	// ReadsRecords reports whether a neighbour reads a stream's packets. If it is nil, none does.
	ReadsRecords func(fusion.Site) bool
	// WriteFileMessage writes the bundle of a FileMessage. If it is nil, contents go in frames only.
	WriteFileMessage func(to fusion.Site, x FileMessage) ([]byte, error)
}

const (
	levels           = int(fusion.Routine) + 1 // a level is a precedence, as an index
	maxInbound       = 16                      // incomplete incoming transfers of a link
	maxPartials      = 8                       // partial transfers that are kept for each neighbour
	maxControlFrames = 8192                    // answers that a neighbour may leave unread before its link is closed
	maxBundle        = 1 << 20                 // largest transfer from a neighbour in octets
	maxUnanswered    = 1024                    // unanswered transfers on a link, except flash and above
	minFrame         = frameOverhead + 8       // smallest frame that can carry data

	scanEvery     = time.Second      // how often due letters are looked for
	shortRetry    = 10 * time.Second // first wait after a neighbour said "later", or after an error
	firstRetry    = time.Minute      // first wait for an acknowledgement before a letter is sent again
	maxRetry      = time.Hour        // longest such wait
	answerTimeout = time.Minute      // after this, an unanswered letter goes by another link too
	detourCost    = 2 * time.Second  // penalty for a path through another site when bearers are chosen
)

// queuedLetter is a letter and its state: queued, being sent, waiting to be sent again, or without a bearer.
type queuedLetter struct {
	Letter
	order           uint64      // its place in the queue: lower goes first
	generation      uint64      // counts how often it left the queues: its older queue entries are stale
	queuedOn        []*link     // links that have it in a queue
	activeOn        []*link     // links that are sending it, or wait for the answer
	handedTo        fusion.Site // the neighbour that it was handed to; 0: none
	lastUnconfirmed Choice      // the link that last sent it without a confirmation; Bearer is empty: none
	retryAt         time.Time   // when it is queued again; zero: it isn't waiting
	waitsForThin    bool        // only a thin link has caused the wait, so a fast link may send it at once
	tries           int
	withdrawn       bool
	decision        Decision  // the links that were chosen for it
	sentAt          time.Time // when a link of bundles last sent it without a confirmation; zero: never

	refusals int    // consecutive answers of "later"
	lostOn   LinkID // the link of a Beidou card that last sent it without an acknowledgement; 0: none

	detoured   bool // it was last sent to another site than its destination
	detours    int  // how often it was sent by a detour
	early      bool // a card without a stream copies it soon: see countTry
	yields     bool // it takes the last lane of thin links; changes only while it is in no queue
	offeredAt  time.Time
	piecesLeft int // the packets that a stream still needs for it; 0: it hasn't begun

	claim   *op.Claim // nil until a thin link could carry it
	rank    rank      // changes only while it is in no queue
	ownRank rank      // its rank before other letters or a dispatcher changed it
	share   *share    // its sender's use of the thin link; may be nil
	givenUp bool      // it was withdrawn without having arrived

	left departure // when it last left a thin link
}

// flashOrAbove goes by the letter's rank, in which a call for help that may need a thin link counts as flash.
func (e *queuedLetter) flashOrAbove() bool { return e.rank.precedence.Above(fusion.Immediate) }

// queueEntry is an entry in a queue. It is stale once the letter's generation has changed.
type queueEntry struct {
	letter     *queuedLetter
	generation uint64
	rank       rank // the letter's when it was queued
}

func (x queueEntry) stillQueued() bool {
	return !x.letter.withdrawn && x.generation == x.letter.generation
}

// outgoing is a transfer that we send.
type outgoing struct {
	number uint64
	letter *queuedLetter
	level  int
	digest Digest
	data   []byte
	offset int
	bare   bool      // data is a letter without a bundle
	began  bool      // its first frame was sent
	sentAt time.Time // when all of it was sent

	recalled bool // a dispatcher has left its letter for a fast link
}

// incoming is a transfer that a neighbour sends.
type incoming struct {
	digest   Digest
	total    int
	data     []byte
	complete bool // complete, and waits for Taken or Reject
}

// link is one connection to a neighbour. It is thin if profile.Packet > 0, and fast otherwise.
type link struct {
	id                   LinkID
	neighbour            fusion.Site
	profile              profile       // its present properties
	routingProfile       profile       // the properties by which bearers are chosen
	betterSince          time.Time     // since when profile is clearly better than routingProfile; zero: it isn't
	carries              []fusion.Site // for a foreign node: the sites that it reaches
	since                time.Time
	ready                bool            // the neighbour's first frame (Hello) has come, or none is expected
	readsLetterFrames    bool            // the neighbour has said so
	readsDeflated        bool            // likewise
	alone                bool            // the neighbour's node has no quorum
	minority             bool            // it is alone, and the rest of its site lives: see updateMinorities
	mute                 bool            // see Mute
	hasRoom              bool            // it can take a frame
	fullLevels           int             // how many of the least urgent levels have no room even so
	ackPausedUntil       time.Time       // thin: no separate acknowledgement before this time
	pausedAcks           []*queuedLetter // those that wait for that time, or for a letter that takes them along
	heardAt              time.Time       // thin: when something last came by it
	ackOverdue           bool            // thin: an acknowledgement is overdue since heardAt
	locations            linkLocations
	controlFrames        []*frame
	queue                [levels][]queueEntry
	queued               [levels]Queue        // what of queue isn't stale
	current              [levels]*outgoing    // the transfer that is being sent at each level
	sent                 map[uint64]*outgoing // sent completely, and not answered
	peerPartials         map[Digest]uint64    // partial transfers that the neighbour had when the link came up
	lastNumber           uint64               // of our latest transfer or request
	probeNumber          uint64               // the transfer of our latest Probe; 0: none
	probeNonce           uint64
	incoming             map[uint64]*incoming
	downloads            map[uint64]*download // contents requested from the neighbour
	uploads              []*upload            // contents that it has requested, in order
	unansweredChunks     map[uint64]bool      // bundles with pieces of contents that have no answer yet
	recordingPausedUntil time.Time            // no more of a recording is sent before this time

	progressAt time.Time     // when a transfer was last taken or left a thin link, or sent got its first one
	stall      time.Duration // thin: for how long its transfers are overdue; see updateStall
	hearing    bearer.Hearing
	texts      bearer.Texts
	onNet      bool      // a radio net confirms its packets
	leftAt     time.Time // thin: when a letter last left it

	canStream       bool         // see LinkUp.Streams
	streams         bool         // its device's stream sends its letters: see Slot
	acks            []queueEntry // a stream keeps acknowledgements out of the lanes, since they only ride along
	acksSince       time.Time    // since when one has been waiting
	copies          []plannedCopy
	broadcastOctets [levels]int64 // of queued, those that a broadcast can carry
	probeAt         time.Time     // see isLeftOut
}

// Machine holds the queues and links of one node. Not safe for concurrent use.
type Machine struct {
	cfg              Config
	now              time.Time
	out              []Output
	letters          map[Key]*queuedLetter
	waiting          map[fusion.Site][levels]Queue // the ops among them, by destination
	wants            map[Hash]*download
	lastOrder        uint64  // the last order given to a letter or a content
	links            []*link // sorted by ID
	routes           Routes
	contacts         []Contact
	reachedElsewhere map[fusion.Site]bool        // sites to which another node of ours has a fast link
	partials         map[fusion.Site][]*incoming // incoming transfers that broke off, and can be resumed
	lastHeard        map[fusion.Site]time.Time   // when a neighbour, or a site behind a foreign node, was last heard
	silences         map[fusion.Site]*silence    // for sites behind foreign nodes
	checkedForLoss   map[fusion.Site]time.Time   // when lost letters to them were last looked for
	hasSentBlind     bool                        // a letter was sent on a blind link, where it may be lost unseen
	scannedAt        time.Time
	cameBy           map[fusion.Site]fusion.Site // the neighbour that brought a site's last letter on a slow detour
	gathering        bool                        // more offers follow at once, and thin links wait for them
	alone            bool                        // this node has no quorum
	majorityAt       map[fusion.Site]time.Time   // when hasMajority last held
	brokenLinks      uint64
	budget           budget
	definitions      definitions
	lines            map[*link][]inLine // see deviceLine; by a device's first link
}

// New makes a Machine without letters and links.
func New(cfg Config) *Machine {
	return &Machine{
		cfg:            cfg,
		budget:         newBudget(),
		definitions:    definitions{},
		lines:          make(map[*link][]inLine),
		letters:        make(map[Key]*queuedLetter),
		waiting:        make(map[fusion.Site][levels]Queue),
		cameBy:         make(map[fusion.Site]fusion.Site),
		wants:          make(map[Hash]*download),
		partials:       make(map[fusion.Site][]*incoming),
		lastHeard:      make(map[fusion.Site]time.Time),
		silences:       make(map[fusion.Site]*silence),
		majorityAt:     make(map[fusion.Site]time.Time),
		checkedForLoss: make(map[fusion.Site]time.Time),
	}
}

// Handle processes one input and returns what to do, in order. It ignores a clock that goes back. The result
// is valid until the next call.
func (m *Machine) Handle(now time.Time, in Input) []Output {
	if now.After(m.now) {
		m.now = now
	}
	m.out = m.out[:0]
	clear(m.lines)
	if m.now.Sub(m.scannedAt) >= scanEvery {
		// Forget before the input: it may give up an op whose replacement comes next, and needs the same entries.
		m.budget.forget(m.now)
		m.definitions.forget()
	}
	in.apply(m)
	if m.now.Sub(m.scannedAt) >= scanEvery {
		m.scan()
	}
	m.startDownloads()
	for _, l := range m.links {
		m.sendNext(l)
	}
	return m.out
}

func (m *Machine) emit(o Output) { m.out = append(m.out, o) }

func (m *Machine) link(id LinkID) *link {
	for _, l := range m.links {
		if l.id == id {
			return l
		}
	}
	return nil
}

func (Tick) apply(m *Machine) {}

func (in Offer) apply(m *Machine) {
	old, ok := m.letters[in.Letter.Key]
	if ok && (in.Letter.Kind == op.OpLetter || in.Letter.Mark <= old.Mark) { // not newer than the queued one
		return
	}
	if ok {
		m.withdraw(old)
	}
	m.lastOrder++
	e := &queuedLetter{Letter: in.Letter, order: m.lastOrder, rank: newRank(op.Words, in.Letter, m.now), offeredAt: m.now}
	if e.FastOnly {
		e.rank = newRank(op.Later, in.Letter, m.now)
	}
	if e.Kind == op.AckLetter { // it is short, and saves the other end a repetition
		e.rank.turn = time.Time{}
	}
	m.letters[e.Key] = e
	m.countWaiting(1, e)
	m.enqueue(e)
}

func (in Withdraw) apply(m *Machine) {
	if e, ok := m.letters[in.Key]; ok {
		m.withdraw(e)
		m.definitions.noteArrived(e)
		m.repeatPassedOver(e)
	}
}

func (in GiveUp) apply(m *Machine) {
	if e, ok := m.letters[in.Key]; ok {
		e.givenUp = true
		if m.withdraw(e); e.claim != nil {
			m.releaseDefinitions(e)
		}
	}
}

func (m *Machine) withdraw(e *queuedLetter) {
	m.unqueue(e)
	if !e.withdrawn {
		m.countWaiting(-1, e)
		if e.share != nil {
			e.share.waiting--
		}
	}
	e.withdrawn = true
	m.cancelThinTransfers(e)
	delete(m.letters, e.Key)
}

// unqueue removes a letter from all queues. Transfers that have begun go on.
func (m *Machine) unqueue(e *queuedLetter) {
	for _, l := range e.queuedOn {
		l.count(-1, e)
	}
	e.queuedOn = nil
	e.generation++
}

// enqueue puts a letter into the queues of the links that deliver it first.
func (m *Machine) enqueue(e *queuedLetter) {
	m.unqueue(e)
	e.retryAt, e.lastUnconfirmed, e.waitsForThin = time.Time{}, Choice{}, false
	if m.readClaim(e) {
		defer m.pullDefinitions(e)
	}
	// A letter that is unlikely to be of use goes last on thin links.
	e.yields = m.isHopeless(e) || m.isUnlikely(e) || m.isIdleAck(e)
	e.decision = m.decide(e)
	for _, c := range e.decision.Chosen {
		if l := m.link(c.Link); c.Link != 0 && l != nil && !slices.Contains(e.activeOn, l) { // link 0: only planned
			if until := m.pausedUntil(l, e); m.now.Before(until) {
				if e.retryAt, e.waitsForThin = until, true; e.Kind == op.AckLetter {
					l.pausedAcks = append(slices.DeleteFunc(l.pausedAcks, func(x *queuedLetter) bool {
						return x.withdrawn || x == e
					}), e)
				}
				continue
			}
			if l.enqueue(e); len(l.acks) > 0 && l.acksSince.IsZero() {
				l.acksSince = m.now
			}
		}
	}
	m.copyToAlone(e)
}

// enqueue adds a letter to the link's queue.
func (l *link) enqueue(e *queuedLetter) {
	entry, level := queueEntry{e, e.generation, e.rank}, l.level(e)
	l.count(1, e)
	e.queuedOn = append(e.queuedOn, l)
	if l.streams && e.Kind == op.AckLetter {
		l.acks = append(l.acks, entry)
		return
	}
	queue := l.queue[level]
	at := len(queue)
	if l.profile.isThin() {
		l.dropCopies(e)
		at = sort.Search(at, func(i int) bool { return queue[i].rank.compare(e.rank) > 0 })
	}
	l.queue[level] = slices.Insert(queue, at, entry)
}

// count adds a letter to the link's totals (n = 1), or takes it off (-1).
func (l *link) count(n int, e *queuedLetter) {
	if l.queued[l.level(e)].add(n, l.size(e)); l.mayBroadcast(e) {
		l.broadcastOctets[l.level(e)] += int64(n) * l.size(e)
	}
}

// requeue chooses bearers again, in the original order, for everything that is neither being sent nor with a
// neighbour. A letter that only thin links have carried goes by a fast link too. A letter that is stuck on
// stalled links also goes by the link that is best now.
func (m *Machine) requeue() {
	var all []*queuedLetter
	for _, e := range m.letters {
		m.unqueue(e)
		idle := !e.underWay() && e.retryAt.IsZero()
		if e.onlyThin() || idle {
			all = append(all, e)
		}
	}
	for _, l := range m.links {
		l.queue, l.queued, l.acks = [levels][]queueEntry{}, [levels]Queue{}, nil
	}
	slices.SortFunc(all, func(a, b *queuedLetter) int { return cmp.Compare(a.order, b.order) })
	for _, e := range all {
		onlyThin := e.onlyThin()
		if onlyThin {
			m.addFastLink(e)
		}
		if !onlyThin || e.stuck() {
			m.enqueue(e)
		}
	}
}

func (in Routes) apply(m *Machine) {
	before := m.routes.Tree.Next
	m.reconsider(m.routes.Tree.Guessed.Minus(in.Tree.Guessed))
	m.routes = in
	m.hurry(func(dest fusion.Site) bool {
		return in.Tree.Open.Has(dest) && before.Get(dest) == dest && in.Tree.Next.Get(dest) != dest
	})
	for _, e := range m.letters {
		if e.handedTo == 0 || e.handedTo == e.Dest || bearer.IsForeign(e.handedTo) {
			continue
		}
		// The former forwarder may be dead or stolen, and the next try up to an hour away.
		if via := in.via(e.Dest); len(via) > 0 && !slices.Contains(via, e.handedTo) {
			e.handedTo, e.retryAt, e.tries = 0, time.Time{}, 0
		}
	}
	m.requeue()
}

func (in Plan) apply(m *Machine) {
	m.contacts = in.Contacts
	m.requeue()
}

func (in LinkUp) apply(m *Machine) {
	p := profile(in.Profile)
	if m.link(in.Link) != nil || (!p.Bundles && p.Frame < minFrame) {
		m.emit(Break{in.Link, "a link of that name is there, or its frames are too small"})
		return
	}
	l := &link{id: in.Link, neighbour: in.Neighbour, profile: p, routingProfile: p, carries: in.Carries, since: m.now,
		ready: p.dataOnly(), sent: make(map[uint64]*outgoing), peerPartials: make(map[Digest]uint64),
		incoming:  make(map[uint64]*incoming),
		downloads: make(map[uint64]*download), unansweredChunks: make(map[uint64]bool)}
	l.canStream, l.streams = in.Streams, in.Streams && m.cfg.ReadsRecords != nil && m.cfg.ReadsRecords(in.Neighbour)
	l.progressAt = m.now
	m.links = append(m.links, l)
	slices.SortFunc(m.links, func(a, b *link) int { return cmp.Compare(a.id, b.id) })
	switch {
	case p.dataOnly(): // thin and one-way links have no Hello
	case p.Bundles: // the neighbour doesn't know our frames, so it can't say Hello
		m.noteHeard(l.neighbour)
		l.heardAt = m.now
		m.handleHello(l, frame{site: l.neighbour})
	default:
		hello := frame{kind: helloFrame, site: m.cfg.Self}
		for _, p := range m.partials[in.Neighbour] {
			hello.partials = append(hello.partials, partialTransfer{p.digest, uint64(len(p.data))})
		}
		if m.alone { // first, since the Hello makes the neighbour send
			m.tellQuorum(l)
		}
		l.queueControl(&hello)
		m.offerShortForms(l)
	}
	m.releaseForNewLink(l)
	m.requeue()
}

// releaseForNewLink ends waits that a new link makes needless. A letter that a forwarder has is sent again if
// the link leads straight to its destination. A fast link also resets the back-off from refusals and from
// tries on thin links.
func (m *Machine) releaseForNewLink(l *link) {
	for _, e := range m.letters {
		if e.Dest == l.neighbour && e.handedTo != 0 && e.handedTo != l.neighbour {
			e.handedTo, e.retryAt, e.waitsForThin = 0, time.Time{}, false
		}
		if l.profile.isThin() || e.handedTo != 0 || !slices.Contains(m.neighbours(e), l.neighbour) {
			continue
		}
		switch {
		case e.onlyThin():
			e.tries = 0
		case e.refusals > 0:
			e.retryAt = time.Time{}
		}
		e.refusals = 0
	}
}

func (in LinkDown) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	m.updateMinorities()
	m.links = without(m.links, l)
	if l.ready && !l.profile.isThin() { // a thin link is up while our own device is
		m.lastHeard[l.neighbour] = m.now
	}
	for _, t := range l.current {
		if t != nil {
			l.endTransfer(t)
		}
	}
	for _, t := range l.sent {
		l.endTransfer(t)
	}
	for _, p := range l.incoming {
		m.keepPartial(l.neighbour, p)
	}
	l.releaseDownloads()
	if l.profile.blind() { // a one-way link of bundles: nobody confirmed what it carried
		m.releaseBlindLetters(l.neighbour)
	}
	m.requeue()
}

// endTransfer notes that a link no longer carries a letter.
func (l *link) endTransfer(t *outgoing) {
	t.letter.activeOn = without(t.letter.activeOn, l)
	delete(l.sent, t.number)
	if l.current[t.level] == t {
		l.current[t.level] = nil
	}
}

// keepPartial keeps the beginning of a transfer, so that it can be resumed.
func (m *Machine) keepPartial(from fusion.Site, p *incoming) {
	if p.complete || len(p.data) == 0 {
		return
	}
	kept := slices.DeleteFunc(m.partials[from], func(x *incoming) bool { return x.digest == p.digest })
	if len(kept) >= maxPartials {
		kept = kept[1:]
	}
	m.partials[from] = append(kept, p)
}

// takePartial removes a kept partial transfer, and returns it if it has exactly the expected length.
func (m *Machine) takePartial(from fusion.Site, d Digest, have int) *incoming {
	for i, p := range m.partials[from] {
		if p.digest == d {
			m.partials[from] = slices.Delete(m.partials[from], i, i+1)
			if len(p.data) == have {
				return p
			}
			return nil
		}
	}
	return nil
}

// scan queues letters whose wait is over, drops expired ones, and chooses bearers again when a planned
// contact begins or ends.
func (m *Machine) scan() {
	lastScan := m.scannedAt
	m.scannedAt = m.now
	var due []*queuedLetter
	for _, e := range m.letters {
		switch {
		case !e.Ends.IsZero() && !m.now.Before(e.Ends):
			m.withdraw(e) // the record gives it up, and tells its sender
		case !e.retryAt.IsZero() && !m.now.Before(e.retryAt) && m.noteOverdue(e):
			e.handedTo = 0
			due = append(due, e)
		}
	}
	m.enqueueAll(due)
	m.updateMinorities()
	m.probe() // repeats a letter to silent sites behind foreign nodes
	m.detour()
	m.retryPulls() // repeats overdue requests for contents
	changed := false
	for _, l := range m.links {
		if l.streams {
			l.tidy()
		}
		changed = l.updateRoutingProfile(m.now) || changed
		changed = l.updateStall(m.now) || changed
	}
	if changed {
		m.requeue()
		return
	}
	for _, c := range m.contacts {
		began := c.From.After(lastScan) && !c.From.After(m.now)
		ended := c.To.After(lastScan) && !c.To.After(m.now)
		if began || ended {
			m.requeue()
			return
		}
	}
}

// enqueueAll queues letters in their original order.
func (m *Machine) enqueueAll(list []*queuedLetter) {
	slices.SortFunc(list, func(a, b *queuedLetter) int { return cmp.Compare(a.order, b.order) })
	for _, e := range list {
		m.enqueue(e)
	}
}

// detour sends a letter by a second link if only one fast link has it, and the neighbour there doesn't
// answer. That neighbour may be broken, or drop letters silently.
func (m *Machine) detour() {
	var unanswered []*queuedLetter
	for _, l := range m.links {
		for _, t := range l.sent {
			onlyHere := len(t.letter.queuedOn) == 0 && len(t.letter.activeOn) == 1
			if l.profile.isFast() && !t.letter.withdrawn && onlyHere && m.now.Sub(t.sentAt) >= answerTimeout {
				unanswered = append(unanswered, t.letter)
			}
		}
	}
	slices.SortFunc(unanswered, func(a, b *queuedLetter) int { return cmp.Compare(a.order, b.order) })
	for _, e := range unanswered {
		for _, c := range m.choices(e) {
			l := m.link(c.Link)
			if l == nil || slices.Contains(e.activeOn, l) || !m.reachable(l) || m.now.Before(m.pausedUntil(l, e)) {
				continue
			}
			l.enqueue(e)
			break
		}
	}
}
