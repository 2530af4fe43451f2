package night

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/skew"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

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
		return node.Up(n.ctx)
	})
	return nil
}

// addNode gives the city a second node. The operator sends all replies there from then on.
func (n *night) addNode() error {
	s := n.city()
	n.Say("%s gets a second node", s.name)
	if err := s.site.Grow(n.ctx, 1); err != nil {
		return err
	}
	s.callback.Store(s.site.Nodes[1])
	n.textForHelp(s.withRole(villager), "救命 桥塌了", false)
	return nil
}

// loseSpeechProgram takes the speech program from all sites for a while, and starts a call list meanwhile.
func (n *night) loseSpeechProgram() error {
	n.Say("the speech program is missing")
	if err := os.Remove(n.speechShell()); err != nil {
		return err
	}
	n.after(n.seconds(3, 8), n.installSpeechShell)
	return n.callList()
}

// setClock makes the township's clock a day slow in one night of four, and a day fast in another.
func (n *night) setClock() error {
	s, by := n.township(), map[uint64]time.Duration{0: -24 * time.Hour, 2: 24 * time.Hour}[n.Seed%4]
	if by == 0 || n.Short {
		return nil
	}
	if !skew.Able() {
		n.Say("left out on this machine: a wrong clock")
		return nil
	}
	n.Say("the clock of %s is wrong by %v", s.name, by)
	if err := s.node.Jump(by); err != nil {
		return err
	}
	return s.node.LogIn(n.ctx) // the administrator's session may have run out
}

// hasDisk reports whether the township has a file system of its own, which only root can make.
func (n *night) hasDisk() bool { return !n.Short && os.Geteuid() == 0 }

// fillDisk leaves the township less than its reserve, and then does everything that the reserve is kept for.
func (n *night) fillDisk() error {
	if !n.hasDisk() {
		n.Say("left out without root: a full disk")
		return nil
	}
	s := n.township()
	n.Say("the disk of %s is nearly full", s.name)
	if err := s.node.Starve(12 << 20); err != nil { // the drills' servers keep a reserve of 16 MB
		return err
	}
	noticed := n.await(minute, func() bool {
		var status wire.Status
		return n.get(s.withRole(dispatcher), "/status", &status) == nil && slices.Contains(status.Degraded, "disk_reserve")
	})
	if !noticed {
		return fmt.Errorf("%s doesn't notice that its disk is full", s.name)
	}
	n.after(n.seconds(4, 10), s.node.Feed) // until then the server asks other requests to wait
	n.raise(s.withRole(warden), s.everybody.number, "presses the emergency key while the disk is full")
	n.textForHelp(s.withRole(villager), "救命 山洪下来了", false)
	return errors.Join(n.writeToGroup(s.withRole(dispatcher), n.shared, fusion.Flash), n.orderAt(s), n.warningAt(s))
}
