package apply

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/search"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// SearchSubject keeps the full-text index of messages, which is written in blocks. During a storm of messages that work
// is put off, and retention catches up afterwards.
func SearchSubject() Subject {
	return Subject{
		Retention: Expiry{Run: (*Change).catchUpIndex, Due: indexLags},
		Hooks: func(on *Hooks) {
			on.MessageNumbered.Do((*Change).indexWords)
			on.MessagePosted.Do(func(c *Change, _ state.Message) { c.index().Fill() })
		},
	}
}

// index returns the search index, for the command that is being applied.
func (c *Change) index() *search.Index {
	return &search.Index{Overlay: c.Overlay, Tail: &c.Counters.Tail, Weight: &c.Counters.Weight,
		Last: c.Counters.Message, Storm: c.inStorm(), Text: func(seq uint64) (string, bool) {
			m, there := state.MessageBySeq(c, seq)
			return m.Text, there
		}}
}

func (c *Change) indexWords(m state.Message) {
	c.noteMessagePace()
	c.index().Add(m.Seq, m.Text)
}

func indexLags(r kv.Source, x state.ExpireChange) bool {
	n, _ := kv.Get[state.Counters](r, table.Counters.Key())
	return n.Pace <= x.Now && search.Lags(n.Tail, n.Message)
}

func (c *Change) catchUpIndex(x state.ExpireChange, _ *int) error {
	if indexLags(c, x) {
		c.index().Fill()
	}
	return nil
}

// A storm is more than 200 messages a second. It is measured by a leaky bucket: each message moves Counters.Pace on by
// stormPace. It is a storm while Pace is more than stormBegins ahead of the clock; stormEnds is the most that it can
// be.
const stormPace, stormBegins, stormEnds = state.Millis(5), state.Millis(1000), state.Millis(2000)

func (c *Change) noteMessagePace() {
	c.Counters.Pace = min(max(c.Counters.Pace, c.At())+stormPace, c.At()+stormEnds)
}

func (c *Change) inStorm() bool { return c.Counters.Pace > c.At()+stormBegins }
