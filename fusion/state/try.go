package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Try returns the refusal that the commands would get if they were committed now, one after the other. It
// changes nothing. A preview thus can't differ from the real result.
func (m *Machine) Try(v *View, commands []command.Command) error {
	c := &change{Overlay: kv.NewOverlay(v.r), rules: m.rules}
	c.counters, _ = kv.Get[counters](c, tCounters.Key())
	for _, cmd := range commands {
		if err := c.runInBatch(cmd); err != nil {
			return cmp.Or(c.Failed(), err)
		}
	}
	return cmp.Or(c.Failed(), c.CheckSize())
}
