package tree

import (
	"cmp"
	"container/heap"

	"github.com/guantong-net/guantong/fusion"
)

// Routes says how one site reaches the members of its tree.
type Routes struct {
	Next      Table `cbor:"1,keyasint,omitempty"` // the first neighbour on the way to each
	Reachable Set   `cbor:"2,keyasint"`           // no link on the way is known to be down, or is untried
	Fast      Set   `cbor:"3,keyasint"`           // and none is thin

	// Only FindAllRoutes gives these.
	Open    Set `cbor:"4,keyasint,omitempty"` // as Reachable, but the way may be untried, carried or guessed
	Guessed Set `cbor:"5,keyasint,omitempty"` // the way relies on old news of a link that may well be down
	Detour  Set `cbor:"6,keyasint,omitempty"` // the way is open, has an extra link, and is no guess
	// Unlikely are guessed through a site above or below, which would hardly talk to us if it reached them.
	Unlikely Set `cbor:"7,keyasint,omitempty"`
	ByFiles  Set `cbor:"8,keyasint,omitempty"` // the way is open only when somebody carries a file
}

// FindRoutes finds the cheapest way to each member. links has the statements that are known.
func FindRoutes(t *Tree, self fusion.Site, links map[fusion.Site]*Links) Routes {
	r := newGraph(t, self, links, false).search()
	return Routes{Next: r.Next, Reachable: r.Reachable, Fast: r.Fast}
}

// FindAllRoutes also uses untried and carried links, and takes one end's word for a thin one. It gives the same fast
// ways as FindRoutes.
func FindAllRoutes(t *Tree, self fusion.Site, links map[fusion.Site]*Links) Routes {
	return newGraph(t, self, links, true).search()
}

// search runs Dijkstra's algorithm. It follows a link of the tree even if that is down, so that letters wait next to
// it.
func (g graph) search() (r Routes) {
	if !g.Members.Has(g.self) {
		return r
	}
	var done Set
	for open := (&ways{{to: g.self}}); open.Len() > 0; {
		w := heap.Pop(open).(way)
		if done.Has(w.to) {
			continue
		}
		done.Add(w.to)
		if r.add(w); r.Guessed.Has(w.to) && (g.Within(w.first, g.self) || g.Within(g.self, w.first)) {
			r.Unlikely.Add(w.to)
		}
		for _, next := range g.neighbours[w.to] {
			if e := g.edge(w.to, next); !done.Has(next) && (e.cost < downCost || g.inTree(w.to, next)) {
				heap.Push(open, g.extend(w, next, e))
			}
		}
	}
	return r
}

func (g graph) extend(w way, next fusion.Site, e edge) way {
	return way{to: next, first: cmp.Or(w.first, next),
		edge:    edge{w.cost + e.cost, w.untried || e.untried, w.oneEnded || e.oneEnded},
		guessed: w.guessed || (w.oneEnded && g.turnsBack(w.to, next)), detour: w.detour || !g.inTree(w.to, next)}
}

func (r *Routes) add(w way) {
	if r.Next.set(w.to, w.first); w.cost >= downCost {
		return
	}
	if w.cost >= carriedCost {
		r.ByFiles.Add(w.to)
	}
	if r.Open.Add(w.to); w.guessed {
		r.Guessed.Add(w.to)
		return
	}
	if w.detour {
		r.Detour.Add(w.to)
	}
	if !w.untried {
		r.Reachable.Add(w.to)
	}
	if w.cost < thinCost {
		r.Fast.Add(w.to)
	}
}

type way struct {
	edge            // the sum of its links
	to, first       fusion.Site
	guessed, detour bool
}

// ways implements heap.Interface. Of equal ways, the one by the lowest neighbour comes first.
type ways []way

func (w ways) Len() int { return len(w) }
func (w ways) Less(i, j int) bool {
	return cmp.Or(w[i].cost-w[j].cost, int(w[i].first)-int(w[j].first)) < 0
}
func (w ways) Swap(i, j int) { w[i], w[j] = w[j], w[i] }
func (w *ways) Push(x any)   { *w = append(*w, x.(way)) }

func (w *ways) Pop() any {
	last := (*w)[len(*w)-1]
	*w = (*w)[:len(*w)-1]
	return last
}
