package dutyroom

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// ShiftLogs tells what happened at a position.
type ShiftLogs struct {
	Record    state.Record
	Reach     *Reach
	Emergency func() emergency.Plan
}

// Of lists a period, by default the last twelve hours. It needs the right ReplayAll.
func (ls *ShiftLogs) Of(by *dispatch.Actor, position fusion.Number, from, to state.Millis) (wire.ShiftLog, error) {
	const defaultSpan = 12 * 3600 * 1000 // milliseconds
	live, err := ls.Reach.Live()
	if err != nil {
		return wire.ShiftLog{}, err
	}
	l := wire.ShiftLog{From: from, To: to}
	err = ls.Record.View(func(v *state.View) (err error) {
		if l.Position, err = v.Position(position); err != nil {
			return err
		}
		if l.To == 0 {
			last, err := v.LastHLC() // another node's clock may be ahead
			if err != nil {
				return err
			}
			const hlcCounterBits = 16                                                          // below the milliseconds
			l.To = max(state.MillisOf(ls.Reach.Now()), state.Millis(last>>hlcCounterBits)) + 1 // To is exclusive
		}
		l.From = cmp.Or(l.From, l.To-defaultSpan)
		x := &shift{view: v, position: position, log: &l, live: live, emergency: ls.Emergency()}
		x.showAddresses = by.May(identity.ReadAudit)
		return x.gather()
	})
	return l, err
}

// shift collects the log of one position. Alerts, texts from outside, orders, incidents, patches, conferences and
// outages are included for the whole site.
type shift struct {
	view          *state.View
	position      fusion.Number
	log           *wire.ShiftLog
	occupants     []string       // users who had the position during the log's period
	live          delivery.Live  // who and what can be reached right now
	emergency     emergency.Plan // the emergency numbers
	showAddresses bool           // the actor may see from where people logged in
}

func (x *shift) gather() error {
	sections := []func() error{x.handovers, x.messages, x.calls, x.siteWide, x.deliveries, x.overdue, x.levels,
		x.signals, x.exercises, x.logins}
	for _, fill := range sections {
		if err := fill(); err != nil {
			return err
		}
	}
	l := x.log
	// Empty lists must be [] in JSON, not null.
	l.Alerts, l.RollCalls = dispatch.NotNil(l.Alerts), dispatch.NotNil(l.RollCalls)
	l.Messages, l.Receipts = dispatch.NotNil(l.Messages), dispatch.NotNil(l.Receipts)
	l.Calls, l.Unsigned, l.Logins = dispatch.NotNil(l.Calls), dispatch.NotNil(l.Unsigned), dispatch.NotNil(l.Logins)
	l.Entries, l.Conferences = dispatch.NotNil(l.Entries), dispatch.NotNil(l.Conferences)
	return nil
}

func (x *shift) within(at state.Millis) bool { return at >= x.log.From && at < x.log.To }

// handovers lists the position's handovers, and fills in x.occupants, which calls and logins need.
func (x *shift) handovers() error {
	all, err := state.Collect(x.view.AllHandovers(x.position))
	if err != nil {
		return err
	}
	x.log.Handovers = dispatch.Filter(all, func(h state.Handover) bool { return x.within(h.At) })
	for _, h := range x.log.Handovers {
		x.occupants = append(x.occupants, h.From, h.To)
	}
	// The list has the newest first, so this finds who had the position when the period began.
	if i := slices.IndexFunc(all, func(h state.Handover) bool { return h.At < x.log.From }); i >= 0 {
		x.occupants = append(x.occupants, all[i].To)
	}
	x.occupants = slices.DeleteFunc(x.occupants, func(user string) bool { return user == "" })
	return nil
}

// messages lists the messages to the position, those written there, and all pleas and texts from outside.
func (x *shift) messages() (err error) {
	l := x.log
	messages := x.view.AllMessages(state.MessageFilter{Since: l.From, Before: l.To})
	l.Messages, err = AllMatching(messages, func(m state.Message) bool {
		return m.Outside != nil || m.Plea != nil || m.Unclear != nil || m.Position == x.position ||
			slices.Contains(m.To, x.position)
	})
	for _, m := range l.Messages {
		if err != nil {
			return err
		}
		if m.Sign { // it must be signed for
			var some []state.Receipt
			some, err = x.view.Receipts(m.ID)
			l.Receipts = append(l.Receipts, some...)
		}
	}
	if err == nil {
		l.Unsigned, err = x.view.Unsigned(x.position)
	}
	return err
}

// calls lists the calls of the position and of its users, and all calls to emergency numbers.
func (x *shift) calls() (err error) {
	calls := x.view.AllCalls(state.CallFilter{From: x.log.From, To: x.log.To})
	x.log.Calls, err = AllMatching(calls, func(c state.CallRecord) bool {
		_, isEmergency := x.emergency[c.ToDigits]
		return isEmergency || c.Position == x.position || c.To == x.position || slices.Contains(x.occupants, c.By)
	})
	return err
}

// alertLookBack is how long before the period an alert may be raised whose taking or end is listed, in ms.
const alertLookBack = 7 * 24 * 3600 * 1000

// siteWide lists what concerns every position. It leaves out the notes that were written at another one.
func (x *shift) siteWide() error {
	l := x.log
	var errs [4]error
	l.Alerts, errs[0] = AllMatching(x.view.AlertsIn(max(l.From-alertLookBack, 0), l.To), func(a state.Alert) bool {
		return x.within(a.Raised) || x.within(a.AckedAt) || x.within(a.ClearedAt)
	})
	l.RollCalls, errs[1] = wholeRollCallsIn(x.view, l.From, l.To, matchAll)
	l.Conferences, errs[2] = conferencesIn(x.view, l.From, l.To, matchAll)
	l.Entries, errs[3] = AllMatching(x.view.EntriesIn(l.From, l.To), func(e state.Entry) bool {
		return e.Kind != state.NoteEntry || e.Position == 0 || e.Position == x.position
	})
	return cmp.Or(errs[:]...)
}

// namesInLog limits the names in one line of the log.
const namesInLog = 100

// deliveries lists the notices, and the shortfalls: the people and sites that a notice, an order or a plan's
// step hasn't reached.
func (x *shift) deliveries() error {
	l := x.log
	notices, err := AllMatching(x.view.NoticesIn(l.From, l.To), matchAll)
	if err != nil {
		return err
	}
	l.Notices = []wire.LoggedNotice{}
	for _, n := range notices {
		tally, err := x.view.NoticeTotals(n)
		if err != nil {
			return err
		}
		line := wire.LoggedNotice{ID: n.ID, Kind: n.Kind, At: n.At, By: n.By, Title: n.Title, Exercise: n.Exercise,
			Tally: tally}
		if n.Warning != nil {
			line.Issued = state.Millis(max(n.Warning.ID.Sent.UnixMilli(), 0))
		}
		l.Notices = append(l.Notices, line)
	}
	reader := delivery.NewReader(x.view, x.live)
	reader.Names = namesInLog
	if l.Shortfalls, err = reader.Shortfalls(l.RollCalls, notices); err != nil {
		return err
	}
	steps, err := x.steps()
	ofSteps, shortfallErr := reader.StepShortfalls(steps)
	l.Shortfalls = append(l.Shortfalls, ofSteps...)
	return cmp.Or(err, shortfallErr)
}

// steps lists the steps of plans that began in the period. Their run may have begun long before.
func (x *shift) steps() (began []state.RunStep, _ error) {
	runs, err := runsIn(x.view, x.log.From, x.log.To)
	for _, run := range runs {
		all, err := x.view.RunSteps(run.ID)
		if err != nil {
			return nil, err
		}
		began = append(began, dispatch.Filter(all, func(s state.RunStep) bool { return x.within(s.Began) })...)
	}
	return began, err
}

// signals names the telephones and radios that have confirmed an order's signal by a key, but gave no
// receipt for its text.
func (x *shift) signals() error {
	reader := delivery.NewReader(x.view, x.live)
	for _, o := range x.log.RollCalls {
		if !o.IsOrder() {
			continue
		}
		s, err := reader.Order(o)
		if err != nil {
			return err
		}
		if len(s.SignalOnly) > 0 {
			x.log.SignalOnly = append(x.log.SignalOnly, wire.SignalOnly{Order: o.ID, Names: s.SignalOnly})
		}
	}
	return nil
}

// exercises lists when exercises began and ended. An exercise that ended in the period may have begun long
// before. At is 0 for the end of a running exercise.
func (x *shift) exercises() error {
	all, err := state.Collect(x.view.ExercisesIn(0, x.log.To))
	for _, e := range all {
		x.log.Exercises = append(x.log.Exercises, dispatch.Filter([]wire.ExerciseChange{
			{ID: e.ID, Name: e.Name, At: e.Began, By: e.Director},
			{ID: e.ID, Name: e.Name, At: e.Ended, By: e.EndedBy, Ended: true},
		}, func(c wire.ExerciseChange) bool { return c.At != 0 && x.within(c.At) })...)
	}
	return err
}

// logins lists the users' log-ins from the audit log.
func (x *shift) logins() error {
	return x.view.AuditBetween(x.log.From, x.log.To, func(a state.Audit) error {
		inOrOut := a.Action == "login" || a.Action == "logout"
		if a.Result == "ok" && inOrOut && slices.Contains(x.occupants, a.By) {
			login := wire.DeskLogin{At: a.At, User: a.By, Action: a.Action}
			if x.showAddresses {
				login.From = a.From
			}
			x.log.Logins = append(x.log.Logins, login)
		}
		if len(x.log.Logins) > maxExport {
			return errSpanTooLong
		}
		return nil
	})
}
