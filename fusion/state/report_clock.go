package state

import "time"

// Deadlines of reports are wall times, so they must move when the clock is set. A chain has three: that of
// the first report, which runs from Learned+Shift while countsDown; Regular, for the next regular report; and
// Raised, for the report that is due because the incident's level was raised.

// ClockJump says that the leader's wall clock jumped some time after an event. By may be 0: the command then
// only mends deadlines whose start lies in the future.
type ClockJump struct {
	By    Millis `json:"by"`
	After uint64 `json:"after"`
}

// StartsAhead reports whether a running deadline was set by a clock that was ahead of now.
func (ch ReportChain) StartsAhead(now Millis) bool {
	fixed := ch
	fixed.fixFutureStarts(now)
	return fixed != ch
}

// fixFutureStarts restarts from now the deadlines whose start lies in the future.
func (ch *ReportChain) fixFutureStarts(now Millis) {
	if ch.countsDown() && ch.Learned+ch.Shift > now+maxClockAhead {
		ch.Shift = now - ch.Learned
	}
	// A regular report is never due later than at the next time but one.
	if ch.Times != nil && ch.Regular > ch.Times.after(ch.Times.after(now+earlyReportWindow)) {
		ch.Regular = ch.Times.after(now)
	}
	if ch.Raised > now+minutes(maxReportMinutes) {
		ch.Raised = now
	}
}

// shift keeps the time that is left when the clock jumps. A time of the day stays what it is, unless the jump
// is so large that it would be missed or far away.
func (ch *ReportChain) shift(by, now Millis) {
	if ch.countsDown() {
		ch.Shift += by
	}
	if ch.Raised != 0 {
		ch.Raised += by
	}
	switch {
	case ch.Times == nil:
	case ch.Times.Every > 0:
		ch.Regular += by
	case max(by, -by) > earlyReportWindow:
		ch.Regular = min(ch.Regular+by, ch.Times.after(now))
	}
}

func (c *change) jumpClock(x ClockJump) error {
	c.target = (time.Duration(x.By) * time.Millisecond).String()
	for _, ch := range activeChains(c) {
		before := ch
		if ch.Started < x.After { // both are event numbers: the chain is older than the jump
			ch.shift(x.By, c.at())
		}
		ch.fixFutureStarts(c.at())
		if ch != before && c.Roomy() {
			c.saveChain(ch)
		}
	}
	return nil
}
