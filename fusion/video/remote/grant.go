package remote

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// A source crosses a link in a group: unasked between the group's home and a neighbour that shares it, and on
// request anywhere along the group's tree (branch.Watching).

// offer is a neighbour's description of a source, with the groups in which we accept it.
type offer struct {
	video.Info
	asked bool // it comes by the route that speech uses
}

// mayOffer reports whether a neighbour may know a source, and strips from info what it may not know or use.
// Nodes of our site learn all sources except those of other nodes.
func (x *Exchange) mayOffer(to Neighbour, info *video.Info, from Neighbour, isRemote bool) bool {
	// Any other capability can be used only at the source's own node.
	info.Powers &= video.Steers | video.Records | video.Sounds | video.Plays | video.Roams
	if to.Site == ownSite {
		return !isRemote || from.Site != ownSite
	}
	if cameFromThere := info.Site == to.Site || from.Site == to.Site; cameFromThere {
		return false
	}
	info.Powers &= video.Sounds | video.Roams
	info.SteeredBy = ""
	asked, site := x.watching.Load().Theirs[to.Site], cmp.Or(info.Site, x.cfg.Self)
	info.Groups = keep(slices.Concat(info.Groups, x.cfg.Shown(info.ID)), func(g fusion.Number) bool {
		return asked[g].Has(site) || x.goesUnasked(g, info.Site, to.Site)
	})
	return len(info.Groups) > 0
}

// goesUnasked reports whether a neighbour gets a site's sources in a group anyway. Only the group's home passes on
// those of a third site, and only of a neighbour, so lists neither loop nor spread.
func (x *Exchange) goesUnasked(g fusion.Number, of, to fusion.Site) bool {
	passesOn := func() bool { return g.Site() == x.cfg.Self && x.cfg.Enrolled(of) }
	return (of == ownSite || passesOn()) && slices.Contains(x.listing.shared[to], g)
}

// acceptOffer reads a neighbour's description of a source, and whether to accept it. had is its last accepted offer,
// which lasts while its route is broken.
func (x *Exchange) acceptOffer(p *peer, i item, had offer) (offer, bool) {
	var s sourceInfo
	if len(i.Body) == 0 || command.UnmarshalLoose(i.Body, &s) != nil {
		return offer{}, false
	}
	o, from := offer{Info: s.info(i.Key)}, p.neighbour.Site
	if from == ownSite {
		return o, true
	}
	o.Site = cmp.Or(o.Site, from)
	watching, shared := x.watching.Load(), x.cfg.Shared(from)
	o.Groups = keep(o.Groups, func(g fusion.Number) bool {
		asked := watching.Ours[from][g].Has(o.Site)
		o.asked = o.asked || asked
		unasked := slices.Contains(shared, g) && (o.Site == from || g.Site() == from)
		stillWanted := slices.Contains(had.Groups, g) && watching.All[g].Has(o.Site)
		return asked || unasked || stillWanted
	})
	return o, len(o.Groups) > 0 && o.Site != x.cfg.Self
}

// onlyPasses reports whether another site's source is here only on its way to a third one.
func (x *Exchange) onlyPasses(info video.Info) bool {
	return info.Site != ownSite && !slices.ContainsFunc(info.Groups, x.cfg.Has) && len(x.cfg.Shown(info.ID)) == 0
}

// keep returns the groups that pass a test, each once.
func keep(groups []fusion.Number, test func(fusion.Number) bool) (kept []fusion.Number) {
	for _, g := range groups {
		if !slices.Contains(kept, g) && test(g) {
			kept = append(kept, g)
		}
	}
	return kept
}
