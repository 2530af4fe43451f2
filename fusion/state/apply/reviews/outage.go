package reviews

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/sites"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps two histories that reviews read. An outage says what the site lacked, such as links or power,
// from its time until the next outage. A downtime is a span in which the server didn't run.

// noteOutage adds an outage if the site's links or power have changed.
func noteOutage(c *apply.Change, own state.Condition) error {
	if err := sites.CheckCondition(own); err != nil {
		return err
	}
	if x, changed := state.NextOutage(c, own, c.At()); changed {
		c.Save(table.Outage.Key().Time(int64(x.At)), x)
	}
	return nil
}

// outagesBefore lists the outages before until, except the last one, which still applied at that time.
func outagesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	keys := kv.Until(r, table.Outage, int64(until), limit+1, nil)
	return keys[:max(len(keys)-1, 0)]
}

func retainOutages(c *apply.Change, until state.Millis, limit *int) {
	keys := outagesBefore(c, until, *limit)
	c.Delete(keys...)
	*limit -= len(keys)
}

// addDowntime stores a downtime without the part that overlaps the one before, so a repeated command adds nothing.
func addDowntime(c *apply.Change, x state.Downtime) error {
	if x.From <= 0 || x.From >= x.Until || !state.IsDate(x.Until) {
		return refuse.Bad("bad_payload", "a downtime ends after it begins")
	}
	kv.Each(c, state.DowntimesKey(), x.Key(), kv.Descending, func(_ kv.Key, earlier state.Downtime) bool {
		x.From = max(x.From, earlier.Until)
		return false
	})
	if x.From < x.Until {
		c.Save(x.Key(), x)
	}
	return nil
}

func downtimesBefore(r kv.Source, until state.Millis, limit int) (keys []kv.Key) {
	kv.Each(r, state.DowntimesKey(), nil, kv.Ascending, func(_ kv.Key, x state.Downtime) bool {
		if x.Until < until {
			keys = append(keys, x.Key())
		}
		return x.Until < until && len(keys) < limit
	})
	return keys
}

func retainDowntimes(c *apply.Change, until state.Millis, limit *int) {
	keys := downtimesBefore(c, until, *limit)
	c.Delete(keys...)
	*limit -= len(keys)
}
