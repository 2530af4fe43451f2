package server

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

// reloadPlan is a configuration that has passed all checks.
type reloadPlan struct {
	file      config.Config // what the file gives
	recorded  recorded
	cfg       config.Config // both together
	devices   devices.Plan
	setTrunks func(context.Context)
}

// file returns the configuration in force, without the record's devices.
func (r *reloader) file() config.Config { return r.source.apply(r.equipment.cfg) }

// plan checks a file together with the record's devices, and changes nothing. A device of the record that fails is
// left out, so that it stops no other.
func (r *reloader) plan(file config.Config) (reloadPlan, error) {
	x, err := r.readRecord()
	if err != nil {
		return reloadPlan{}, err
	}
	p, err := r.planWith(file, x)
	if err == nil || len(x.all) == 0 {
		return p, err
	} else if _, err := r.planWith(file, recorded{}); err != nil {
		return reloadPlan{}, err
	}
	x.leftOut = make(map[fusion.ID]string)
	r.sift(file, nil, x.all, x.leftOut)
	return r.planWith(file, x)
}

// sift returns the good devices, and those of the others that work beside them. It halves the others until it finds
// those that don't.
func (r *reloader) sift(file config.Config, good, others []state.Equipment, leftOut map[fusion.ID]string) []state.Equipment {
	all := slices.Concat(good, others)
	_, err := r.planWith(file, recorded{all: all})
	if err == nil {
		return all
	} else if len(others) == 1 {
		leftOut[others[0].ID] = fusion.Shorten(r.secrets.Explain(err), maxLeftOutReason)
		return good
	}
	half := len(others) / 2
	return r.sift(file, r.sift(file, good, others[:half], leftOut), others[half:], leftOut)
}

const maxLeftOutReason = 300 // octets

func (r *reloader) planWith(file config.Config, x recorded) (p reloadPlan, err error) {
	s := r.equipment
	p.file, p.recorded = file, x
	file.Relatives = x.relatives
	p.cfg, err = file.Edited(func(c reflect.Value) error {
		for _, device := range x.working() {
			if form, _ := r.forms.Of(device.Form); form.Device != "" && slices.Contains(s.specs(file).Names(), form.Device) {
				return fusion.E(fusion.Conflict, "equipment_in_file", "the configuration file has %s", form.Key)
			}
			if err := r.forms.Add(c, file.Site.Number, device, &r.secrets); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return p, err
	}
	lines, err := p.cfg.Telephone.Config()
	if err == nil {
		p.setTrunks, err = s.telephony.sip.PrepareTrunks(lines.Trunks)
	}
	var tried error
	s.trialSwitch = video.New(video.Deps{Log: s.log})
	p.devices, tried = s.devices.Plan(append(s.specs(p.cfg), x.placeholders()...))
	return p, errors.Join(err, tried)
}

// apply carries a plan out.
func (r *reloader) apply(ctx context.Context, p reloadPlan) []wire.ReloadChange {
	s := r.equipment
	for _, c := range devices.Find[*camera.Pull](&s.devices) {
		c.Retry() // its password may have been corrected at the camera
	}
	stopped, started := s.devices.Apply(p.devices)
	p.setTrunks(ctx)
	s.useDevices(p.cfg)
	r.putInForce(p.file, p.cfg, p.recorded)
	r.secrets.KeepOnly(p.recorded.all)
	return changesOf(stopped, started)
}

// useDevices tells all parts that keep something of the devices' configuration.
func (s *equipment) useDevices(c config.Config) {
	s.reloaded.Store(&c)
	s.people.directory.Configure(c.Directory())
	s.warnings.sender.SetTexters(s.texters())
	s.warnings.gateways.caller.SetTrunks(c.WarningTrunks())
	s.console.api.SetLines(api.Lines{Trunks: c.DialledTrunks(), Classes: c.Classes(), Emergency: c.Emergencies(),
		ConferenceTrunks: conferenceTrunks(c.Telephone.Trunks),
		Handsets:         c.HandsetUnits(), SatelliteNumbers: c.SatelliteNumbers(), HandsetDevices: c.HandsetDevices()})
}
