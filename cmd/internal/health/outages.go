package health

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/outage"
	"github.com/guantong-net/guantong/fusion/state"
)

// History keeps outages for the duty log and for reviews, and tells the site above of them.
type History struct {
	Node
	Nodes       *overview.Nodes
	Sites       *overview.Sites
	HasRelay    bool
	PartnerLink func(fusion.ID) partnerlink.PartnerLink
	Problems    *Problems
	Readiness   *Readiness
	HasBackup   func() bool // a recent one, on another disk
}

// Run enters failed nodes and links in the duty log, and keeps the history that reviews read.
func (h *History) Run(ctx context.Context) error {
	var history sync.WaitGroup
	defer history.Wait()
	history.Go(func() { h.recordDowntimes(ctx) })
	history.Go(func() { h.recordOutages(ctx) })
	return outage.New(h.Record, h.outages, h.Log).Run(ctx)
}

// outages returns which nodes and links to other sites or partners have failed.
func (h *History) outages() (map[outage.Thing]bool, error) {
	sites, err := h.Sites.All()
	failed := overview.Outages(h.Nodes.All(), sites)
	partners, partnersErr := state.Look(h.Record, (*state.View).Partners)
	for _, p := range partners {
		if link := h.PartnerLink(p.ID); link.Since != 0 || h.disclosesToSite(p) {
			failed[outage.Thing{Link: true, Partner: true, Name: state.PartnerLabel + p.Name}] = !link.Up
		}
	}
	return failed, cmp.Or(err, partnersErr)
}

func (h *History) disclosesToSite(p state.Partner) bool {
	all, _ := state.Look(h.Record, (*state.View).Disclosures) // the next check tries again
	inForce := func(d state.Disclosure) bool { return d.Partner == p.ID && d.InForce(state.MillisOf(h.Now())) }
	return p.Kind == state.PartnerSite && slices.ContainsFunc(all, inForce)
}
