package server

import (
	"cmp"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/internet"
)

// maxPassedAddresses is for each site above, and keeps a greeting small.
const maxPassedAddresses = 3

// upward passes the addresses of the sites above down the tree, by greetings. Field terminals keep them.
type upward struct {
	place func() treePlace
	heard sync.Map // each neighbour's last internet.Greeting, since it may become the parent later
}

type treePlace struct {
	outlook  tree.Outlook
	parent   fusion.Site
	children tree.Set
}

func readPlace(v *state.View) (p treePlace, err error) {
	self, err1 := v.Site()
	peers, err2 := v.Peers()
	for _, x := range peers {
		if x.Parent == self.Number && x.Cut == 0 {
			p.children.Add(x.Site)
		}
	}
	place, err3 := v.Place()
	p.parent = place.Parent
	p.outlook, err = v.Outlook()
	return p, cmp.Or(err, err1, err2, err3)
}

func (u *upward) addTo(g internet.Greeting) internet.Greeting {
	p := u.place()
	p.outlook.Above = slices.Clone(p.outlook.Above)
	g.Outlook, g.Children, g.Above = &p.outlook, p.children, make(map[fusion.Site][]string)
	stored, _ := u.heard.Load(p.parent)
	parents, _ := stored.(internet.Greeting)
	for i, x := range p.outlook.Above {
		addresses := x.Addresses // those that we dial ourselves
		if len(addresses) == 0 && x.Site == p.parent {
			addresses = parents.Addresses
		} else if len(addresses) == 0 {
			addresses = parents.Above[x.Site]
		}
		addresses = addresses[:min(len(addresses), maxPassedAddresses)]
		p.outlook.Above[i].Addresses, g.Above[x.Site] = addresses, addresses
	}
	return g
}
