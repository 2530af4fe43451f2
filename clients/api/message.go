package api

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// messageRoutes serves messages and their receipts.
type messageRoutes struct {
	base
	receipts  *dispatch.Receipts
	carriages *carriages
	inboxes   *inbox.Service
}

func (s *messageRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /messages", handler: answer(s.listMessages),
				query: "to from before limit q cursor receipts unread_texts unsigned flash",
				summary: "Messages, the newest first. `q` searches their text. `receipts=1` adds your receipts, and " +
					"each message's progress to other sites. `unread_texts=1` gives the texts that wait for a " +
					"dispatcher to read them, the oldest first. `from` gives what one unit has written; such a page " +
					"may be short and still have a next one. Without `q`, `flash=1` gives only flash messages, " +
					"on pages that may be short too. `unsigned=1` gives all that the unit or position `to` " +
					"has yet to sign for."},
			{pattern: "GET /unopened-threads", right: identity.TalkAnywhere,
				handler: listOf(s, (*state.View).UnopenedThreads, seesUnopened, nil),
				summary: "The threads whose last message no dispatcher has read."},
			{pattern: "POST /messages", handler: withReader(s.postMessage), limit: messageBody,
				summary: "Send a message. The reply comes when it is stored. Its ID is the Idempotency-Key. A " +
					"phone's message goes to the duty room if it has no recipient, or one that can't receive it."},
			{pattern: "GET /messages/{id}/receipts", handler: withID(asActor1(paged1(s.receipts.OfMessage))),
				summary: "The receipts of a message."},
			{pattern: "POST /messages/{id}/receipts", handler: withKeyAndID(s, s.addReceipt), limit: 1 << 10,
				summary: "Report that a message was delivered, read or signed for."},
			{pattern: "POST /messages/{id}/keep", handler: withIDBody(s.keepObject),
				right: identity.Export, limit: 1 << 10,
				summary: "Protect a message from deletion by age, or end that."},
			{pattern: "GET /messages/{id}/carriage", handler: withID(s.carriages.ofMessage), query: "fold",
				summary: "A message's progress to each other site that gets it. With `fold`, one entry counts 64 " +
					"or more sites."},
		},
		events: eventRules{
			"message": seenIf((*visibility).SeesMessage),
			"receipt": seenIfFound(seesReceiptEvent),
		},
	}
}

// messageBody is the largest body of a message: its text, which some clients write entirely as \uXXXX, and
// sixteen attachments with their names.
const messageBody = 192 << 10

func (s *messageRoutes) postMessage(
	r *http.Request, read bodyReader[wire.MessageRequest],
) (holdable[state.Message], error) {
	q := wire.MessageRequest{Precedence: fusion.Routine}
	readErr := read(&q)
	id, err := s.requestID(r)
	if err := cmp.Or(readErr, err); err != nil {
		return holdable[state.Message]{}, err
	}
	return mayBeHeld(s.inboxes.Post(r.Context(), actorOf(r), id, dispatch.Message{To: q.To, Text: q.Text,
		Attachments: q.Attachments, Precedence: q.Precedence, Lifetime: q.Lifetime, Sign: q.Sign, Age: q.Age, Real: q.Real}))
}

type receiptBody struct {
	Recipient fusion.Number      `json:"recipient"` // the caller's unit or position; 0: its unit
	State     state.ReceiptState `json:"state"`     // delivered, read or signed
}

func (s *messageRoutes) addReceipt(
	r *http.Request, id, message fusion.ID, q receiptBody,
) (holdable[state.Receipt], error) {
	x := state.ReceiptChange{Message: message, Recipient: q.Recipient, State: q.State}
	return mayBeHeld(s.receipts.ForMessage(r.Context(), actorOf(r), id, x))
}

func seesReceiptEvent(vis *visibility, v *state.View, r state.Receipt) (bool, error) {
	m, err := v.Message(r.Message)
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return false, nil
	}
	return err == nil && vis.SeesReceipt(m, r), err
}

func seesUnopened(vis *visibility, _ state.UnopenedThread) bool { return vis.SeesAll() }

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
