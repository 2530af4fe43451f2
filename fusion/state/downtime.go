package state

import (
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// downtimeSubject declares the times in which a site's server was down, which a review reads.
func downtimeSubject() subject {
	return subject{
		commands: commands{
			command.DowntimeAdd: onCommand[Downtime]{
				run: (*change).addDowntime, since: TimelinesSince, class: Housekeeping, reserve: wholeReserve,
			},
		},
		retention: retainBy(messageAge, (*change).retainDowntimes, downtimesBefore),
	}
}

// Downtime is a span in which no node led the site, so that nothing was recorded.
type Downtime struct {
	From  Millis `json:"from"`
	Until Millis `json:"until"`
}

func downtimesKey() kv.Key { return tTimeline.Named("d") }

func (x Downtime) key() kv.Key { return downtimesKey().Time(int64(x.Until)) }

// addDowntime keeps the spans apart, so that a repeated command adds nothing.
func (c *change) addDowntime(x Downtime) error {
	if x.From <= 0 || x.From >= x.Until || !isDate(x.Until) {
		return bad("bad_payload", "a downtime ends after it begins")
	}
	kv.Each(c, downtimesKey(), x.key(), descending, func(_ kv.Key, earlier Downtime) bool {
		x.From = max(x.From, earlier.Until)
		return false
	})
	if x.From < x.Until {
		c.Save(x.key(), x)
	}
	return nil
}

func downtimesBefore(r kv.Source, until Millis, limit int) (keys []kv.Key) {
	kv.Each(r, downtimesKey(), nil, ascending, func(_ kv.Key, x Downtime) bool {
		if x.Until < until {
			keys = append(keys, x.key())
		}
		return x.Until < until && len(keys) < limit
	})
	return keys
}

func (c *change) retainDowntimes(until Millis, limit *int) {
	keys := downtimesBefore(c, until, *limit)
	c.Delete(keys...)
	*limit -= len(keys)
}

// Downtimes lists in order those that overlap [from, to).
func (v *View) Downtimes(from, to Millis) ([]Downtime, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []Downtime) {
		kv.Each(r, downtimesKey(), Downtime{Until: from + 1}.key(), ascending, func(_ kv.Key, x Downtime) bool {
			if x.From < to {
				list = append(list, x)
			}
			return x.From < to
		})
		return list
	})
}
