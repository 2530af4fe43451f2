package county

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
	"github.com/guantong-net/guantong/testbed/peer"
)

// untilListed waits until a list of a site's API is as wanted.
func untilListed[T any](ctx context.Context, s *site, path string, wanted func([]T) bool) error {
	return until(ctx, func() error {
		list, err := items[T](ctx, s, path)
		if err == nil && !wanted(list) {
			err = fmt.Errorf("%s: %s isn't complete: %+v", s.id, path, list)
		}
		return err
	})
}

// each does something for all of a list, a few at a time.
func each[T any](list []T, f func(T) error) error {
	var all errgroup.Group
	all.SetLimit(4)
	for _, x := range list {
		all.Go(func() error { return f(x) })
	}
	return all.Wait()
}

// found starts a site's first node, lets the others join, and gives the site its place in the tree.
func found(ctx context.Context, s *site) error {
	first := s.nodes[0]
	if err := firstStart(ctx, s, first); err != nil {
		return err
	}
	admin, _, err := peer.FirstAccounts(ctx, first.process.Load().Log())
	if err != nil {
		return err
	}
	session, err := firstLogin(ctx, first, &admin)
	if err != nil {
		return err
	}
	s.admin = admin
	s.session.Store(session.Token())
	place := []any{s.division}
	if s.parent != 0 {
		place = append(place, "under", s.parent)
	}
	// A new site refuses this until it has recorded its cluster version.
	if err := until(ctx, func() error { return errorOf(first.operate(ctx, "site place", place...)) }); err != nil {
		return err
	}
	for _, n := range s.nodes[1:] {
		token, err := s.operateAt(ctx, first, "token")
		if err != nil {
			return err
		}
		if err := firstStart(ctx, s, n, "-join", token); err != nil {
			return err
		}
	}
	return nil
}

func awaitVoters(ctx context.Context, s *site) error {
	return untilListed(ctx, s, "/nodes", func(list []wire.NodeState) bool {
		noVote := func(n wire.NodeState) bool { return n.Role != string(state.NodeVoter) }
		return len(slices.DeleteFunc(list, noVote)) == len(s.nodes)
	})
}

func firstStart(ctx context.Context, s *site, n *node, args ...string) error {
	if err := n.settings.write(n.dir); err != nil {
		return err
	}
	if err := n.powerOn(ctx, args...); err != nil {
		return err
	}
	return n.await(ctx, func() error {
		if s.ca == nil {
			printed, err := n.operate(ctx, "ca")
			if err != nil {
				return err
			}
			if s.ca, err = pki.ParseCertificate([]byte(printed)); err != nil {
				return err
			}
		}
		n.api = peer.NewAPIWith(n.settings.Console, s.trust())
		return errorOf(n.api.Raw(ctx, http.MethodGet, "/readyz", nil, nil))
	})
}

// firstLogin replaces an account's first password. If the answer to that is lost, the new password may hold already.
func firstLogin(ctx context.Context, n *node, account *peer.Account) (session *peer.API, err error) {
	var reply wire.LoginReply
	logIn := func() error {
		session, reply, err = n.api.Login(ctx, account.User, account.Password)
		return err
	}
	if err := insist(ctx, logIn); err != nil || reply.Me == nil || !reply.Me.User.MustChange {
		return session, err
	}
	change, id := map[string]string{"old": account.Password, "new": rand.Text()}, sdk.NewID()
	refused := insist(ctx, func() error { return session.CallAs(ctx, id, http.MethodPost, "/me/password", change, nil) })
	account.Password = change["new"]
	if err := insist(ctx, logIn); err != nil {
		return nil, errors.Join(refused, err)
	}
	return session, nil
}

// enrol has the county and another site exchange their cards, and shares their groups. The county dials, since an
// emulated link leads to one address and the county has three.
func enrol(ctx context.Context, county, other *site, addresses []any) error {
	ours, err1 := county.operate(ctx, "site card")
	theirs, err2 := other.operate(ctx, "site card")
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	if err := errors.Join(
		errorOf(other.operate(ctx, "site admit", ours, "wait")),
		errorOf(county.operate(ctx, "site admit", append([]any{theirs}, addresses...)...)),
	); err != nil {
		return err
	}
	parent, child := county, other
	if county.parent == other.number {
		parent, child = other, county
	}
	if child.parent == parent.number {
		if _, err := parent.operate(ctx, "site adopt", child.number); err != nil {
			return err
		}
	}
	groups := []state.Group{sdk.NewGroup(other.liaisonGroup(), other.name.ZH+"联络组")}
	if other.isTownship() {
		groups = append(groups, sdk.NewGroup(other.villageGroup(), other.name.ZH+"各村"))
	}
	return each(groups, func(g state.Group) error { return share(ctx, county, other, g) })
}

func share(ctx context.Context, county, other *site, group state.Group) error {
	if err := errors.Join(
		county.put(ctx, group, "/groups/", group.Number),
		errorOf(county.operate(ctx, "site share", group.Number.Local(), other.number)),
	); err != nil {
		return err
	}
	return untilListed(ctx, other, "/groups", func(list []state.Group) bool {
		return slices.ContainsFunc(list, func(g state.Group) bool { return g.Number == group.Number })
	})
}

// addMaps gives a site the island's base map and the names of its villages.
func addMaps(ctx context.Context, s *site) error {
	tiles, err1 := terrain.BaseMap()
	names, err2 := terrain.Gazetteer()
	label := state.MapLabel{Name: "演示县", Role: "street", Datum: "wgs84", Attribution: "演示地图，地点均为虚构"}
	var job basemap.Job
	var file wire.LayerFile
	if err := errors.Join(err1, err2,
		s.call(ctx, http.MethodPost, "/maps/uploads", basemap.Upload{Label: label, Size: int64(len(tiles))}, &job),
		s.call(ctx, http.MethodPost, "/layers/file", names, &file),
	); err != nil {
		return err
	}
	if err := errors.Join(
		s.call(ctx, http.MethodPatch, fmt.Sprint("/maps/uploads/", job.ID, "?offset=0"), tiles, nil),
		s.call(ctx, http.MethodPost, "/layers", wire.LayerRequest{Name: "演示村镇", Hash: file.Hash}, nil),
	); err != nil {
		return err
	}
	return untilListed(ctx, s, "/maps", func(list []state.MapLabel) bool {
		return slices.ContainsFunc(list, func(m state.MapLabel) bool { return m.Name == label.Name })
	})
}

func errorOf[T any](_ T, err error) error { return err }
