package overview

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/internet"
)

// routeQuestion asks the other nodes for their routes of a message. routeAnswer is one node's answer.
type routeQuestion struct {
	Number  uint64        `json:"n"`
	Message fusion.ID     `json:"message"`
	Sites   []fusion.Site `json:"sites"`

	Line *relay.LineQuestion `json:"line,omitempty"` // asked in place of a message
}

type routeAnswer struct {
	Number uint64               `json:"n"`
	Node   string               `json:"node"`
	Ways   map[string]relay.Way `json:"ways"`
	Line   relay.LineAnswer     `json:"line,omitzero"`
}

type routeMessage struct {
	Ask    *routeQuestion `json:"ask,omitempty"`
	Answer *routeAnswer   `json:"answer,omitempty"`
}

// Up implements gossip.Handler.
func (c *Sites) Up(string) {}

// Down implements gossip.Handler.
func (c *Sites) Down(string) {}

// Hear implements gossip.Handler. It ignores a question while too many are being answered; the node that asked
// has a time limit.
func (c *Sites) Hear(node string, data []byte) {
	var m routeMessage
	if json.Unmarshal(data, &m) != nil {
		return
	}
	if m.Answer != nil {
		c.mu.Lock()
		answers := c.questions[m.Answer.Number]
		c.mu.Unlock()
		m.Answer.Node = node
		select {
		case answers <- *m.Answer: // a nil channel accepts nothing
		default:
		}
	}
	if m.Ask == nil || c.deps.Relay == nil || len(m.Ask.Sites) > int(fusion.MaxSite) {
		return
	}
	select {
	case c.answerSlots <- struct{}{}:
		go func() {
			defer func() { <-c.answerSlots }()
			answer := &routeAnswer{Number: m.Ask.Number}
			if m.Ask.Line == nil {
				answer.Ways = c.routes(m.Ask.Message, m.Ask.Sites)
			} else {
				answer.Line = c.ownLine(*m.Ask.Line)
			}
			if data, err := json.Marshal(routeMessage{Answer: answer}); err == nil {
				c.topic.Send(node, data)
			}
		}()
	default:
	}
}

// routes returns a message's route from this node to each of the sites, by site number.
func (c *Sites) routes(message fusion.ID, sites []fusion.Site) map[string]relay.Way {
	out, branches := make(map[string]relay.Way), c.branchesOf(message)
	for _, s := range sites {
		if w, ok := c.route(message, s, branches); ok {
			out[strconv.Itoa(int(s))] = w
		}
	}
	return out
}

// Fill adds the route to each site that the message has yet to reach. It combines the answers of all nodes
// that arrive in time.
func (c *Sites) Fill(ctx context.Context, list []wire.CarriageInfo) error {
	if c.deps.Relay == nil || len(list) == 0 {
		return nil
	}
	branches := c.branchesOf(list[0].Message)
	var sites []fusion.Site
	for _, x := range list {
		if x.State == state.Waiting {
			sites = append(sites, branches.standIn(x.Site))
		}
	}
	slices.Sort(sites)
	sites = slices.Compact(sites)
	answers := append(c.ask(ctx, routeQuestion{Message: list[0].Message, Sites: sites}),
		routeAnswer{Node: c.self, Ways: c.routes(list[0].Message, sites)})
	for i := range list {
		if list[i].State == state.Waiting {
			mergeAnswers(&list[i], branches.standIn(list[i].Site), answers)
			list[i].Thin = c.thinWayIn(answers, branches.standIn(list[i].Site))
		}
	}
	return c.markFurther(list)
}

// ask sends a question to the other nodes that can be reached, and collects their answers.
func (c *Sites) ask(ctx context.Context, q routeQuestion) (got []routeAnswer) {
	others := 0
	for _, p := range c.deps.Peers() {
		if p.Up {
			others++
		}
	}
	if others == 0 {
		return nil
	}
	answers := make(chan routeAnswer, others)
	c.mu.Lock()
	c.lastQuestion++
	n := c.lastQuestion
	c.questions[n] = answers
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.questions, n)
		c.mu.Unlock()
	}()
	q.Number = n
	data, err := json.Marshal(routeMessage{Ask: &q})
	if err != nil {
		return nil
	}
	c.topic.Broadcast(data)
	limit := time.NewTimer(routeTimeout)
	defer limit.Stop()
	for len(got) < others {
		select {
		case a := <-answers:
			got = append(got, a)
		case <-limit.C:
			return got
		case <-ctx.Done():
			return got
		}
	}
	return got
}

func carriageHop(node string, h relay.Hop) wire.CarriageHop {
	return wire.CarriageHop{Site: h.Site, Node: node, Bearer: h.Bearer, Up: h.Up, Ahead: h.Ahead, Place: h.Place,
		Arrives: h.Arrives}
}

// mergeAnswers combines the nodes' answers. A node that has handed the message on knows best, then one that
// is sending it, then one that holds it for a planned contact.
func mergeAnswers(x *wire.CarriageInfo, asked fusion.Site, answers []routeAnswer) {
	key := strconv.Itoa(int(asked))
	var planned []wire.CarriageHop
	for _, a := range answers {
		w, ok := a.Ways[key]
		if !ok {
			continue
		}
		// Handed is the neighbour that has taken the message. The destination outranks a site in between.
		handedOn := w.Handed != 0
		if handedOn && (x.Handed == 0 || w.Handed == x.Site) {
			x.Handed = w.Handed
		}
		for _, r := range w.Reports {
			x.Reports = append(x.Reports, wire.CarriageReport(r))
		}
		x.NeedsFast = x.NeedsFast || w.NeedsFast
		hasRoute := handedOn || len(w.Hops) > 0
		if x.Explained == "" || hasRoute {
			x.Explained, x.Passed = w.Explained, nil
			for _, h := range w.Passed { // bearers that aren't used because they would be slower
				x.Passed = append(x.Passed, carriageHop(a.Node, h))
			}
		}
		for _, h := range w.Hops {
			hop := carriageHop(a.Node, h)
			if h.Up {
				x.Hops = append(x.Hops, hop)
			} else {
				planned = append(planned, hop)
			}
		}
	}
	if len(x.Hops) == 0 && x.Handed == 0 && len(planned) > 0 {
		x.Hops = []wire.CarriageHop{slices.MinFunc(planned, func(a, b wire.CarriageHop) int { return cmp.Compare(a.Arrives, b.Arrives) })}
	}
	x.NeedsFast = x.NeedsFast && len(x.Hops) == 0 && x.Handed == 0
	slices.SortFunc(x.Reports, func(a, b wire.CarriageReport) int { return cmp.Compare(a.At, b.At) })
	slices.SortFunc(x.Hops, func(a, b wire.CarriageHop) int { return cmp.Compare(a.Arrives, b.Arrives) })
}

// withLostFibre adds the broken IP link of a member that has only thin links left. A node that was restarted since
// the cut never had that link, and would say that all is well. Without an address there may never have been one.
func withLostFibre(p state.Peer, routes tree.Routes, links []wire.SiteLink) []wire.SiteLink {
	notThin := func(l wire.SiteLink) bool { return !l.Thin }
	if len(links) == 0 || slices.ContainsFunc(links, notThin) || routes.Next.Get(p.Site) != p.Site ||
		p.Uninvited || len(p.Addresses) == 0 {
		return links
	}
	return append(links,
		wire.SiteLink{Node: links[0].Node, Bearer: internet.Name, Down: links[0].Since, Queue: []wire.SiteQueue{}})
}
