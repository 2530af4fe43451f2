package queue

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// An arrived letter is verified and waits in its neighbour's batch. Next proposes a batch to the record, and
// Settled answers the neighbour. q.feed gives an input to the Machine, which runs the links.
// A void is a letter that names sequence numbers whose ops will never come.

// arrival is a letter that came by a link and is not in the record yet.
type arrival struct {
	link            LinkID
	transfer        uint64
	letter          state.RelayLetter
	content         op.Content // the decoded letter: an op, a void or an acknowledgement
	unrecordedCount uint64     // for an acknowledgement: how many of its numbers the record lacks
	tries           int        // proposals of which the record took nothing
	arrivedAt       time.Time
}

// batch holds the letters from one neighbour that are proposed to the record together.
type batch struct {
	letters    []arrival
	octets     int
	urgent     bool      // propose without waiting for the interval
	inFlight   []arrival // the letters of the proposal that is under way
	proposedAt time.Time // when the last one was made
	notBefore  time.Time // see ackPatience
	limit      int       // letters in the next proposal, after one that was too large for the record; 0: no limit
}

const (
	batchOctets   = 256 << 10   // a batch of this size is proposed at once
	batchInterval = time.Second // time between proposals for one neighbour
	// ackPatience is how long an acknowledgement waits for the answer that often follows it, so that both take one
	// write to the disk.
	ackPatience = 100 * time.Millisecond
	// foreignBatchInterval is batchInterval for a foreign node. One of them, HDTN, stops reading while a few of
	// its bundles have no answer.
	foreignBatchInterval = 100 * time.Millisecond
	maxTries             = 5 // proposals without progress before a letter is rejected
	maxHops              = 8 // sites that a letter or a request may pass
)

// handleArrived verifies a bundle and queues its letter for the record. A letter that is already there is
// only answered.
func (q *Letters) handleArrived(a Arrived) {
	x := arrival{link: a.Link, transfer: a.Transfer}
	reason, mayRetry := "", false
	if a.Bare {
		reason, mayRetry = q.openOwnLetter(a.Bundle, &x)
	} else if b, refusal, isLetter := q.takeBundle(a, &x); !isLetter {
		return
	} else if reason = refusal; reason == "" {
		reason, mayRetry = q.openLetter(b, &x)
	}
	if reason != "" {
		q.rejected[reason]++
		q.feed(Reject{Link: a.Link, Transfer: a.Transfer, Later: mayRetry})
		return
	}
	author := op.Author(x.content)
	if bearer.IsForeign(a.Neighbour) {
		q.feed(Heard{Site: author})
	}
	if q.isMinorityAck(x) {
		q.confirmTaken(x)
		return
	}
	recorded, err := q.inRecord(&x)
	if err != nil {
		q.feed(Reject{Link: a.Link, Transfer: a.Transfer, Later: true})
		return
	}
	if recorded {
		q.confirmTaken(x)
		const resend = true // the author may have missed our acknowledgement
		q.acknowledgeContent(x.content, resend)
		return
	}
	// Each site may send only a limited amount.
	if !q.chargeAllowance(x.content, len(x.letter.Data)) {
		q.rejected["more_than_allowed"]++
		q.feed(Reject{Link: a.Link, Transfer: a.Transfer, Later: true})
		return
	}
	// Only a new letter proves a route to its author: anybody can replay an old one under a neighbour's call sign.
	wayChanged := author != a.Neighbour || q.machine.cameBy[author] != 0
	if wayChanged && x.letter.Dest == q.cfg.Self && !bearer.IsForeign(a.Neighbour) && !q.gotByFile(a.Neighbour, author) {
		q.feed(cameRound{author, a.Neighbour})
	}
	x.arrivedAt = q.now
	q.batchOf(a.Neighbour).add(x)
	if l := q.machine.link(a.Link); l != nil {
		q.reportArrival(x, l.profile.Name)
	}
}

// takeBundle deals with fragments and messages about files. For anything else it returns the bundle, or the reason
// why that is refused.
func (q *Letters) takeBundle(a Arrived, x *arrival) (b *bundle.Bundle, reason string, isLetter bool) {
	data, fragmented := q.reassemble(a)
	if fragmented {
		x.link, x.transfer = 0, 0 // the fragments were answered already
		if data == nil {          // there is no whole bundle yet
			return nil, "", false
		}
	}
	b, reason = q.unwrap(a.Neighbour, data)
	if reason == "" && q.isFileMessage(b) {
		q.takeFileMessage(*x, b)
		return nil, "", false
	}
	return b, reason, true
}

func (q *Letters) reportArrival(x arrival, bearer string) {
	if o, isOp := x.content.(*op.Op); isOp && x.letter.Dest == q.cfg.Self && q.cfg.Came != nil {
		q.cfg.Came(o, bearer)
	}
}

func (q *Letters) batchOf(neighbour fusion.Site) *batch {
	b := q.batches[neighbour]
	if b == nil {
		b = &batch{}
		q.batches[neighbour] = b
	}
	return b
}

// takeFileMessage passes on a message about an attachment or a recording. It is answered at once, because
// lost octets are requested again.
func (q *Letters) takeFileMessage(x arrival, b *bundle.Bundle) {
	q.confirmTaken(x)
	in, err := q.openFileMessage(b)
	if err != nil {
		q.rejected[fusion.ReasonOf(err)]++
		return
	}
	q.feed(Heard{Site: in.From})
	q.feed(in)
}

func (b *batch) add(x arrival) {
	if _, isAck := x.content.(*op.Ack); isAck && len(b.letters) == 0 {
		b.notBefore = x.arrivedAt.Add(ackPatience)
	}
	b.letters = append(b.letters, x)
	b.octets += len(x.letter.Data)
	if c, ok := x.content.(*op.Op); ok && c.Level() <= fusion.Immediate { // immediate or more urgent
		b.urgent = true
	}
}

// open decodes and verifies a letter's bundle into x. If it refuses the letter, it returns the reason and
// whether the sender may try again later.
func (q *Letters) open(neighbour fusion.Site, data []byte, x *arrival) (reason string, later bool) {
	b, reason := q.unwrap(neighbour, data)
	if reason != "" {
		return reason, false
	}
	return q.openLetter(b, x)
}

// unwrap decodes a bundle and removes its security blocks. If it refuses the bundle, it returns the reason.
func (q *Letters) unwrap(neighbour fusion.Site, data []byte) (b *bundle.Bundle, reason string) {
	b, err := bundle.Decode(data, bundle.Limits{})
	if border, ok := q.cfg.Borders[neighbour]; ok && err == nil {
		err = border.accept(b)
	}
	if err != nil {
		return nil, fusion.ReasonOf(err)
	}
	return b, ""
}

// openLetter verifies a decoded bundle's letter and stores it in x. Its results are those of open.
func (q *Letters) openLetter(b *bundle.Bundle, x *arrival) (reason string, later bool) {
	dest := b.Primary.Destination
	forLetterService := dest.IsIPN() && dest.Allocator() == 0 && dest.Service() == letterService
	if !forLetterService || !fusion.Site(dest.Node()).Valid() {
		return "bundle_for_no_one", false
	}
	if to := fusion.Site(dest.Node()); to != q.cfg.Self {
		if reason, later = q.checkLetter(to, slices.Clone(b.Payload()), x); reason != "" {
			return reason, later
		}
		return q.openTransit(b, x)
	}
	return q.openOwnLetter(slices.Clone(b.Payload()), x)
}

// openOwnLetter is openLetter for a letter to this site.
func (q *Letters) openOwnLetter(data []byte, x *arrival) (reason string, later bool) {
	if reason, later = q.checkLetter(q.cfg.Self, data, x); reason == "" && !q.mayWriteToUs(op.Author(x.content)) {
		return "site_unknown", true
	}
	return reason, later
}

// checkLetter verifies that a letter is genuine and meant for a site, and stores it in x.
func (q *Letters) checkLetter(dest fusion.Site, data []byte, x *arrival) (reason string, later bool) {
	x.letter.Dest, x.letter.Data = dest, data
	var err error
	x.content, err = q.verify(x.letter.Data)
	if errors.Is(err, op.ErrNoKey) {
		return "site_unknown", true // this site may enrol it soon
	}
	if err != nil {
		return fusion.ReasonOf(err), errors.Is(err, op.ErrVoucher) && q.mayBeVouchedLater(x.letter.Data)
	}
	if !op.IsFor(x.content, x.letter.Dest) {
		return "letter_not_for_it", false
	}
	return "", false
}

// verify checks a letter's signature. We vouch for letters that reached us over a thin bearer, since those
// carry a short tag instead of the author's signature.
func (q *Letters) verify(data []byte) (op.Content, error) {
	l, c, err := op.Read(data)
	if err != nil || l.Voucher() != q.cfg.Self {
		return op.Open(data, q.keyOf, q.mayVouch)
	}
	if p := q.peers[op.Author(c)]; !isAdmitted(p) {
		return nil, op.ErrNoKey
	}
	// The letter names us as the site that vouches for it, so signing it again must give the same octets.
	if own, err := op.Vouch(c, q.cfg.Self, q.cfg.Key); err != nil || !bytes.Equal(own, data) {
		return nil, errors.Join(op.ErrForged, err)
	}
	return c, nil
}

// mayVouch reports whether a site may vouch for letters that it got over a thin bearer: it must be the
// terminal's home site or one above, or forward for the author. A forwarder may not while the author has its own
// link to us, so that a compromised site can't forge the author's letters.
func (q *Letters) mayVouch(by, author fusion.Site) bool {
	forwards := slices.Contains(q.peers[author].Via, by) || (author.Terminal() && q.isAbove(by, author.Home()))
	return by == author.Home() || (forwards && !q.machine.hasOwnLink(author))
}

func (q *Letters) isAbove(upper, lower fusion.Site) bool {
	t, err := state.Look(q.cfg.Record, (*state.View).Tree)
	return err == nil && t.Within(lower, upper)
}

// mayBeVouchedLater reports whether a letter's voucher forwards for its author. Such a letter is refused only while the
// author has its own link to us, so the sender may try again.
func (q *Letters) mayBeVouchedLater(data []byte) bool {
	l, c, err := op.Read(data)
	return err == nil && slices.Contains(q.peers[op.Author(c)].Via, l.Voucher())
}

// hasOwnLink reports whether a site has a two-way link to us that isn't thin, and so carries its signatures.
func (m *Machine) hasOwnLink(s fusion.Site) bool {
	return slices.ContainsFunc(m.links, func(l *link) bool {
		return l.neighbour == s && l.ready && l.profile.isFast() && !l.profile.OneWay
	})
}

// openTransit checks a letter that has to go on to another site.
func (q *Letters) openTransit(b *bundle.Bundle, x *arrival) (reason string, later bool) {
	if !isAdmitted(q.site(x.letter.Dest)) {
		return "no_route", true
	}
	_, hops, found, err := b.Hops()
	if err != nil || (found && hops >= maxHops) {
		return "bundle_hops", false
	}
	x.letter.Hops = uint8(hops) + 1
	return "", false
}

func (q *Letters) keyOf(s fusion.Site) ed25519.PublicKey {
	if p := q.site(s); isAdmitted(p) {
		return p.Key
	}
	return nil
}

// inRecord reports whether a letter is already in the record.
func (q *Letters) inRecord(x *arrival) (recorded bool, err error) {
	err = q.cfg.Record.View(func(v *state.View) error {
		if id := x.letter.Envelope; !id.IsZero() {
			_, waits, err := v.Envelope(id)
			recorded = !waits
			return err
		}
		// A letter for another site is stored whole, to be forwarded.
		if x.letter.Dest != q.cfg.Self {
			k, _ := ledger.TransitOf(x.letter.Dest, x.content)
			data, _, err := v.TransitLetter(k)
			if fusion.FaultOf(err) == fusion.NotFound && err != nil {
				return nil
			}
			recorded = string(data) == string(x.letter.Data)
			return err
		}
		switch c := x.content.(type) {
		case *op.Op:
			taken, err := q.recordedNumbers(v, stream{c.Origin, c.Incarnation})
			recorded = taken.Has(c.SequenceAt(q.cfg.Self))
			return err
		case *op.Void:
			taken, err := q.recordedNumbers(v, stream{c.Origin, c.Incarnation})
			recorded = len(c.Numbers.Minus(taken)) == 0
			return err
		case *op.Ack:
			isNew, err := v.AckIsNews(c)
			recorded = !isNew
			return err
		}
		return nil
	})
	return recorded, err
}

// recordedNumbers returns the numbers of an origin that are in the record. It caches them, as there may be
// thousands of ranges after an outage. A letter that another node took meanwhile is proposed once more, which
// changes nothing.
func (q *Letters) recordedNumbers(v *state.View, s stream) (op.Ranges, error) {
	if taken, known := q.recordedCache[s]; known {
		return taken, nil
	}
	in, err := v.Inbox(s.site, s.incarnation)
	if err == nil {
		q.recordedCache[s] = in.Taken
	}
	return in.Taken, err
}

// confirmTaken tells the neighbour that a letter is in the record.
func (q *Letters) confirmTaken(x arrival) { q.feed(Taken{Link: x.link, Transfer: x.transfer}) }

// acknowledgeContent queues the acknowledgement for a letter. With resend, it goes even if the same one was
// sent.
func (q *Letters) acknowledgeContent(c op.Content, resend bool) {
	s, ok := streamOf(c)
	if !ok || !op.IsFor(c, q.cfg.Self) {
		return
	}
	in, err := state.Look(q.cfg.Record, func(v *state.View) (ledger.Inbox, error) { return v.Inbox(s.site, s.incarnation) })
	if err == nil { // otherwise it is acknowledged when it is sent again
		q.acknowledge(in, resend, q.ackLevel(c))
	}
}

// letterOverhead is about what a letter costs in memory besides its octets.
const letterOverhead = 1 << 10

// Held estimates how many octets wait to be proposed. Callers stop reading from links while it is high.
func (q *Letters) Held() int {
	n := 0
	for _, b := range q.batches {
		n += b.octets + letterOverhead*len(b.letters)
	}
	return n
}

// Unrecorded lists the ops of one type for this site that arrived before a time and aren't in the record yet.
func (q *Letters) Unrecorded(t op.Type, before time.Time) (ops []*op.Op) {
	for _, b := range q.batches {
		for _, x := range slices.Concat(b.inFlight, b.letters) {
			o, ok := x.content.(*op.Op)
			if !ok || x.letter.Dest != q.cfg.Self || !x.arrivedAt.Before(before) || o.Inside().Type != t {
				continue
			}
			if o, _ = state.Find(q.cfg.Record, (*state.View).OpInside, o); o != nil {
				ops = append(ops, o)
			}
		}
	}
	return ops
}

// Next returns the next command that is due. If none is, it returns nil and the latest time to call it again;
// zero: after the next event.
func (q *Letters) Next(now time.Time) (p *Proposal, wake time.Time) {
	q.begin(now)
	wakeBy := func(t time.Time) {
		if wake.IsZero() || t.Before(wake) {
			wake = t
		}
	}
	if at := q.machine.Wake(); !at.IsZero() {
		wakeBy(at)
	}
	for _, s := range slices.Sorted(maps.Keys(q.batches)) {
		b := q.batches[s]
		if len(b.inFlight) > 0 || len(b.letters) == 0 {
			continue
		}
		interval := batchInterval
		if bearer.IsForeign(s) {
			interval = foreignBatchInterval
		}
		full := b.octets >= batchOctets || len(b.letters) >= state.MaxLetters
		due := b.proposedAt.Add(interval)
		if due.Before(b.notBefore) {
			due = b.notBefore
		}
		if !b.urgent && !full && now.Before(due) {
			wakeBy(due)
			continue
		}
		return b.propose(s, now), time.Time{}
	}
	if due := time.UnixMilli(int64(q.batchesDue)); q.batchesDue != 0 && now.Before(due) {
		wakeBy(due)
	} else if q.batchesDue != 0 {
		q.unblocked, q.batchesDue = true, 0
	}
	if q.unblocked && !q.continuing && !now.Before(q.continueAt) { // an empty batch makes the record go on
		q.unblocked, q.continuing = false, true
		return &Proposal{Type: command.RelayTake, Payload: state.RelayTaking{From: q.cfg.Self}, from: q.cfg.Self}, time.Time{}
	}
	if news, due := q.locations.Next(q.now); news != nil {
		return &Proposal{Type: command.FixesTake, Payload: news}, time.Time{}
	} else if !due.IsZero() {
		wakeBy(due)
	}
	if len(q.removable) > 0 { // the record may forget letters that we have forwarded
		if due := q.removalProposedAt.Add(batchInterval); now.Before(due) {
			wakeBy(due)
			return nil, wake
		}
		n := min(len(q.removable), pageSize)
		p = &Proposal{Type: command.RelayForwarded, keys: slices.Clone(q.removable[:n])}
		p.Payload = state.RelayForwarding{Keys: p.keys}
		q.removable, q.removalProposedAt = slices.Clone(q.removable[n:]), now
		return p, time.Time{}
	}
	return nil, wake
}

// propose takes the most urgent letters out of a batch, as many as fit into one command.
func (b *batch) propose(from fusion.Site, now time.Time) *Proposal {
	slices.SortStableFunc(b.letters, func(x, y arrival) int { return levelOf(x.content) - levelOf(y.content) })
	n, octets := 0, 0
	limit := state.MaxLetters
	if b.limit > 0 {
		limit = min(limit, b.limit)
	}
	// The first letter always goes, however large it is.
	for n < len(b.letters) && n < limit && (n == 0 || octets+len(b.letters[n].letter.Data) <= 2*batchOctets) {
		octets += len(b.letters[n].letter.Data)
		n++
	}
	p := &Proposal{Type: command.RelayTake, from: from, letters: slices.Clone(b.letters[:n])}
	taking := state.RelayTaking{From: from}
	for _, x := range p.letters {
		taking.Letters = append(taking.Letters, x.letter)
	}
	p.Payload = taking
	b.letters = slices.Clone(b.letters[n:])
	b.octets -= octets
	b.inFlight, b.proposedAt = p.letters, now
	b.urgent = len(b.letters) > 0 // the rest doesn't wait for the interval
	return p
}

// levelOf returns a letter's precedence; smaller is more urgent.
func levelOf(c op.Content) int {
	if c, ok := c.(*op.Op); ok {
		return int(c.Precedence)
	}
	return int(fusion.Immediate)
}

// Settled handles the result of a proposal. Without an error, the record has taken what it had room for;
// after an error the outcome is unknown. Letters that the record lacks are proposed again.
func (q *Letters) Settled(now time.Time, p *Proposal, proposeErr error) []Output {
	q.begin(now)
	if news, ok := p.Payload.(*state.FixNews); ok {
		q.locations.Settled(news, proposeErr)
		return q.out
	}
	if p.Type == command.RelayForwarded {
		if proposeErr != nil {
			q.removable = append(q.removable, p.keys...)
			return q.out
		}
		for _, k := range p.keys {
			delete(q.awaitingRemoval, k)
		}
		return q.out
	}
	if p.from == q.cfg.Self { // the proposal had no letters
		if q.continuing = false; proposeErr != nil {
			q.continueAt = now.Add(batchInterval)
		}
		return q.out
	}
	q.announceQuorum()
	b := q.batches[p.from]
	b.inFlight = nil
	clear(q.recordedCache)                       // the record has changed
	toAcknowledge := make(map[stream]op.Content) // the most urgent recorded letter of each stream
	var remaining []arrival
	progressed := 0
	for _, x := range p.letters {
		recorded, err := q.inRecord(&x)
		if err == nil && recorded {
			q.confirmTaken(x)
			progressed++
			if levelOf(x.content) <= int(fusion.Flash) {
				delete(q.rereadAt, x.letter.Dest) // it is forwarded at once
			}
			s, ok := streamOf(x.content)
			if ok && x.letter.Dest == q.cfg.Self && (toAcknowledge[s] == nil || levelOf(x.content) < levelOf(toAcknowledge[s])) {
				toAcknowledge[s] = x.content
			}
			continue
		}
		unrecorded := q.unrecordedNumbers(x.content)
		if unrecorded != x.unrecordedCount { // a long acknowledgement is recorded in parts
			progressed++
		}
		x.unrecordedCount = unrecorded
		remaining = append(remaining, x)
	}
	if fusion.FaultOf(proposeErr) == fusion.Full && q.keepVital(b, remaining) {
		return q.out
	}
	tooLargeAlone := b.adjustLimit(len(p.letters), progressed, len(remaining), proposeErr)
	for _, x := range remaining {
		if progressed == 0 {
			x.tries++
		}
		if (proposeErr == nil || tooLargeAlone) && x.tries >= maxTries {
			q.rejected["record_took_it_not"]++
			q.feed(Reject{Link: x.link, Transfer: x.transfer, Later: true})
			continue
		}
		b.add(x)
		b.urgent = proposeErr == nil // after an error, wait for the interval
	}
	for _, c := range toAcknowledge {
		const resend = false
		q.acknowledgeContent(c, resend)
	}
	return q.out
}

// keepVital handles letters that were refused because the disk is full. It rejects for now those with the
// least right to the reserve (disk space kept for vital data), since they would hold up alerts and warnings.
// If all may use the whole reserve, it does nothing and returns false.
func (q *Letters) keepVital(b *batch, refused []arrival) bool {
	least := apply.WholeReserve
	for _, x := range refused {
		least = min(least, rulebook.Current.ReserveUseOfLetter(x.content))
	}
	if least == apply.WholeReserve {
		return false
	}
	for _, x := range refused {
		if rulebook.Current.ReserveUseOfLetter(x.content) > least {
			b.add(x)
			continue
		}
		q.rejected["disk_reserve"]++
		q.feed(Reject{Link: x.link, Transfer: x.transfer, Later: true})
	}
	return true
}

// adjustLimit makes the proposals smaller while the record refuses them for their size or has no room for all
// letters, and larger again later. It returns true if a single letter was too large by itself: that letter
// must not delay the neighbour's others.
func (b *batch) adjustLimit(letters, progressed, remaining int, proposeErr error) (tooLargeAlone bool) {
	switch {
	case fusion.ReasonOf(proposeErr) == "too_large":
		b.limit = max(letters/2, 1)
		return letters == 1
	case proposeErr == nil && remaining > 0:
		b.limit = progressed + progressed/4 + 1 // a little more than fitted this time
	case proposeErr == nil && b.limit < state.MaxLetters:
		b.limit *= 2 // 0, no limit, stays 0
	case proposeErr == nil:
		b.limit = 0
	}
	return false
}

// unrecordedNumbers counts the numbers of an acknowledgement that aren't in the record yet. A long one takes
// several commands.
func (q *Letters) unrecordedNumbers(c op.Content) (n uint64) {
	a, ok := c.(*op.Ack)
	if !ok {
		return 0
	}
	_ = q.cfg.Record.View(func(v *state.View) error { // after an error, it counts as no progress
		streams, err := v.Streams(a.By)
		for _, s := range streams {
			if s.Incarnation == a.Incarnation {
				n = a.Numbers.Within(s.Last).Minus(s.Acked).Count()
			}
		}
		return err
	})
	return n
}

func streamOf(c op.Content) (stream, bool) {
	switch c := c.(type) {
	case *op.Op:
		return stream{c.Origin, c.Incarnation}, true
	case *op.Void:
		return stream{c.Origin, c.Incarnation}, true
	}
	return stream{}, false
}
