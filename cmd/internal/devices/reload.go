package devices

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Plan is a reload that has passed all checks.
type Plan struct {
	specs Specs
	stops []*Device
}

// Plan tries the devices of a new configuration. It changes nothing.
func (s *Set) Plan(specs Specs) (Plan, error) {
	p := Plan{specs: specs}
	for _, d := range s.All() {
		stays := d.turn == specs.Turn(d.Spec.Net) && slices.ContainsFunc(specs, d.runsAs)
		if !d.Spec.Kind.Restart && !stays {
			p.stops = append(p.stops, d)
		}
	}
	return p, errors.Join(s.checkNets(specs), s.try(p))
}

func (d *Device) runsAs(spec Spec) bool {
	return !d.failed && d.Spec.isSameDevice(spec) && reflect.DeepEqual(d.Spec.Settings, spec.Settings) &&
		d.secrets == spec.secrets()
}

// checkNets refuses a first data modem on the net of a radio that keeps running. That radio would drop the speech
// that has to wait for data.
func (s *Set) checkNets(specs Specs) error {
	for _, radio := range specs.Where(func(x Spec) bool { return x.Kind.Restart && x.Net != "" }) {
		modems := specs.Where(func(x Spec) bool { return x.Net == radio.Net && x.Turn > 0 })
		if len(modems) > 0 && s.host.Turn(radio.Net) == 0 {
			return fmt.Errorf("%s now shares the net of %s %q, which needs a restart",
				modems[0].Kind.Key, radio.Kind.Noun, radio.Name)
		}
	}
	return nil
}

// try opens a plan's devices without running them. That finds unreadable secrets and names that are taken.
func (s *Set) try(p Plan) (errs error) {
	taken := s.namesThatStay(p)
	for _, spec := range p.specs.Where(func(x Spec) bool { return !x.Kind.Restart }) {
		open := spec.Open
		if spec.Trial != nil {
			open = spec.Trial
		}
		parts, err := open(s.hostFor(spec, p.specs))
		if err != nil {
			errs = errors.Join(errs, spec.failure(err))
			continue
		}
		for _, gw := range parts.Gateways {
			if taken[gw.Name()] {
				errs = errors.Join(errs, fmt.Errorf("two gateways are called %q", gw.Name()))
			}
			taken[gw.Name()] = true
		}
		if parts.Close != nil {
			defer parts.Close() // only at the end, so that two devices that claim one thing are found
		}
	}
	return errs
}

// namesThatStay returns the names among the gateways that try doesn't open again.
func (s *Set) namesThatStay(p Plan) map[string]bool {
	taken := make(map[string]bool)
	for _, gw := range s.gateways.Own() {
		taken[gw.Name()] = true
	}
	for _, d := range s.All() {
		for i, name := range d.shownAs {
			isGateway := i < len(d.Parts.Gateways)
			taken[name] = d.Spec.Kind.Restart || (!isGateway && !slices.Contains(p.stops, d))
		}
	}
	return taken
}

// WaitsFor names the devices that the plan would stop during a call.
func (p Plan) WaitsFor() (names []string) {
	for _, d := range p.stops {
		if d.Parts.InCall != nil && d.Parts.InCall() {
			names = append(names, d.Spec.Name)
		}
	}
	return names
}

// Apply carries a plan out, and returns the names of the gateways concerned. The old devices stop first, since new
// ones may need their ports.
func (s *Set) Apply(p Plan) (stopped, started []string) {
	var stopping sync.WaitGroup
	for _, d := range p.stops {
		stopped = append(stopped, d.shownAs...)
		stopping.Go(func() { s.release(d) })
	}
	stopping.Wait()
	var next, fresh []*Device
	for _, spec := range p.specs {
		d := s.find(spec)
		if d == nil || slices.Contains(p.stops, d) {
			d = s.reopen(spec, p.specs, d)
			fresh = append(fresh, d)
		}
		next = append(next, d)
	}
	s.show(fresh)
	s.list.Store(&next)
	s.startAll()
	for _, d := range fresh {
		started = append(started, d.shownAs...)
	}
	return stopped, started
}

func (s *Set) find(spec Spec) *Device {
	for _, d := range s.All() {
		if d.Spec.isSameDevice(spec) {
			return d
		}
	}
	return nil
}

// reopen is open for a reload, which can't be undone any more. A device that fails is shown with its error, and the
// next reload tries it again.
func (s *Set) reopen(spec Spec, all Specs, old *Device) *Device {
	d, err := s.open(spec, all, old)
	if err == nil {
		return d
	}
	return &Device{Spec: spec, Parts: Unopened(spec.Name, transports.FaultUnplugged, err.Error()), failed: true}
}

// Unopened returns the parts of a device that only shows why it doesn't run.
func Unopened(name, fault, why string) kind.Parts {
	const unknownBars = -1
	st := transports.GatewayState{Kind: "unopened", Bars: unknownBars, Fault: fault, Why: why}
	return kind.Parts{Shown: []kind.Shown{{Name: name, Suffix: " (!)", State: func() transports.GatewayState { return st }}}}
}
