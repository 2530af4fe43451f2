package agree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// ladder lets all that risks a life climb at once, and nothing else.
const ladder = "alerts: {sound: 50ms, duty_phones: 50ms, parent: 100ms, plea: 50ms, unread: 1h}\n"

// place is a site with its people.
type place struct {
	*site.Site
	name      string
	number    fusion.Site
	node      *site.Node // where its people work
	api       *peer.API
	desks     [2]*user // the first sits at the position
	reporter  *user
	screen    *user // the large screen, whose token is its link's
	villagers []*user
}

func (p *place) position() fusion.Number { return fusion.NewNumber(p.number, 950) }

func sharedGroup() fusion.Number { return fusion.NewNumber(1, 11) }

type user struct {
	name    string
	site    int
	unit    fusion.Number
	account peer.Account     // a dispatcher's
	phone   *wire.PhoneLogin // anybody else's
	token   string
}

// enter adds a user. Villagers enrol a phone, since hashing passwords would take most of a night's CPU time.
func (p *place) enter(ctx context.Context, u *user, role fusion.Role) (err error) {
	admin := p.node.Admin()
	if role == fusion.Dispatcher {
		u.account, err = harness.AddUser(ctx, p.node.Server, admin, u.name, u.unit, role)
		return err
	}
	var invitation wire.PhoneInvitation
	var phone wire.PhoneReply
	body := map[string]any{"user": state.User{Name: u.name, Unit: u.unit, Roles: []fusion.Role{role}}}
	err = cmp.Or(
		federation.PutUnit(ctx, admin, state.Unit{Number: u.unit, Name: u.name, Kind: state.PersonUnit}),
		admin.Call(ctx, http.MethodPut, "/users/"+u.name, body, nil),
		admin.Call(ctx, http.MethodPost, "/phones/invitations", wire.PhoneInvitationRequest{User: u.name}, &invitation))
	if err == nil {
		request := wire.PhoneRequest{Code: invitation.Code, Name: "手机"}
		err = p.api.CallAs(ctx, sdk.NewID(), http.MethodPost, "/phones", request, &phone)
	}
	u.phone = &wire.PhoneLogin{ID: phone.ID, Secret: phone.Secret}
	return err
}

func (u *user) logIn(ctx context.Context, api *peer.API) (err error) {
	var reply wire.LoginReply
	if u.phone != nil {
		err = api.Call(ctx, http.MethodPost, "/phones/session", u.phone, &reply)
	} else {
		_, reply, err = api.Login(ctx, u.account.User, u.account.Password)
	}
	u.token = reply.Token
	return err
}

// startSites starts the county, which dials, and the township.
func (n *night) startSites(ctx context.Context, c federation.Config) (err error) {
	c.Places = []federation.Place{
		{Number: 1, Name: "松阳县", Code: "331124", Nodes: n.countyNodes, More: ladder},
		{Number: 2, Name: "古市镇", Code: "331124101", Under: 1, Nodes: 1, More: ladder},
	}
	c.Ties = []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: "internet"}}
	if n.sites, err = federation.Start(ctx, ctx, c); err != nil {
		return err
	}
	for i, p := range c.Places {
		s := n.sites.Sites[p.Number]
		n.places[i] = &place{Site: s, name: p.Name, number: p.Number, node: s.Nodes[0], api: s.Nodes[0].API()}
	}
	if err := harness.AddGroup(ctx, n.places[county].node.Admin(), sharedGroup(), "联动组"); err != nil {
		return err
	}
	if err := n.sites.Share(ctx, sharedGroup(), []fusion.Site{2}); err != nil {
		return err
	}
	if err := errors.Join(n.populate(ctx, county, 1), n.populate(ctx, township, 4)); err != nil {
		return err
	}
	var refusal *peer.Refusal
	err = n.get(ctx, n.places[county].desks[0], "/matters", nil)
	if n.hasMatters = err == nil; errors.As(err, &refusal) && refusal.Status == http.StatusNotFound {
		return nil
	}
	return err
}

func (n *night) populate(ctx context.Context, at, villagers int) (err error) {
	p, local := n.places[at], uint16(1000)
	admin := p.node.Admin()
	add := func(name string, role fusion.Role) *user {
		local++
		u := &user{name: name, site: at, unit: fusion.NewNumber(p.number, local)}
		if err == nil {
			err = p.enter(ctx, u, role)
		}
		return u
	}
	prefix := []string{"county", "town"}[at]
	p.desks = [2]*user{add(prefix+"-li", fusion.Dispatcher), add(prefix+"-wu", fusion.Dispatcher)}
	p.reporter = add(prefix+"-warden", fusion.UnitRole)
	for range villagers {
		s := n.newSubject(at)
		s.person = add(s.mark, fusion.UnitRole)
		p.villagers = append(p.villagers, s.person)
		err = errors.Join(err, harness.AddMember(ctx, admin, sharedGroup(), s.person.unit))
	}
	if err != nil {
		return err
	}
	seat := state.Position{Number: p.position(), Name: "值班席"}
	if err := admin.Call(ctx, http.MethodPut, "/positions/"+seat.Number.String(), seat, nil); err != nil {
		return err
	}
	var link wire.SituationLinkReply
	err = admin.Call(ctx, http.MethodPost, "/situation/links", wire.SituationLinkRequest{Name: "大屏"}, &link)
	p.screen = &user{name: "screen", site: at, token: link.Secret}
	return errors.Join(err, n.sitDown(ctx, p.desks[0]))
}

func (n *night) sitDown(ctx context.Context, u *user) error {
	return n.post(ctx, u, "/positions/"+n.places[u.site].position().String()+"/take", struct{}{}, nil)
}

func (n *night) get(ctx context.Context, u *user, path string, out any) error {
	return n.call(ctx, u, http.MethodGet, path, nil, out)
}

func (n *night) post(ctx context.Context, u *user, path string, body, out any) error {
	return n.call(ctx, u, http.MethodPost, path, body, out)
}

// call repeats a request under one ID while the site can't answer, as a page does. It logs in if it must.
func (n *night) call(ctx context.Context, u *user, method, path string, body, out any) error {
	api, id := n.places[u.site].api, sdk.NewID()
	var last error
	_, _, err := harness.PollFor(ctx, linkPatience, 300*time.Millisecond, func() (bool, error) {
		if u.token == "" {
			if last = u.logIn(ctx, api); last != nil {
				return false, nil
			}
		}
		last = api.With(u.token).CallAs(ctx, id, method, path, body, out)
		var refusal *peer.Refusal
		if !errors.As(last, &refusal) {
			return last == nil, nil
		}
		if refusal.Status == http.StatusUnauthorized {
			u.token = ""
		}
		return u.token != "" && refusal.Status < 500 && refusal.Status != http.StatusTooManyRequests, nil
	})
	if err = errors.Join(err, last); err != nil {
		return fmt.Errorf("%s: %s %s: %w", u.name, method, path, err)
	}
	return nil
}

// isInTransit reports whether a site has ops that the other hasn't acknowledged, although the link isn't cut.
func (n *night) isInTransit(ctx context.Context) bool {
	if n.isCut {
		return false
	}
	for _, p := range n.places {
		if list, err := federation.States(ctx, p.node); err != nil || len(list) == 0 || list[0].Waiting > 0 {
			return true
		}
	}
	return false
}
