package state

import (
	"cmp"
	"math"
	"strings"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/search"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Search finds messages by their text, the newest first. It reads a limited number of candidates: next says
// where to continue, and is 0 after the oldest message.
func (v *View) Search(q Query) (found []Message, next uint64, err error) {
	text := search.Fold(q.Text)
	if text == "" || len(q.Text) > maxQuery {
		return nil, 0, refuse.Bad("bad_query", "a query is 1 to %d octets", maxQuery)
	}
	q.Before = cmp.Or(q.Before, math.MaxUint64)
	err = v.try(func(r kv.Source) {
		n, _ := kv.Get[Counters](r, table.Counters.Key())
		query := search.Query{Text: text, Before: q.Before, Tail: n.Tail, Last: n.Message, All: table.MessageSeq.Key()}
		next = search.Find(r, query, func(seq uint64) bool {
			m, there := MessageBySeq(r, seq)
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

// maxQuery limits the octets of a query.
const maxQuery = 256

// Query selects messages by their text.
type Query struct {
	Text   string             // in any letter case and width
	Keep   func(Message) bool // whether the caller wants a message; nil: all
	Before uint64             // continues a search: the value next that Search returned
	Limit  int                // 0: DefaultLimit
}
