package federation

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// States returns what a node reports about other sites.
func States(ctx context.Context, n *site.Node) ([]wire.SiteState, error) {
	return getItems[wire.SiteState](ctx, n, "/sites")
}

// Contents returns the files and speech of other sites that are on their way to a node's site.
func Contents(ctx context.Context, n *site.Node) ([]state.Content, error) {
	return getItems[state.Content](ctx, n, "/contents")
}

func getItems[T any](ctx context.Context, n *site.Node, path string) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	var page struct {
		Items []T `json:"items"`
	}
	err := n.Admin().Call(ctx, http.MethodGet, path, nil, &page)
	return page.Items, err
}

// Share makes a group's home site share it with others, and waits until they have it.
func (f *Federation) Share(ctx context.Context, group fusion.Number, with []fusion.Site) error {
	home := f.Sites[group.Site()]
	if err := Insist(ctx, home, shareLine(group, with)); err != nil {
		return err
	}
	for _, to := range with {
		if err := f.Sites[to].Await(ctx, "the shared group", func() bool {
			list, err := getItems[state.Group](ctx, f.Sites[to].Nodes[0], "/groups")
			return err == nil && slices.ContainsFunc(list, func(g state.Group) bool { return g.Number == group })
		}); err != nil {
			return err
		}
	}
	return nil
}

func shareLine(group fusion.Number, with []fusion.Site) string {
	line := fmt.Sprint("site share ", group.Local())
	for _, s := range with {
		line += fmt.Sprint(" ", s)
	}
	return line
}
