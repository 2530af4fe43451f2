package health

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/spoken"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

func (s *Checkups) trunkProbes(e inventory) (probes []checkup.Probe) {
	for _, name := range e.cfg.OutgoingTrunks() {
		send := func(ctx context.Context) checkup.Finding {
			found := checkup.Finding{Cause: checkup.NoNumber}
			if number := e.cfg.Checkup.Number(); number != "" { // even if it is down: only a call may clear that
				found = s.checkupCall(ctx, e, checkup.Trunk, switchboard.Target{Trunk: name, Digits: number})
			}
			if why, down := s.inventory().down(name); down {
				return checkup.Finding{Cause: checkup.DeviceDown, Detail: why}
			}
			return found
		}
		probes = append(probes,
			checkup.Probe{Thing: checkup.NewThing(checkup.Trunk, name, s.Config.Node, name), Send: send})
	}
	return probes
}

func (s *Checkups) dutyPhoneProbes(e inventory) (probes []checkup.Probe) {
	for _, unit := range s.Directory.DutyPhones() {
		probes = append(probes, checkup.Probe{
			Thing: checkup.NewThing(checkup.DutyPhone, fmt.Sprint(s.Directory.Name(unit), " ", unit), unit),
			Send: func(ctx context.Context) checkup.Finding {
				return s.checkupCall(ctx, e, checkup.DutyPhone, switchboard.Target{Unit: unit})
			}})
	}
	return probes
}

// checkupCall makes a test call. It hangs up as soon as a caller waits, or the telephone has another call.
func (s *Checkups) checkupCall(ctx context.Context, e inventory, kind string, to switchboard.Target) checkup.Finding {
	needed := func() bool {
		return slices.ContainsFunc(s.realCalls(), func(c switchboard.Call) bool {
			return c.Status == switchboard.StatusQueued || (to.Unit != 0 && (c.To == to.Unit || c.From.Unit == to.Unit))
		})
	}
	if full := s.SIP.AutomaticLines(to.Trunk) > 0 && s.SIP.SpareLines(to.Trunk) <= 0; full || needed() {
		return checkup.Finding{Cause: checkup.InUse}
	}
	ctx, hangUp := context.WithCancel(ctx)
	var watch sync.WaitGroup
	defer watch.Wait()
	defer hangUp()
	watch.Go(func() {
		for jobs.Pause(ctx, 100*time.Millisecond) && !needed() {
		}
		hangUp()
	})
	outcome, err := e.caller.TestCall(ctx, s.NewID(), to, e.cfg.Checkup.Wait)
	if ctx.Err() != nil {
		return checkup.Finding{Cause: checkup.InUse}
	}
	return checkup.CallFinding(kind, outcome, err)
}

func (s *Checkups) textProbes(e inventory) (probes []checkup.Probe) {
	links := s.Links.thinLinks()
	for _, t := range e.texters {
		thing := checkup.NewThing(checkup.Text, t.Name(), s.Config.Node, t.Name())
		hasAddress := e.cfg.Checkup.TextAddress(t) != ""
		switch why, down := e.down(t.Name()); {
		case !hasAddress && slices.ContainsFunc(links, func(l checkedLink) bool { return l.device == t.Name() }):
			// The probes of its links test the device.
		case !hasAddress && down:
			probes = append(probes, checkup.Known(thing, checkup.DeviceDown, why))
		default:
			probes = append(probes, checkup.Probe{Thing: thing, Send: func(ctx context.Context) checkup.Finding {
				found := e.cfg.Checkup.SendText(ctx, t, s.Config.Node, s.NewID())
				if why, down := s.inventory().down(t.Name()); down && found.Cause == checkup.InUse {
					return checkup.Finding{Cause: checkup.DeviceDown, Detail: why} // as the list of problems says
				}
				return found
			}})
		}
	}
	return probes
}

// radioChannels leaves out the loudspeakers of cameras, which stand in public.
func radioChannels(g wire.GatewayState) []wire.GatewayChannel {
	if g.Kind == "gb28181" {
		return nil
	}
	return g.Channels
}

func radioThing(g wire.GatewayState, c wire.GatewayChannel) checkup.Thing {
	name := c.Name
	if !strings.Contains(name, g.Name) {
		name = g.Name + " " + name
	}
	return checkup.NewThing(checkup.Radio, name, g.Node, g.Name, c.Name, c.Groups)
}

func (s *Checkups) radioProbes(e inventory) (probes []checkup.Probe) {
	announcer := spoken.Announcer{Talks: s.Talks, Voice: e.voice, Conference: s.Directory.Duplex, NewID: s.NewID}
	for _, g := range e.gateways {
		for i, c := range radioChannels(g) {
			channel := func() radio.State { return s.radioChannel(g.Name, i) }
			probes = append(probes, checkup.Probe{Thing: radioThing(g, c),
				Send: func(ctx context.Context) checkup.Finding {
					if why, down := s.inventory().down(g.Name); down {
						return checkup.Finding{Cause: checkup.DeviceDown, Detail: why}
					}
					return e.cfg.Checkup.CallRadio(ctx, channel, announcer.RadioCheck)
				}})
		}
	}
	return probes
}

// radioChannel returns the state of a gateway's channel, or the zero value if it is gone.
func (s *Checkups) radioChannel(gateway string, index int) radio.State {
	if g := s.Gateways.Find(gateway); g != nil {
		if channels := g.State().Channels; index < len(channels) {
			return channels[index]
		}
	}
	return radio.State{}
}
