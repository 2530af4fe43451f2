package situation

import (
	"cmp"

	"github.com/guantong-net/guantong/clients/wire"
)

// mostTexts is how many unread texts are counted.
const mostTexts = 200

// texts lists the texts from outside that no dispatcher has read. Their words and numbers stay off the screen,
// which visitors see.
func (g *gathering) texts() error {
	unread, err := g.v.UnreadTexts(mostTexts)
	var items []wire.SituationItem
	for _, m := range unread {
		items = append(items, wire.SituationItem{ID: m.ID.String(), Who: m.Outside.Name, Since: m.At, Count: cmp.Or(m.Outside.Texts, 1)})
	}
	g.add("text", items)
	return err
}
