package server

import (
	"cmp"
	"context"
	"reflect"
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

	relatives []kind.Relative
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
	inFile      []wire.EquipmentState
	announced   []string // for the other sites
	learnsPeers bool
	waitsFor    []string
	failure     string
}

func (r *reloader) putInForce(file, all config.Config, x recorded) {
	specs := all.Devices()
	r.inForce.Store(&devicesInForce{recorded: x, inFile: r.devicesOf(file), announced: specs.Announced(),
		learnsPeers: slices.ContainsFunc(specs, func(d devices.Spec) bool { return d.LearnsPeers })})
}

// openRecorded adds the record's devices to those of the file, before anything runs.
func (s *equipment) openRecorded(ctx context.Context) error {
	s.reloader.putInForce(s.cfg, s.cfg, recorded{})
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
	isSame := stamp == now.stamp && (!now.learnsPeers || reflect.DeepEqual(r.relatives(), now.relatives))
	if err != nil || isSame || isPutOff || r.equipment.rehearsal {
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
	x.relatives = r.relatives()
	x.all = r.inOrder(slices.DeleteFunc(x.all, func(e state.Equipment) bool { return cmp.Or(e.Node, here) != here }))
	return x, err
}

// relativesOf lists the parent and the children whose devices have announced something.
func relativesOf(v *state.View) (list []kind.Relative, _ error) {
	site, err1 := v.Site()
	place, err2 := v.Place()
	peers, err3 := v.Peers()
	for _, p := range peers {
		if !p.Enrolled() || p.Site.Terminal() || (p.Site != place.Parent && p.Parent != site.Number) {
			continue
		}
		if announced, _ := v.Dishes(p.Site); len(announced) == 0 {
			continue
		} else if r := (kind.Relative{Site: p.Site, Announced: announced}); p.Site == place.Parent {
			list = slices.Insert(list, 0, r)
		} else {
			list = append(list, r)
		}
	}
	return list, cmp.Or(err1, err2, err3)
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
