package server

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

// reloadPlan is a configuration that has passed all checks.
type reloadPlan struct {
	cfg       config.Config
	restart   []string // changed keys that it leaves out
	devices   devices.Plan
	setTrunks func(context.Context)
}

// planReload reads and checks the file. It changes nothing.
func (s *equipment) planReload(source *reloadSource) (p reloadPlan, err error) {
	if s.rehearsal {
		return p, errors.New("this is a rehearsal of a restore: it has no gateways")
	}
	if p.cfg, p.restart, err = source.read(s.cfg); err != nil {
		return p, err
	}
	lines, err := p.cfg.Telephone.Config()
	if err == nil {
		p.setTrunks, err = s.telephony.sip.PrepareTrunks(lines.Trunks)
	}
	var tried error
	s.trialSwitch = video.New(video.Deps{Log: s.log})
	p.devices, tried = s.devices.Plan(s.specs(p.cfg))
	return p, errors.Join(err, tried)
}

// replaceDevices carries a plan out.
func (s *equipment) replaceDevices(ctx context.Context, p reloadPlan) []wire.ReloadChange {
	for _, c := range devices.Find[*camera.Pull](&s.devices) {
		c.Retry() // its password may have been corrected at the camera
	}
	stopped, started := s.devices.Apply(p.devices)
	p.setTrunks(ctx)
	s.useDevices(p.cfg)
	return changesOf(stopped, started)
}

// useDevices tells all parts that keep something of the devices' configuration.
func (s *equipment) useDevices(c config.Config) {
	s.reloaded.Store(&c)
	s.people.directory.Configure(c.Directory())
	s.warnings.sender.SetTexters(s.texters())
	s.warnings.gateways.caller.SetTrunks(c.WarningTrunks())
	s.console.api.SetLines(api.Lines{Trunks: c.DialledTrunks(), Classes: c.Classes(), Emergency: c.Emergencies(),
		Handsets: c.HandsetUnits(), SatelliteNumbers: c.SatelliteNumbers(), HandsetDevices: c.HandsetDevices()})
}
