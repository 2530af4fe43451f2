package lastserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	countySite, citySite, townshipSite fusion.Site = 1, 2, 3

	countyCode  = "331124"
	smsOperator = "短信平台"
	pages       = 10 // people who have only the phone's page
	wardens     = 8  // people on duty, who are called until they confirm
	firstPerson = 2000

	// The ladder is short, so that a call for help climbs two sites within a round.
	ladder = "alerts: {sound: 2s, duty_phones: 4s, parent: 6s}\n"
	// Only those on duty are called, and so soon that the restart cuts their calls.
	callRule = `warnings: {rules: [{name: 责任人, colours: [red], duties: ["*"], confirm: true, unread: 2s, again: 2m, rounds: 10}]}` + "\n"
)

// The city shares commandGroup with all sites. crewGroup is the county's own.
func commandGroup() fusion.Number { return fusion.NewNumber(citySite, 11) }
func crewGroup() fusion.Number    { return fusion.NewNumber(countySite, 12) }

// place is a site with its dispatcher, and a villager who calls for help.
type place struct {
	*site.Site
	number         fusion.Site
	duty, villager peer.Account
}

func (p *place) villagerUnit() fusion.Number { return fusion.NewNumber(p.number, 1001) }

// session is somebody's log-in at a node.
type session struct {
	*sdk.Client
	api *peer.API // for what the SDK lacks
}

// logIn opens a new session, as people do after their node's restart.
func logIn(ctx context.Context, n *site.Node, a peer.Account) (*session, error) {
	c, err := harness.LogInByClient(ctx, n.Server, a)
	if err != nil {
		return nil, fmt.Errorf("%s logs in at %s: %w", a.User, n.ID, err)
	}
	return &session{c, n.Server.API().With(c.Token())}, nil
}

// startOperators starts the SMS operator and the exchange, and returns the county's configuration for them.
func (d *drill) startOperators(ctx context.Context) (county site.Config, _ error) {
	address, err := site.AddOutsideAddress(ctx)
	if err != nil {
		return county, err
	}
	token, err := outside.TokenFile(d.Dir)
	if err != nil {
		return county, err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", netip.AddrPortFrom(address, 0).String())
	if err != nil {
		return county, err
	}
	sms := outside.NewSMSGatewayOn(listener, d.witness.texted)
	d.AtEnd(sms.Close)
	exchange, err := telephones.NewExchange(address, 2*wardens, time.Second, d.witness.dialled)
	if err != nil {
		return county, err
	}
	d.AtEnd(exchange.Close)
	plain := strings.Replace(sms.Settings(smsOperator, token), "{", "{plain: true, ", 1) // it isn't on loopback
	return site.Config{
		Telephone: fmt.Sprintf("  trunks: [{name: pstn, hosts: [%q], max_calls: %d}]\n", exchange.Address(), 2*wardens),
		More:      callRule + fmt.Sprintf("warnings_out: {sms_gateways: [%s]}\n", plain),
	}, nil
}

// start starts the three sites, each node in a network of its own, and joins them as the manual says.
func (d *drill) start(ctx context.Context) error {
	county, err := d.startOperators(ctx)
	county.Nodes = 3
	open := func(p *place, number fusion.Site, name string, c site.Config) {
		c.Apart, c.Beside, c.Dir = true, d.city.Site, fmt.Sprint("site-", number)
		c.More += fmt.Sprintf("%ssite: {number: %d, name: %q}\n", ladder, number, name)
		if p.number = number; err == nil {
			p.Site, err = d.StartSite(ctx, c)
		}
	}
	open(&d.city, citySite, "丽水市", site.Config{Nodes: 1})
	open(&d.county, countySite, "松阳县", county)
	open(&d.township, townshipSite, "古市镇", site.Config{Nodes: 1})
	if err != nil {
		return err
	}
	return errors.Join(federation.Insist(ctx, d.city.Site, "site place 331100"),
		d.county.join(ctx, &d.city, countyCode), d.township.join(ctx, &d.county, countyCode+"101"))
}

func (p *place) join(ctx context.Context, parent *place, code string) error {
	var invitation string
	if err := parent.Await(ctx, "an invitation", func() bool { // a new site first agrees on its cluster version
		answer, err := parent.Nodes[0].Command(ctx, fmt.Sprint("site invite ", p.number))
		invitation = answer
		return err == nil
	}); err != nil {
		return err
	}
	return federation.Insist(ctx, p.Site, fmt.Sprintf("site join %s %s", strings.TrimSpace(invitation), code))
}

// staff gives each site its two people, and all of them a group.
func (d *drill) staff(ctx context.Context) (err error) {
	for _, p := range []*place{&d.city, &d.county, &d.township} {
		n := p.Nodes[0]
		if p.duty, err = harness.AddUser(ctx, n.Server, n.Admin(), "duty", fusion.NewNumber(p.number, 1000), fusion.Dispatcher); err != nil {
			return err
		}
		if p.villager, err = harness.AddUser(ctx, n.Server, n.Admin(), "villager", p.villagerUnit(), fusion.UnitRole); err != nil {
			return err
		}
	}
	admin := d.county.Nodes[0].Admin()
	if err := harness.AddGroup(ctx, admin, crewGroup(), "抢险队"); err != nil {
		return err
	}
	if err := harness.AddMember(ctx, admin, crewGroup(), d.county.villagerUnit()); err != nil {
		return err
	}
	if err := harness.AddGroup(ctx, d.city.Nodes[0].Admin(), commandGroup(), "防汛指挥"); err != nil {
		return err
	}
	if err := federation.Insist(ctx, d.city.Site, fmt.Sprintf("site share %d below=%d", commandGroup().Local(), citySite)); err != nil {
		return err
	}
	_, err = harness.AwaitItem(ctx, d.township.Nodes[0].Admin(), "/groups",
		func(g state.Group) bool { return g.Number == commandGroup() })
	return err
}

func nameOf(person int) string   { return fmt.Sprint("居民", person) }
func mobileOf(person int) string { return fmt.Sprintf("139%08d", person) }

// populate enters the county's people. The first have a page, the next are on duty, and the rest have only a mobile.
func (d *drill) populate(ctx context.Context) error {
	n := d.county.Nodes[0]
	const division = countyCode + "102"
	for i := range uint16(pages) {
		unit := fusion.NewNumber(countySite, firstPerson+i)
		account, err := harness.AddUser(ctx, n.Server, n.Admin(), fmt.Sprint("page", i), unit, fusion.UnitRole)
		if err == nil {
			err = harness.PutContact(ctx, n.Admin(), state.Contact{Unit: unit, Division: division + "000"})
		}
		if err != nil {
			return err
		}
		d.pageUsers = append(d.pageUsers, account)
	}
	list := []string{"姓名,职务,手机,区划代码"}
	for i := pages; i < d.people; i++ {
		duty := map[bool]string{true: "镇长"}[i < pages+wardens]
		list = append(list, fmt.Sprintf("%s,%s,%s,%s", nameOf(i), duty, mobileOf(i), division))
	}
	admin := sdk.New("https://"+n.HTTP, sdk.Options{TLS: peer.Pinned(n.Trust)})
	admin.SetToken(n.Admin().Token())
	_, err := harness.Import(ctx, admin, "people.csv", strings.NewReader(strings.Join(list, "\n")))
	return err
}
