package dispatch

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/search"
)

// MessagePage is a part of a list of messages. It may be short or even empty, and still have a next one.
type MessagePage struct {
	Items []state.Message
	Next  string // the cursor of the next page; empty at the end
}

// maxParts limits how many parts of a mailbox one request reads, when only few of its messages are wanted.
const maxParts = 20

// messageCursor tells where the next page begins: "hlc.seq" of this page's last message.
// Messages are ordered by their hybrid logical clock (HLC), and then by their sequence number.
func messageCursor(m state.Message) string {
	return strconv.FormatUint(m.HLC, 10) + "." + strconv.FormatUint(m.Seq, 10)
}

// Messages lists what the actor may see, the newest first. A mailbox is the messages from or to one
// number. Without a number in f.With, an actor who doesn't see everything gets its own mailboxes, merged.
func (vis *Visibility) Messages(v *state.View, f state.MessageFilter) (MessagePage, error) {
	mailboxes := []fusion.Number{f.With} // the number 0 stands for all messages
	if f.With == 0 && !vis.SeesAll() {
		mailboxes = vis.Mailboxes()
	}
	var all, stops []state.Message
	seen := make(map[fusion.ID]bool)
	for _, n := range mailboxes {
		f.With = n
		some, stop, err := vis.readMailbox(v, f)
		if err != nil {
			return MessagePage{}, err
		}
		if stop != nil {
			stops = append(stops, *stop)
		}
		for _, m := range some {
			if !seen[m.ID] {
				seen[m.ID] = true
				all = append(all, m)
			}
		}
	}
	slices.SortFunc(all, newerMessage)
	var next string
	if len(stops) > 0 { // the page ends where the first mailbox wasn't read any further
		stop := slices.MinFunc(stops, newerMessage)
		all = slices.DeleteFunc(all, func(m state.Message) bool { return newerMessage(m, stop) > 0 })
		next = messageCursor(stop)
	}
	out := MessagePage{Items: all[:min(len(all), f.Limit)], Next: next}
	if len(all) >= f.Limit {
		out.Next = messageCursor(out.Items[len(out.Items)-1])
	}
	return out, nil
}

// newerMessage compares messages so that the newer one sorts first.
func newerMessage(a, b state.Message) int {
	return cmp.Or(cmp.Compare(b.HLC, a.HLC), cmp.Compare(b.Seq, a.Seq))
}

// readMailbox reads the messages from or to f.With, until it has f.Limit that the actor may see. If it gives up
// before, stop is the last message that it has read.
func (vis *Visibility) readMailbox(
	v *state.View, f state.MessageFilter,
) (out []state.Message, stop *state.Message, _ error) {
	for range maxParts {
		some, last, err := v.MessagePage(f)
		if err != nil {
			return nil, nil, err
		}
		for _, m := range some {
			if vis.SeesMessage(m) && len(out) < f.Limit {
				out = append(out, m)
			}
		}
		if last == nil || len(out) == f.Limit {
			return out, nil, nil
		}
		stop = last
		f.BeforeHLC, f.BeforeSeq = stop.HLC, stop.Seq
		f.Before = 0 // the cursor replaces a limit by time
	}
	return out, stop, nil
}

// UnsignedMessages gives all that a unit or position has yet to sign for, the oldest first.
func (vis *Visibility) UnsignedMessages(v *state.View, signer fusion.Number) (MessagePage, error) {
	list, err := v.Unsigned(signer)
	return MessagePage{Items: Filter(list, func(m state.Message) bool {
		return vis.SeesMessage(m) && vis.SeesReceipt(m, state.Receipt{Recipient: signer})
	})}, err
}

// UnreadTexts gives a page of the texts that wait for a dispatcher, the oldest first.
func (vis *Visibility) UnreadTexts(v *state.View, after uint64, limit int) (out MessagePage, _ error) {
	list, err := v.UnreadTexts(after, limit)
	if len(list) > 0 && len(list) == limit {
		out.Next = strconv.FormatUint(list[len(list)-1].Seq, 10)
	}
	out.Items = Filter(list, vis.SeesMessage)
	return out, err
}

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
