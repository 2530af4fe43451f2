package scene

import (
	"cmp"
	"context"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// apart is a county and the sites below it, each in a network namespace of its own.
type apart struct {
	*harness.Drill
	folder  string
	county  *site.Node
	started int
}

const countyCode = "331124"

func startApart(ctx context.Context, d *harness.Drill, folder, countySettings string) (a *apart, err error) {
	a = &apart{Drill: d, folder: folder}
	if a.county, err = a.start(ctx, county, countySettings); err == nil {
		_, err = a.county.Command(ctx, "site place "+countyCode)
	}
	return a, err
}

// start starts a site that belongs to no tree.
func (a *apart) start(ctx context.Context, number fusion.Site, settings string) (*site.Node, error) {
	a.started++
	c := site.Config{Dir: fmt.Sprint(a.folder, "-", a.started), Nodes: 1, Apart: true, Mesh: true,
		More: fmt.Sprintf("site: {number: %d, name: 站点%[1]d}\n", number) + settings}
	if a.county != nil {
		c.Beside = a.county.Site()
	}
	s, err := a.StartSite(ctx, c)
	if err != nil {
		return nil, err
	}
	n := s.Nodes[0]
	_, err = await(ctx, "its cluster version", func() bool { return n.Status().Record.Version == state.ClusterVersion })
	return n, err
}

// join starts a site below the county.
func (a *apart) join(ctx context.Context, number fusion.Site) (*site.Node, error) {
	n, err := a.start(ctx, number, "")
	if err != nil {
		return nil, err
	}
	invitation, err := a.county.Command(ctx, fmt.Sprint("site invite ", number))
	if err == nil {
		_, err = n.Command(ctx, fmt.Sprintf("site join %s %s%03d", invitation, countyCode, number))
	}
	return n, err
}

// addCity starts a site above the county.
func (a *apart) addCity(ctx context.Context) (*site.Node, error) {
	n, err := a.start(ctx, city, "")
	if err != nil {
		return nil, err
	}
	_, placeErr := n.Command(ctx, "site place 331100")
	invitation, err := n.Command(ctx, fmt.Sprint("site invite ", county))
	if err = cmp.Or(placeErr, err); err == nil {
		_, err = a.county.Command(ctx, "site join "+invitation+" "+countyCode)
	}
	return n, err
}
