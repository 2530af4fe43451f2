package relay

import (
	"context"
	"log/slog"

	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Traffic counts what a node's relay has exchanged over links since it started.
type Traffic struct {
	SentOctets   uint64 // without the bearers' own headers
	TakenLetters uint64 // in commands that were committed
}

// Traffic returns the counters.
func (r *Relay) Traffic() Traffic {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.traffic
}

// MessageCame is the debug log's line that names the bearer of a message. The record doesn't keep that.
const MessageCame = "a message came from another site"

func logArrivals(log *slog.Logger) func(*op.Op, string) {
	return func(o *op.Op, bearer string) {
		if !log.Enabled(context.Background(), slog.LevelDebug) {
			return
		}
		if o = o.Inside(); o.Type == op.MessageSent {
			log.Debug(MessageCame, "id", o.ID.String(), "site", o.Origin, "bearer", bearer)
		}
	}
}
