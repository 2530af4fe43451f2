package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// RecordSubject declares the commands that concern the record as a whole. The main one is Expire: it goes through the
// Expiry of each subject, which ends lifetimes and deletes what is older than the site keeps.
func RecordSubject() Subject {
	return Subject{
		Commands: Commands{
			command.Batch: OnCommand[state.BatchChange]{Run: (*Change).runBatch},
			command.Expire: OnCommand[state.ExpireChange]{Run: (*Change).expire, Class: Housekeeping,
				Reserve: UseWholeReserve},
			command.EventsTrim: OnCommand[state.SeqKey]{
				Run: (*Change).trimEvents, Class: Housekeeping, Reserve: UseWholeReserve,
			},
			command.VersionRaise: OnCommand[state.VersionChange]{
				Run: (*Change).raiseVersion, Audit: "site.version", Class: Housekeeping,
			},
		},
		Retention: RetainBy(CurrentTime, (*Change).forgetRequests, expiredOutcomes),
	}
}

// expire ends lifetimes and deletes what retention doesn't keep, up to its limits. The next Expire does the rest.
func (c *Change) expire(x state.ExpireChange) error {
	x.Jumps = c.Cmd.Jumps
	limit := MaxExpire
	if x.Limit > 0 {
		limit = min(limit, x.Limit)
	}
	for _, step := range c.Rules.expiries {
		if limit <= 0 || !c.Roomy() {
			break
		}
		if err := step.Run(c, x, &limit); err != nil {
			return err
		}
	}
	return nil
}

const (
	MaxExpire = 2000                      // objects that one Expire command may delete or end
	fileGrace = state.Millis(24 * 3600e3) // how long a stored file is kept if no object refers to it
)

// Expiry is one subject's part of an Expire command.
type Expiry struct {
	Run func(c *Change, x state.ExpireChange, limit *int) error // lowers the limit by the objects that it deletes
	Due func(kv.Source, state.ExpireChange) bool                // whether Run has anything to do; it may be nil

	count func(r kv.Source, x state.ExpireChange, limit int) int // how many objects are due; it may be nil
}

// RetainBy makes an expiry. until picks the cut-off time from the command, run deletes the objects that are
// due by then, and list finds them.
func RetainBy[Time, T any](until func(state.ExpireChange) Time, run func(*Change, Time, *int),
	list func(r kv.Source, until Time, limit int) []T) Expiry {
	return Expiry{
		Run: func(c *Change, x state.ExpireChange, limit *int) error {
			run(c, until(x), limit)
			return nil
		},
		Due:   func(r kv.Source, x state.ExpireChange) bool { return len(list(r, until(x), 1)) > 0 },
		count: func(r kv.Source, x state.ExpireChange, limit int) int { return len(list(r, until(x), limit)) },
	}
}

// These functions pick a cut-off time for RetainBy. Each returns a point in time, not a duration.
func CurrentMoment(x state.ExpireChange) state.Moment { return state.Moment{At: x.Now, Jumps: x.Jumps} }
func CurrentTime(x state.ExpireChange) state.Millis   { return x.Now }
func MessageAge(x state.ExpireChange) state.Millis    { return x.Messages }
func RecordingAge(x state.ExpireChange) state.Millis  { return x.Recordings }
func auditAge(x state.ExpireChange) state.Millis      { return x.Audit }
func fileAge(x state.ExpireChange) state.Millis       { return x.Now - fileGrace }

// countOldSent counts the ledger's entries of sent ops that are due for deletion.
func countOldSent(r kv.Source, x state.ExpireChange, limit int) (n int) {
	for _, k := range kv.Keys(r, table.Peer.Key(), kv.NoLimit) {
		n += ledger.CountOldSent(r, k.LastSite(), int64(x.Messages), limit-n)
	}
	return n
}

// ExpireDue implements state.Rules.
func (m *Machine) ExpireDue(r kv.Source, x state.ExpireChange) bool {
	return slices.ContainsFunc(m.expiries, func(e Expiry) bool { return e.Due != nil && e.Due(r, x) })
}

// ExpireBacklog implements state.Rules.
func (m *Machine) ExpireBacklog(r kv.Source, x state.ExpireChange, limit int) (n int) {
	for _, e := range m.expiries {
		switch {
		case n >= limit:
			return limit
		case e.count != nil:
			n += e.count(r, x, limit-n)
		case e.Due != nil && e.Due(r, x):
			n++
		}
	}
	return n
}
