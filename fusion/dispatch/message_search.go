package dispatch

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/search"
)

// MessageParties selects messages. A number that is 0 selects all.
type MessageParties struct {
	Sender fusion.Number
	Party  fusion.Number // the sender or a recipient
}

func (p MessageParties) match(m state.Message) bool {
	return (p.Sender == 0 || m.From == p.Sender) &&
		(p.Party == 0 || m.From == p.Party || slices.Contains(m.To, p.Party))
}

// MessagesFrom gives a page of a sender's messages. Its mailbox also has those that it got.
func (vis *Visibility) MessagesFrom(v *state.View, f state.MessageFilter, p MessageParties) (out MessagePage, _ error) {
	const partSize = 100
	limit := f.Limit
	f.With, f.Limit = p.Sender, partSize
	for range maxParts {
		part, last, err := v.MessagePage(f)
		for _, m := range part {
			if p.match(m) && vis.SeesMessage(m) {
				out.Items = append(out.Items, m)
			}
			if len(out.Items) == limit {
				return MessagePage{Items: out.Items, Next: messageCursor(m)}, err
			}
		}
		if last == nil {
			return MessagePage{Items: out.Items}, err
		}
		f.BeforeHLC, f.BeforeSeq, out.Next = last.HLC, last.Seq, messageCursor(*last)
	}
	return out, nil
}

// SearchMessages finds messages that the actor may see.
func (vis *Visibility) SearchMessages(v *state.View, q state.Query, p MessageParties) (MessagePage, error) {
	words := search.Fold(q.Text)
	q.Keep = func(m state.Message) bool {
		return vis.SeesMessage(m) && p.match(m) && strings.Contains(search.Fold(vis.Readable(m.Text)), words)
	}
	found, next, err := v.Search(q)
	out := MessagePage{Items: found}
	if next > 0 {
		out.Next = strconv.FormatUint(next, 10)
	}
	return out, err
}
