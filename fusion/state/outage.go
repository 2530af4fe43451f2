package state

import (
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// outageSubject declares the history of a site's links and power, which a review reads.
func outageSubject() subject {
	return subject{retention: retainBy(messageAge, (*change).retainOutages, outagesBefore)}
}

// Outage says what a site lacked from a moment on, until the next Outage. An empty one says that all was well.
type Outage struct {
	At Millis `cbor:"1,keyasint"`
	// Links are those without an IP network. They have only Site, State, Bearers and Heard.
	Links     []LinkCondition `cbor:"2,keyasint,omitempty"`
	OnBattery bool            `cbor:"3,keyasint,omitempty"`
}

// noteOutage adds to the history if our own condition has changed in what an Outage holds.
func (c *change) noteOutage(own Condition) {
	x := Outage{OnBattery: slices.Contains(own.Problems, "on_battery")}
	for _, l := range own.Links {
		if l.State != "reachable" || !slices.Contains(l.Bearers, "internet") {
			x.Links = append(x.Links, LinkCondition{Site: l.Site, State: l.State, Bearers: l.Bearers, Heard: l.Heard})
		}
	}
	last, there := outageAt(c, c.at())
	if x.At = last.At; there && reflect.DeepEqual(x, last) {
		return
	}
	x.At = c.at()
	c.Save(tOutage.Key().Time(int64(x.At)), x)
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
