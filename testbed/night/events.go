package night

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/site"
)

// after does something later. The night lasts until it is done.
func (n *night) after(d time.Duration, f func() error) {
	n.meanwhile(func() error {
		if !n.pause(d) {
			return nil
		}
		return f()
	})
}

// lasts ends an event later.
func (n *night) lasts(d time.Duration, end func()) {
	n.after(d, func() error {
		end()
		return nil
	})
}

func (n *night) leaveGroup() error {
	s := n.anySite()
	return n.takeOut(s.everybody, pick(n, s.present(shepherd, student, sleeper, fisher)))
}

// takeOut takes a person out of a group, unless that has happened already.
func (n *night) takeOut(g *group, p *person) error {
	if !slices.Contains(g.members, p) {
		return nil
	}
	n.Say("%s is taken out of %s", p.name, n.describe(g))
	g.remove(p)
	n.withdraw(p.name, g.sent)
	return n.administer(p.place, http.MethodDelete, memberPath(g, p), nil, nil)
}

func (g *group) remove(p *person) {
	g.members = slices.DeleteFunc(g.members, func(member *person) bool { return member == p })
}

func (n *night) deletePerson() error {
	s := n.anySite()
	p := pick(n, []*person{s.who(student), s.who(fisher)})
	if p.deleted {
		return nil
	}
	n.Say("%s is deleted", p.name)
	p.deleted = true
	s.everybody.remove(p)
	s.patrol.remove(p)
	n.withdraw(p.name, p.meantBy)
	if p.role.hasPhone() {
		if err := n.administer(s, http.MethodDelete, "/users/"+p.user(), nil, nil); err != nil {
			return err
		}
	}
	return n.administer(s, http.MethodDelete, "/units/"+p.unit.String(), nil, nil)
}

// loseNetwork takes a phone's network away, for a while or for the rest of the night.
func (n *night) loseNetwork() error {
	p := n.anySite().who(driver)
	n.Say("%s loses the network", p.name)
	if back := p.network.shut(); n.chance.IntN(4) > 0 {
		n.lasts(n.seconds(3, 12), back)
	}
	return nil
}

func (n *night) pageLosesNetwork() error {
	away := n.seconds(2, 5)
	n.meanwhile(func() error {
		n.phone.busy.Lock()
		defer n.phone.busy.Unlock()
		n.Say("the real phone page loses the network")
		defer n.phone.person.network.shut()()
		n.pause(away)
		return nil
	})
	return nil
}

func (n *night) reloadPages() error {
	n.Say("the real pages are reloaded")
	n.meanwhile(n.console.reload)
	n.meanwhile(n.phone.reload)
	return nil
}

func (n *night) cutLink() error {
	n.lasts(n.seconds(3, 10), n.cut(pick(n, n.places[1:])))
	return nil
}

// cutLinkForGood cuts a link some time later, so that a part of the night has all links.
func (n *night) cutLinkForGood() error {
	s := pick(n, n.places[1:])
	n.lasts(n.seconds(0, 10), func() { n.cut(s) })
	return nil
}

// cut silently cuts the link between a site and its parent.
func (n *night) cut(s *place) (heal func()) {
	link, what := n.sites.Links[s.name], fmt.Sprintf("the link between %s and %s is cut", s.name, s.parent.name)
	n.Say("%s", what)
	return s.cuts.take(func() {
		link.Cut()
		s.endOutage = n.outage(what, s, s.parent)
	}, func() {
		s.endOutage()
		link.Heal()
	})
}

// killNode kills a node of the county, mostly the first, which leads. It comes back after the site must have noticed.
func (n *night) killNode() error {
	s := n.county()
	first, last := s.site.Nodes[0], s.site.Nodes[2]
	node := pick(n, []*site.Node{first, first, last})
	what := fmt.Sprintf("%s of %s is killed", node.ID, s.name)
	n.Say("%s", what)
	node.Kill()
	end := n.outage(what, s)
	n.after(outageLag+10*time.Second, func() error {
		end()
		return node.Up(n.life)
	})
	return nil
}

func (n *night) operatorRefuses() error {
	n.Say("the operator answers 200 and refuses every text in the body")
	n.operator.refuses.Add(1)
	n.lasts(n.seconds(2, 6), func() { n.operator.refuses.Add(-1) })
	return nil
}

// exerciseSite starts no plans.
func (n *night) exerciseSite() *place {
	if n.stage() == n.city() {
		return n.township()
	}
	return n.city()
}

// exercise holds an exercise in which no gateway takes part. Warnings and calls for help stay real.
func (n *night) exercise() error {
	p, id := n.exerciseSite().who(dispatcher), sdk.NewID()
	n.Say("%s begins an exercise", p.name)
	err := n.post(p, id, "/exercises", wire.ExerciseRequest{Name: "防汛演练"}, nil)
	n.after(n.seconds(3, 8), func() error { return n.post(p, sdk.NewID(), "/exercises/"+id.String()+"/end", nil, nil) })
	return err
}
