package api

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// groupRoutes serves groups and their members.
type groupRoutes struct {
	base
	temporaries *groups.Temporaries
	talks       Talks
}

func (s *groupRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /groups", handler: listOf(s, s.viewer.Groups, seesGroupObject, groupRow),
				query: "limit cursor q",
				summary: "The groups that you may see. Use `limit` and `cursor` for pages, and `q` to search names " +
					"and numbers."},
			{pattern: "PUT /groups/{n}", handler: withReader(s.putGroup), right: identity.AdminObjects,
				summary: "Create a group (revision 0), or change it."},
			{pattern: "DELETE /groups/{n}", handler: withNumber(s.deleteGroup),
				right: identity.AdminObjects, query: "revision",
				summary: "Delete a group."},
			{pattern: "GET /former-names", handler: listOf(s, (*state.View).FormerNames, seesFormerName, nil),
				summary: "The last names of groups and people that are gone, for those who may read all records."},
			{pattern: "GET /groups/{n}/seats", handler: withNumber(s.listSeats), query: "limit cursor q", canWait: true,
				summary: "Who is in a group's conversation now."},
			{pattern: "GET /groups/{n}/members", handler: withNumber(s.listMembers), query: "limit cursor q numbers",
				summary: "The members of a group. Use `limit` and `cursor` for pages, and `q` to search names and " +
					"numbers. In a large group of many sites, this asks far sites for their members' names, and " +
					"waits up to 2 s for them. With `numbers=1` it doesn't."},
			{pattern: "PUT /groups/{n}/members/{unit}", handler: withReader(s.putMember), right: identity.AdminObjects,
				summary: "Add a unit to a group, or change its right to talk there."},
			{pattern: "DELETE /groups/{n}/members/{unit}", handler: answer(s.deleteMember),
				right:   identity.AdminObjects,
				summary: "Remove a unit from a group."},
			{pattern: "POST /groups/temporary", handler: withReader(s.addTemporary), right: identity.Patch,
				summary: "Create a temporary group from units and from the members of other groups. It is shared " +
					"with `sites`, and with the subtrees of `below`. With " +
					"`partial` it is made without those who can't be members, and `left_out` names them: unknown, " +
					"revoked, only in the address book, or at another site."},
			{pattern: "GET /groups/{n}/left-out", handler: withNumber(s.listLeftOut), right: identity.Patch,
				summary: "The people who were meant for a temporary group but can't be members. Its orders list them."},
			{pattern: "POST /members/move", handler: withBody(s.moveMembers), limit: 8 << 10,
				summary: "Move up to 200 units `from` one group `to` another, all or none. With one of the two, " +
					"remove or add them. The right `patch` is enough for temporary groups and those with " +
					"`dispatchers_assign`; others take `admin_objects`."},
			{pattern: "GET /units/{n}/groups", handler: withNumber(s.listMemberships),
				summary: "A unit's memberships. For dispatchers, the system administrator, and that unit."},
		},
		events: eventRules{
			"group":  seenIf(seesGroupObject),
			"member": seenIf(seesMember),
		},
	}
}

func (s *groupRoutes) putGroup(r *http.Request, read bodyReader[state.Group]) (state.Group, error) {
	g := state.Group{Precedence: fusion.Routine, Kind: state.TalkGroup}
	if n, err := pathNumber(r, "n"); err == nil { // a client that doesn't know this setting must not erase it
		old, _ := state.Find(s.record, (*state.View).Group, n)
		g.DispatchersAssign, g.Alert = old.DispatchersAssign, old.Alert
	}
	n, err := readNumbered(r, read, &g, func(g *state.Group) *fusion.Number { return &g.Number })
	if err != nil {
		return state.Group{}, err
	}
	g.Name = strings.TrimSpace(g.Name)
	return changeAndGet(s, r, command.GroupSet, g, (*state.View).Group, n)
}

func (s *groupRoutes) listMembers(r *http.Request, n fusion.Number) (page[state.Member], error) {
	q := query{r: r}
	members, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Member, error) {
		if !vis.SeesGroup(n) {
			return nil, fusion.E(fusion.NotFound, "group_unknown", "there is no such group")
		}
		if _, err := v.Group(n); err != nil {
			return nil, err
		}
		return v.Members(n)
	})
	if err != nil {
		return page[state.Member]{}, err
	}
	if !q.flag("numbers") {
		fetchNames(&s.base, r, n)
	}
	return view(s, func(v *state.View) (page[state.Member], error) {
		searches := q.text("q") != ""
		return pageByQuery(r, members, func(m state.Member) entry {
			if !searches {
				return numbered(m.Unit)
			}
			u, _ := v.Unit(m.Unit)
			return numbered(m.Unit, u.Name)
		})
	})
}

// memberOf reads the group and the unit in the path.
func memberOf(r *http.Request) (group, unit fusion.Number, err error) {
	if group, err = pathNumber(r, "n"); err != nil {
		return 0, 0, err
	}
	unit, err = pathNumber(r, "unit")
	return group, unit, err
}

func (s *groupRoutes) putMember(r *http.Request, read bodyReader[state.Member]) (state.Member, error) {
	group, unit, err := memberOf(r)
	if err != nil {
		return state.Member{}, err
	}
	m := state.Member{Talk: true}
	if err := read(&m); err != nil {
		return state.Member{}, err
	}
	if (m.Group != 0 && m.Group != group) || (m.Unit != 0 && m.Unit != unit) {
		return state.Member{}, bad("key_mismatch", "address and body name different members")
	}
	m.Group, m.Unit = group, unit
	if _, err := s.change(r, command.MemberSet, m); err != nil {
		return state.Member{}, err
	}
	return view(s, func(v *state.View) (state.Member, error) { return v.Member(group, unit) })
}

func (s *groupRoutes) deleteMember(r *http.Request) (empty, error) {
	group, unit, err := memberOf(r)
	if err != nil {
		return empty{}, err
	}
	return s.do(r, command.MemberDelete, state.Member{Group: group, Unit: unit})
}

func seesGroupObject(vis *visibility, g state.Group) bool { return vis.SeesGroup(g.Number) }

func seesMember(vis *visibility, m state.Member) bool {
	// A temporary group's members come by the thousand. On a phone's link they would delay the order behind them.
	tooMany := vis.OnPhone() && m.Group.Local() >= state.FirstTemporary
	return m.Unit == vis.Unit.Number || (vis.SeesGroup(m.Group) && !tooMany)
}

// deleteGroup answers when the group is gone. A large one takes several commands.
func (s *groupRoutes) deleteGroup(r *http.Request, n fusion.Number) (empty, error) {
	_, err := s.deleteNumber(r, command.GroupDelete, n)
	for err == nil {
		if ending, err := getObject(s, (*state.View).GroupEnding, n); err != nil || !ending {
			return empty{}, err
		}
		err = s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.RelayTake, state.RelayTaking{})
	}
	return empty{}, err
}

func seesFormerName(vis *visibility, _ state.FormerName) bool { return vis.SeesAll() }

func (s *groupRoutes) listSeats(r *http.Request, group fusion.Number) (page[wire.SeatInfo], error) {
	may, err := viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) (bool, error) {
		return vis.MayJoin(group), nil
	})
	if !may {
		return page[wire.SeatInfo]{}, cmp.Or[error](err, fusion.E(fusion.NotFound, "group_unknown", "there is no such group"))
	}
	st, _ := s.talks.State(fusion.GroupTalk(group))
	devices := make(map[fusion.Number]int)
	return pageByQuery(r, talkState(st).Seats, func(x wire.SeatInfo) entry {
		devices[x.Unit]++
		e := numbered(x.Unit, x.Name)
		e.key += "." + strconv.Itoa(devices[x.Unit])
		return e
	})
}

func (s *groupRoutes) addTemporary(r *http.Request, read bodyReader[groups.Temporary]) (groups.TemporaryReply, error) {
	q := groups.Temporary{Minutes: 120}
	if err := read(&q); err != nil {
		return groups.TemporaryReply{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return groups.TemporaryReply{}, err
	}
	return s.temporaries.Create(r.Context(), actorOf(r), id, q)
}

func (s *groupRoutes) listLeftOut(_ *http.Request, group fusion.Number) (page[fusion.Number], error) {
	units, err := view(s, func(v *state.View) ([]fusion.Number, error) { return v.LeftOut(group) })
	return pageOf(units), err
}

// maxMoved limits the units of one request, so that its changes fit one command.
const maxMoved = 200

// moveRequest is the body of POST /members/move.
type moveRequest struct {
	Units []fusion.Number `json:"units"`          // the members that move
	From  fusion.Number   `json:"from,omitempty"` // the group that they leave
	To    fusion.Number   `json:"to,omitempty"`   // the group that they join
}

func (s *groupRoutes) moveMembers(r *http.Request, q moveRequest) (empty, error) {
	c := actorOf(r)
	if err := mayEdit(c); err != nil {
		return empty{}, err
	}
	if len(q.Units) > maxMoved {
		return empty{}, bad("bad_move", "a move names at most %d units", maxMoved)
	}
	return s.do(r, command.MembersMove,
		state.MembersMove{Units: q.Units, From: q.From, To: q.To, AnyGroup: c.May(identity.AdminObjects)})
}

func (s *groupRoutes) listMemberships(r *http.Request, n fusion.Number) (page[state.Member], error) {
	return listOfUnit(s, r, n, func(v *state.View, _ state.Unit) ([]state.Member, error) { return v.MembershipsOf(n) })
}
