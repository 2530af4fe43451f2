package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/internet"
)

func (s *Links) probes(e inventory, forSite bool) (probes []checkup.Probe) {
	for _, l := range s.checkedLinks(e) {
		switch why, down := e.down(l.device); {
		case down:
			probes = append(probes, checkup.Known(l.Thing, checkup.DeviceDown, why))
		case l.path.Link != 0:
			probes = append(probes, checkup.Probe{Thing: l.Thing, Send: func(ctx context.Context) checkup.Finding {
				return s.probeLink(ctx, l.path, e.cfg.Checkup.Wait)
			}})
		case !s.servesSite(l.Kind) || !s.Sites.WorksElsewhere(l.site, l.Kind):
			probes = append(probes, s.missingLink(l))
		}
	}
	for _, g := range e.gateways {
		if s.Devices.IsBundlePeer(g) && !g.Up {
			thing := checkup.NewThing(checkup.Device, g.Name, g.Name)
			probes = append(probes, checkup.Known(thing, checkup.DeviceDown, g.Why))
		}
	}
	return append(probes, s.undialledLinks(forSite)...)
}

// undialledLinks lists the links that can't be probed and that this site doesn't dial.
func (s *Links) undialledLinks(forSite bool) (probes []checkup.Probe) {
	sites, _ := s.Sites.All()
	for _, x := range sites {
		if x.Expelled != 0 {
			continue
		}
		p, _ := state.Find(s.Record, (*state.View).Peer, x.Site)
		if forSite && len(x.Links) == 0 && len(p.Via) == 0 && len(p.Addresses) == 0 && x.State == "cut_off" {
			probes = append(probes, checkup.Known(s.wideLink(internet.Name, x.Site, 0).Thing, checkup.NotDialled, ""))
		}
		for _, l := range x.Links {
			_, ofFrames := s.Devices.Bearer(l.Bearer)
			inFiles := s.Devices.CarriesFiles(l.Bearer)
			switch link := s.wideLink(l.Bearer, x.Site, 0); {
			case l.Node != s.Config.Node:
			case inFiles && l.Trouble != "":
				probes = append(probes, checkup.Known(link.Thing, checkup.NoLink, l.Trouble))
			case inFiles:
				probes = append(probes, checkup.Known(link.Thing, checkup.OneWay, ""))
			case l.Down != 0 && ofFrames:
				probes = append(probes, s.missingLink(link))
			}
		}
	}
	return probes
}

func (s *Links) missingLink(l checkedLink) checkup.Probe {
	planned := func(c relay.ScheduledContact) bool { return c.Site == l.site && c.Bearer == l.Kind }
	if l.site == 0 || slices.ContainsFunc(s.Config.Contacts, planned) {
		return checkup.Known(l.Thing, checkup.NotDialled, "")
	}
	for _, e := range s.LinkErrors.Of(l.site) {
		if e.Bearer == l.Kind {
			return checkup.Known(l.Thing, checkup.NoLink, e.Error)
		}
	}
	return checkup.Known(l.Thing, checkup.NoLink, "")
}

func (s *Links) probeLink(ctx context.Context, p relay.Path, wait time.Duration) checkup.Finding {
	began := time.Now()
	err := s.Relay.Probe(ctx, p, wait)
	switch {
	case err == nil:
		return checkup.Finding{Cause: checkup.Echoed, Detail: fmt.Sprintf("%.3f s", time.Since(began).Seconds())}
	case !errors.Is(err, relay.ErrNoEcho):
		return checkup.Finding{Cause: checkup.NoLink, Detail: fusion.DetailOf(err)}
	}
	s.LinkErrors.Note(p.Site, p.Bearer, errors.New(fusion.DetailOf(err)))
	return checkup.Finding{Cause: checkup.NoEcho}
}
