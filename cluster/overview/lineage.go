package overview

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// LinkedElsewhere returns the sites to which other nodes of this site are connected, which proves them alive.
func (c *Sites) LinkedElsewhere() []fusion.Site {
	return c.sitesAtOtherNodes(func(_ string, _ fusion.Site, x contact) bool {
		return slices.ContainsFunc(x.Links, wire.SiteLink.Connected)
	})
}

// addLineages adds each site's software release and its lineage: its incarnations that were heard here. We
// follow (accept) one of them; others that are running too are its rivals.
func (c *Sites) addLineages(v *state.View, sites []wire.SiteState) error {
	reports, err := v.RivalReports()
	place, placeErr := v.Place()
	err = errors.Join(err, placeErr)
	for i := range sites {
		x := &sites[i]
		x.OurParent = x.Site == place.Parent
		lineage, err1 := v.Lineage(x.Site)
		release, err2 := v.Release(x.Site)
		assumed, err3 := v.AssumedRelease(x.Site)
		unshown, err4 := v.Unshown(x.Site)
		err = errors.Join(err, err1, err2, err3, err4)
		x.Release, x.ClusterVersion, x.Unshown = release.Name, release.Version, unshown
		x.ShowsWarnings, x.ShowsLongTexts = assumed.ShowsWarnings(), assumed.ShowsLongTexts()
		if lineage.Followed != 0 {
			x.Incarnation = state.IncarnationText(lineage.Followed)
		}
		if x.Expelled == 0 { // not expelled
			x.Rivals, x.OurRivals = rivalsOf(lineage), reportedBy(x.Site, reports)
		}
	}
	return err
}

// rivalsOf lists the incarnations of a site that compete with the one that we follow.
func rivalsOf(l state.Lineage) (out []wire.SiteRival) {
	for _, o := range l.Rivals() {
		out = append(out, wire.SiteRival{Incarnation: state.IncarnationText(o.Incarnation), Since: o.At, Address: o.Address})
	}
	return out
}

// reportedBy lists the incarnations that compete with our own, as site s has reported them.
func reportedBy(s fusion.Site, reports []state.RivalReport) (out []string) {
	if i := slices.IndexFunc(reports, func(r state.RivalReport) bool { return r.Site == s }); i >= 0 {
		for _, rival := range reports[i].Rivals {
			out = append(out, state.IncarnationText(rival))
		}
	}
	return out
}
