package server

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// recorded are the devices that the record has for this node.
type recorded struct {
	stamp   fusion.ID // see state.View.EquipmentStamp
	all     []state.Equipment
	leftOut map[fusion.ID]string // those that this node can't run, with the reason
}

func (r recorded) working() []state.Equipment {
	return slices.DeleteFunc(slices.Clone(r.all), func(x state.Equipment) bool { return r.leftOut[x.ID] != "" })
}

// placeholders show the devices that are left out among the gateways, so that each is a problem.
func (r recorded) placeholders() (list devices.Specs) {
	for _, x := range r.all {
		if why := r.leftOut[x.ID]; why != "" {
			parts := devices.Unopened(x.Name+" (!)", transports.FaultMisconfigured, why)
			list = append(list, devices.Spec{Kind: kind.Kind{Noun: "device"},
				Device: kind.Device{Name: x.Name, Settings: why, Open: func(kind.Host) (kind.Parts, error) { return parts, nil }}})
		}
	}
	return list
}

// devicesInForce is what a node runs, and why it doesn't run what the record has now.
type devicesInForce struct {
	recorded
	inFile   []wire.EquipmentState
	waitsFor []string
	failure  string
}

// openRecorded adds the record's devices to those of the file, before anything runs.
func (s *equipment) openRecorded(ctx context.Context) error {
	s.reloader.inForce.Store(&devicesInForce{inFile: s.reloader.devicesOf(s.cfg)})
	s.reloader.followRecord(ctx)
	return nil
}

// followRecord puts the record's devices in force, if they have changed. The file isn't read for that.
func (r *reloader) followRecord(ctx context.Context) {
	r.busy.Lock()
	defer r.busy.Unlock()
	now := *r.inForce.Load()
	stamp, err := state.Look(r.equipment.node, (*state.View).EquipmentStamp)
	isPutOff := stamp == r.putOff.recorded.stamp && len(r.putOff.devices.WaitsFor()) > 0
	if err != nil || stamp == now.stamp || isPutOff || r.equipment.rehearsal {
		return
	}
	plan, err := r.plan(r.file())
	switch r.putOff = (reloadPlan{}); {
	case err != nil:
		if now.failure == "" {
			r.equipment.log.ErrorContext(ctx, "the devices of the page are not in force: the file's own don't pass a reload")
		}
		now.waitsFor, now.failure = nil, fusion.Shorten(err.Error(), maxReloadError)
	case len(plan.devices.WaitsFor()) > 0:
		r.putOff, now.waitsFor, now.failure = plan, plan.devices.WaitsFor(), ""
	default:
		changes := r.apply(ctx, plan)
		r.equipment.log.InfoContext(ctx, "the devices of the page are in force", "gateways", len(changes),
			"left_out", len(plan.recorded.leftOut))
		return
	}
	r.inForce.Store(&now)
}

// readRecord returns the record's devices for this node.
func (r *reloader) readRecord() (x recorded, err error) {
	err = r.equipment.node.View(func(v *state.View) (err error) {
		if x.stamp, err = v.EquipmentStamp(); err == nil {
			x.all, err = v.AllEquipment()
		}
		return err
	})
	here := r.equipment.cfg.Node
	x.all = r.inOrder(slices.DeleteFunc(x.all, func(e state.Equipment) bool { return cmp.Or(e.Node, here) != here }))
	return x, err
}

// inOrder puts a device after those that it may name, and else the oldest first.
func (r *reloader) inOrder(list []state.Equipment) []state.Equipment {
	slices.SortStableFunc(list, func(a, b state.Equipment) int {
		return cmp.Or(cmp.Compare(r.forms.Rank(a.Form), r.forms.Rank(b.Form)), cmp.Compare(a.Added, b.Added))
	})
	return list
}

// devicesOf lists the devices of a configuration file. Those of a kind without a form come last.
func (r *reloader) devicesOf(file config.Config) (list []wire.EquipmentState) {
	specs := r.equipment.specs(file)
	for _, f := range r.forms {
		names := f.Names(file)
		if f.Device != "" && slices.Contains(specs.Names(), f.Device) {
			names = []string{f.Device}
		}
		for _, name := range names {
			list = append(list, wire.EquipmentState{Form: f.Key, Name: name})
		}
	}
	for _, d := range specs.Where(func(d devices.Spec) bool { return d.Kind.Key != "" && len(d.Kind.Forms) == 0 }) {
		list = append(list, wire.EquipmentState{Form: d.Kind.Key, Name: d.Name})
	}
	return list
}
