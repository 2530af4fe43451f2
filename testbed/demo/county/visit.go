package county

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// Console is a node's console, and the address that the node announces for it.
type Console struct {
	Address, Announced string
	Trust              *tls.Config
}

// Consoles lists the consoles of all nodes.
func (c *County) Consoles() (all []Console) {
	for _, s := range c.sites {
		for _, n := range s.nodes {
			all = append(all, Console{n.settings.Console, n.settings.Proxy, s.trust()})
		}
	}
	return all
}

// Login lets the visitor in at a desk or on a phone.
type Login struct {
	User   string           `json:"user"`
	Token  string           `json:"token"`
	Groups []fusion.Number  `json:"groups"` // that the desk hears; it talks in the first
	Phone  *wire.PhoneReply `json:"phone"`
}

// phoneID is the visitor's phone. A desk has its site's ID.
const phoneID = "phone"

func (c *County) visitorsPhone() *phone {
	return c.people[slices.IndexFunc(c.people, func(p *person) bool { return p.habit == visitors })].phone
}

// Entrance returns the announced address of a running node at which a desk or the phone opens.
func (c *County) Entrance(id string) (string, error) {
	s := c.sites.byID(id)
	if id == phoneID {
		s = c.visitorsPhone().owner.site
	}
	if s == nil {
		return "", ErrUnknown
	}
	n, err := s.liveNode()
	if err != nil {
		return "", err
	}
	return n.settings.Proxy, nil
}

// LogIn seats the visitor at a desk, or hands over the phone.
func (c *County) LogIn(ctx context.Context, id string) (Login, error) {
	if id == phoneID {
		p := c.visitorsPhone()
		enrolment := p.enrolment
		enrolment.Group = p.owner.groups[0]
		return Login{Phone: &enrolment}, nil
	}
	s := c.sites.byID(id)
	if s == nil {
		return Login{}, ErrUnknown
	}
	n, err := s.liveNode()
	if err != nil {
		return Login{}, err
	}
	session, _, err := n.api.Login(ctx, s.visitor.User, s.visitor.Password)
	if err != nil {
		return Login{}, err
	}
	// The desk also opens without a quorum, and then offers the position itself.
	_ = session.Call(ctx, http.MethodPost, fmt.Sprint("/positions/", s.local(dutyPosition), "/take"), struct{}{}, nil)
	groups := []fusion.Number{s.liaisonGroup(), s.local(commandGroup)}
	if id == countyID {
		groups = c.sites.countyGroups()
	}
	return Login{User: s.visitor.User, Token: session.Token(), Groups: groups}, nil
}

// Configuration returns the file that a node or the terminal runs with.
func (c *County) Configuration(id string) ([]byte, error) {
	for _, m := range c.machines() {
		if m.id == id {
			return os.ReadFile(filepath.Join(m.dir, configFile))
		}
	}
	return nil, ErrUnknown
}
