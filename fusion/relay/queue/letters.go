package queue

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/locations"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A void is a letter that names sequence numbers whose ops will never come. A transit is another site's
// letter that we forward. An inbox has the sequence numbers that our record has from one origin.

// Record is the site's record, as this node has it.
type Record interface {
	View(f func(*state.View) error) error
}

// LettersConfig configures a Letters.
type LettersConfig struct {
	Self    fusion.Site
	Key     op.Signer // the site's
	Record  Record
	Borders map[fusion.Site]Border // the rules for bundles of foreign nodes
	// Came is told of each op for this site that the record lacks, with the bearer that brought it. It may be nil.
	Came func(o *op.Op, bearer string)
	// OpenEnvelope decrypts a state.Envelope with the site's key. It may be nil.
	OpenEnvelope func(wrapped, sealed []byte) ([]byte, error)
}

// stream identifies a sequence of op numbers: of one of our incarnations to a destination, or of an origin's
// to us.
type stream struct {
	site        fusion.Site // the destination or the origin
	incarnation uint64
}

// cursor is how far a stream was read from the record.
type cursor struct {
	offered uint64 // the highest number that was offered to the Machine
	acked   op.Ranges
	voids   op.Ranges
	voidDue bool   // the void may use a thin link
	mark    uint64 // counts the voids: a letter with a higher Mark replaces the queued one
}

// Letters connects a Machine with the record. It returns the Machine's outputs, except Arrived and Handed,
// which it handles itself. Not safe for concurrent use.
type Letters struct {
	cfg               LettersConfig
	machine           *Machine
	now               time.Time
	out               []Output
	peers             map[fusion.Site]state.Peer
	cursors           map[stream]cursor
	transits          map[Key]ledger.TransitKey // queued letters that we forward for other sites
	batches           map[fusion.Site]*batch
	removable         []ledger.TransitKey        // forwarded or expired transits that the record may forget
	awaitingRemoval   map[ledger.TransitKey]bool // such transits, until the record has removed them
	removalProposedAt time.Time                  // when the record was last asked to forget some
	unblocked         bool                       // the record has ops that waited for others and can be applied now
	batchesDue        state.Millis               // from then on the record has a batch of members or receipts to send; 0: it has none
	continuing        bool                       // a proposal for that is under way
	continueAt        time.Time                  // the earliest time for the next, after one has failed
	rejected          map[string]uint64          // refused bundles, by reason
	recordedCache     map[stream]op.Ranges       // an origin's numbers in the record, kept until the record changes
	letterFragments   *bundle.Reassembler        // joins fragments of letters
	allowances        map[sender]allowance       // how much each site may still send
	// For destinations with a long backlog: when their letters are next read from the record.
	rereadAt         map[fusion.Site]time.Time
	fileFragments    *bundle.Reassembler // joins fragments of contents, so that they take no room from letters
	fileMessageCount uint32              // how many FileMessages were written

	replacing   map[fusion.Site]bool // neighbours whose new incarnation wasn't met yet
	provisional uint64               // the incarnation of the provisional record that was last read; 0: none

	opened map[fusion.ID]time.Time // when the record's envelopes were last opened

	locations       *locations.Inbox
	locationsReadAt time.Time
}

// NewLetters makes a node's Letters. Sync then loads the record into it.
func NewLetters(cfg LettersConfig) *Letters {
	q := &Letters{
		cfg:             cfg,
		peers:           make(map[fusion.Site]state.Peer),
		cursors:         make(map[stream]cursor),
		transits:        make(map[Key]ledger.TransitKey),
		awaitingRemoval: make(map[ledger.TransitKey]bool),
		batches:         make(map[fusion.Site]*batch),
		rejected:        make(map[string]uint64),
		recordedCache:   make(map[stream]op.Ranges),
		letterFragments: bundle.NewReassembler(letterFragmentLimits()),
		allowances:      make(map[sender]allowance),
		rereadAt:        make(map[fusion.Site]time.Time),
		fileFragments:   bundle.NewReassembler(fileFragmentLimits()),
		replacing:       make(map[fusion.Site]bool),
	}
	q.locations = locations.NewInbox(cfg.Self, q.rejected)
	q.machine = New(Config{Self: cfg.Self, Load: q.Bundle, LoadLetter: q.letter, Claim: q.claim,
		WriteFileMessage: q.writeFileMessage,
		ReadsRecords:     func(s fusion.Site) bool { return ReadsRecords(cfg.Record, s) },
		ReadsSigned: func(s fusion.Site) bool {
			reads, _ := state.Find(cfg.Record, (*state.View).ReadsDenseFrames, s)
			return reads
		}})
	return q
}

// Machine returns the queues and links. Callers may only read them.
func (q *Letters) Machine() *Machine { return q.machine }

// Rejected counts refused bundles by reason.
func (q *Letters) Rejected() map[string]uint64 { return q.rejected }

// Handle processes an event of a link, or lets time pass. The result is valid until the next call.
func (q *Letters) Handle(now time.Time, in Input) []Output {
	q.begin(now)
	q.feed(in)
	switch in := in.(type) {
	case LinkUp:
		q.handleLinkUp(in)
	case WatchLocations:
		if q.inTree() {
			q.locations.Watch(q.now)
		}
	case Carries:
		if l := q.machine.link(in.Link); l != nil { // the link came up before it led to these sites
			q.loadLastHeard(in.Sites)
			q.acknowledgeAll(l.neighbour)
		}
	}
	return q.out
}

// handleLinkUp handles a new thin link, or a new link to a foreign node. On other links the neighbour's first
// frame, its Hello, starts the exchange of acknowledgements: see Met in feed.
func (q *Letters) handleLinkUp(up LinkUp) {
	switch {
	case up.Profile.Packet > 0: // a thin link
		q.acknowledgeAfterRestore(up.Neighbour)
	case bearer.IsForeign(up.Neighbour):
		q.loadLastHeard(up.Carries)
		if up.Profile.OneWay { // acknowledgements tell the sites behind it that we are back
			q.acknowledgeAll(up.Neighbour)
		}
	}
}

// begin starts a call: it advances the clock, and clears the previous call's outputs.
func (q *Letters) begin(now time.Time) {
	if now.After(q.now) {
		q.now = now
	}
	q.out = q.out[:0]
}

// feed gives the Machine an input and handles its outputs.
func (q *Letters) feed(in Input) {
	for _, x := range slices.Clone(q.machine.Handle(q.now, in)) {
		switch x := x.(type) {
		case Arrived:
			q.handleArrived(x)
		case locationsArrived:
			q.takeLocations(x)
		case Handed:
			q.handleHanded(x)
		case Met:
			q.out = append(q.out, x)
			q.acknowledgeAll(x.Neighbour)
			q.metSuccessor(x.Neighbour) // a new incarnation gets its letters again
		default:
			q.out = append(q.out, x)
		}
	}
}

// Sync reads what has changed in the record: new ops, acknowledgements, and sites that were removed.
// Its outputs must be carried out even if it fails.
func (q *Letters) Sync(now time.Time) ([]Output, error) {
	q.begin(now)
	inputs, err := state.Look(q.cfg.Record, q.read)
	for i, in := range inputs { // even after an error, since no letter is read twice
		q.machine.gathering = i < len(inputs)-1
		q.feed(in)
	}
	if err != nil {
		return q.out, err
	}
	for s, p := range q.peers {
		if isCutOut(p) {
			q.forget(s)
		}
	}
	for _, l := range q.machine.Links() {
		if p := q.peers[l.Neighbour]; !bearer.IsForeign(l.Neighbour) && !isAdmitted(p) {
			q.out = append(q.out, Break{Link: l.Link, Reason: "the site is not enrolled, or was cut out"})
		}
	}
	err = errors.Join(q.openEnvelopes(), q.syncLocations())
	return q.out, err
}

// forget drops what came from a removed site and isn't in the record yet. The record itself refuses what is
// being proposed.
func (q *Letters) forget(s fusion.Site) {
	delete(q.machine.partials, s) // its incomplete transfers
	if b := q.batches[s]; b != nil {
		b.letters, b.octets = nil, 0
	}
}

// read turns the record's changes into inputs for the Machine.
func (q *Letters) read(v *state.View) ([]Input, error) {
	clear(q.recordedCache) // the record has changed
	peers, err := v.Peers()
	if err != nil {
		return nil, err
	}
	inputs, err := q.readQuorum(v)
	if err != nil {
		return nil, err
	}
	for _, p := range peers {
		inputs = append(inputs, q.noteIncarnation(p.Site, q.peers[p.Site].Incarnation, p.Incarnation)...)
	}
	for _, l := range q.machine.links {
		if !l.canStream {
			continue
		}
		if reads, err := v.ReadsRecords(l.neighbour); err == nil && reads != l.streams {
			inputs = append(inputs, streamChanged{l.id, reads})
		}
	}
	routes, routesErr := q.readRoutes(v, peers)
	inputs = append(inputs, routes...)
	moves, movesErr := q.readMoves(v) // before the letters, which may be sent as soon as they are offered
	inputs = append(inputs, moves...)
	left, leftErr := v.Unblocked()
	due, dueErr := v.CircularsDue(state.MillisOf(q.now))
	answersDue, answersErr := v.LookupsDue(state.MillisOf(q.now))
	batchesDue, batchesErr := v.BatchesDue(state.MillisOf(q.now))
	if err := errors.Join(routesErr, movesErr, leftErr, dueErr, answersErr, batchesErr); err != nil {
		return inputs, err
	}
	q.unblocked, q.batchesDue = left || due || answersDue, batchesDue
	for _, p := range peers {
		if isCutOut(p) {
			continue
		}
		streams, err := v.Streams(p.Site)
		if err != nil {
			return inputs, err
		}
		for _, s := range streams {
			more, err := q.readStream(v, s)
			if err != nil {
				return inputs, err
			}
			inputs = append(inputs, more...)
		}
	}
	transits, err := q.readAllTransits(v)
	return append(inputs, transits...), err
}

// isCutOut reports whether a site was removed from those that this one works with.
func isCutOut(p state.Peer) bool { return p.Cut != 0 }

// isAdmitted reports whether a site is enrolled and not cut out. An unknown site has the zero Peer.
func isAdmitted(p state.Peer) bool { return p.Site != 0 && !isCutOut(p) }

func (q *Letters) opKey(s stream, seq uint64) Key {
	return Key{Dest: s.site, Kind: op.OpLetter, Author: q.cfg.Self, Incarnation: s.incarnation, Seq: seq}
}

const pageSize = 1000 // entries read at once

// Estimated size of a void or an acknowledgement in octets: a fixed part, and a part for each range.
const (
	replyBaseSize  = 150
	replyRangeSize = 18
)

// readStream offers a stream's new ops, and withdraws those that were acknowledged or given up.
func (q *Letters) readStream(v *state.View, st ledger.Stream) ([]Input, error) {
	s := stream{st.Dest, st.Incarnation}
	c, known := q.cursors[s]
	if !known {
		c.acked, c.offered = st.Acked, st.Acked.Whole() // Whole: the last number before the first gap
	}
	var inputs []Input
	for _, r := range append(st.Acked.Minus(c.acked), st.Voids.Minus(c.voids)...) {
		for seq := r.Low; seq <= r.High && seq <= c.offered; seq++ {
			if st.Acked.Has(seq) {
				inputs = append(inputs, Withdraw{q.opKey(s, seq)})
			} else {
				inputs = append(inputs, GiveUp{q.opKey(s, seq)})
			}
		}
	}
	inputs = append(inputs, q.readVoids(&c, st)...)
	for c.offered < st.Last {
		list, err := v.Outgoing(s.site, s.incarnation, c.offered+1, pageSize)
		if err != nil {
			return nil, err
		}
		for _, x := range list {
			letter := Letter{Key: q.opKey(s, x.Seq), Op: x.ID, Precedence: x.Precedence, Size: x.Size, FastOnly: x.FastOnly}
			if x.Ends > 0 {
				letter.Ends = q.now.Add(time.UnixMilli(x.Ends).Sub(q.now)) // on the monotonic clock, which doesn't jump
			}
			inputs = append(inputs, Offer{letter})
			c.offered = x.Seq
		}
		if len(list) < pageSize {
			c.offered = st.Last
		}
	}
	c.acked, c.voids = st.Acked, st.Voids
	q.cursors[s] = c
	return inputs, nil
}

// voidDistance is how far our op numbers may run ahead of a given-up one before its void must cross a thin link. Short
// frames count their numbers from the first gap, and can count only twice as far.
const voidDistance = 1024

// readVoids offers or withdraws a stream's void. A gap holds up no op, so a void seldom crosses a thin link.
func (q *Letters) readVoids(c *cursor, st ledger.Stream) []Input {
	key := Key{Dest: st.Dest, Kind: op.VoidLetter, Author: q.cfg.Self, Incarnation: st.Incarnation}
	gap, wasDue := st.Acked.Whole()+1, c.voidDue
	c.voidDue = st.Voids.Has(gap) && st.Last-gap >= voidDistance
	switch {
	case len(st.Voids) == 0 && len(c.voids) > 0:
		return []Input{Withdraw{key}}
	case len(st.Voids.Minus(c.voids)) > 0 || c.voidDue != wasDue:
		c.mark++
		size := replyBaseSize + replyRangeSize*len(st.Voids)
		return []Input{Offer{Letter{Key: key, Precedence: fusion.Immediate, Size: size, Mark: c.mark,
			FastOnly: !c.voidDue}}}
	}
	return nil
}

const (
	maxTransitLetters = 10_000 // other sites' letters that are queued for one destination
	// A long backlog is read again only after a pause for each letter, so that reading takes a bounded share of the time.
	longBacklog = 500
	rereadPause = 100 * time.Microsecond
)

// mostUrgentTransits returns the letters from other sites to queue for a destination. The record sorts them
// by author, so a flash may be the last.
func (q *Letters) mostUrgentTransits(v *state.View, dest fusion.Site) ([]ledger.Transit, error) {
	list, err := v.Transits(dest, math.MaxInt)
	if len(list) >= longBacklog {
		q.rereadAt[dest] = q.now.Add(time.Duration(min(len(list), maxTransitLetters)) * rereadPause)
	}
	if err != nil || len(list) <= maxTransitLetters {
		return list, err
	}
	slices.SortStableFunc(list, func(a, b ledger.Transit) int { return cmp.Compare(a.Precedence, b.Precedence) })
	return list[:maxTransitLetters], nil
}

// readAllTransits offers the letters that we forward, and withdraws those that another node has forwarded.
func (q *Letters) readAllTransits(v *state.View) (inputs []Input, _ error) {
	dests, err := v.TransitDests()
	inRecord, unread := make(map[Key]bool, len(q.transits)), make(map[fusion.Site]bool)
	for _, dest := range dests {
		if unread[dest] = q.now.Before(q.rereadAt[dest]) || isCutOut(q.peers[dest]); unread[dest] || err != nil {
			continue
		}
		var more []Input
		more, err = q.readTransits(v, dest, inRecord)
		inputs = append(inputs, more...)
	}
	for k := range q.transits {
		if err == nil && !inRecord[k] && !unread[k.Dest] {
			delete(q.transits, k)
			inputs = append(inputs, Withdraw{k})
		}
	}
	return inputs, err
}

// readTransits offers the letters for one destination, and withdraws expired ones. It notes all in inRecord.
func (q *Letters) readTransits(v *state.View, dest fusion.Site, inRecord map[Key]bool) ([]Input, error) {
	list, err := q.mostUrgentTransits(v, dest)
	if err != nil {
		return nil, err
	}
	var inputs []Input
	for _, t := range list {
		k := Key{Dest: t.Dest, Kind: op.Kind(t.Kind), Author: t.Author, Incarnation: t.Incarnation}
		if k.Kind == op.OpLetter {
			k.Seq = t.Seq
		}
		inRecord[k] = true
		if q.awaitingRemoval[t.TransitKey] {
			continue
		}
		if t.Ends > 0 && int64(t.Ends) <= q.now.UnixMilli() { // expired: its origin sends a void instead
			q.removable = append(q.removable, t.TransitKey)
			q.awaitingRemoval[t.TransitKey] = true
			delete(q.transits, k)
			inputs = append(inputs, Withdraw{k})
			continue
		}
		if q.transits[k] == t.TransitKey {
			continue
		}
		q.transits[k] = t.TransitKey
		letter := Letter{Key: k, Precedence: t.Precedence, Size: t.Size, From: t.From, Mark: t.HLC,
			FastOnly: t.FastOnly}
		if k.Kind != op.OpLetter { // a void or an acknowledgement always replaces the queued one
			inputs = append(inputs, Withdraw{k})
		}
		inputs = append(inputs, Offer{letter})
	}
	return inputs, nil
}

// handleHanded handles a letter that a neighbour has in its record. Acknowledgements and forwarded letters
// are then done.
func (q *Letters) handleHanded(h Handed) {
	if h.Key.Kind == op.AckLetter && h.Key.Author == q.cfg.Self {
		q.feed(Withdraw{h.Key})
		return
	}
	if t, ok := q.transits[h.Key]; ok && h.Key.Author != q.cfg.Self {
		delete(q.transits, h.Key)
		q.removable = append(q.removable, t)
		q.awaitingRemoval[t] = true
		q.feed(Withdraw{h.Key})
	}
}

// acknowledgeAll tells a neighbour what our record has from the sites that are reached through it, before
// anything else, so that nothing is sent twice.
func (q *Letters) acknowledgeAll(neighbour fusion.Site) {
	var origins []fusion.Site
	for s, p := range q.peers {
		if !isCutOut(p) && (s == neighbour || slices.Contains(q.machine.routes.via(s), neighbour) || q.machine.carries(neighbour, s)) {
			origins = append(origins, s)
		}
	}
	slices.Sort(origins)
	for _, s := range origins {
		// Errors are ignored: the origin repeats its ops, and they are acknowledged then.
		_ = q.cfg.Record.View(func(v *state.View) error {
			inboxes, err := v.Inboxes(s)
			const resend = true
			for _, b := range inboxes {
				q.acknowledge(b, resend, fusion.Immediate)
			}
			// Send an empty acknowledgement: the origin may remember us from before we were restored from a
			// backup.
			if err == nil && len(inboxes) == 0 {
				k := Key{Dest: s, Kind: op.AckLetter, Author: q.cfg.Self}
				q.feed(Withdraw{k})
				q.feed(Offer{Letter{Key: k, Precedence: fusion.Immediate, Size: replyBaseSize, Mark: 1}})
			}
			return err
		})
	}
}

// acknowledgeAfterRestore tells a neighbour on a thin link what we have from it, if this site was restored
// from a backup and not heard since. We may lack ops that we had acknowledged, and thin links have no Hello
// that would show it.
func (q *Letters) acknowledgeAfterRestore(neighbour fusion.Site) {
	// Errors are ignored: the neighbour's next letter causes an acknowledgement too.
	_ = q.cfg.Record.View(func(v *state.View) error {
		self, err := v.Site()
		if err != nil || self.Incarnation>>32 <= 1 { // never restored: the upper 32 bits count the set-ups
			return err
		}
		streams, err := v.Streams(neighbour)
		for _, s := range streams {
			if s.Incarnation == self.Incarnation && len(s.Acked) > 0 { // the neighbour knows this incarnation
				return err
			}
		}
		inboxes, err2 := v.Inboxes(neighbour)
		const resend = true
		for _, b := range inboxes {
			q.acknowledge(b, resend, fusion.Immediate)
		}
		return errors.Join(err, err2)
	})
}

// acknowledge queues an acknowledgement of everything in an inbox. Its precedence follows what it answers,
// because on thin bearers only urgent ones go at once. With resend, it goes even if the same one was sent.
func (q *Letters) acknowledge(b ledger.Inbox, resend bool, level fusion.Precedence) {
	k := Key{Dest: b.Origin, Kind: op.AckLetter, Author: q.cfg.Self, Incarnation: b.Incarnation}
	if len(b.Taken) == 0 {
		return
	}
	// The new acknowledgement replaces one that is still queued, so it must be at least as urgent.
	if old := q.machine.letters[k]; old != nil && len(old.queuedOn) > 0 {
		level = min(level, old.Precedence)
	}
	if resend {
		q.feed(Withdraw{k})
	}
	q.feed(Offer{Letter{Key: k, Precedence: level, Size: replyBaseSize + replyRangeSize*min(len(b.Taken), op.LastRanges+1),
		Mark: b.Taken.Count()}})
}

// Proposal is a command that the Letters want in the record. It is answered by Settled.
type Proposal struct {
	Type    command.Type
	Payload any

	from    fusion.Site
	letters []arrival
	keys    []ledger.TransitKey
}
