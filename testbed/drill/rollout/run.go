package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	servers, townships = 3, 5
	countyDivision     = "331124"

	sharedGroup fusion.Number = 70001
	deskUnit    fusion.Number = 70101
	radioUnit   fusion.Number = 70871
)

type county struct {
	*harness.Drill
	outside netip.Addr // of the devices that the drill plays
	boxes   []*box     // the county's, and then the townships'
	desk    *desk

	sysadmin, dispatcher *peer.API
	administrator        peer.Account // of sysadmin
	townAccounts         []peer.Account
	configs              string // of all boxes, after the county's set-up
}

func (c *county) first() *box   { return c.boxes[0] }
func (c *county) towns() []*box { return c.boxes[servers:] }

func townName(i int) string     { return fmt.Sprintf("第%d镇", i+1) }
func townDivision(i int) string { return fmt.Sprint(countyDivision, 101+i) }
func mobileIn(town int) string  { return fmt.Sprint(13900000001 + town) }

// Run is the drill.
func Run(ctx context.Context, d *harness.Drill) error {
	c := &county{Drill: d}
	return harness.InTurn(ctx, c.install, c.found, c.addPeople, c.addServers, c.addTownships, c.addRadioGateway,
		c.addBeidouLink, c.callForHelp, c.warn, c.count)
}

func (c *county) install(ctx context.Context) (err error) {
	binary, err1 := c.Binary(ctx)
	machines, err2 := site.NewBoxes(ctx, servers+townships)
	c.outside, err = site.AddOutsideAddress(ctx)
	for i, m := range machines {
		b := &box{Box: m, dir: filepath.Join(c.Dir, fmt.Sprint("box-", i+1)), binary: binary}
		c.boxes, err = append(c.boxes, b), errors.Join(err, b.install())
	}
	return errors.Join(err1, err2, err)
}

func (c *county) found(ctx context.Context) error {
	if err := c.first().run(ctx, "setup", "-number", "7", "-name", "县应急管理局", "-listen", ":7400"); err != nil {
		return err
	}
	c.configs = c.readConfigs()
	return c.first().serve(ctx, c.Drill)
}

func (c *county) readConfigs() (all string) {
	for _, b := range c.boxes {
		text, _ := os.ReadFile(b.config()) // a missing file counts as changed
		all += b.Host + "\n" + string(text)
	}
	return all
}

// addPeople needs all three administrators, as at every new county.
func (c *county) addPeople(ctx context.Context) (err error) {
	auditadmin, _, err1 := c.first().firstLogin(ctx, "auditadmin")
	secadmin, _, err2 := c.first().firstLogin(ctx, "secadmin")
	c.sysadmin, c.administrator, err = c.first().firstLogin(ctx, "sysadmin")
	if err := cmp.Or(err1, err2, err); err != nil {
		return err
	}
	for _, user := range []string{"sysadmin", "secadmin"} {
		err = errors.Join(err, auditadmin.Call(ctx, "POST", "/approvals", state.Approval{User: user, Given: true}, nil))
	}
	addUnit := func(n fusion.Number, name string) error {
		return c.sysadmin.Call(ctx, "PUT", "/units/"+n.String(), state.Unit{Name: name, Kind: state.PersonUnit}, nil)
	}
	for i := range townships {
		n := deskUnit + 100 + fusion.Number(i)
		err = errors.Join(err, addUnit(n, townName(i)+"巡查员"), c.sysadmin.Call(ctx, "PUT", "/contacts/"+n.String(),
			state.Contact{Duty: "巡查员", Mobiles: []string{mobileIn(i)}, Division: warning.Division(townDivision(i))}, nil))
	}
	account := peer.Account{User: "desk", Password: "zhi-ban-shi-de-kou-ling-26"}
	user := wire.UserPut{Password: account.Password,
		User: state.User{Name: account.User, Unit: deskUnit, Roles: []fusion.Role{fusion.Dispatcher}}}
	err = errors.Join(err, addUnit(deskUnit, "值班员"), harness.AddGroup(ctx, c.sysadmin, sharedGroup, "防汛指挥"),
		secadmin.Call(ctx, "PUT", "/users/desk", user, nil))
	if err == nil {
		c.dispatcher, err = c.first().api.FirstLogin(ctx, &account)
	}
	return err
}

func (c *county) addServers(ctx context.Context) (err error) {
	if c.desk, err = openDesk(c.Drill); err != nil {
		return err
	}
	k := c.desk
	if err := cmp.Or(k.logIn(ctx, c.first(), c.administrator), k.do(ctx, k.click("admin-townships"))); err != nil {
		return err
	}
	for _, b := range c.boxes[1:servers] {
		if err := c.join(ctx, b, k.click("server-add")); err != nil {
			return err
		}
	}
	return c.Soon(ctx, "three servers vote", time.Minute, func() (bool, error) {
		nodes, err := peer.List[wire.NodeState](ctx, c.sysadmin, "/nodes")
		return strings.Count(fmt.Sprintf("%+v", nodes), "Role:voter") == servers, err
	})
}

// join makes a code after some steps, and gives it to a box.
func (c *county) join(ctx context.Context, b *box, steps ...harness.PageStep) error {
	if err := c.desk.do(ctx, steps...); err != nil {
		return err
	}
	code, err := c.desk.makeCode(ctx)
	if err != nil {
		return err
	}
	return b.serve(ctx, c.Drill, "-join", code)
}

func (c *county) addTownships(ctx context.Context) error {
	k, most, share := c.desk, 0, fmt.Sprintf("share-%s-all", sharedGroup)
	if err := k.do(ctx, k.fill("own-division", countyDivision), k.click("own-division-save"), k.click(share)); err != nil {
		return err
	}
	for i, b := range c.towns() {
		before := k.clicks
		err := c.join(ctx, b, k.click("township-add"), k.fill("township-name", townName(i)),
			harness.Evaluate(`(document.querySelector('[data-testid="township-division"]').value = '', true)`),
			k.fill("township-division", townDivision(i)), k.fill("township-duty", fmt.Sprint("0578-800000", i)))
		if err != nil {
			return err
		}
		var account peer.Account
		if b.admin, account, err = b.firstLogin(ctx, "admin"); err != nil {
			return err
		}
		most, c.townAccounts = max(most, k.clicks-before), append(c.townAccounts, account)
		err = c.Soon(ctx, townName(i)+" has the shared group", time.Minute, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, b.admin, "/groups", func(g state.Group) bool { return g.Number == sharedGroup })
			return found, err
		})
		if err != nil {
			return err
		}
	}
	c.AtMost("clicks_per_township", float64(most), 10)
	return k.do(ctx, c.SaveScreenshot("townships"))
}

// count leaves the county's first server out of commands_per_box, since it founds the site and needs no code.
func (c *county) count(context.Context) error {
	commands, restarts := 0, 0
	for i, b := range c.boxes {
		if i > 0 {
			commands = max(commands, b.commands)
		}
		if !b.server.Running() || strings.Contains(b.server.Log().String(), "the server starts over") {
			restarts++
		}
	}
	edited := 0
	if c.readConfigs() != c.configs {
		edited = 1
	}
	c.Figure("commands_at_first_server", float64(c.first().commands))
	c.AtMost("commands_per_box", float64(commands), 1)
	c.AtMost("keys_edited", float64(edited), 0)
	c.AtMost("restarts", float64(restarts), 0)
	return nil
}
