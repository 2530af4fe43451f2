package terminal

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

const (
	// homeGrace lets the home restart, or a network change, before another site is troubled.
	homeGrace = 3 * time.Second
	// visitEvery is the time between two searches for a host, and what its link gets to come up.
	visitEvery = 5 * time.Second
)

// keepHost finds another member of the tree while the home can't be reached, and leaves it when the home is back.
func (d *device) keepHost(ctx context.Context, credential pki.Credential) {
	d.useHost(ctx, pki.Card{})
	homeSeenAt, visitedAt := time.Now(), time.Time{}
	for now := range jobs.Every(ctx, time.Second) {
		host := d.sites.host().Site
		switch {
		case d.terminal.Linked(d.terminal.Home().Site):
			if homeSeenAt = now; host != 0 {
				d.useHost(ctx, pki.Card{})
			}
		case now.Sub(homeSeenAt) < homeGrace || now.Sub(visitedAt) < visitEvery:
		case host == 0 || !d.terminal.Linked(host) || now.Sub(visitedAt) > state.GuestStays/3:
			if card, found := d.findHost(ctx, credential); found {
				d.useHost(ctx, card)
			}
			visitedAt = time.Now()
		}
	}
}

func (d *device) useHost(ctx context.Context, card pki.Card) {
	if err := d.terminal.SetHost(ctx, card); err != nil {
		d.log.ErrorContext(ctx, "another site can't stand in for the home", "site", card.Site, "error", err)
		return
	}
	if card.Site != d.sites.host().Site && card.Site != 0 {
		d.log.WarnContext(ctx, "the home isn't reached, so another site stands in", "site", card.Site, "name", card.Name)
	}
	d.sites.setHost(transports.Peer{Site: card.Site, CA: card.CA, Addresses: card.Addresses})
}

// findHost asks at all addresses at once, so that dead ones cost no time, and takes the first site that answers.
func (d *device) findHost(ctx context.Context, credential pki.Credential) (host pki.Card, found bool) {
	card, key, err := credential.Card()
	known := d.sites.outlook()
	if err != nil || known.Root.Site == 0 {
		return host, false
	}
	addresses := slices.Clone(d.cfg.OtherSites)
	for _, above := range known.Above {
		addresses = append(addresses, above.Addresses...)
	}
	for _, site := range d.nearby.Sites() {
		addresses = append(addresses, d.nearby.Addresses(site)...)
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	addresses = slices.Compact(slices.Sorted(slices.Values(addresses)))
	answers := make(chan pki.Card, len(addresses))
	for _, address := range addresses {
		asking.Go(func() {
			theirs, err := member.Visit(ctx, address, card, key, known, d.terminal.Record().Now())
			if err != nil {
				d.log.DebugContext(ctx, "a site doesn't stand in for the home", "address", address, "error", err)
				theirs = pki.Card{}
			}
			theirs.Addresses = []string{address}
			answers <- theirs
		})
	}
	for range addresses {
		if host = <-answers; host.Site != 0 && host.Site != d.terminal.Home().Site {
			return host, true
		}
	}
	return pki.Card{}, false
}
