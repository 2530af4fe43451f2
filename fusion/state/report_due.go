package state

import (
	"cmp"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file says when incident reports are due: the site's time limits for a first report, the schedule of regular
// reports, and how the deadlines of a ReportChain change when the clock jumps or two incidents are merged.

// ReportRules are a site's rules for its own reports. They differ from place to place.
type ReportRules struct {
	// Limits has one entry for incidents that aren't rated yet, then one for each level from 1 to 4.
	Limits []ReportLimit `json:"limits"`
	// Signers are the users who may sign; empty: every dispatcher, in the name of the leader who agreed.
	Signers  []string `json:"signers,omitempty"`
	Masthead string   `json:"masthead,omitempty"` // heading of the print-out, such as 值班信息
	To       string   `json:"to,omitempty"`       // addressee (报); empty: the name of the site above
	Copies   string   `json:"copies,omitempty"`   // who gets copies (送)
	Phone    string   `json:"phone,omitempty"`    // the duty room's telephone
	Revision uint64   `json:"revision"`           // rises with each change
}

// ReportLimit is the time for a first report, in minutes after the site learned of the incident; 0: no limit.
type ReportLimit struct {
	Phone   int `json:"phone"`   // minutes for the report by telephone
	Written int `json:"written"` // minutes for the written report
}

// ReportTimes says when regular reports are due: some minutes after the last one, or at times of the day.
type ReportTimes struct {
	Every int      `json:"every,omitempty"` // minutes
	At    []string `json:"at,omitempty"`    // such as "07:00", in Beijing time
}

// ReportTiming starts regular reports about an incident; empty Times end them. If Incident is zero, the command
// opens one with Title, under its own ID.
type ReportTiming struct {
	Incident fusion.ID   `json:"incident,omitzero"`
	Title    string      `json:"title,omitempty"`
	Times    ReportTimes `json:"times"`
}

const (
	MaxReportMinutes = 7 * 24 * 60
	maxTimesOfDay    = 24
	OneDay           = Millis(24 * 3600e3)
	BeijingOffset    = Millis(8 * 3600e3) // ahead of UTC; China has one time zone and no summer time
	// EarlyReportWindow is how long before its time of day a regular report may be signed.
	EarlyReportWindow = Millis(3600e3)
)

// ReportRulesOf returns the site's rules, or the default: minutes by telephone and in writing, for each level.
func ReportRulesOf(r kv.Source) ReportRules {
	if rules, there := kv.Get[ReportRules](r, RulesKey()); there {
		return rules
	}
	return ReportRules{Limits: []ReportLimit{{0, 60}, {15, 30}, {15, 30}, {30, 60}, {0, 120}}} // unrated, 1 to 4
}

// ReportRules returns the site's rules, or the usual ones if it has set none.
func (v *View) ReportRules() (ReportRules, error) { return kv.Ask(v.r, ReportRulesOf) }

// OwesFirst reports whether the time for the first report is running.
func (ch ReportChain) OwesFirst() bool {
	return !ch.Closed && ch.Sent == 0 && ch.Waived == "" && ch.Learned != 0
}

// CountsDown reports whether a deadline runs from the time when the site learned of the incident. The report
// by telephone stays due after the written one is signed, until that has arrived above (Untold).
func (ch ReportChain) CountsDown() bool { return ch.OwesFirst() || (ch.Untold && !ch.Closed) }

// Check refuses times that can't be kept.
func (t ReportTimes) Check() error {
	bothKinds := t.Every > 0 && len(t.At) > 0
	if t.Every < 0 || t.Every > MaxReportMinutes || bothKinds || len(t.At) > maxTimesOfDay {
		return refuse.Bad("bad_times", "reports are due every 1 to %d minutes, or at up to %d times of the day", MaxReportMinutes, maxTimesOfDay)
	}
	for _, text := range t.At {
		if _, err := time.Parse("15:04", text); err != nil {
			return refuse.Bad("bad_times", "%.20q is no time of the day, such as 07:00", text)
		}
	}
	return nil
}

// After returns when the next regular report is due, or 0 if there are no times.
func (t ReportTimes) After(now Millis) (next Millis) {
	if t.Every > 0 {
		return now + Minutes(t.Every)
	}
	midnight := now - (now+BeijingOffset)%OneDay
	for _, text := range t.At {
		clock, _ := time.Parse("15:04", text)
		due := midnight + Minutes(clock.Hour()*60+clock.Minute())
		if due <= now {
			due += OneDay
		}
		next = Earliest(next, due)
	}
	return next
}

// Deadlines of reports are wall times, so they must move when the clock is set. A chain has three: that of
// the first report, which runs from Learned+Shift while CountsDown; Regular, for the next regular report; and
// Raised, for the report that is due because the incident's level or its casualties have risen.

// ClockJump says that the leader's wall clock jumped some time after an event. By may be 0: the command then
// only mends deadlines whose start lies in the future.
type ClockJump struct {
	By    Millis `json:"by"`
	After uint64 `json:"after"`
}

// StartsAhead reports whether a running deadline was set by a clock that was ahead of now.
func (ch ReportChain) StartsAhead(now Millis) bool {
	fixed := ch
	fixed.FixFutureStarts(now)
	return fixed != ch
}

// FixFutureStarts restarts from now the deadlines whose start lies in the future.
func (ch *ReportChain) FixFutureStarts(now Millis) {
	if ch.CountsDown() && ch.Learned+ch.Shift > now+MaxClockAhead {
		ch.Shift = now - ch.Learned
	}
	// With a correct clock, a regular report is due at one of the next two scheduled times.
	if ch.Times != nil && ch.Regular > ch.Times.After(ch.Times.After(now+EarlyReportWindow)) {
		ch.Regular = ch.Times.After(now)
	}
	if ch.Raised > now+Minutes(MaxReportMinutes) {
		ch.Raised = now
	}
}

// ShiftBy keeps the time that is left when the clock jumps. A time of the day stays what it is, unless the jump
// is so large that it would be missed or far away.
func (ch *ReportChain) ShiftBy(by, now Millis) {
	if ch.CountsDown() {
		ch.Shift += by
	}
	if ch.Raised != 0 {
		ch.Raised += by
	}
	switch {
	case ch.Times == nil: // there are no regular reports
	case ch.Times.Every > 0:
		ch.Regular += by
	case max(by, -by) > EarlyReportWindow:
		ch.Regular = min(ch.Regular+by, ch.Times.After(now))
	}
}

// ReportMerging joins two incidents that are the same. Incident is closed, and its reports go to Into.
type ReportMerging struct {
	Incident fusion.ID `json:"incident"`
	Into     fusion.ID `json:"into"`
}

// Absorb adds the state and the deadlines of a merged incident's chain. If only that incident was reported, its
// thread goes on, so that the site above gets a follow-up and no second first report.
func (ch *ReportChain) Absorb(other ReportChain) {
	if ch.Sent == 0 {
		ch.Thread, ch.Sent, ch.Final, ch.Raised = other.Thread, other.Sent, other.Final, other.Raised
		ch.Untold, ch.KeepsDue = other.Untold, other.KeepsDue // signed, but not arrived above yet
	} else if other.Sent > 0 {
		ch.Untold = ch.Untold && other.Untold
	}
	// The first report's deadline runs from Learned plus the clock's jumps (Shift), unless Learned is 0. The
	// earlier start of the two counts.
	if other.Learned != 0 && (ch.Learned == 0 || other.Learned+other.Shift < ch.Learned+ch.Shift) {
		ch.Learned, ch.Shift = other.Learned, other.Shift
	}
	if other.Waived == "" && other.Learned != 0 { // the other incident needs a report
		ch.Waived = ""
	}
	if ch.Times == nil {
		ch.Times, ch.Regular = other.Times, other.Regular
	}
	if ch.Lat == nil {
		ch.Lat, ch.Lon = other.Lat, other.Lon
	}
	ch.Kind = cmp.Or(ch.Kind, other.Kind)
	ch.Draft = cmp.Or(ch.Draft, other.Draft)
	ch.Phoned = cmp.Or(ch.Phoned, other.Phoned)
	ch.Waiting += other.Waiting
}

func Minutes(n int) Millis { return Millis(n) * 60_000 }

// Earliest returns the earliest time that isn't 0.
func Earliest(times ...Millis) (first Millis) {
	for _, t := range times {
		if t != 0 && (first == 0 || t < first) {
			first = t
		}
	}
	return first
}

func RulesKey() kv.Key { return table.Report.Named("s") }
