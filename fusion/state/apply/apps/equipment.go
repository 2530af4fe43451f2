package apps

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// EquipmentSubject declares the devices that are set up on a page. The proposing node has checked their settings.
func EquipmentSubject() apply.Subject {
	return apply.Subject{Commands: apply.Commands{
		command.EquipmentSet: apply.OnCommand[state.Equipment]{Run: setEquipment, IsNew: true, Audit: "equipment.set"},
		command.EquipmentRemove: apply.OnCommand[state.IDKey]{
			Run: removeEquipment, IsNew: true, Audit: "equipment.remove", Reserve: apply.UseWholeReserve,
		},
	}}
}

func setEquipment(c *apply.Change, x state.Equipment) error {
	c.Target = x.Name
	old, there := kv.Get[state.Equipment](c, state.EquipmentKey(x.ID))
	all, err := c.View().AllEquipment()
	if err := cmp.Or(err, state.CheckName("device's name", x.Name), c.CheckRevision(there, old.Revision, x.Revision, "device")); err != nil {
		return err
	}
	switch {
	case slices.ContainsFunc(all, func(o state.Equipment) bool { return o.ID != x.ID && strings.EqualFold(o.Name, x.Name) }):
		return refuse.Conflict("equipment_name_taken", "name: another device has it")
	case !there && len(all) >= state.MaxEquipment:
		return refuse.Conflict("too_much_equipment", "a site has at most %d devices on its page", state.MaxEquipment)
	}
	c.Detail = x.Form + ": " + strings.Join(changedKeys(old, x), " ")
	x.Revision, x.Added, x.By, x.At = old.Revision+1, cmp.Or(old.Added, c.At()), c.Cmd.By, c.At()
	c.Save(state.EquipmentKey(x.ID), x)
	c.Save(state.EquipmentStampKey(), c.Cmd.ID)
	return nil
}

// changedKeys names no values, since they may be secrets.
func changedKeys(old, x state.Equipment) (keys []string) {
	values := func(x state.Equipment) map[string]json.RawMessage {
		var settings map[string]json.RawMessage
		_ = json.Unmarshal([]byte(x.Settings), &settings) // a new device had none
		all := map[string]json.RawMessage{"node": []byte(x.Node)}
		maps.Copy(all, settings)
		for key, secret := range x.Secrets {
			all[key] = []byte(secret)
		}
		return all
	}
	before, after := values(old), values(x)
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after)) {
		if string(before[key]) != string(after[key]) {
			keys = append(keys, key)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(keys)))
}

func removeEquipment(c *apply.Change, k state.IDKey) error {
	c.Target = k.ID.String()
	x, there := kv.Get[state.Equipment](c, state.EquipmentKey(k.ID))
	if !there {
		return refuse.Missing("equipment_unknown", "there is no such device")
	}
	c.Target, c.Detail = x.Name, x.Form
	c.Delete(state.EquipmentKey(k.ID))
	c.Save(state.EquipmentStampKey(), c.Cmd.ID)
	return nil
}
