package inbox

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// changes follows the record's events for an Outbox, which reads an inbox again only after one that concerns it.
type changes struct {
	last     uint64                   // the newest event that was read
	everyone uint64                   // the newest that may concern anybody
	numbers  map[fusion.Number]uint64 // the newest that concerns a group or a unit
}

// idle says that an addressee's inbox was read, and had nothing for a free lane.
type idle struct {
	event   uint64       // the last one before the reading
	turn    int          // lanes.turn then
	until   state.Millis // when a text that was given up is due again
	numbers []fusion.Number
}

// catchUp reads the new events. If it can't read them all, they concern everybody.
func (c *changes) catchUp(v *state.View) error {
	last, err := v.LastEvent()
	if err != nil || last == c.last {
		return err
	}
	var events []state.Event
	if c.last > 0 && last > c.last && last-c.last <= state.MaxLimit {
		events, _ = v.Events(c.last, state.MaxLimit)
	}
	if len(events) == 0 || events[len(events)-1].Seq != last {
		*c = changes{last: last, everyone: last, numbers: make(map[fusion.Number]uint64)}
		return nil
	}
	for _, e := range events {
		numbers, known := concernedBy(e)
		for _, n := range numbers {
			c.numbers[n] = e.Seq
		}
		if !known {
			c.everyone = e.Seq
		}
	}
	c.last = last
	return nil
}

// spare reports whether an addressee's inbox needn't be read again, since no event has concerned it since x was noted.
func (c *changes) spare(x idle) bool {
	isTouched := func(n fusion.Number) bool { return c.numbers[n] > x.event }
	return c.everyone <= x.event && x.event <= c.last && !slices.ContainsFunc(x.numbers, isTouched)
}

// concernedBy returns the groups and units whose texts an event may change. An unknown event may change anybody's.
func concernedBy(e state.Event) (numbers []fusion.Number, known bool) {
	switch x := e.Data.(type) {
	case state.Message:
		return x.To, true
	case state.Receipt:
		return []fusion.Number{x.Recipient}, true
	case state.Member:
		return []fusion.Number{x.Unit}, true
	case state.RollCall:
		for _, entry := range x.Called {
			numbers = append(numbers, entry.Unit)
		}
		return append(numbers, x.To()...), true
	}
	switch e.Type {
	case "alert", "burst", "call", "carriage", "entry", "fix", "incident_item", "matter", "node", "notice", "notice_outlet",
		"notice_progress", "own_notice", "past_names", "person_status", "report":
		return nil, true
	}
	return nil, false
}
