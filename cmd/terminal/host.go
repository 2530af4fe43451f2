package terminal

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion"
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
	headStart  = time.Second
)

// keepHost finds another member of the tree while the home can't be reached, and leaves it when the home is back.
func (d *device) keepHost(ctx context.Context, credential pki.Credential) {
	var host pki.Card
	homeSeenAt, visitedAt := time.Now(), time.Time{}
	for now := range jobs.NowAndEvery(ctx, time.Second) {
		homeLinked, homeSilent := d.terminal.Reach(d.terminal.Home().Site)
		hostLinked, _ := d.terminal.Reach(host.Site)
		switch {
		case homeLinked:
			homeSeenAt, host = now, pki.Card{}
		case now.Sub(homeSeenAt) < homeGrace || now.Sub(visitedAt) < visitEvery:
		case !hostLinked || now.Sub(visitedAt) > state.GuestStays/3:
			if card, found := d.findHost(ctx, credential); found {
				d.log.WarnContext(ctx, "the home isn't reached, so another site stands in", "site", card.Site, "name", card.Name)
				host = card
			}
			visitedAt = time.Now()
		}
		d.useHosts(ctx, host, hostLinked, homeSilent)
	}
}

// useHosts sends letters by a host that was visited, if any. Thin links to the sites above are dear, so they get
// letters only while the home is silent.
func (d *device) useHosts(ctx context.Context, visited pki.Card, visitedLinked, homeSilent bool) {
	var known []pki.Card
	var via []fusion.Site
	if visited.Site != 0 {
		if known = append(known, visited); visitedLinked || homeSilent {
			via = append(via, visited.Site)
		}
	}
	for _, x := range d.sites.outlook().Above {
		if x.Site == visited.Site {
			continue
		}
		known = append(known, pki.Card{Site: x.Site, Name: x.Name, Key: x.Key[:], Box: x.Box[:]}) // also for its sticks
		if homeSilent && slices.Contains(d.transports.neighbours, x.Site) {
			via = append(via, x.Site)
		}
	}
	if err := d.terminal.SetHosts(ctx, known, via); err != nil {
		d.log.DebugContext(ctx, "other sites can't stand in for the home yet", "error", err)
		return
	}
	d.sites.setHost(transports.Peer{Site: visited.Site, CA: visited.CA, Addresses: visited.Addresses})
}

// findHost takes the first site that answers. Each address gets a head start on the next, so that the nearest site
// above wins, and dead ones cost little time.
func (d *device) findHost(ctx context.Context, credential pki.Credential) (host pki.Card, found bool) {
	card, key, err := credential.Card()
	known := d.sites.outlook()
	status, _ := d.terminal.Status()
	if err != nil || known.Root.Site == 0 || status.Refused { // a revoked terminal would only fill others' logs
		return host, false
	}
	var addresses []string
	for _, above := range known.Above {
		addresses = append(addresses, above.Addresses...)
	}
	addresses = append(addresses, d.cfg.OtherSites...)
	for _, site := range d.nearby.Sites() {
		addresses = append(addresses, d.nearby.Addresses(site)...)
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan pki.Card, len(addresses))
	for i, address := range addresses {
		asking.Go(func() {
			jobs.Pause(ctx, time.Duration(i)*headStart)
			theirs, err := member.Visit(ctx, net.ParseIP(d.cfg.DialFrom), address, card, key, known, d.terminal.Record().Now())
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
