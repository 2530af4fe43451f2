package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/duty/problem"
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

// maxThinProbes keeps a test from filling a Beidou card's sending slots for long.
const maxThinProbes = 3

// TestLinks probes the links of one device of this node.
func (s *Checkups) TestLinks(ctx context.Context, device string, wait time.Duration) []wire.EquipmentFinding {
	bearer, _ := s.Devices.Bearer(device) // a modem for wide links has its bearer's name
	links := slices.DeleteFunc(s.Links.checkedLinks(s.inventory()), func(l checkedLink) bool {
		return l.site == 0 || (l.device != device && (bearer.Modem == "" || l.Kind != device))
	})
	found := make([]wire.EquipmentFinding, len(links))
	var probing sync.WaitGroup
	thin := 0
	for i, l := range links {
		f := &found[i]
		f.Name = problem.Say("到{0}的链路", "link to {0}").With(s.Data.SiteName(l.site))
		if l.path.Thin {
			thin++
		}
		switch {
		case l.path.Link == 0:
			f.Good, f.Value, f.Advice = s.Links.missingLink(l).Send(ctx).Words()
		case l.path.Thin && thin > maxThinProbes:
			f.Value = problem.Say("没有试：一次只试 {0} 条", "not tried: a test probes only {0}").With(maxThinProbes)
			f.Advice = problem.Say("汛前检查会试全部链路。", "A checkup probes them all.")
		default:
			probing.Go(func() { f.Good, f.Value, f.Advice = s.Links.probeBriefly(ctx, l.path, wait) })
		}
	}
	probing.Wait()
	return found
}

// probeBriefly notes no error of the link, since a slow one may need longer than a page waits.
func (s *Links) probeBriefly(ctx context.Context, p relay.Path,
	wait time.Duration) (passed bool, found, do problem.Phrase) {
	switch err := s.Relay.Probe(ctx, p, wait); {
	case err == nil:
		return checkup.Finding{Cause: checkup.Echoed}.Words()
	case errors.Is(err, relay.ErrNoEcho):
		return false, problem.Say("{0}内对方没有应答", "No answer within {0}").With(wait),
			problem.Say("北斗、短波可能需要更久，请再做一次汛前检查，它等得更久。",
				"Beidou and shortwave may need longer. Run a checkup, which waits longer.")
	}
	return checkup.Finding{Cause: checkup.NoLink}.Words()
}
