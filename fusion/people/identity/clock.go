package identity

import (
	"time"

	"github.com/guantong-net/guantong/fusion/state/clock"
)

// A jump of the wall clock uses up none of a session's time. Times from the disk or from another node have no
// monotonic reading, so that alone isn't enough.

func (x *Sessions) jumps() clock.Jumps {
	if x.cfg.Jumps == nil {
		return nil
	}
	return x.cfg.Jumps()
}

// movedTo returns a time as it is, with its monotonic reading, unless a jump has moved it to some ms.
func movedTo(t time.Time, ms int64) time.Time {
	if ms == t.UnixMilli() {
		return t
	}
	return time.UnixMilli(ms)
}

// start returns a past time as the clock would show it now.
func (x *Sessions) start(t time.Time) time.Time { return movedTo(t, x.jumps().Start(t.UnixMilli())) }

// latestEnd returns the end of a session whose start is unknown, as the clock would show it now.
func (x *Sessions) latestEnd(expires time.Time) time.Time {
	return movedTo(expires, x.jumps().End(expires.UnixMilli(), (x.cfg.Absolute+maxClockSkew).Milliseconds()))
}

// endOf returns a session's end as the clock would show it now.
func (x *Sessions) endOf(s *Session) time.Time {
	skipped := x.start(s.Created).UnixMilli() - s.Created.UnixMilli()
	return movedTo(s.Expires, min(s.Expires.UnixMilli()+skipped, x.latestEnd(s.Expires).UnixMilli()))
}
