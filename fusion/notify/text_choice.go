package notify

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// untriedWait is how long a text that has failed waits for room at a gateway that hasn't had it.
const untriedWait = time.Minute

// gatewayChoice chooses the gateways for one notice's texts in one round. Its maps are by the gateway's name.
type gatewayChoice struct {
	room   map[string]int  // how many more texts it takes; shared by the round's notices
	works  map[string]bool // it takes this notice's texts: see gateway.works
	probes map[string]bool // it may get one text even if it doesn't work, to see whether it has recovered
}

func (s *Sender) newGatewayChoice(notice fusion.ID, room map[string]int) gatewayChoice {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := gatewayChoice{room, make(map[string]bool), make(map[string]bool)}
	for _, t := range s.texters() {
		if g := s.gateways[t.Name()]; g != nil {
			c.works[t.Name()], c.probes[t.Name()] = g.works(notice), g.wantsProbe(notice)
			maps.DeleteFunc(g.refusals, func(_ fusion.ID, r refusals) bool { return time.Since(r.triedAt) > time.Hour })
		}
	}
	return c
}

// best returns the first gateway with room among those that have failed a person least, or "" if the text must
// wait. early says that the pause after a failure isn't over, which only an untried gateway may ignore.
func (c gatewayChoice) best(p *person, early bool) (best string) {
	// A fresh gateway works, and hasn't been tried for this person. After a failure the text waits for one.
	fresh := func(name string) bool { return c.works[name] && p.textsBy(name) == 0 }
	justFailed := p.text.currentOutcome() == state.AttemptFailed && time.Since(p.text.ended) < untriedWait
	onlyFresh := early || (justFailed && slices.ContainsFunc(p.gateways, fresh))
	anyWorks := slices.ContainsFunc(p.gateways, func(name string) bool { return c.works[name] })
	for _, name := range p.gateways {
		switch {
		case c.room[name] == 0, onlyFresh && !fresh(name):
		case anyWorks && !c.works[name] && !c.probes[name]: // a failing gateway gets only probes while another works
		case best == "" || p.textsBy(name) < p.textsBy(best):
			best = name
		}
	}
	return best
}

// use takes one text's room at a gateway.
func (c gatewayChoice) use(name string) {
	delete(c.probes, name)
	if c.room[name]--; c.room[name] == 0 {
		delete(c.room, name)
	}
}

// textsBy counts a person's recorded attempts through a gateway.
func (p *person) textsBy(gateway string) (n int) {
	for _, a := range p.Attempts {
		if a.Means == state.ByText && a.Via == gateway {
			n++
		}
	}
	return n
}

// gotCutTextBy reports whether a gateway has sent the person's present text cut short. It would only cut it again.
func (p *person) gotCutTextBy(gateway string) bool {
	return slices.ContainsFunc(p.Attempts, func(a state.Attempt) bool {
		return a.Via == gateway && a.Reason == ErrCut.Reason && a.StandIn == p.StandIn.Open && !a.OldNumbers
	})
}

// textFailedBy reports whether a person's last text had failed or was postponed by a given time.
func (p *person) textFailedBy(now time.Time) bool {
	failed := p.text.Outcome == state.AttemptFailed || p.text.Outcome == state.AttemptPostponed
	return failed && !now.Before(p.text.ended)
}
