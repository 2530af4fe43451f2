package overview

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func thinIsUp(l wire.SiteLink) bool { return l.Thin && l.Down == 0 }

// silence says why nothing is heard by a site's thin links. It is empty if there are none.
func silence(links []wire.SiteLink) string {
	unanswered := func(l wire.SiteLink) bool { return thinIsUp(l) && l.Trouble != "" }
	return cmp.Or(when(slices.ContainsFunc(links, unanswered), wire.NoAnswer),
		when(slices.ContainsFunc(links, thinIsUp), wire.NotTried))
}

// hasOnlyThin reports whether some node has a thin link to a neighbour, and none has a better one.
func (c *Sites) hasOnlyThin(s fusion.Site) bool {
	return onlyThin(c.contactWith(s).Links)
}

func onlyThin(links []wire.SiteLink) bool {
	better := func(l wire.SiteLink) bool { return !l.Thin && usable(l) && l.Trouble == "" }
	return slices.ContainsFunc(links, thinIsUp) && !slices.ContainsFunc(links, better)
}

// onlyThinWays also counts the links to the sites that forward to a neighbour.
func onlyThinWays(x relay.SiteStatus, contacts map[fusion.Site]contact) bool {
	links := contacts[x.Site].Links
	for _, via := range x.Via {
		links = slices.Concat(links, contacts[via].Links)
	}
	return onlyThin(links)
}

// behindThinLinks lists the enrolled sites and terminals whose letters may need one of our thin links.
func (c *Sites) behindThinLinks() (sites []fusion.Site) {
	peers, _ := state.Look(c.deps.Node, (*state.View).Peers) // callers read the record too, and report its errors
	for _, p := range peers {
		if c.hasOnlyThin(p.Site) || slices.ContainsFunc(p.Via, c.hasOnlyThin) {
			sites = append(sites, p.Site)
		}
	}
	return sites
}

func (c *Sites) siteName(s fusion.Site) string {
	name, _ := state.Find(c.deps.Node, (*state.View).SiteName, s)
	return name
}

func (c *Sites) thinWay(w queue.ThinWay) wire.ThinWay {
	return wire.ThinWay{Site: w.Neighbour, Name: c.siteName(w.Neighbour), Bearer: w.Bearer, Place: w.Place,
		State: cmp.Or(when(!w.Left.IsZero(), "sent"), when(w.Held != "", "needs_fast"), "in_line"),
		Wait:  w.Wait.Milliseconds(), Left: state.MillisOf(w.Left), Held: w.Held}
}

// bestThinWay returns the best of the nodes' ways. It is nil if a node has a better link than those.
func bestThinWay(answers []routeAnswer, asked fusion.Site) (best *queue.ThinWay) {
	for _, a := range answers {
		switch w := a.Ways[strconv.Itoa(int(asked))]; {
		case w.Thin == nil && (w.Handed != 0 || slices.ContainsFunc(w.Hops, func(h relay.Hop) bool { return h.Up })):
			return nil
		case w.Thin != nil && (best == nil || w.Thin.Compare(*best) < 0):
			best = w.Thin
		}
	}
	return best
}

func (c *Sites) thinWayIn(answers []routeAnswer, asked fusion.Site) *wire.ThinWay {
	if w := bestThinWay(answers, asked); w != nil {
		return new(c.thinWay(*w))
	}
	return nil
}

// markFurther marks the waiting sites that lie behind another site's thin link, whose line we don't know.
func (c *Sites) markFurther(list []wire.CarriageInfo) error {
	var waiting tree.Set
	for _, x := range list {
		if x.State == state.Waiting && x.Thin == nil && !x.Site.Terminal() {
			waiting.Add(x.Site)
		}
	}
	further, err := state.Look(c.deps.Node, func(v *state.View) (tree.Set, error) { return v.ThinFurtherOn(waiting) })
	for i, x := range list {
		if further.Has(x.Site) {
			list[i].Thin = &wire.ThinWay{Site: x.Site, Name: c.siteName(x.Site), State: "further"}
		}
	}
	return err
}

// Preview returns the thin ways that a message would take if it were sent now.
func (c *Sites) Preview(ctx context.Context, m state.Message) ([]wire.ThinWay, error) {
	return c.preview(ctx, m.ID, func(v *state.View) (*state.View, error) { return v.WithRelayed(m) })
}

// PreviewCommands is Preview for the commands of an order or a warning. The first has the ID of what is sent.
func (c *Sites) PreviewCommands(ctx context.Context, commands []command.Command) ([]wire.ThinWay, error) {
	return c.preview(ctx, commands[0].ID, func(v *state.View) (*state.View, error) { return v.After(commands) })
}

func (c *Sites) preview(
	ctx context.Context, id fusion.ID, send func(*state.View) (*state.View, error),
) (ways []wire.ThinWay, _ error) {
	var sites []wire.CarriageInfo
	neighbours := c.behindThinLinks()
	drafts, err := state.Look(c.deps.Node, func(v *state.View) ([]queue.Draft, error) {
		after, err := send(v)
		if err != nil {
			return nil, err
		}
		carriages, err := after.Carriages(id)
		if err != nil {
			return nil, err
		}
		for _, x := range carriages {
			sites = append(sites, wire.CarriageInfo{Site: x.Site, State: x.State})
		}
		return queue.Drafts(v, after, neighbours)
	})
	if err = cmp.Or(err, c.markFurther(sites)); err != nil {
		return nil, err
	}
	ways = c.draftWays(ctx, drafts[:min(len(drafts), relay.MaxDrafts)])
	for _, x := range sites {
		if x.Thin != nil {
			ways = append(ways, *x.Thin)
		}
	}
	return ways, nil
}

func (c *Sites) draftWays(ctx context.Context, drafts []queue.Draft) (ways []wire.ThinWay) {
	if len(drafts) == 0 {
		return nil
	}
	answers := c.askLines(ctx, relay.LineQuestion{Drafts: drafts})
	for _, d := range drafts {
		var offers []queue.ThinWay
		for _, a := range answers {
			if w, thin := a.Drafts[d.Letter.Dest]; thin {
				offers = append(offers, w)
			}
		}
		if len(offers) > 0 {
			ways = append(ways, c.thinWay(slices.MinFunc(offers, queue.ThinWay.Compare)))
		}
	}
	return ways
}
