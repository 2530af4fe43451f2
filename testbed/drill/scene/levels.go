package scene

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports/internet"
	"github.com/guantong-net/guantong/transports/vsat"
)

const (
	province fusion.Site = iota + 1
	city
	county
	township

	everybody fusion.Number = 10700 // the province's group of all sites
)

// The links. The last two are cut until a part needs them.
const (
	cityLink   = "city-province"
	countyLink = "county-city"
	satellite  = "township-county by satellite"
	mobile     = "township-county by 4G"
	extraLink  = "township-city by satellite"
)

const (
	fibreDelay     = 5 * time.Millisecond
	satelliteDelay = 280 * time.Millisecond
	linksDelay     = satelliteDelay + 2*fibreDelay // from the township to the province
)

func satelliteAt(rate int64) link.Shape {
	return link.Shape{Rate: rate, Delay: satelliteDelay, Queue: int(rate / 16)} // half a second
}

// levels is one real server on each of the four levels.
type levels struct {
	*harness.Drill
	*federation.Federation
}

// startLevels starts the sites. They announce an address that never answers, so that they meet only by our links.
func startLevels(ctx context.Context, d *harness.Drill, folder, townshipSettings string) (*levels, error) {
	binary, err := d.Binary(ctx)
	if err != nil {
		return nil, err
	}
	silent, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	d.CloseAtEnd(silent)
	const sky = harness.ClearSkyRate
	fibre, radio := link.Shape{Delay: fibreDelay}, link.Shape{Rate: 10_000_000, Delay: 25 * time.Millisecond}
	all, err := federation.Start(ctx, d.Life, federation.Config{Binary: binary, Dir: filepath.Join(d.Dir, folder),
		Seed: d.Seed, OnlyNeighbours: true, Announce: silent.LocalAddr().String(),
		Places: []federation.Place{
			{Number: province, Name: "省", Nodes: 1, Code: "330000"},
			{Number: city, Name: "市", Nodes: 1, Code: "331100", Under: province, Up: sky, Down: sky},
			{Number: county, Name: "县", Nodes: 1, Code: "331124", Under: city, Up: sky, Down: sky},
			{Number: township, Name: "乡", Nodes: 1, Code: "331124101", Under: county, Up: sky, Down: sky, More: townshipSettings},
		},
		Ties: []federation.Tie{
			{Name: cityLink, From: city, To: province, Bearer: internet.Name, Up: fibre, Down: fibre},
			{Name: countyLink, From: county, To: city, Bearer: internet.Name, Up: fibre, Down: fibre},
			{Name: satellite, From: township, To: county, Bearer: vsat.Name, Up: satelliteAt(sky), Down: satelliteAt(sky)},
			{Name: mobile, From: township, To: county, Bearer: internet.Name, Up: radio, Down: radio, Cut: true},
			{Name: extraLink, From: township, To: city, Bearer: vsat.Name, Up: satelliteAt(sky), Down: satelliteAt(sky), Cut: true},
		}})
	d.CloseAtEnd(all)
	if err != nil {
		return nil, err
	}
	for n, s := range all.Sites {
		d.KeepLogs(fmt.Sprint(folder, "-", n), s)
	}
	l := &levels{d, all}
	return l, l.shareGroup(ctx)
}

func (l *levels) node(s fusion.Site) *site.Node { return l.Sites[s].Nodes[0] }

func (l *levels) shareGroup(ctx context.Context) error {
	g := state.Group{Number: everybody, Name: "全省", Kind: state.TalkGroup, Open: true, Priority: 3, Precedence: fusion.Routine}
	if err := errors.Join(l.node(province).Admin().Call(ctx, http.MethodPut, "/groups/"+everybody.String(), g, nil),
		federation.Insist(ctx, l.Sites[province], fmt.Sprintf("site share %d below=%d", everybody, province))); err != nil {
		return err
	}
	_, err := harness.AwaitItem(ctx, l.node(township).Admin(), "/groups", func(x state.Group) bool { return x.Number == everybody })
	return err
}

func (l *levels) addUser(ctx context.Context, at fusion.Site, local uint16, role fusion.Role) (peer.Account, error) {
	n := l.node(at)
	return harness.AddUser(ctx, n.Server, n.Admin(), fmt.Sprint("user", local), fusion.NewNumber(at, local), role)
}

// connect brings up one of the township's links that was cut.
func (l *levels) connect(ctx context.Context, name string, to fusion.Site, bearer string) error {
	l.Links[name].Heal()
	_, err := await(ctx, name, func() bool { return isLinked(ctx, l.node(township), to, bearer) })
	return errors.Join(err, harness.Pause(ctx, 5*time.Second)) // the other sites learn of it
}

func isLinked(ctx context.Context, from *site.Node, to fusion.Site, bearer string) bool {
	others, _ := federation.States(ctx, from) // none after an error
	return slices.ContainsFunc(others, func(s wire.SiteState) bool {
		return s.Site == to && slices.ContainsFunc(s.Links, func(x wire.SiteLink) bool { return x.Bearer == bearer && x.Ready })
	})
}
