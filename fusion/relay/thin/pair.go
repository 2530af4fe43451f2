package thin

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// PairConfig configures a Pair.
type PairConfig struct {
	Self, Neighbour fusion.Site
	Out, In         compact.Key // from compact.Keys
	Clear           bool        // what we send is only authenticated: see bearer.Profile
	Record          queue.Record
	Key             op.Signer // the site's key, which signs broadcasts and vouches for what arrives
	Texts           compact.Coder
	Dated           func(time.Time)            // gets the time of each op that arrives; may be nil
	Sent            func(o *op.Op, octets int) // gets each op that goes, with the size of its unit; may be nil
}

// Pair converts letters into the records of one thin link, and back. Most records lack their author's signature, so this
// site vouches for those that arrive. Safe for concurrent use.
type Pair struct {
	cfg     PairConfig
	out, in sealer

	mu           sync.Mutex
	incarnations map[fusion.Site]uint64 // each site's last known incarnation
	fresh        []uint64               // the neighbour's numbers that have come since our last acknowledgement
}

// NewPair makes a Pair.
func NewPair(cfg PairConfig) *Pair {
	return &Pair{cfg: cfg, out: newSealer(cfg.Out), in: newSealer(cfg.In), incarnations: make(map[fusion.Site]uint64)}
}

// errSilent says that a letter needn't be sent: an empty acknowledgement counts as sent on thin links.
var errSilent = errors.New("thin: it says nothing")

// recordOf converts one of the queue's bundles.
func (p *Pair) recordOf(data []byte) (r record.Record, _ error) {
	b, err := bundle.Decode(data, bundle.Limits{})
	if err != nil {
		return r, err
	}
	letter, content, err := op.Read(b.Payload())
	if err != nil {
		return r, err
	}
	r.Content, r.Dest = content, fusion.Site(b.Primary.Destination.Node())
	switch a, isAck := content.(*op.Ack); {
	case isAck && len(a.Numbers) == 0:
		return r, errSilent
	case letter.Voucher() == 0 && p.needsSignature(op.Author(content), r.Dest):
		r.Signature = letter.Signature
	case p.isOwnAck(r):
		a.Numbers = p.shorten(a.Numbers)
	}
	return r, nil
}

func (p *Pair) isOwnAck(r record.Record) bool {
	a, isAck := r.Content.(*op.Ack)
	return isAck && a.By == p.cfg.Self && r.Dest == p.cfg.Neighbour
}

// needsSignature reports whether a letter goes with its signature. Our own needs none if the neighbour is its
// destination or forwards for that. Letters from or to field terminals, and by older neighbours, never have one.
func (p *Pair) needsSignature(author, dest fusion.Site) bool {
	if author == p.cfg.Self {
		peer, _ := state.Find(p.cfg.Record, (*state.View).Peer, dest)
		if dest == p.cfg.Neighbour || slices.Contains(peer.Via, p.cfg.Neighbour) {
			return false
		}
	}
	return !author.Terminal() && !dest.Terminal() && p.readsSigned()
}

// ReadsRecords reports whether the neighbour runs this release.
func (p *Pair) ReadsRecords() bool { return queue.ReadsRecords(p.cfg.Record, p.cfg.Neighbour) }

// maxFresh limits the numbers that a Pair remembers for the next acknowledgement.
const maxFresh = 256

// shorten keeps an acknowledgement small: each op that waits for a fast link leaves a gap in the numbers. It keeps the
// first range, the last few, and those with newly arrived ops. The origin remembers what we acknowledged before.
func (p *Pair) shorten(numbers op.Ranges) (kept op.Ranges) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, r := range numbers {
		fresh := slices.ContainsFunc(p.fresh, func(n uint64) bool { return r.Low <= n && n <= r.High })
		if fresh || i == 0 || i >= len(numbers)-op.LastRanges {
			kept = append(kept, r)
		}
	}
	return kept
}

// noteSent is told of each record that has gone.
func (p *Pair) noteSent(r record.Record, octets int) {
	if o, isOp := r.Content.(*op.Op); isOp && p.cfg.Sent != nil {
		p.cfg.Sent(o, octets)
	}
	if p.isOwnAck(r) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.fresh = slices.DeleteFunc(p.fresh, r.Content.(*op.Ack).Numbers.Has)
	}
}

// sentBefore returns which of our numbers the neighbour has acknowledged without a gap, and whether it will try that
// incarnation of ours on a packet that names none.
func (p *Pair) sentBefore(incarnation uint64) (ackedTo uint64, known bool, err error) {
	streams, err := state.Look(p.cfg.Record, func(v *state.View) ([]ledger.Stream, error) { return v.Streams(p.cfg.Neighbour) })
	for _, s := range streams {
		if s.Incarnation == incarnation {
			// The neighbour tries only a few incarnations, the newest first, and a provisional one counts as old.
			return s.Acked.Whole(), len(s.Acked) > 0 && !state.IsProvisionalIncarnation(incarnation), err
		}
	}
	return 0, false, err
}

// contextFor returns what some records can leave out. A record that was sent in vain names its incarnation, since
// the neighbour may have been restored from a backup.
func (p *Pair) contextFor(records []record.Record) record.Context {
	ctx := record.Context{From: p.cfg.Self, To: p.cfg.Neighbour}
	if slices.ContainsFunc(records, func(r record.Record) bool { return r.InFull }) {
		return ctx
	}
	var own uint64
	for _, r := range records {
		if o, isOp := r.Content.(*op.Op); isOp && o.Origin == p.cfg.Self {
			own = cmp.Or(own, o.Incarnation)
		} else if p.isOwnAck(r) {
			a := r.Content.(*op.Ack)
			own, ctx.Acked = cmp.Or(own, a.ByIncarnation), cmp.Or(ctx.Acked, a.Incarnation)
		}
	}
	if _, known, _ := p.sentBefore(own); known { // after an error the records name it
		ctx.Incarnation = own
	}
	return ctx
}

// seal returns the unit with some records for the neighbour.
func (p *Pair) seal(records []record.Record) ([]byte, error) {
	ctx := p.contextFor(records)
	plain, err := record.Encode(ctx, p.cfg.Texts, records)
	if err != nil {
		return nil, err
	}
	return p.out.seal(ctx, plain, p.cfg.Clear), nil
}

// contexts lists those in which the neighbour may have written, the likeliest first.
func (p *Pair) contexts(to fusion.Site) (all []record.Context, _ error) {
	theirs, ours, _, err := p.candidates(p.cfg.Neighbour, p.cfg.Self)
	if to == 0 { // a broadcast has no acknowledgements
		ours = nil
	}
	for _, incarnation := range append(theirs, 0) {
		for _, acked := range append(slices.Clip(ours), 0) {
			all = append(all, record.Context{From: p.cfg.Neighbour, To: to, Incarnation: incarnation, Acked: acked})
		}
	}
	return all, err
}

// open returns the records of a unit. It fails with compact.ErrForged for one that is meant for another site, too.
func (p *Pair) open(unit []byte) ([]record.Record, error) {
	open, to := p.in.open, p.cfg.Self
	if unit[0] == signedUnit {
		open, to = p.openBroadcast, 0
	}
	contexts, err := p.contexts(to)
	if err != nil {
		return nil, err
	}
	ctx, plain, genuine := open(contexts, unit)
	if !genuine {
		return nil, compact.ErrForged
	}
	ctx.Alerts = p.findAlert
	return record.Decode(ctx, p.cfg.Texts, plain)
}

// bundleOf converts a record that has arrived. It returns none for a broadcast's op that isn't for this site.
func (p *Pair) bundleOf(now time.Time, r record.Record) ([]byte, error) {
	c, dest := r.For(p.cfg.Self)
	switch {
	case c == nil:
		return nil, nil
	case !dest.Valid() || op.Author(c) == p.cfg.Self:
		return nil, compact.ErrMalformed
	case r.Signature != nil: // the queue checks it
		letter, err := op.WithSignature(c, r.Signature)
		return p.arrived(now, letter, c, dest, err)
	}
	if err := p.checkAuthor(op.Author(c)); err != nil {
		return nil, err
	}
	letter, err := op.Vouch(c, p.cfg.Self, p.cfg.Key)
	return p.arrived(now, letter, c, dest, err)
}

// findAlert implements record.Alerts.
func (p *Pair) findAlert(caller fusion.Number, fits func(fusion.ID) bool) (fusion.ID, bool) {
	found, _ := state.Look(p.cfg.Record, func(v *state.View) ([]state.Alert, error) { return v.RecentAlerts(fits) })
	found = slices.DeleteFunc(found, func(a state.Alert) bool { return a.Unit != caller })
	if len(found) != 1 { // after an error too, the neighbour repeats its news in full
		return fusion.ID{}, false
	}
	return found[0].ID, true
}

// arrived notes a letter unless there is an error, and returns its bundle for the queue.
func (p *Pair) arrived(now time.Time, letter []byte, c op.Content, dest fusion.Site, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	if o, isOp := c.(*op.Op); isOp {
		p.mu.Lock()
		if o.Origin == p.cfg.Neighbour && dest == p.cfg.Self {
			p.fresh = append(p.fresh[max(0, len(p.fresh)-maxFresh):], o.SequenceAt(dest))
		}
		p.incarnations[o.Origin] = o.Incarnation
		if p.mu.Unlock(); p.cfg.Dated != nil {
			p.cfg.Dated(time.UnixMilli(o.At))
		}
	}
	return queue.BundleOf(now, p.cfg.Self, letter, c, dest)
}

// checkAuthor refuses a letter in the name of a site that the neighbour doesn't forward for. The neighbour's tag is the
// only proof of what it says.
func (p *Pair) checkAuthor(author fusion.Site) error {
	if author == p.cfg.Neighbour {
		return nil
	}
	return p.cfg.Record.View(func(v *state.View) error {
		peer, err := v.Peer(author)
		if err == nil && !slices.Contains(peer.Via, p.cfg.Neighbour) {
			err = fmt.Errorf("site %d for site %d: %w", p.cfg.Neighbour, author, op.ErrVoucher)
		}
		return err
	})
}

// maxCandidates limits the incarnations of each end that are tried on a packet.
const maxCandidates = 4

// candidates lists the incarnations in which an author may write, and those of ours that it may refer to, the latest
// first. taken has the numbers of each of its incarnations that our record has, if the letter is for us.
func (p *Pair) candidates(author, dest fusion.Site) (theirs, ours []uint64, taken map[uint64]op.Ranges, err error) {
	taken = make(map[uint64]op.Ranges)
	add := func(list *[]uint64, n uint64) {
		if n != 0 && !slices.Contains(*list, n) && len(*list) < maxCandidates {
			*list = append(*list, n)
		}
	}
	p.mu.Lock()
	add(&theirs, p.incarnations[author])
	p.mu.Unlock()
	err = p.cfg.Record.View(func(v *state.View) error {
		self, siteErr := v.Site()
		sending, sendingErr := v.SendingIncarnation()
		add(&ours, sending)
		add(&ours, self.Incarnation)
		streams, streamsErr := v.Streams(author)
		for _, s := range slices.Backward(streams) {
			add(&ours, s.Incarnation)
			add(&theirs, s.Heard) // the incarnation that last acknowledged our ops
		}
		inboxes, inboxesErr := v.Inboxes(author)
		for _, b := range slices.Backward(inboxes) {
			if add(&theirs, b.Incarnation); dest == p.cfg.Self {
				taken[b.Incarnation] = b.Taken
			}
		}
		return errors.Join(siteErr, sendingErr, streamsErr, inboxesErr)
	})
	return theirs, ours, taken, err
}
