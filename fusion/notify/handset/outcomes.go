package handset

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

const (
	maxOutcomes   = 20 // for one handset: its latest texts
	outcomesGrace = 10 * time.Minute
)

// Outcomes tells every node which messages have left for the site's handsets, and which have failed. The record has
// only receipts, and many networks give none.
type Outcomes struct {
	others *gossip.Table[byGateway]     // by unit
	sent   *gossip.Table[inbox.Endings] // by Desk.sentKey, for gateways that roam

	mu      sync.Mutex
	own     map[fusion.Number]byGateway
	ownSent map[string]inbox.Endings
}

// byGateway says for each of a unit's gateways whether a message has left. It is replaced, and never changed.
type byGateway map[string]map[fusion.ID]bool

// NewOutcomes starts sharing the outcomes between nodes.
func NewOutcomes(open gossip.Open, log *slog.Logger) *Outcomes {
	cfg := gossip.TableConfig{Open: open, Name: "handset texts", Grace: outcomesGrace, Log: log}
	x := &Outcomes{others: gossip.NewTable[byGateway](cfg), own: make(map[fusion.Number]byGateway),
		ownSent: make(map[string]inbox.Endings)}
	cfg.Name = "handset texts sent"
	x.sent = gossip.NewTable[inbox.Endings](cfg)
	return x
}

// Of reports whether a message has left for a unit by any gateway. ended is false if no gateway has finished with it.
func (x *Outcomes) Of(message fusion.ID, unit fusion.Number) (left, ended bool) {
	add := func(_ string, gateways byGateway, _ bool) {
		for _, messages := range gateways {
			leftHere, endedHere := messages[message]
			left, ended = left || leftHere, ended || endedHere
		}
	}
	x.others.Each(unit.String(), add)
	x.mu.Lock()
	defer x.mu.Unlock()
	add("", x.own[unit], true)
	return left, ended
}

func (x *Outcomes) set(gateway string, unit fusion.Number, left map[fusion.ID]bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if maps.Equal(x.own[unit][gateway], left) {
		return
	}
	gateways := byGateway{}
	maps.Copy(gateways, x.own[unit])
	gateways[gateway], x.own[unit] = left, gateways
	x.others.Set(unit.String(), gateways)
}

// shareOutcomes also runs while the gateway is down, since a restart has emptied Outcomes.
func (o *Desk) shareOutcomes() {
	if o.deps.Outcomes == nil {
		return
	}
	for _, p := range o.people.All() {
		o.deps.Outcomes.set(o.cfg.Name, p.Unit, o.outbox.Outcomes(p.Unit.String(), maxOutcomes))
		o.shareSent(p.Unit) // also what was adopted, for a node that was down when it left
	}
}

func (o *Desk) sentKey(unit fusion.Number) string { return o.cfg.Name + " " + unit.String() }

// shareSent tells the other nodes at once what has left, since this one may die at any moment.
func (o *Desk) shareSent(unit fusion.Number) {
	x := o.deps.Outcomes
	if !o.cfg.Roams || x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if key, sent := o.sentKey(unit), o.outbox.Latest(unit.String(), maxOutcomes); !maps.Equal(x.ownSent[key], sent) {
		x.ownSent[key] = sent
		x.sent.Set(key, sent)
	}
}

// adoptSent learns what has left at other nodes, so that it isn't sent again, and a reply here can confirm it.
func (o *Desk) adoptSent() {
	if !o.cfg.Roams || o.deps.Outcomes == nil {
		return
	}
	elsewhere := make(map[string][]inbox.Endings)
	for _, p := range o.people.All() {
		o.deps.Outcomes.sent.Each(o.sentKey(p.Unit), func(_ string, sent inbox.Endings, _ bool) {
			elsewhere[p.Unit.String()] = append(elsewhere[p.Unit.String()], sent)
		})
	}
	o.outbox.Adopt(elsewhere)
}
