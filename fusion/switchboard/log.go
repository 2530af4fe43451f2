package switchboard

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	logTimeout      = 30 * time.Second
	callBackWindow  = 7 * 24 * time.Hour // a later call doesn't count as returning the missed one
	minCallerDigits = 3                  // a shorter caller ID matches no call back
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// WriteOrHold commits a command that only adds something, or holds it on this node's disk.
	WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Log writes finished calls into the record. If one calls a missed caller back, it marks that call as
// returned.
type Log struct {
	record Record
	newID  func() fusion.ID
	log    *slog.Logger
}

// NewLog makes a Log.
func NewLog(r Record, newID func() fusion.ID, log *slog.Logger) *Log { return &Log{r, newID, log} }

// Add logs a finished call, even without a quorum. The entry has the call's ID, so several nodes that log one
// call make one entry. If a node was wrongly taken for dead, its call was logged too early; then the later
// end wins.
func (l *Log) Add(r state.CallRecord) {
	ctx, cancel := context.WithTimeout(context.Background(), logTimeout)
	defer cancel()
	used, _ := state.Find(l.record, (*state.View).Used, r.ID)
	old, logged := state.Find(l.record, (*state.View).Call, r.ID)
	id := r.ID
	switch {
	case logged && old.End < r.End: // a command ID is applied only once, so the correction needs a new one
		id = l.newID()
	case !logged && used: // a client used the call's ID for another request: record the call under a new ID
		id = l.newID()
		r.ID = id
	}
	if err := l.record.WriteOrHold(ctx, command.CallLog, id, r); err != nil {
		l.log.Error("call not logged", "call", r.ID.String(), "error", err)
		return
	}
	for _, m := range l.missedCallsReturnedBy(r) {
		m.Returned = true
		if err := l.record.WriteOrHold(ctx, command.CallLog, l.newID(), m); err != nil {
			l.log.Error("missed call not marked as returned", "call", m.ID.String(), "error", err)
		}
	}
}

// missedCallsReturnedBy finds the missed calls whose caller was reached by the call r.
func (l *Log) missedCallsReturnedBy(r state.CallRecord) (list []state.CallRecord) {
	hasDestination := r.To != 0 || r.ToDigits != ""
	if !byPerson(r) || r.Answered == 0 || !hasDestination {
		return nil
	}
	from := r.Start - state.Millis(callBackWindow.Milliseconds())
	missed, _ := state.Look(l.record, func(v *state.View) ([]state.CallRecord, error) {
		return state.Collect(v.AllCalls(state.CallFilter{From: from, To: r.Start, Unreturned: true}))
	})
	for _, m := range missed {
		if callsBack(r, m) {
			list = append(list, m)
		}
	}
	return list
}

// byPerson reports whether one of our people made a call. An automatic call, such as a warning, is no call
// back.
func byPerson(r state.CallRecord) bool { return r.From != 0 && r.By != "system" }

// callsBack reports whether call r returns the missed call m. Extensions are compared by number. An outside
// caller is compared by the last digits, because a prefix for the outside line may come before them.
func callsBack(r, m state.CallRecord) bool {
	exerciseForRealCall := r.Exercise != "" && m.Exercise == ""
	if r.NoCallBack || exerciseForRealCall {
		return false
	}
	if m.From != 0 {
		return m.From == r.To
	}
	digits := m.FromName // the caller ID alone, or "name <caller ID>"
	if i := strings.LastIndexByte(digits, '<'); i >= 0 {
		digits = strings.TrimSuffix(digits[i+1:], ">")
	}
	if strings.Contains(digits+r.ToDigits, ":") { // a radio, whose digits may be a telephone's too
		return state.Radio(digits).Key() == state.Radio(r.ToDigits).Key()
	}
	return len(digits) >= minCallerDigits && strings.HasSuffix(r.ToDigits, digits)
}
