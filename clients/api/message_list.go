package api

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// readPageStart notes in f where a list continues. The query has a cursor, a message's ID, an HLC, or a
// time in milliseconds.
func (q *query) readPageStart(v *state.View, f *state.MessageFilter) error {
	text := cmp.Or(q.text("cursor"), q.text("before"))
	if text == "" {
		return nil
	}
	if id, err := fusion.ParseID(text); len(text) == idDigits && err == nil {
		m, err := v.Message(id)
		f.BeforeHLC, f.BeforeSeq = m.HLC, m.Seq
		return err
	}
	hlc, seq, hasSeq := strings.Cut(text, ".")
	n, err := strconv.ParseUint(hlc, 10, 64)
	if err != nil || n == 0 {
		return bad("bad_query", "before=%q cannot be read", text)
	}
	switch {
	case hasSeq:
		f.BeforeHLC = n
		if f.BeforeSeq, err = strconv.ParseUint(seq, 10, 64); err != nil {
			return bad("bad_query", "before=%q cannot be read", text)
		}
	case n >= 1<<48: // too large for milliseconds: it is an HLC
		f.BeforeHLC = n
	default:
		f.Before = state.Millis(n)
	}
	return nil
}

func (s *messageRoutes) listMessages(r *http.Request) (wire.MessagePage, error) {
	q := query{r: r}
	limit, withReceipts := q.limit(), q.flag("receipts")
	parties := dispatch.MessageParties{Sender: q.number(s, "from"), Party: q.number(s, "to")}
	if q.err != nil {
		return wire.MessagePage{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (wire.MessagePage, error) {
		some, err := q.messagePage(v, vis, parties, limit)
		out := wire.MessagePage{Items: dispatch.NotNil(some.Items), Next: some.Next}
		if err == nil && withReceipts {
			out.Receipts, err = vis.ReceiptsFor(v, some.Items)
		}
		if err == nil && withReceipts {
			out.Carriages, err = carriagesFor(v, some.Items)
		}
		return out, err
	})
}

// messagePage gives a page of search results or of a list.
func (q *query) messagePage(
	v *state.View, vis *visibility, p dispatch.MessageParties, limit int,
) (none dispatch.MessagePage, _ error) {
	if text := q.text("q"); text != "" || q.flag("unread_texts") {
		cursor := uint64(q.integer("cursor"))
		switch {
		case q.err != nil:
			return none, q.err
		case text == "":
			return vis.UnreadTexts(v, cursor, limit)
		}
		return vis.SearchMessages(v, state.Query{Text: text, Limit: limit, Before: cursor}, p)
	}
	if q.flag("unsigned") {
		return vis.UnsignedMessages(v, p.Party)
	}
	f := state.MessageFilter{With: p.Party, Limit: limit, Flash: q.flag("flash")}
	if err := q.readPageStart(v, &f); err != nil {
		return none, err
	}
	if p.Sender != 0 {
		return vis.MessagesFrom(v, f, p)
	}
	return vis.Messages(v, f)
}

// carriagesFor tells how far messages have come on their way to other sites. A message to very many sites
// has one entry.
func carriagesFor(v *state.View, list []state.Message) (out []state.Carriage, err error) {
	for _, m := range list {
		some, err := delivery.Carriages(v, m.ID, m.From, m.To, m.At)
		if err != nil {
			return nil, err
		}
		out = append(out, delivery.FoldMessage(some)...)
	}
	return out, nil
}
