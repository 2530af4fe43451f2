package partners

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Both sites have these numbers.
const (
	rescue, command           fusion.Number = 11501, 11502 // groups; only the first is ever disclosed
	dispatcher, chief         fusion.Number = 12501, 12502
	inside, outside, stranger fusion.Number = 12503, 12504, 12505
)

// side is one of the two sites, with two dispatchers at a node that doesn't lead, if it has one.
type side struct {
	*site.Site
	node     *site.Node
	accounts map[fusion.Number]peer.Account
	users    map[fusion.Number]*peer.API
	partner  fusion.ID // the other site
}

func startSide(ctx context.Context, d *harness.Drill, dir string, nodes int, group string) (*side, error) {
	running, err := d.StartSite(ctx, site.Config{Dir: dir, Nodes: nodes})
	if err != nil {
		return nil, err
	}
	s := &side{Site: running, node: append(running.Others(running.Leader()), running.Leader())[0],
		accounts: map[fusion.Number]peer.Account{}, users: map[fusion.Number]*peer.API{}}
	admin := s.node.Admin()
	err = errors.Join(harness.AddGroup(ctx, admin, rescue, group), harness.AddGroup(ctx, admin, command, secret+"指挥组"))
	for _, u := range []struct {
		number, group fusion.Number
		name          string
		role          fusion.Role
	}{
		{dispatcher, rescue, "值班员", fusion.Dispatcher}, {chief, command, secret + "带班领导", fusion.Dispatcher},
		{inside, rescue, "王队长", fusion.UnitRole}, {outside, rescue, secret + "区外队员", fusion.UnitRole},
		{stranger, command, secret + "他组人员", fusion.UnitRole},
	} {
		err = errors.Join(err, s.addUser(ctx, u.number, u.name, u.role), harness.AddMember(ctx, admin, u.group, u.number))
	}
	return s, errors.Join(err, harness.PutContact(ctx, admin, state.Contact{Unit: inside, Mobiles: []string{mobile}}))
}

func (s *side) addUser(ctx context.Context, n fusion.Number, name string, role fusion.Role) (err error) {
	admin, path := s.node.Admin(), "/units/"+n.String()
	if s.accounts[n], err = harness.AddUser(ctx, s.node.Server, admin, fmt.Sprint(login, n%10), n, role); err != nil {
		return err
	}
	if s.users[n], _, err = s.node.API().Login(ctx, s.accounts[n].User, s.accounts[n].Password); err != nil {
		return err
	}
	u, err := harness.AwaitItem(ctx, admin, "/units", func(u state.Unit) bool { return u.Number == n })
	u.Name = name
	return errors.Join(err, admin.Call(ctx, http.MethodPut, path, u, nil))
}

// call is a request of the first dispatcher.
func (s *side) call(ctx context.Context, method, path string, body, reply any) error {
	return s.users[dispatcher].Call(ctx, method, path, body, reply)
}

// read returns the first dispatcher's view of a path. A refusal is part of the text.
func (s *side) read(ctx context.Context, path string) string {
	return read(ctx, s.users[dispatcher], path)
}

func read(ctx context.Context, api *peer.API, path string) string {
	data, err := api.Raw(ctx, http.MethodGet, "/api/v1"+path, nil, nil)
	if err != nil {
		return err.Error()
	}
	return string(data)
}

func (s *side) received(ctx context.Context) string {
	return s.read(ctx, "/partners/"+s.partner.String()+"/received")
}

func (s *side) write(ctx context.Context, to fusion.Number, text string) error {
	m := wire.MessageRequest{To: []fusion.Number{to}, Text: text, Precedence: fusion.Routine}
	return s.call(ctx, http.MethodPost, "/messages", m, nil)
}

func (s *side) locate(ctx context.Context, unit fusion.Number, lat, lon float64) error {
	return s.users[unit].Call(ctx, http.MethodPut, "/units/"+unit.String()+"/fix", state.Fix{Lat: lat, Lon: lon}, nil)
}

func (s *side) draw(ctx context.Context, shape state.AnnotationShape) error {
	return s.call(ctx, http.MethodPut, "/annotations/"+sdk.NewID().String(), shape, nil)
}

func (s *side) ask(ctx context.Context, scope state.DisclosureScope) (fusion.ID, error) {
	var d state.Disclosure
	err := s.call(ctx, http.MethodPost, "/disclosures", scope, &d)
	return d.ID, err
}

func (s *side) approve(ctx context.Context, id fusion.ID) error {
	return s.users[chief].Call(ctx, http.MethodPost, "/disclosures/"+id.String()+"/approve", struct{}{}, nil)
}

func (s *side) disclose(ctx context.Context, scope state.DisclosureScope) (fusion.ID, error) {
	id, err := s.ask(ctx, scope)
	if err != nil {
		return id, err
	}
	return id, s.approve(ctx, id)
}
