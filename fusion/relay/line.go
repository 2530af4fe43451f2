package relay

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// The line is the queue of letters that wait for thin links, as a dispatcher sees it.

// These limits keep a LineAnswer within one message between nodes.
const (
	maxLineItems = 150
	maxStages    = 3000
	// MaxDrafts limits LineQuestion.Drafts.
	MaxDrafts = 256
)

// LineQuestion asks a node about its thin links. One of its fields is set.
type LineQuestion struct {
	Items  bool          // list the waiting letters
	Stages bool          // say only how far each has come
	Drafts []queue.Draft // say how these messages would go if they were sent
}

// LineAnswer answers a LineQuestion.
type LineAnswer struct {
	Items  []queue.LineItem
	More   int // letters that Items leaves out
	Stages []queue.Stage
	Drafts map[fusion.Site]queue.ThinWay
}

// Line says what waits for this node's thin links, or how drafts would go by them.
func (r *Relay) Line(q LineQuestion) (a LineAnswer, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch m := r.letters.Machine(); {
	case q.Items:
		a.Items, a.More, err = r.letters.Line(maxLineItems)
	case q.Stages:
		a.Stages = m.Stages(maxStages)
	default:
		a.Drafts = make(map[fusion.Site]queue.ThinWay)
		for _, d := range q.Drafts[:min(len(q.Drafts), MaxDrafts)] {
			if w, thin := m.Preview(d); thin {
				a.Drafts[d.Letter.Dest] = w
			}
		}
	}
	return a, err
}
