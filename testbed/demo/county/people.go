package county

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
	"github.com/guantong-net/guantong/testbed/peer"
)

// habit is what a person does with their phone.
type habit int

const (
	answers  habit = iota // confirms warnings and orders
	ignores               // the phone is on, but nobody looks
	hasNone               // can't be reached
	visitors              // the visitor gets this phone
)

// role is a post that each office or village has.
type role struct {
	title string
	habit habit
	duty  bool // must confirm warnings
}

func officeRoles() []role {
	return []role{{"防汛指挥长", answers, true}, {"应急办主任", answers, true}, {"水利员", answers, true},
		{"民政干部", answers, true}, {"卫生院长", answers, true}, {"供电所长", ignores, true}}
}

func villageRoles() []role {
	return []role{{"书记", answers, true}, {"网格员", answers, true}, {"地灾监测员", answers, true},
		{"山塘巡查员", answers, true}, {"安置点管理员", answers, true}, {"民兵连长", answers, true},
		{"医生", answers, false}, {"电工", answers, false}, {"一组组长", answers, false}, {"二组组长", answers, false},
		{"志愿者", answers, false}, {"养殖户", ignores, false}, {"独居老人", hasNone, false}}
}

func teamRoles() []role {
	return []role{{"队长", answers, true}, {"驾驶员", answers, false}, {"操舟手", answers, false},
		{"急救员", answers, false}, {"通信员", answers, false}}
}

// person is somebody in a site's address book. People are named by their organisation and role.
type person struct {
	role
	site     *site
	unit     fusion.Number
	org      string
	division string
	groups   []fusion.Number
	home     terrain.Point // zero: not on the island
	phone    *phone
}

func (p *person) name() string { return p.org + p.title }

// peopleOf invents a site's people.
func peopleOf(s *site) (all []*person) {
	add := func(org, division string, at terrain.Point, roles []role, groups ...fusion.Number) {
		for _, r := range roles {
			p := &person{role: r, site: s, unit: s.local(uint16(firstPerson + len(all))), org: org,
				division: division, groups: groups}
			if at != (terrain.Point{}) {
				p.home = at.Near(len(all) % 16)
			}
			all = append(all, p)
		}
	}
	town := s.district.Town.At
	add(s.name.ZH, s.division, town, officeRoles(), s.local(commandGroup))
	add(s.name.ZH+"抢险队", s.division, town, teamRoles(), s.local(rescueGroup))
	if s.id != countyID {
		all[0].groups = []fusion.Number{s.local(commandGroup), s.liaisonGroup()}
	}
	if s.id == rivermouthID {
		add(s.name.ZH, s.division, town, []role{{"巡查员（访客）", visitors, true}}, s.liaisonGroup(), s.villageGroup())
	}
	township := (s.division + "100")[:9] // the county town has no site of its own
	for i, v := range s.district.Villages {
		add(v.Name, fmt.Sprint(township, 201+i), v.At, villageRoles(), s.villageGroup())
	}
	return all
}

// register enters a person at their site.
func (p *person) register(ctx context.Context) error {
	unit := state.Unit{Number: p.unit, Name: p.name(), Kind: state.PersonUnit, Org: p.org}
	contact := state.Contact{Unit: p.unit, Division: warning.Division(p.division)}
	if p.duty {
		contact.Duty = p.title
	}
	if p.duty && p.site.isTownship() { // no real number begins with 000
		contact.Mobiles = []string{fmt.Sprintf("000%08d", uint32(p.unit))}
	}
	err := errors.Join(addUnit(ctx, p.site, unit, p.groups...), p.site.put(ctx, contact, "/contacts/", p.unit))
	if err != nil || p.home == (terrain.Point{}) {
		return err
	}
	return p.site.put(ctx, fixAt(p.unit, p.home), "/units/", p.unit, "/fix")
}

func fixAt(unit fusion.Number, p terrain.Point) state.Fix {
	at := p.Degrees()
	return state.Fix{Unit: unit, Lat: at.Lat, Lon: at.Lon, Accuracy: 10}
}

func addUnit(ctx context.Context, s *site, u state.Unit, groups ...fusion.Number) error {
	err := s.put(ctx, u, "/units/", u.Number)
	for _, g := range groups {
		member := state.Member{Group: g, Unit: u.Number, Talk: true}
		err = errors.Join(err, s.put(ctx, member, "/groups/", g, "/members/", u.Number))
	}
	return err
}

// addDesk names the administrator, who acts for the demonstration, and makes the visitor's account.
func addDesk(ctx context.Context, s *site) error {
	unit := func(local uint16, title string) state.Unit {
		return state.Unit{Number: s.local(local), Name: s.name.ZH + title, Kind: state.PersonUnit, Org: s.name.ZH}
	}
	s.visitor = peer.Account{User: "visitor", Password: rand.Text()}
	user := state.User{Name: s.visitor.User, Unit: s.local(visitorUnit), Roles: []fusion.Role{
		fusion.Dispatcher, fusion.Operator, fusion.Auditor, fusion.SystemAdmin, fusion.SecurityAdmin}}
	var me wire.Me
	err := s.call(ctx, http.MethodGet, "/me", nil, &me)
	admin := unit(adminUnit, "带班领导")
	admin.Revision = me.Unit.Revision
	if err := errors.Join(err,
		addUnit(ctx, s, admin),
		addUnit(ctx, s, unit(visitorUnit, "值班员（访客）")),
		s.call(ctx, http.MethodPut, "/users/"+user.Name, map[string]any{"user": user, "password": s.visitor.Password}, nil),
	); err != nil {
		return err
	}
	return errorOf(firstLogin(ctx, s.usualNode(), &s.visitor))
}
