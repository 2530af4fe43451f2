package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// recordSubject declares the record's own upkeep.
func recordSubject() subject {
	return subject{
		commands: commands{
			command.Batch:  onCommand[BatchChange]{run: (*change).runBatch},
			command.Expire: onCommand[ExpireChange]{run: (*change).expire, class: Housekeeping, reserve: wholeReserve},
			command.EventsTrim: onCommand[SeqKey]{
				run: (*change).trimEvents, class: Housekeeping, reserve: wholeReserve,
			},
			command.VersionRaise: onCommand[VersionChange]{
				run: (*change).raiseVersion, audit: "site.version", class: Housekeeping,
			},
		},
		retention: retainBy(currentTime, (*change).forgetRequests, expiredOutcomes),
	}
}

// Limits of one Expire command.
const (
	maxExpire = 2000                // objects
	fileGrace = Millis(24 * 3600e3) // how long a stored file is kept that no object names
)

// expiry is one subject's part of an Expire command.
type expiry struct {
	run func(c *change, x ExpireChange, limit *int) error // lowers the limit by the objects that it deletes
	due func(kv.Source, ExpireChange) bool                // whether run has anything to do; it may be nil

	count func(r kv.Source, x ExpireChange, limit int) int // how many objects are due; it may be nil
}

// retainBy makes an expiry. until picks the cut-off time from the command, run deletes the objects that are
// due by then, and list finds them.
func retainBy[Time, T any](until func(ExpireChange) Time, run func(*change, Time, *int),
	list func(r kv.Source, until Time, limit int) []T) expiry {
	return expiry{
		run: func(c *change, x ExpireChange, limit *int) error {
			run(c, until(x), limit)
			return nil
		},
		due:   func(r kv.Source, x ExpireChange) bool { return len(list(r, until(x), 1)) > 0 },
		count: func(r kv.Source, x ExpireChange, limit int) int { return len(list(r, until(x), limit)) },
	}
}

// These functions pick a cut-off time for retainBy. Each returns a point in time, not a duration.
func currentMoment(x ExpireChange) moment { return moment{x.Now, x.jumps} }
func currentTime(x ExpireChange) Millis   { return x.Now }
func messageAge(x ExpireChange) Millis    { return x.Messages }
func recordingAge(x ExpireChange) Millis  { return x.Recordings }
func auditAge(x ExpireChange) Millis      { return x.Audit }
func fileAge(x ExpireChange) Millis       { return x.Now - fileGrace }

// expire ends lifetimes and deletes what retention no longer keeps, up to its limits. The next Expire does
// the rest.
func (c *change) expire(x ExpireChange) error {
	x.jumps = c.cmd.Jumps
	limit := maxExpire
	if x.Limit > 0 {
		limit = min(limit, x.Limit)
	}
	for _, step := range c.rules.expiries {
		if limit <= 0 || !c.Roomy() {
			break
		}
		if err := step.run(c, x, &limit); err != nil {
			return err
		}
	}
	return nil
}

// ExpireDue reports whether an Expire would find anything to do, so that an idle site writes nothing.
func (v *View) ExpireDue(x ExpireChange) (bool, error) {
	x.jumps = v.Jumps
	return kv.Ask(v.r, func(r kv.Source) bool {
		return slices.ContainsFunc(declared.expiries, func(e expiry) bool { return e.due != nil && e.due(r, x) })
	})
}

// ExpireBacklog counts the objects that are due, up to a limit. A kind that can't be counted counts as one.
func (v *View) ExpireBacklog(x ExpireChange, limit int) (int, error) {
	x.jumps = v.Jumps
	return kv.Ask(v.r, func(r kv.Source) (n int) {
		for _, e := range declared.expiries {
			switch {
			case n >= limit:
				return limit
			case e.count != nil:
				n += e.count(r, x, limit-n)
			case e.due != nil && e.due(r, x):
				n++
			}
		}
		return n
	})
}

// countOldSent counts the ledger's lines that are due.
func countOldSent(r kv.Source, x ExpireChange, limit int) (n int) {
	for _, k := range kv.Keys(r, tPeer.Key(), noLimit) {
		n += ledger.CountOldSent(r, k.LastSite(), int64(x.Messages), limit-n)
	}
	return n
}
