package state

import (
	"cmp"
	"math"
	"strings"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/search"
)

// maxQuery limits the octets of a query.
const maxQuery = 256

// Query selects messages by their text.
type Query struct {
	Text   string             // in any letter case and width
	Keep   func(Message) bool // whether the caller wants a message; nil: all
	Before uint64             // continues a search: the value next that Search returned
	Limit  int                // 0: DefaultLimit
}

// index returns the search index, for the command that is being applied.
func (c *change) index() *search.Index {
	return &search.Index{Overlay: c.Overlay, Tail: &c.counters.Tail, Weight: &c.counters.Weight,
		Last: c.counters.Message, Storm: c.inStorm(), Text: func(seq uint64) (string, bool) {
			m, there := messageBySeq(c, seq)
			return m.Text, there
		}}
}

// searchSubject lets retention write the blocks of the index that a storm has left.
func searchSubject() subject {
	return subject{retention: expiry{run: (*change).catchUpIndex, due: indexLags}}
}

func indexLags(r kv.Source, x ExpireChange) bool {
	n, _ := kv.Get[counters](r, tCounters.Key())
	return n.Pace <= x.Now && search.Lags(n.Tail, n.Message)
}

func (c *change) catchUpIndex(x ExpireChange, _ *int) error {
	if indexLags(c, x) {
		c.index().Fill()
	}
	return nil
}

// A storm is more than 200 messages a second, for a second or more. Each message counts for stormPace of time.
const stormPace, stormBegins, stormEnds = Millis(5), Millis(1000), Millis(2000)

func (c *change) noteMessagePace() {
	c.counters.Pace = min(max(c.counters.Pace, c.at())+stormPace, c.at()+stormEnds)
}

func (c *change) inStorm() bool { return c.counters.Pace > c.at()+stormBegins }

// Search finds messages by their text, the newest first. It reads a limited number of candidates: next says
// where to continue, and is 0 after the oldest message.
func (v *View) Search(q Query) (found []Message, next uint64, err error) {
	text := search.Fold(q.Text)
	if text == "" || len(q.Text) > maxQuery {
		return nil, 0, bad("bad_query", "a query is 1 to %d octets", maxQuery)
	}
	q.Before = cmp.Or(q.Before, math.MaxUint64)
	err = v.try(func(r kv.Source) {
		n, _ := kv.Get[counters](r, tCounters.Key())
		query := search.Query{Text: text, Before: q.Before, Tail: n.Tail, Last: n.Message, All: tMessageSeq.Key()}
		next = search.Find(r, query, func(seq uint64) bool {
			m, there := messageBySeq(r, seq)
			matches := there && strings.Contains(search.Fold(m.Text), text)
			if !matches || (q.Keep != nil && !q.Keep(m)) {
				return true
			}
			if len(found) == clampLimit(q.Limit) {
				return false
			}
			found = append(found, m)
			return true
		})
	})
	return found, next, err
}
