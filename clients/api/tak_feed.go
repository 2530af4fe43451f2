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

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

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
