package queue

import (
	"cmp"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// linkGrace is how long a link must be worse before the tree is told. A new connection often follows at once.
	linkGrace = 2 * time.Second
	// A site whose links flap may state them linkBurst times, and then once in each linkPause.
	linkBurst = 20
	linkPause = 10 * time.Second
)

// Herald decides when a site signs new statements, which tell the other sites its place in the tree and its links. It
// holds back news of links that drop out briefly or flap.
type Herald struct {
	self       fusion.Site
	key        op.Key
	worseSince map[fusion.Site]time.Time
	damper     *rate.Limiter
}

// NewHerald makes the Herald of a site's leading node.
func NewHerald(self fusion.Site, key op.Key) *Herald {
	return &Herald{self: self, key: key, damper: rate.NewLimiter(rate.Every(linkPause), linkBurst)}
}

// Due returns the payload of a command.TreeState, which may be empty. links are those of all nodes. Call it about
// once a second.
func (h *Herald) Due(now time.Time, v *state.View, links tree.Links) (state.TreeStatements, error) {
	stated, err := v.StatedLinks(h.self)
	if err != nil {
		return state.TreeStatements{}, err
	}
	links = h.settled(now, stated, links)
	if h.damper.TokensAt(now) < 1 {
		links = stated
	}
	due, err := v.DueStatements(h.key, links)
	if len(due.Statements) > 0 && links != stated {
		h.damper.AllowN(now, 1)
	}
	return due, err
}

// settled returns the links to state. A link that is worse than last stated keeps its old status for linkGrace.
func (h *Herald) settled(now time.Time, stated, links tree.Links) tree.Links {
	var kept tree.Set
	since := make(map[fusion.Site]time.Time)
	for s := range stated.Fast.Or(stated.Thin.Minus(links.Thin)).Minus(links.Fast).All() {
		if since[s] = cmp.Or(h.worseSince[s], now); now.Sub(since[s]) < linkGrace {
			kept.Add(s)
		}
	}
	h.worseSince = since
	fast := links.Fast.Or(stated.Fast.And(kept))
	thin := links.Thin.Or(stated.Thin.And(kept)).Minus(fast)
	untried := links.Untried.Minus(fast).Minus(thin)
	return tree.Links{Fast: fast, Thin: thin, Untried: untried, Silent: links.Silent.And(untried), Relays: links.Relays,
		Carried: stated.Carried}
}
