package scenario

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/fault/skew"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// actor is one of the scenario's people.
type actor struct {
	Person
	unit    fusion.Number
	account peer.Account

	mu      sync.Mutex // a person does one thing at a time
	speaker *federation.Speaker
	seconds float64 // length of the speaker's bursts

	phone *telephones.Handset
	heard atomic.Int64 // packets
}

func (a *actor) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closeSession()
	if a.phone != nil {
		a.phone.Close()
		a.phone = nil
	}
}

// closeSession ends the session at the console. The caller holds mu.
func (a *actor) closeSession() {
	if a.speaker != nil {
		a.speaker.Close()
		a.speaker = nil
	}
}

// createGroup creates a group at its home site, and shares it.
func (p *player) createGroup(ctx context.Context, g Group) error {
	n := p.groupNumber(g.Name)
	group := state.Group{Number: n, Name: g.Name, Kind: state.TalkGroup, Priority: 3, Precedence: fusion.Routine, Open: true}
	err := delivery.Patiently(ctx, func(attempt context.Context) error {
		return p.firstNode(g.Home).Admin().Call(attempt, http.MethodPut, "/groups/"+n.String(), group, nil)
	})
	if err != nil || len(g.With) == 0 {
		return err
	}
	var with []fusion.Site
	for _, s := range g.With {
		with = append(with, p.siteNumber(s))
	}
	return p.fed.Share(ctx, n, with)
}

// createPerson creates a person's unit, with a login or a telephone. The telephone calls its group.
func (p *player) createPerson(ctx context.Context, i int, x Person) (err error) {
	a := &actor{Person: x, unit: fusion.NewNumber(p.siteNumber(x.At), uint16(201+i))}
	n := p.firstNode(x.At)
	p.actors[x.Name] = a
	if !x.Phone {
		a.account, err = federation.AddUser(ctx, n.Server, n.Admin(), x.Name, a.unit, fusion.Dispatcher)
		return err
	}
	if a.account, err = federation.AddPhone(ctx, n.Admin(), x.Name, a.unit); err != nil {
		return err
	}
	return p.connectTelephone(ctx, i, a)
}

// connectTelephone registers a telephone, and calls its group.
func (p *player) connectTelephone(ctx context.Context, i int, a *actor) (err error) {
	rings, number := time.Duration(0), "" // by default it answers at once, and calls no group
	if a.Away {
		rings = telephones.Never
	}
	if a.Group != "" {
		number = p.groupNumber(a.Group).String()
	}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	a.phone, err = telephones.Connect(ctx, p.firstNode(a.At).SIP, number, telephones.Config{
		Rings: rings, Local: load.Address(3200 + i), User: a.account.User, Password: a.account.Password, Heard: func(time.Time, []byte) { a.heard.Add(1) },
	})
	return err
}

// addMembers makes everybody a member of their group, and waits until all sites that share it know the
// members.
func (p *player) addMembers(ctx context.Context) error {
	for _, x := range p.People {
		if x.Group == "" {
			continue
		}
		add := Member{At: x.At, Group: x.Group, Who: x.Name} // the same action as a timeline's "add"
		if err := add.play(ctx, p, Event{}); err != nil {
			return err
		}
	}
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return p.until(wait, "all sites to know the people of their groups", func() (bool, string) { return p.agreed(wait) })
}

// setClock skews the clocks of a site's nodes, if the scenario asks for that.
func (p *player) setClock(site string) error {
	i := slices.IndexFunc(p.Sites, func(s Site) bool { return s.Name == site })
	offset := p.Sites[i].Clock
	if offset == 0 {
		return nil
	}
	if !skew.Able() {
		return errors.New("the clocks of processes cannot be made wrong on this machine")
	}
	for _, n := range p.siteNamed(site).Nodes {
		if err := n.Jump(offset); err != nil {
			return err
		}
	}
	p.Book.Say("the clock of %s is wrong by %v", site, offset)
	return nil
}

// speak lets a person say one burst. It opens a new session if the old one has ended, because the node may
// have been without power. access is the time from the press to the grant of the floor.
func (p *player) speak(ctx context.Context, a *actor, seconds float64) (burst fusion.ID, access time.Duration, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for try := range 3 {
		if a.speaker == nil || a.seconds != seconds {
			a.closeSession()
			if err = p.openSession(ctx, a, seconds); err != nil {
				return burst, 0, err
			}
		}
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second+time.Duration(seconds*float64(time.Second)))
		burst, access, err = a.speaker.Say(attempt)
		cancel()
		if err == nil || ctx.Err() != nil {
			return burst, access, err
		}
		p.Book.Say("%s could not talk (try %d): %v", a.Name, try+1, err)
		p.tally.countDenied()
		a.closeSession()
	}
	return burst, access, fmt.Errorf("%s cannot talk: %w", a.Name, err)
}

func (p *player) openSession(ctx context.Context, a *actor, seconds float64) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	n := p.firstNode(a.At)
	api, _, err := n.API().Login(ctx, a.account.User, a.account.Password)
	if err == nil {
		a.speaker, err = federation.NewSpeaker(ctx, n, api, p.groupNumber(a.Group), seconds)
	}
	if err != nil {
		return fmt.Errorf("%s sits down at %s: %w", a.Name, a.At, err)
	}
	a.seconds = seconds
	return nil
}
