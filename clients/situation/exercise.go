package situation

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// marks tells of each alert, incident and order whether it belongs to an exercise. During an exercise it also
// names the real warnings in force. It runs after the items are gathered.
func (g *gathering) marks() error {
	for i := range g.out.Items {
		if err := g.mark(&g.out.Items[i]); err != nil {
			return err
		}
	}
	if g.out.Exercise == "" {
		return nil
	}
	open, err := g.v.OpenNotices()
	for _, id := range open {
		n, err := g.v.Notice(id)
		if err != nil {
			return err
		}
		inForce := n.Kind.Warns() && !n.Elsewhere && n.Watched == 0
		if inForce && n.Exercise == "" && len(g.out.RealWarnings) < mostNames {
			g.out.RealWarnings = append(g.out.RealWarnings, shortened(n.Title))
		}
	}
	return err
}

func (g *gathering) mark(item *wire.SituationItem) error {
	id, _ := fusion.ParseID(item.ID) // the items of these kinds have their object's ID
	switch item.Kind {
	case "alert":
		a, err := g.v.Alert(id)
		item.Exercise = a.Exercise
		return err
	case "incident":
		x, err := g.v.Incident(id)
		item.Exercise = x.Exercise
		return err
	case "order":
		r, _, err := g.v.RollCall(id)
		item.Exercise = r.Exercise
		return err
	}
	return nil
}
