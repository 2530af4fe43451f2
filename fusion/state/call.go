package state

import "github.com/guantong-net/guantong/fusion/state/table"

// IsUnreturned reports whether a missed call still waits to be called back. The site's automatic calls don't
// count: one warning makes thousands of them.
func (r CallRecord) IsUnreturned() bool {
	noCaller := r.From == 0 && !r.Outside && r.Position == 0
	automatic := r.By == "system" || noCaller
	return r.Result == "missed" && !r.Returned && !automatic
}

// MissedCalls lists the calls since a time that nobody has returned, the oldest first.
func (v *View) MissedCalls(since Millis) (list []CallRecord, _ error) {
	err := oldest(v, table.MissedCall.Key(), since, table.Call.OfID, func(_ Millis, r CallRecord) bool {
		if r.IsUnreturned() {
			list = append(list, r)
		}
		return true
	})
	return list, err
}
