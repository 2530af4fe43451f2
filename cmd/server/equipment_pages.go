package server

import (
	"cmp"
	"os"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/cmd/internal/forms"
	"github.com/guantong-net/guantong/cmd/internal/health"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

// equipmentPages serves the page on which devices are set up. It implements api.Equipment.
type equipmentPages struct {
	*reloader
	checkups func() *health.Checkups
}

func (p equipmentPages) Forms() []wire.EquipmentForm { return p.forms.Describe() }

func (p equipmentPages) Prepare(old state.Equipment, q wire.EquipmentChange,
	node string) (x state.Equipment, err error) {
	form, err := p.forms.Of(q.Form)
	if err != nil {
		return x, err
	} else if node != "" && node != p.equipment.cfg.Node {
		return x, fusion.E(fusion.NotFound, "node_unknown", "there is no node %.60q", node)
	}
	if x, err = form.Change(old, q, node, p.surroundings()); err != nil {
		return x, form.Word(err)
	}
	x.Added = cmp.Or(x.Added, state.MillisOf(time.Now()))
	blame := func(err error) error { return form.Blame(err, &p.secrets) }
	return x, form.Word(p.try(x.ID, []state.Equipment{x}, blame))
}

func (p equipmentPages) CheckRemoval(id fusion.ID) error {
	return p.try(id, nil, func(err error) error {
		return fusion.E(fusion.Conflict, "equipment_in_use", "another device needs it: %s", p.secrets.Explain(err))
	})
}

// try plans the devices with one of them replaced, and changes nothing.
func (p equipmentPages) try(id fusion.ID, instead []state.Equipment, blame func(error) error) error {
	if p.equipment.rehearsal {
		return fusion.E(fusion.Conflict, "equipment_wrong", "%v", errRehearsal)
	}
	p.busy.Lock()
	defer p.busy.Unlock()
	defer func() { p.secrets.KeepOnly(p.inForce.Load().all) }()
	now, err := p.plan(p.file())
	if err != nil && instead == nil {
		return nil // the file's fault mustn't keep a device in the record
	} else if err != nil {
		return fusion.E(fusion.Conflict, "bad_configuration", "%v", err)
	}
	others := slices.DeleteFunc(now.recorded.working(), func(x state.Equipment) bool { return x.ID == id })
	next, err := p.planWith(now.file, recorded{all: p.inOrder(append(others, instead...))})
	if err == nil && instead != nil { // a server starts with a flaw of its file, but a page takes none
		err = next.cfg.Devices().Where(func(d devices.Spec) bool { return d.Name == instead[0].Name }).Flaws()
	}
	if err != nil {
		return blame(err)
	}
	return nil
}

func (p equipmentPages) surroundings() forms.Surroundings {
	ports, sounds, node := forms.Ports(os.DirFS("/")), forms.Sounds(os.DirFS("/")), p.equipment.node
	return forms.Surroundings{Site: p.equipment.cfg.Site.Number,
		HasPort:  func(path string) bool { return slices.Contains(ports, path) },
		HasSound: func(card string) bool { return slices.Contains(sounds, card) },
		Has: func(what string, n fusion.Number) (there bool) {
			switch what {
			case "group":
				_, there = state.Find(node, (*state.View).Group, n)
			case "position":
				_, there = state.Find(node, (*state.View).Position, n)
			default:
				_, there = state.Find(node, (*state.View).Unit, n)
			}
			return there
		}}
}

func (p equipmentPages) Here() wire.NodeEquipment {
	now := p.inForce.Load()
	out := wire.NodeEquipment{Node: p.equipment.cfg.Node, Devices: slices.Clone(now.inFile), Waiting: now.waitsFor,
		Error: now.failure, Ports: forms.Ports(os.DirFS("/")), Sounds: forms.Sounds(os.DirFS("/"))}
	for _, x := range now.all {
		out.Devices = append(out.Devices, wire.EquipmentState{ID: x.ID, Revision: x.Revision, Form: x.Form,
			Name: x.Name})
	}
	for i := range out.Devices {
		d := &out.Devices[i]
		if why, isLeftOut := now.leftOut[d.ID]; isLeftOut {
			d.State, d.Fault, d.Why = "faulty", transports.FaultMisconfigured, why
		} else if gw := p.equipment.gateways.Find(d.Name); gw != nil {
			d.State, d.Fault, d.Why = p.equipment.conditionOf(gw)
			d.Test = p.testOf(*d)
		}
	}
	return out
}
