package province

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet"
)

// enrol does for a virtual county what "site invite" and "site join" do, and starts its bearer.
func (c *countryside) enrol(ctx context.Context, county *virtual.Site) error {
	place := state.SitePlace{Code: c.above.code[county.Number], Parent: c.above.parent[county.Number]}
	city := c.above.nodes[place.Parent]
	authority, err := pki.NewAuthority(siteName(county.Number), rand.Reader, time.Now())
	if err != nil {
		return err
	}
	card, err1 := cardOf(county, place, authority)
	invitation, err2 := city.Command(ctx, fmt.Sprint("site invite ", county.Number))
	token, _, err3 := member.ParseSiteInvitation(invitation)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	cityCard, err := member.Enrol(ctx, token, city.Port(), card, time.Now)
	if err != nil {
		return err
	}
	county.Do(command.PeerSet, member.PeerOf(cityCard))
	county.Do(command.SitePlaceSet, place)
	return c.dial(ctx, county, authority,
		transports.Peer{Site: place.Parent, CA: cityCard.CA, Addresses: []string{city.Port()}})
}

func cardOf(s *virtual.Site, place state.SitePlace, authority *pki.Authority) (string, error) {
	box, err := authority.BoxKey()
	if err != nil {
		return "", err
	}
	key := ed25519.PrivateKey(s.Key)
	return pki.Card{Site: s.Number, Name: siteName(s.Number), CA: authority.Root().Raw, Code: place.Code,
		Parent: place.Parent, Key: key.Public().(ed25519.PublicKey), Box: box.PublicKey().Bytes()}.Write(key)
}

func (c *countryside) dial(ctx context.Context, county *virtual.Site, ca *pki.Authority, city transports.Peer) error {
	self, err1 := county.State().Site()
	name := pki.NodeName{Site: county.Number, Incarnation: self.Incarnation, Node: "node-1"}
	key, request, err2 := pki.NewNodeKey(rand.Reader)
	chain, err3 := ca.IssueNode(request, name, time.Now())
	certificate, err4 := tls.X509KeyPair(chain, key)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return err
	}
	outlet, err := internet.NewOutlet()
	if err != nil {
		return err
	}
	c.above.d.CloseAtEnd(outlet)
	b := internet.New(internet.Config{Self: name, Certificate: pki.Always(certificate),
		Dials: func() bool { return true }, Peers: func() []transports.Peer { return []transports.Peer{city} }})
	b.Open(outlet)
	c.running.Go(func() {
		// If the bearer fails, its county is missing in the tree.
		_ = b.Run(ctx, func(l transports.Link) { c.running.Go(func() { c.serve(ctx, county, l) }) })
	})
	return nil
}
