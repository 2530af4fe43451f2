package state

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// outageSubject declares the history of a site's links and power, which a review reads.
func outageSubject() subject {
	return subject{
		commands: commands{
			command.OutageNote: onCommand[Condition]{
				run: (*change).noteOutage, class: Housekeeping, reserve: wholeReserve,
			},
		},
		retention: retainBy(messageAge, (*change).retainOutages, outagesBefore),
	}
}

// Outage says what a site lacked from a moment on, until the next Outage. An empty one says that all was well.
type Outage struct {
	At Millis `cbor:"1,keyasint"`
	// Links are those without an IP network. They have only Site, State, Bearers and Heard.
	Links     []LinkCondition `cbor:"2,keyasint,omitempty"`
	OnBattery bool            `cbor:"3,keyasint,omitempty"`
}

// nextOutage returns what a condition lacks, and whether the history says otherwise. It has a first entry even if all
// is well, which tells since when it is kept.
func nextOutage(r kv.Source, own Condition, at Millis) (x Outage, changed bool) {
	last, there := outageAt(r, at)
	has := func(problem string) bool { return slices.Contains(own.Problems, problem) }
	// A UPS that no longer answers doesn't say that the mains is back.
	x.OnBattery = has("on_battery") || has("battery_low") || (has("ups_unknown") && last.OnBattery)
	for _, l := range own.Links {
		if l.State != "reachable" || !slices.Contains(l.Bearers, "internet") { // frozen: stored commands have only the name
			x.Links = append(x.Links, LinkCondition{Site: l.Site, State: l.State, Bearers: l.Bearers, Heard: l.Heard})
		}
	}
	x.At = last.At
	changed = !there || !reflect.DeepEqual(x, last)
	x.At = at
	return x, changed
}

// noteOutage adds to the history if our own condition has changed in what an Outage holds.
func (c *change) noteOutage(own Condition) error {
	if err := own.check(); err != nil {
		return err
	}
	if x, changed := nextOutage(c, own, c.at()); changed {
		c.Save(tOutage.Key().Time(int64(x.At)), x)
	}
	return nil
}

// OutageDue reports whether a condition is news for the history. A site without links starts it at its first power cut.
func (v *View) OutageDue(own Condition, now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		x, changed := nextOutage(r, own, now)
		return changed && (len(own.Links) > 0 || x.OnBattery || kv.Any(r, tOutage.Key()))
	})
}

func outageAt(r kv.Source, at Millis) (x Outage, there bool) {
	kv.Each(r, tOutage.Key(), tOutage.Key().Time(int64(at)), descending, func(_ kv.Key, found Outage) bool {
		x, there = found, true
		return false
	})
	return x, there
}

// outagesBefore spares the one that was in force at the cut-off.
func outagesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	keys := kv.Until(r, tOutage, int64(until), limit+1, nil)
	return keys[:max(len(keys)-1, 0)]
}

func (c *change) retainOutages(until Millis, limit *int) {
	keys := outagesBefore(c, until, *limit)
	c.Delete(keys...)
	*limit -= len(keys)
}

// EachOutage visits the history in order, from the Outage that was in force at a time, until visit returns false.
func (v *View) EachOutage(from Millis, visit func(Outage) bool) error {
	err := v.try(func(r kv.Source) {
		if x, there := outageAt(r, from); there {
			from = x.At
		}
	})
	if err != nil {
		return err
	}
	return eachInBatches(v, tOutage.Key(), tOutage.Key().Time(int64(from)), decoded[Outage],
		func(_ kv.Key, x Outage) bool { return visit(x) })
}

// downtimeSubject declares the times in which a site's server was down, which a review reads.
func downtimeSubject() subject {
	return subject{
		commands: commands{
			command.DowntimeAdd: onCommand[Downtime]{
				run: (*change).addDowntime, class: Housekeeping, reserve: wholeReserve,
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
