package night

import (
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
)

// after does something later. The night lasts until it is done.
func (n *night) after(d time.Duration, f func() error) {
	n.inBackground(func() error {
		if !n.pause(d) {
			return nil
		}
		return f()
	})
}

// endAfter ends an event later.
func (n *night) endAfter(d time.Duration, end func()) {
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
	n.withdraw(p.name, g.sentTags) // what was sent to the group need no longer reach the person
	return n.administer(p.place, http.MethodDelete, memberPath(g, p), nil, nil)
}

func (g *group) remove(p *person) {
	g.members = slices.DeleteFunc(g.members, func(member *person) bool { return member == p })
}

func (n *night) deletePerson() error {
	s := n.anySite()
	p := pick(n, []*person{s.withRole(student), s.withRole(fisher)})
	if p.deleted {
		return nil
	}
	n.Say("%s is deleted", p.name)
	p.deleted = true
	s.everybody.remove(p)
	s.patrol.remove(p)
	n.withdraw(p.name, p.addressedTags)
	if p.role.hasPhone() {
		if err := n.administer(s, http.MethodDelete, "/users/"+p.user(), nil, nil); err != nil {
			return err
		}
	}
	return n.administer(s, http.MethodDelete, "/units/"+p.unit.String(), nil, nil)
}

// exerciseSite returns the site that holds exercises. It starts no plans, since they would block an exercise.
func (n *night) exerciseSite() *place {
	if n.browserSite() == n.city() {
		return n.township()
	}
	return n.city()
}

// exercise holds an exercise in which no gateway takes part. Warnings and calls for help stay real.
func (n *night) exercise() error {
	p, id := n.exerciseSite().withRole(dispatcher), sdk.NewID()
	n.Say("%s begins an exercise", p.name)
	err := n.post(p, id, "/exercises", wire.ExerciseRequest{Name: "防汛演练"}, nil)
	n.after(n.seconds(3, 8), func() error { return n.post(p, sdk.NewID(), "/exercises/"+id.String()+"/end", nil, nil) })
	return err
}

// endShift leaves the position empty for a moment, as between two shifts.
func (n *night) endShift() error {
	s := n.anySite()
	p := s.withRole(dispatcher)
	n.Say("%s leaves the position", p.name)
	act := func(action string) {
		path := "/positions/" + s.position().String() + "/" + action
		n.failOn(n.post(p, sdk.NewID(), path, map[string]string{"note": "交接班"}, nil))
	}
	away := n.seconds(1, 4)
	// If shift changes overlap, the first leaves the position, and the last to end takes it again.
	comeBack := s.shiftChanges.acquire(func() { act("leave") }, func() { act("take") })
	n.endAfter(away, comeBack)
	return nil
}

// allAtOnce has ten things happen without a pause, as when a dyke breaks.
func (n *night) allAtOnce() error {
	n.Say("ten things happen at once")
	for range 10 {
		if n.serial >= MaxActions { // serial counts the actions so far
			break
		}
		if err := pick(n, []func() error{n.helpByPhone, n.helpByText, n.messageToGroup})(); err != nil {
			return err
		}
	}
	return nil
}
