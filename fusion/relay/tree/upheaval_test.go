package tree_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// upheaval changes a tree in all ways that the manual describes, while its sites write, order and warn.
type upheaval struct {
	*province
	random   *rand.Rand
	parents  map[fusion.Site]fusion.Site
	absent   fusion.Site // it writes nothing now
	messages []written
	warnings map[fusion.ID]bool // whether each is in force
	last     fusion.ID          // the latest warning
}

type written struct {
	id      fusion.ID
	from    fusion.Site
	isOrder bool
	excused tree.Set // these were cut out since, and get only orders
}

func TestNothingIsLostWhileTheTreeChanges(t *testing.T) {
	for _, seed := range firstIfShort[uint64](1, 5, 11, 62) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			u := &upheaval{province: newProvince(t, 2, 1, 2), random: rand.New(rand.NewPCG(seed, 0)),
				parents:  map[fusion.Site]fusion.Site{2: 1, 3: 1, 4: 2, 5: 3, 6: 4, 7: 4, 8: 5, 9: 5},
				warnings: make(map[fusion.ID]bool)}
			changes := []func(fusion.Site){u.cutByMistake, u.dieAndReturn, u.replaceServer, u.restoreBackup}
			for i := 0; i < 3 && !t.Failed(); i++ {
				u.work()
				changes[u.random.IntN(len(changes))](fusion.Site(2 + u.random.IntN(5)))
				u.absent = 0
				u.work()
				u.run(5 * time.Minute)
				u.check()
			}
		})
	}
}

func (u *upheaval) childrenOf(s fusion.Site) []fusion.Site {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(u.parents)), func(c fusion.Site) bool { return u.parents[c] != s })
}

func (u *upheaval) cut(s, at fusion.Site) {
	u.t.Log(at, "cuts", s)
	u.Sites[at].Do(command.PeerCut, state.PeerKey{Site: s})
	u.work()
}

func (u *upheaval) join(s, parent fusion.Site) {
	u.t.Log(s, "joins", parent)
	u.parents[s] = parent
	u.Sites[s].Join(u.Sites[parent], "")
	u.work()
}

func (u *upheaval) excuse(s fusion.Site) {
	u.run(20 * time.Second)
	for i := range u.messages {
		u.messages[i].excused.Add(s)
	}
}

func (u *upheaval) cutByMistake(s fusion.Site) {
	at := []fusion.Site{u.parents[s], centre}[u.random.IntN(2)]
	u.cut(s, at)
	u.run(10 * time.Second)
	u.t.Log("undone")
	u.Sites[at].Enrol(u.Sites[s])
	u.run(10 * time.Second)
	for _, c := range u.childrenOf(s) {
		if x, _ := u.Sites[c].State().Peer(s); x.Cut != 0 {
			u.Sites[c].Enrol(u.Sites[s])
		}
	}
	u.redial()
	u.excuse(s)
}

// redial brings up the tree's links, as the servers would.
func (u *upheaval) redial() {
	for _, s := range slices.Sorted(maps.Keys(u.parents)) {
		u.Sites[s].Connect(u.Sites[u.parents[s]])
	}
}

func (u *upheaval) dieAndReturn(s fusion.Site) {
	u.t.Log(s, "dies")
	neighbours := u.Sites[s].Isolate()
	u.work()
	if children := u.childrenOf(s); len(children) > 0 {
		u.join(children[0], u.parents[s])
	}
	for _, other := range neighbours {
		u.Sites[s].Connect(other)
	}
}

// loseRecord forgets what a site has written, since nobody else repeats that.
func (u *upheaval) loseRecord(s fusion.Site) {
	u.absent = s
	u.messages = slices.DeleteFunc(u.messages, func(m written) bool { return m.from == s })
}

func (u *upheaval) replaceServer(s fusion.Site) {
	u.t.Log(s, "burns")
	old, _ := u.Sites[centre].State().Peer(s)
	u.Sites[s].Isolate()
	u.loseRecord(s)
	u.work()
	u.cut(s, u.parents[s])
	u.add(s)
	u.join(s, u.parents[s])
	for _, c := range u.childrenOf(s) {
		if x, _ := u.Sites[c].State().Peer(s); x.Cut == 0 && bytes.Equal(x.Key, old.Key) {
			u.cut(s, c)
		}
		u.join(c, s)
	}
	u.excuse(s)
}

func (u *upheaval) restoreBackup(s fusion.Site) {
	u.t.Log(s, "makes a backup")
	restore := u.Sites[s].Backup()
	u.absent = s
	u.work()
	u.work()
	u.t.Log("restored")
	restore()
}

// work has one site write or give an order, and the centre issue or lift a warning. Then some time passes.
func (u *upheaval) work() {
	if m := (written{from: fusion.Site(1 + u.random.IntN(len(u.Sites)))}); m.from != u.absent {
		isFirst := !slices.ContainsFunc(u.messages, func(x written) bool { return x.from == m.from })
		if m.isOrder = isFirst && u.random.IntN(2) == 0; m.isOrder {
			m.id = u.order(m.from)
		} else {
			m.id = u.flash(m.from)
		}
		u.t.Log(m.from, "writes", m.id, m.isOrder)
		u.messages = append(u.messages, m)
	}
	switch {
	case u.random.IntN(2) == 0:
	case u.warnings[u.last]:
		u.t.Log("lifted")
		u.follow(centre, u.last, warning.Cancel, "330000")
		u.warnings[u.last] = false
	default:
		u.last = u.warn()
		u.t.Log("warned", u.last)
		u.warnings[u.last] = true
	}
	u.run(time.Duration(10<<u.random.IntN(14)) * time.Millisecond)
}

func (u *upheaval) check() {
	for n, s := range u.Sites {
		if routes, err := s.State().Routes(); err != nil || routes.Fast.Len() != len(u.Sites) {
			u.t.Errorf("site %d reaches only %v: %v", n, routes.Fast.List(), err)
		}
		for id, inForce := range u.warnings {
			if w, err := s.State().Notice(id); (err == nil && w.Open()) != inForce {
				u.t.Errorf("site %d: warning %s should be in force: %t", n, id, inForce)
			}
		}
		for _, m := range u.messages {
			if !m.isOrder && m.excused.Has(n) {
				continue
			}
			_, err := s.State().Message(m.id)
			carried, _ := u.Sites[m.from].State().Carriages(m.id)
			arrived := func(c state.Carriage) bool { return c.Site == n && c.State == state.Arrived }
			confirmed := slices.ContainsFunc(carried, arrived)
			if err != nil || (!confirmed && n != m.from) {
				u.t.Errorf("site %d: message %s of site %d: held %t, confirmed %t", n, m.id, m.from, err == nil, confirmed)
			}
		}
	}
}
