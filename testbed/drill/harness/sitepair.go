package harness

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	story "github.com/guantong-net/guantong/testbed/drill/scenario"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// SitePair is two sites that know each other, with one link between them. The first site's first group is
// shared with the second. In its methods, i is an index into Sites: 0 or 1.
type SitePair struct {
	All     *federation.Federation
	Sites   [2]*site.Site
	Numbers [2]fusion.Site // the sites' numbers; if unset, they are 1 and 2
	Wire    *link.Link
	Group   fusion.Number
}

// StartTwo starts two sites with a link by a bearer, in a folder of this name. They are enrolled with each
// other as two operators would do it. The first, the province (省), dials the county (县).
func (d *Drill) StartTwo(ctx context.Context, up, down link.Shape, nodes [2]int, folder,
	bearer string) (*SitePair, error) {
	return d.StartSites(ctx, folder, federation.Config{Places: []federation.Place{
		{Number: 1, Name: "省", Nodes: nodes[0], Up: up.Rate, Down: down.Rate},
		{Number: 2, Name: "县", Nodes: nodes[1], Up: down.Rate, Down: up.Rate},
	}, Ties: []federation.Tie{{Name: TieName, From: 1, To: 2, Bearer: bearer, Up: up, Down: down}}})
}

// StartSites starts the sites of a federation in a folder of this name, and returns the first two.
func (d *Drill) StartSites(ctx context.Context, folder string, c federation.Config) (u *SitePair, err error) {
	if c.Binary, err = d.Binary(ctx); err != nil {
		return nil, err
	}
	c.Dir, c.Seed = filepath.Join(d.Dir, folder), d.Seed
	all, err := federation.Start(ctx, d.Life, c)
	d.CloseAtEnd(all)
	if err != nil {
		return nil, err
	}
	for n, s := range all.Sites {
		d.KeepLogs(fmt.Sprint(folder, "-", n), s)
	}
	// all.Sites is indexed by site number.
	u = &SitePair{All: all, Sites: [2]*site.Site{all.Sites[1], all.Sites[2]}, Wire: all.Links[TieName], Group: Local(1)}
	return u, all.Share(ctx, u.Group, []fusion.Site{2})
}

// TieName is the name of the link between two sites.
const TieName = "link"

// number returns the number of site i.
func (u *SitePair) number(i int) fusion.Site { return cmp.Or(u.Numbers[i], fusion.Site(i+1)) }

// Waiting returns how many ops of a site the other one has not acknowledged. It returns false if the site's
// state can't be read.
func (u *SitePair) Waiting(ctx context.Context, i int) (int, bool) {
	list, err := u.States(ctx, i)
	if err != nil || len(list) == 0 {
		return 0, false
	}
	return list[0].Waiting, true
}

// States returns what a site reports about the other one.
func (u *SitePair) States(ctx context.Context, i int) ([]wire.SiteState, error) {
	return u.statesAt(ctx, i, u.Sites[i].Nodes[0])
}

func (u *SitePair) statesAt(ctx context.Context, i int, n *site.Node) ([]wire.SiteState, error) {
	list, err := federation.States(ctx, n)
	return slices.DeleteFunc(list, func(s wire.SiteState) bool { return s.Site != u.number(1-i) }), err
}

// Settled waits until both sites have acknowledged all ops.
func (u *SitePair) Settled(ctx context.Context) error {
	return u.Sites[0].Await(ctx, "both sites to owe nothing", func() bool {
		a, ok1 := u.Waiting(ctx, 0)
		b, ok2 := u.Waiting(ctx, 1)
		return ok1 && ok2 && a == 0 && b == 0
	})
}

// Send writes a message at site i, and enters it in the drill's list of acknowledged messages.
func (u *SitePair) Send(ctx context.Context, l *delivery.Ledger, i int, text string,
	p fusion.Precedence) (state.Message, error) {
	return l.Send(ctx, wire.MessageRequest{To: []fusion.Number{u.Group}, Text: text, Precedence: p},
		u.Sites[i].Nodes[0].Admin)
}

// Received returns a site's messages by ID, and those that appear more than once.
func (u *SitePair) Received(ctx context.Context,
	i int) (all map[fusion.ID]state.Message, twice []state.Message, err error) {
	const anyRecipient = 0
	return delivery.Received(ctx, u.Sites[i].Nodes[0].Admin(), anyRecipient)
}

// Bursts returns the bursts of a site by ID.
func (u *SitePair) Bursts(ctx context.Context, i int) (map[fusion.ID]state.Burst, error) {
	list, err := peer.List[state.Burst](ctx, u.Sites[i].Nodes[0].Admin(),
		fmt.Sprintf("/bursts?group=%d&limit=500", u.Group))
	all := make(map[fusion.ID]state.Burst, len(list))
	for _, b := range list {
		all[b.ID] = b
	}
	return all, err
}

// AllBursts returns the bursts of each site by ID.
func (u *SitePair) AllBursts(ctx context.Context) ([2]map[fusion.ID]state.Burst, error) {
	first, err1 := u.Bursts(ctx, 0)
	second, err2 := u.Bursts(ctx, 1)
	return [2]map[fusion.ID]state.Burst{first, second}, errors.Join(err1, err2)
}

// ContentsArrived waits until neither site expects any more files.
func (u *SitePair) ContentsArrived(ctx context.Context) error {
	return u.Sites[0].Await(ctx, "the files of the other site", func() bool {
		for _, s := range u.Sites {
			if list, err := federation.Contents(ctx, s.Nodes[0]); err != nil || len(list) > 0 {
				return false
			}
		}
		return true
	})
}

// Explain logs what each site reports about the other.
func (u *SitePair) Explain(ctx context.Context, d *Drill) {
	for i := range u.Sites {
		list, err := u.States(ctx, i)
		raw, _ := json.Marshal(list) // it was just decoded, so it can be encoded
		d.Say("site %d: %s %v", i+1, raw, err)
	}
}

// SiteLink is the link between the two sites.
type SiteLink struct {
	Name     string
	Up, Down link.Shape // up: from the province, which dials, to the county; down: back
}

// SiteLinks returns the wired and the satellite link that scenario files can name too.
func SiteLinks() []SiteLink {
	all := story.Bearers()
	wire, satellite := all["wired"], all["vsat"]
	return []SiteLink{{Name: "wired", Up: wire.Up, Down: wire.Down}, {Name: "satellite", Up: satellite.Up, Down: satellite.Down}}
}

// These describe a satellite link that rain weakens.
const (
	ClearSkyRate = 2_000_000 // in bit/s
	RainFade     = 0.87      // share of the rate that is left after each second of rain: 1.2 dB/s
)
