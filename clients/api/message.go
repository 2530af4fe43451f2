package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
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

type keepBody struct {
	Keep bool `json:"keep"` // protects it from deletion by age
}

func (b *base) keepObject(r *http.Request, id fusion.ID, q keepBody) (empty, error) {
	return b.do(r, command.ObjectKeep, state.KeepChange{ID: id, Keep: q.Keep})
}

func seesReceiptEvent(vis *visibility, v *state.View, r state.Receipt) (bool, error) {
	m, err := v.Message(r.Message)
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return false, nil
	}
	return err == nil && vis.SeesReceipt(m, r), err
}

func seesUnopened(vis *visibility, _ state.UnopenedThread) bool { return vis.SeesAll() }
