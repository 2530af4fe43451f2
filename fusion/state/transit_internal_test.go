package state

import "github.com/guantong-net/guantong/fusion/state/kv"

// Crowd sets the number of letters that a site forwards.
func Crowd(m *kv.Memory, letters int) error {
	c := &change{Overlay: kv.NewOverlay(m)}
	c.counters, _ = kv.Get[counters](c, tCounters.Key())
	c.counters.Transit = letters
	c.Save(tCounters.Key(), c.counters)
	return c.Flush(m)
}
