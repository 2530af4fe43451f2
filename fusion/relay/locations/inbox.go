package locations

import (
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	proposeEvery = time.Second // unless a whole command's fixes wait
	maxWaiting   = 20_000      // units
)

// Inbox gathers the fixes and watches that a node learns of, until the record has them. A watch is a request for the
// fixes that some sites may show, because somebody there has the map open. Not safe for concurrent use.
type Inbox struct {
	self              fusion.Site
	refused           map[string]uint64
	allowances        map[fusion.Site]*rate.Limiter
	waiting           line
	fixes             map[fusion.Number]state.SharedFix
	watches           map[fusion.Site]tree.Set
	framed, unframed  tree.Set
	early             map[fusion.Site][]earlyFix // by the neighbour that brought them
	renewing          bool
	watchedAt         time.Time
	proposedAt        time.Time
	proposing, failed bool
}

// NewInbox makes an Inbox that counts its refusals in a map, by reason.
func NewInbox(self fusion.Site, refused map[string]uint64) *Inbox {
	return &Inbox{self: self, refused: refused, allowances: make(map[fusion.Site]*rate.Limiter),
		fixes: make(map[fusion.Number]state.SharedFix), watches: make(map[fusion.Site]tree.Set),
		early: make(map[fusion.Site][]earlyFix)}
}

// Watch notes that somebody at this site looks at locations.
func (in *Inbox) Watch(now time.Time) {
	if now.Sub(in.watchedAt) >= renewEvery/2 {
		in.watchedAt, in.watches[in.self] = now, tree.SetOf(in.self)
	}
}

// SetLinks notes the neighbours whose links have begun (framed) or ceased (unframed) to carry batches. The next
// proposal updates state.FixRoutes.Framed with them.
func (in *Inbox) SetLinks(framed, unframed tree.Set) { in.framed, in.unframed = framed, unframed }

// Review admits early fixes whose wait is over. It also notes whether the record is putting our own fixes into the feed
// again (Renewing), since each step of that needs a proposal, even an empty one.
func (in *Inbox) Review(p *Plan) error {
	in.renewing = p.Renewing
	return in.admitEarly(p)
}

func (in *Inbox) keep(x state.SharedFix) {
	old, waits := in.fixes[x.Fix.Unit]
	if !waits && len(in.fixes) >= maxWaiting {
		in.refused[tooMany]++
	} else if x.Replaces(old) {
		in.fixes[x.Fix.Unit] = x
		in.waiting.add(x.Fix.Unit)
	}
}

// Next returns the payload of a command.FixesTake, which Settled must answer. If none is due, it returns when
// one will be, or zero.
func (in *Inbox) Next(now time.Time) (*state.FixNews, time.Time) {
	noNews := in.waiting.empty() && len(in.watches) == 0 && in.framed.Or(in.unframed).Empty()
	if in.proposing || (noNews && !in.renewing) {
		return nil, time.Time{}
	}
	if due := in.proposedAt.Add(proposeEvery); now.Before(due) && (in.failed || len(in.fixes) < state.MaxFixes) {
		return nil, due
	}
	news := &state.FixNews{Framed: in.framed, Unframed: in.unframed}
	for !in.waiting.empty() && len(news.Fixes) < state.MaxFixes {
		unit := in.waiting.pop()
		news.Fixes = append(news.Fixes, in.fixes[unit])
		delete(in.fixes, unit)
	}
	for _, by := range slices.Sorted(maps.Keys(in.watches)) {
		news.Watches = append(news.Watches, state.FixWatch{By: by, Sites: in.watches[by]})
	}
	clear(in.watches)
	in.SetLinks(tree.Set{}, tree.Set{})
	in.proposing, in.proposedAt, in.renewing = true, now, false
	return news, time.Time{}
}

// Settled takes the result of a proposal. After an error its news wait again, unless newer ones have come.
func (in *Inbox) Settled(news *state.FixNews, err error) {
	in.proposing, in.failed = false, err != nil
	if err == nil {
		return
	}
	for _, x := range news.Fixes {
		in.keep(x)
	}
	for _, w := range news.Watches {
		if _, newer := in.watches[w.By]; !newer {
			in.watches[w.By] = w.Sites
		}
	}
}
