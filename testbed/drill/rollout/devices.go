package rollout

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

func (c *county) listen() (net.Listener, error) { return net.Listen("tcp", c.outside.String()+":0") }

func (c *county) addRadioGateway(ctx context.Context) error {
	account, err := harness.AddPhone(ctx, c.sysadmin, "电台网关", radioUnit)
	if err != nil {
		return err
	}
	gateway, err := telephones.Connect(ctx, c.first().Host+":5060", "",
		telephones.Config{Local: site.Outside(netip.MustParseAddr(c.first().Host)), User: account.User, Password: account.Password})
	if err != nil {
		return err
	}
	c.AtEnd(gateway.Close)
	k := c.desk
	err = k.addDevice(ctx, "sip_radios", "370M网关", k.set("unit", "input", radioUnit.String()),
		k.set("groups", "select", sharedGroup.String()))
	c.Check("the radio gateway works", "no error", fmt.Sprint(err), err == nil)
	return err
}

// addBeidouLink gives the county and a township only their own cards.
func (c *county) addBeidouLink(ctx context.Context) error {
	k, sky := c.desk, peer.NewBeidouSky(peer.BeidouSkyConfig{})
	add := func(card uint32, first ...harness.PageStep) error {
		l, err := c.listen()
		if err != nil {
			return err
		}
		c.CloseAtEnd(l)
		go sky.Terminal(peer.BeidouCard{Number: card, Generation: 2, Period: time.Second, Level: 3, Bits: 628}).ServeTCP(l)
		return k.addDevice(ctx, "beidou", "北斗", append(first, k.set("port", "select", "tcp://"),
			k.set("port", "input", l.Addr().String()), k.set("card", "input", fmt.Sprint(card)))...)
	}
	if err := cmp.Or(add(242281, k.set("node", "select", "node-2")), k.do(ctx, c.SaveScreenshot("devices"))); err != nil {
		return err
	}
	if err := cmp.Or(k.logIn(ctx, c.towns()[0], c.townAccounts[0]), add(242282)); err != nil {
		return err
	}
	for name, api := range map[string]*peer.API{"county": c.sysadmin, "township": c.towns()[0].admin} {
		err := c.Soon(ctx, "the "+name+" has the Beidou link", time.Minute, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, api, "/sites", func(s wire.SiteState) bool {
				return slices.ContainsFunc(s.Links, func(l wire.SiteLink) bool { return l.Bearer == "beidou" && l.Down == 0 })
			})
			return found, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
