package capin

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// Deps are what the gateways of this package need.
type Deps struct {
	Receive func(context.Context, notify.Received) (notify.Taken, error) // see notify.Sender
	Listed  func(context.Context, notify.List) error                     // see notify.Sender.ReceiveList
	Turns   *Turns                                                       // nil: this node polls every feed
	Log     *slog.Logger
}

const takeWithin = 30 * time.Second

// What became of a message.
const (
	taken    = "taken"
	repeated = "repeated" // the record had it already
	ignored  = "ignored"  // a heartbeat, a draft or a receipt
	refused  = "refused"
)

// outcome tells a sender what became of one message of its file.
type outcome struct {
	Identifier string        `json:"identifier,omitempty"`
	Result     string        `json:"result"`
	Reason     string        `json:"reason,omitempty"`
	Detail     string        `json:"detail,omitempty"`
	Notes      warning.Notes `json:"notes,omitempty"`

	Aside state.ArrivalState  `json:"aside,omitempty"` // set if it isn't distributed
	Why   state.ArrivalReason `json:"why,omitempty"`
}

// intake is the part that Directory, Feed and Sender share.
type intake struct {
	*httpgate.Health
	deps     Deps
	settings notify.SourceSettings
	polled   bool
	// A feed's server gave this date in its last answer, which came at dateAt.
	date, dateAt time.Time
}

// sourceTime returns the present time by the source's clock, or zero.
func (in intake) sourceTime() time.Time {
	if in.date.IsZero() {
		return in.date
	}
	return in.date.Add(time.Since(in.dateAt))
}

// take stores the messages of a file. A temporary error (httpgate.Passing) means that the file must come
// again. Any other says why a message was refused; the file's other messages still count.
func (in intake) take(ctx context.Context, source string, messages []capxml.Result) (all []outcome, refusal error) {
	for _, m := range messages {
		o := outcome{Identifier: m.Warning.ID.Identifier, Result: repeated, Notes: m.Notes}
		err := m.Err
		var stored notify.Taken
		if err == nil {
			takeCtx, cancel := context.WithTimeout(ctx, takeWithin)
			stored, err = in.deps.Receive(takeCtx, notify.Received{Warning: m.Warning, Source: in.Name(),
				Notes: m.Notes, Settings: in.settings, Polled: in.polled, SourceTime: in.sourceTime()})
			cancel()
		}
		switch {
		case httpgate.Passing(err):
			return all, err
		case errors.Is(err, warning.ErrNotAWarning):
			o.Result = ignored
		case err != nil:
			o.Result, o.Reason, o.Detail = refused, fusion.ReasonOf(err), fusion.DetailOf(err)
			in.refuse(source, err)
			refusal = errors.Join(refusal, err)
		case !stored.Repeated:
			o.Result = taken
			in.Count("received")
		}
		if err == nil {
			o.Aside, o.Why = stored.Aside, stored.Why
		}
		all = append(all, o)
	}
	return all, refusal
}

// takeFile reads a file and stores its messages.
func (in intake) takeFile(ctx context.Context, source string, data []byte) ([]outcome, error) {
	messages, err := warningfile.Read(data)
	if err != nil {
		in.refuse(source, err)
		return nil, err
	}
	return in.takeRead(ctx, source, data, messages)
}

// takeRead is take for all messages of a file that was handed to us. A file in JSON is a service's list.
func (in intake) takeRead(
	ctx context.Context, source string, data []byte, messages []capxml.Result,
) ([]outcome, error) {
	all, err := in.take(ctx, source, messages)
	if err == nil && warningfile.IsJSON(data) {
		in.noteList(ctx, messages)
	}
	return all, err
}

// noteList tells what a service lists now. An entry that can't be read may be any warning, so such a list ends none.
func (in intake) noteList(ctx context.Context, messages []capxml.Result) {
	list := notify.List{Source: in.Name()}
	for _, m := range messages {
		if m.Err != nil {
			return
		}
		list.Warnings = append(list.Warnings, m.Warning)
	}
	ctx, cancel := context.WithTimeout(ctx, takeWithin)
	defer cancel()
	if err := in.deps.Listed(ctx, list); err != nil { // the next list tries again
		in.deps.Log.WarnContext(ctx, "warnings that are no longer listed stay in force", "gateway", in.Name(),
			"error", err)
	}
}

func (in intake) refuse(source string, err error) {
	in.Refused(source, err)
	in.deps.Log.Warn("a warning was refused", "gateway", in.Name(), "what", source, "error", err)
}
