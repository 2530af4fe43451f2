package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// TAKGateway is this node's Cursor-on-Target server.
type TAKGateway struct{ *tak.Gateway }

// takRoutes enrols TAK apps and feeds.
type takRoutes struct {
	base
	apps          *enrolment.Apps
	mumbleLinks   *mumbleLinks
	others        Others
	forwarder     *forwarder
	takGateway    *TAKGateway
	mumbleAddress *MumbleAddress
}

func (s *takRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /tak/devices", handler: answer(s.listTAKDevices), right: identity.AdminUsers,
				summary: "The TAK apps and feeds that may connect."},
			{pattern: "POST /tak/devices", handler: withKey(s, s.addTAKDevice), right: identity.AdminUsers,
				limit:   1 << 10,
				summary: "Make the data package for a TAK app of a person or a partner, or for a feed."},
			{pattern: "DELETE /tak/devices/{id}", handler: s.byID(command.TAKRevoke), right: identity.AdminUsers,
				summary: "Revoke a data package. Its device is disconnected at once."},
			{pattern: "GET " + takTargetsPath, handler: answer(s.listFeedTargets), right: identity.TalkAnywhere,
				summary: "What the Cursor-on-Target feeds report now, such as aircraft."},
		},
		events: eventRules{
			"tak_device": seenBy[state.TAKDevice](holderOf(identity.AdminUsers)),
		},
	}
}

func (s *takRoutes) listTAKDevices(*http.Request) (wire.TAKDevices, error) {
	reply := wire.TAKDevices{Items: []wire.TAKDeviceInfo{}, Partners: []wire.TAKPartner{}}
	if s.takGateway != nil {
		reply.Address = s.takGateway.Address()
	}
	devices, err1 := view(s, (*state.View).TAKDevices)
	slices.SortStableFunc(devices, func(a, b state.TAKDevice) int { return cmp.Compare(b.At, a.At) })
	for _, d := range devices {
		reply.Items = append(reply.Items, wire.TAKDeviceInfo{TAKDevice: d, Online: s.apps.IsOnline(d)})
	}
	partners, err2 := view(s, (*state.View).Partners)
	for _, p := range partners {
		if p.Kind == state.PartnerAccount {
			reply.Partners = append(reply.Partners, wire.TAKPartner{ID: p.ID, Name: p.Name})
		}
	}
	return reply, cmp.Or(err1, err2)
}

// addTAKDevice makes a device and its package. The device's ID depends on the caller, so that nobody gets a key for
// another's device by repeating their request.
func (s *takRoutes) addTAKDevice(r *http.Request, request fusion.ID, q wire.TAKRequest) (wire.TAKPackage, error) {
	if s.takGateway == nil {
		return wire.TAKPackage{}, fusion.E(fusion.Conflict, "tak_off", "this node serves no TAK apps; set tak.listen")
	}
	c, d := actorOf(r), state.TAKDevice{Name: partner.Label(q.Name, "TAK"), Partner: q.Partner, Feed: q.Feed}
	site, err := view(s, func(v *state.View) (state.Site, error) {
		users, err := v.UsersOf(q.Unit)
		if users = dispatch.Filter(users, func(u state.User) bool { return !u.Disabled }); len(users) > 0 {
			d.User = users[0].Name
		} else if err != nil || q.Unit != 0 {
			return state.Site{}, cmp.Or[error](err,
				fusion.E(fusion.NotFound, "tak_needs_user", "unit %s has no user; add one first", q.Unit))
		}
		return v.Site()
	})
	if err != nil {
		return wire.TAKPackage{}, err
	}
	id := request.Derive("tak/" + c.User.Name)
	var secret string
	if !d.Partner.IsZero() { // our own people get their links as users
		if secret, d.Hash, err = s.apps.NewSecret(id); err != nil {
			return wire.TAKPackage{}, err
		}
	}
	if err := s.commit.Propose(r.Context(), c, id, command.TAKAdd, d); err != nil {
		return wire.TAKPackage{}, err
	}
	if _, err := getObject(s, (*state.View).TAKDevice, id); err != nil { // a repetition, after its device was revoked
		return wire.TAKPackage{}, err
	}
	p := wire.TAKPackage{ID: id}
	if secret != "" && s.mumbleAddress != nil {
		p.Mumble = new(s.mumbleLinks.link(r, id, "partner", secret))
	}
	p.ZIP, err = s.takGateway.Package(id, site.Name)
	return p, err
}

const takTargetsPath = "/tak/targets"

// listFeedTargets asks all nodes, since a feed's targets are only at the node that it is connected to.
func (s *takRoutes) listFeedTargets(r *http.Request) (wire.FeedTargets, error) {
	all := wire.FeedTargets{Feeds: []wire.Feed{}, Items: []wire.FeedTarget{}}
	devices, err := view(s, (*state.View).TAKDevices)
	for _, d := range devices {
		if d.Feed {
			all.Feeds = append(all.Feeds, wire.Feed{ID: d.ID, Name: d.Name, Online: s.apps.IsOnline(d)})
		}
	}
	if s.takGateway != nil {
		all.Items = append(all.Items, s.takGateway.Targets()...)
	}
	if len(all.Feeds) > 0 && s.others != nil && !isForwarded(r) {
		s.addTargetsElsewhere(r, &all)
	}
	all.Items = dispatch.Filter(all.Items, func(t wire.FeedTarget) bool {
		return slices.ContainsFunc(all.Feeds, func(f wire.Feed) bool { return f.ID == t.Feed })
	})
	// A feed that has moved to another node is at both for a while.
	slices.SortFunc(all.Items, func(a, b wire.FeedTarget) int {
		return cmp.Or(slices.Compare(a.Feed[:], b.Feed[:]), cmp.Compare(a.UID, b.UID), cmp.Compare(b.At, a.At))
	})
	all.Items = slices.CompactFunc(all.Items, func(a, b wire.FeedTarget) bool {
		return a.Feed == b.Feed && a.UID == b.UID
	})
	return all, err
}

func (s *takRoutes) addTargetsElsewhere(r *http.Request, all *wire.FeedTargets) {
	ctx, cancel := context.WithTimeout(r.Context(), nodeListTimeout)
	defer cancel()
	var mu sync.Mutex
	var nodes sync.WaitGroup
	for _, node := range s.others.Names() {
		nodes.Go(func() {
			targets, err := s.targetsAtNode(ctx, r, node)
			mu.Lock()
			defer mu.Unlock()
			if all.Items = append(all.Items, targets...); err != nil {
				all.Unreached = append(all.Unreached, node)
			}
		})
	}
	nodes.Wait()
	slices.Sort(all.Unreached)
}

func (s *takRoutes) targetsAtNode(ctx context.Context, r *http.Request, node string) ([]wire.FeedTarget, error) {
	res, err := s.forwarder.askNode(ctx, r, node, http.MethodGet, apiRoot+takTargetsPath, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("node %s: %s", node, res.Status)
	}
	var reply wire.FeedTargets
	err = json.NewDecoder(io.LimitReader(res.Body, maxNodeList)).Decode(&reply)
	return reply.Items, err
}
