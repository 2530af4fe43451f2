package sdk

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Message is a message to be sent.
type Message struct {
	To          []fusion.Number
	Text        string
	Attachments []state.Attachment
	Precedence  *fusion.Precedence // such as new(fusion.Flash); nil: routine
	Lifetime    int                // seconds; 0: no limit
	Sign        bool               // the recipients must sign for it (签收)
	Age         time.Duration      // how long it has waited for a network; an exercise begun since doesn't mark it
}

// Send sends a message, whose ID is given. Sent again with the same ID, it is posted once. If the result's
// Seq is 0, the message is held: a node without a quorum has it on disk and commits it when there is a
// quorum.
func (c *Client) Send(ctx context.Context, id fusion.ID, m Message) (state.Message, error) {
	q := wire.MessageRequest{
		To: m.To, Text: m.Text, Attachments: m.Attachments, Precedence: fusion.Routine, Lifetime: m.Lifetime, Sign: m.Sign,
		Age: m.Age.Milliseconds(),
	}
	if m.Precedence != nil {
		q.Precedence = *m.Precedence
	}
	return post[state.Message](ctx, c, "/messages", id, q)
}
