package gossip

import (
	"log/slog"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
)

// PresenceTopic is the topic for presence.
const PresenceTopic = "presence"

// SharePresence shares presence between the nodes of a site. The units of a node that has gone stay online
// for a grace period, which a client may need to connect to another node.
func SharePresence(b *presence.Board, open Open, log *slog.Logger) *Table[time.Time] {
	t := NewTable[time.Time](TableConfig{Open: open, Name: PresenceTopic, Log: log})
	t.Subscribe(func(c Change[time.Time]) {
		// A key is "number/via", where via says how the unit is online. The value is since when.
		number, via, _ := strings.Cut(c.Key, "/")
		unit, err := fusion.ParseAddress(number, 0)
		if err != nil || unit == 0 || via == "" {
			t.skipped.Add(1)
			return
		}
		b.Elsewhere(c.Node, presence.Way{Unit: unit, Via: via, Since: c.Value, Gone: c.Gone})
	})
	b.Share(func(w presence.Way) {
		key := w.Unit.String() + "/" + w.Via
		if w.Gone {
			t.Drop(key)
		} else {
			t.Set(key, w.Since)
		}
	})
	return t
}
