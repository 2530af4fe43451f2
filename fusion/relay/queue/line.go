package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// LineItem is one entry of the line that dispatchers see: a message, an alert or the like that depends on a thin link.
type LineItem struct {
	Dest       fusion.Site
	Op         fusion.ID
	Cargo      state.Cargo
	Precedence fusion.Precedence
	Way        ThinWay
	Help       bool   // it is about a call for help
	Movable    bool   // a Move has an effect on it
	Begun      bool   // the device has it, so it can't be moved forward
	Moved      string // as Move.To
}

// excerptRunes limits the text of a LineItem.
const excerptRunes = 60

// firstWords returns the first letters of people's words that depend on a thin link, in some order, and counts them
// all. It sorts only those that it returns, since a backlog may have thousands.
func (m *Machine) firstWords(limit int, compare func(a, b *queuedLetter) int) (first []*queuedLetter, all int) {
	type way struct{ dest, from fusion.Site }
	depends := make(map[way]bool)
	for _, e := range m.letters {
		if e.claim == nil || (e.claim.Class > op.News && !e.claim.Sketch) || e.handedTo != 0 {
			continue
		}
		thin, known := depends[way{e.Dest, e.From}]
		if !known || m.routes.Tree.Next.Get(e.Dest) != e.Dest { // on a detour each letter may have its own way
			thin = m.dependsOnThin(e)
			depends[way{e.Dest, e.From}] = thin
		}
		if !thin {
			continue
		}
		if all++; len(first) < limit || compare(e, first[limit-1]) < 0 {
			at, _ := slices.BinarySearchFunc(first, e, compare)
			first = slices.Insert(first, at, e)[:min(len(first)+1, limit)]
		}
	}
	return first, all
}

// Line lists the first limit letters by rank, and all that a dispatcher has moved. more counts the others.
func (q *Letters) Line(limit int) (items []LineItem, more int, err error) {
	m := q.machine
	shown, all := m.firstWords(limit, compareRanks)
	for _, move := range m.budget.moves {
		if e := m.letters[move.Key]; e != nil && e.isMovable() && m.dependsOnThin(e) && !slices.Contains(shown, e) {
			shown = append(shown, e)
		}
	}
	err = q.cfg.Record.View(func(v *state.View) error {
		for _, e := range shown {
			if x, err := q.lineItem(v, e); err == nil {
				items = append(items, x)
			} else if fusion.FaultOf(err) != fusion.NotFound { // else it has just been acknowledged
				return err
			}
		}
		return nil
	})
	return items, all - len(shown), err
}

func (q *Letters) lineItem(v *state.View, e *queuedLetter) (LineItem, error) {
	o, err := q.opOf(v, e.Key)
	if err != nil {
		return LineItem{}, err
	}
	c, err := v.CargoOf(o)
	if text := []rune(c.Text); len(text) > excerptRunes {
		c.Text = string(text[:excerptRunes]) + "…"
	}
	x := LineItem{Dest: e.Dest, Op: o.ID, Cargo: c, Precedence: e.Precedence, Way: q.machine.thinWay(e),
		Help: e.isAboutHelp() || c.Kind == "alert", Begun: len(e.activeOn) > 0 || e.piecesLeft > 0}
	x.Movable = e.isMovable() && !x.Help && c.Kind != "other" && e.Author == q.cfg.Self
	x.Moved, _ = q.machine.moveOf(e)
	return x, err
}

// Stage says how far the letter with an item has come. It is far cheaper than a LineItem.
type Stage struct {
	Dest fusion.Site
	Item fusion.ID // as in op.Claim
	Held bool      `json:",omitempty"` // it waits for a fast link
	Left bool      `json:",omitempty"`
	// Postponed says that it is held because a dispatcher has decided so.
	Postponed bool `json:",omitempty"`
}

// Stages lists the newest letters with people's words that depend on a thin link.
func (m *Machine) Stages(limit int) (list []Stage) {
	newest, _ := m.firstWords(limit, func(a, b *queuedLetter) int { return cmp.Compare(b.order, a.order) })
	for _, e := range newest {
		held := m.held(e)
		list = append(list, Stage{e.Dest, e.claim.Item, held != "", !e.left.at.IsZero(), held == HeldByDispatcher})
	}
	return list
}
