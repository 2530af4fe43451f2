package adapters

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/radiokit"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports/adapter/examples"
)

const (
	systemName   = "PDT"
	systemRadios = 300
	talkgroups   = 3
	strangeRadio = "7099999" // it isn't in the address book
	deskUnit     = 101
	deskPitch    = 5
)

// system is a site of three nodes, and a radio system whose adapter connects as from another machine.
type system struct {
	*bench
	site    *site.Site
	kit     *radiokit.Kit
	adapter *peer.Process
	desk    *harness.DeskParty // at the last node, which the adapter tries last
	ear     harness.Ear
	traffic traffic
}

func radioOf(i int) string          { return fmt.Sprint(7012000 + i%systemRadios) }
func ownerOf(i int) fusion.Number   { return harness.Local(uint16(1000 + i%systemRadios)) }
func talkgroupOf(i int) string      { return fmt.Sprint(9001 + i) }
func groupOf(i int) fusion.Number   { return harness.Local(uint16(31 + i)) }
func (s *system) node() *site.Node  { return s.site.Nodes[len(s.site.Nodes)-1] }
func (s *system) admin() *peer.API  { return s.node().Admin() }
func (s *system) asDesk() *peer.API { return s.admin().With(s.desk.Client.Token()) }

// wholeSystem leaves its counts for judge.
func (b *bench) wholeSystem(ctx context.Context) error {
	defer b.Part()()
	s := &system{bench: b}
	return harness.InTurn(ctx, s.start, s.enrol, s.connect, s.talkInGroups, s.callOut, s.callIn, s.command,
		s.giveOwner, s.order, s.loseNodes, s.loseAdapter)
}

func (s *system) file(name string) string { return filepath.Join(s.Dir, "system", name) }

func (s *system) start(ctx context.Context) (err error) {
	radios, groups := []string{strangeRadio}, ""
	for i := range systemRadios {
		radios = append(radios, radioOf(i))
	}
	for i := range talkgroups {
		groups += fmt.Sprintf("\n      - {number: %s, group: %d}", talkgroupOf(i), groupOf(i))
	}
	if s.kit, err = radiokit.Start(false, radios...); err != nil {
		return err
	}
	s.CloseAtEnd(s.kit)
	err = errors.Join(os.CopyFS(s.file(""), examples.Files), os.WriteFile(s.file("token"), []byte(rand.Text()), 0o600))
	if err != nil {
		return err
	}
	s.site, err = s.StartSite(ctx, site.Config{Dir: "three", Nodes: 3, More: fmt.Sprintf(
		"adapters:\n  - name: %s\n    roles: [radio, handsets]\n    token_file: %q\n    codes: {1: 收到}\n    talkgroups:%s\n",
		systemName, s.file("token"), groups)})
	return err
}

// enrol imports the radios with the address book.
func (s *system) enrol(ctx context.Context) error {
	list := "号码,姓名,电台号\n"
	for i := range systemRadios {
		list += fmt.Sprintf("%d,巡查员%d,%s\n", ownerOf(i), i, radioOf(i))
	}
	admin := sdk.New("https://"+s.node().HTTP, sdk.Options{TLS: peer.Pinned(s.node().Trust)})
	admin.SetToken(s.admin().Token())
	_, err := harness.Import(ctx, admin, "people.csv", strings.NewReader(list))
	for i := range talkgroups {
		err = errors.Join(err, harness.AddGroup(ctx, s.admin(), groupOf(i), "集群"+talkgroupOf(i)))
	}
	account, userErr := harness.AddUser(ctx, s.node().Server, s.admin(), "desk", harness.Local(deskUnit), fusion.Dispatcher)
	position := state.Position{Number: harness.Local(900), Name: "值班席"}
	if err = errors.Join(err, userErr, s.admin().Call(ctx, "PUT", "/positions/10900", position, nil)); err != nil {
		return err
	}
	if s.desk, err = harness.NewDesk(ctx, s.node().Server, account, groupOf(1), &s.ear, nil); err == nil {
		s.AtEnd(s.desk.Close)
	}
	return err
}

func (s *system) connect(ctx context.Context) error {
	ca, err := s.node().Tool(ctx, "ca")
	if err = errors.Join(err, os.WriteFile(s.file("ca.pem"), []byte(ca), 0o600)); err != nil {
		return err
	}
	args := []string{s.file("system.py"), s.kit.Port(), systemName, s.file("ca.pem"), s.file("token")}
	for _, n := range s.site.Nodes {
		args = append(args, n.HTTP)
	}
	if s.adapter, err = peer.StartProcess(s.Life, s.file(""), nil, "/usr/bin/python3", args...); err != nil {
		return err
	}
	s.AtEnd(func() { s.adapter.Kill() })
	return errors.Join(
		s.Soon(ctx, "the owners of 300 radios are present", noticeWithin, func() (bool, error) {
			list, err := peer.List[wire.Presence](ctx, s.asDesk(), "/presence")
			return len(slices.DeleteFunc(list, func(p wire.Presence) bool { return !p.Online || p.Via != "radio" })) == systemRadios, err
		}),
		s.Soon(ctx, "three nodes show one gateway, with three channels", noticeWithin, func() (bool, error) {
			list, err := s.gateways(ctx)
			return len(list) == 1 && list[0].Up && len(list[0].Channels) == talkgroups, err
		}))
}

func (s *system) gateways(ctx context.Context) ([]wire.GatewayState, error) {
	list, err := peer.List[wire.GatewayState](ctx, s.admin(), "/gateways")
	return slices.DeleteFunc(list, func(g wire.GatewayState) bool { return g.Name != systemName }), err
}

// awaitRadio waits until one of a unit's radios, as the desk sees them, has a property.
func (s *system) awaitRadio(ctx context.Context, what string, unit fusion.Number, has func(fleet.Radio) bool) error {
	path := "/radios"
	if unit != 0 {
		path += "?unit=" + unit.String()
	}
	return s.Soon(ctx, what, 10*time.Second, func() (bool, error) {
		_, found, err := harness.FindItem(ctx, s.asDesk(), path, has)
		return found, err
	})
}
