package state

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// For reviews, a site keeps a history of what it lacked: IP links to its neighbours, mains power, and a leader.

// Outage says what a site lacked from a moment on, until the next Outage. An empty one says that all was well.
type Outage struct {
	At Millis `cbor:"1,keyasint"`
	// Links are those without an IP network. They have only Site, State, Bearers and Heard.
	Links     []LinkCondition `cbor:"2,keyasint,omitempty"`
	OnBattery bool            `cbor:"3,keyasint,omitempty"`
}

// NextOutage derives an Outage from our own condition, and reports whether it differs from the one in force. The first
// one always counts as changed, even if all is well, so that the history shows when it began.
func NextOutage(r kv.Source, own Condition, at Millis) (x Outage, changed bool) {
	last, there := outageAt(r, at)
	has := func(problem string) bool { return slices.Contains(own.Problems, problem) }
	// A UPS that no longer answers doesn't say that the mains is back.
	x.OnBattery = has("on_battery") || has("battery_low") || (has("ups_unknown") && last.OnBattery)
	for _, l := range own.Links {
		hasIP := slices.Contains(l.Bearers, "internet") // old commands say nothing of a bearer but its name
		if l.State != "reachable" || !hasIP {
			x.Links = append(x.Links, LinkCondition{Site: l.Site, State: l.State, Bearers: l.Bearers, Heard: l.Heard})
		}
	}
	x.At = last.At // so that the comparison ignores the time
	changed = !there || !reflect.DeepEqual(x, last)
	x.At = at
	return x, changed
}

// OutageDue reports whether a condition would add an Outage to the history. A site without links has no history
// until its first power cut.
func (v *View) OutageDue(own Condition, now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		x, changed := NextOutage(r, own, now)
		return changed && (len(own.Links) > 0 || x.OnBattery || kv.Any(r, table.Outage.Key()))
	})
}

func outageAt(r kv.Source, at Millis) (x Outage, there bool) {
	kv.Each(r, table.Outage.Key(), table.Outage.Key().Time(int64(at)), kv.Descending, func(_ kv.Key, found Outage) bool {
		x, there = found, true
		return false
	})
	return x, there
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
	return eachInBatches(v, table.Outage.Key(), table.Outage.Key().Time(int64(from)), decoded[Outage],
		func(_ kv.Key, x Outage) bool { return visit(x) })
}

// Downtime is a span in which no node led the site, so that nothing was recorded.
type Downtime struct {
	From  Millis `json:"from"`
	Until Millis `json:"until"`
}

func (x Downtime) Key() kv.Key { return DowntimesKey().Time(int64(x.Until)) }

// Downtimes lists in order the downtimes that overlap [from, to).
func (v *View) Downtimes(from, to Millis) ([]Downtime, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []Downtime) {
		kv.Each(r, DowntimesKey(), Downtime{Until: from + 1}.Key(), kv.Ascending, func(_ kv.Key, x Downtime) bool {
			if x.From < to {
				list = append(list, x)
			}
			return x.From < to
		})
		return list
	})
}

func DowntimesKey() kv.Key { return table.Timeline.Named("d") }
