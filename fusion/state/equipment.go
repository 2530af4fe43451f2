package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Equipment (接入设备) is a device that was set up on a page. Added, By and At are set by Apply.
type Equipment struct {
	ID   fusion.ID `json:"id"`
	Form string    `json:"form"` // the key in the configuration to which it is added
	Name string    `json:"name"`
	Node string    `json:"node,omitempty"` // empty: each node has it
	// Settings is a JSON object, by the form's keys. This site's numbers are short there, so they outlast a renumbering.
	Settings string            `json:"settings"`
	Secrets  map[string]string `json:"-" cbor:"secrets,omitempty"` // by the form's keys
	Revision uint64            `json:"revision"`                   // rises with each change
	Added    Millis            `json:"added"`
	By       string            `json:"by"` // the user who changed it last
	At       Millis            `json:"at"`
}

// MaxEquipment limits a site's equipment.
const MaxEquipment = 1000

// EquipmentKey is the key of one device.
func EquipmentKey(id fusion.ID) kv.Key { return table.Equipment.Named("e").ID(id) }

// EquipmentStampKey is the key of EquipmentStamp.
func EquipmentStampKey() kv.Key { return table.Equipment.Named("s") }

// AllEquipment lists the devices, the oldest first.
func (v *View) AllEquipment() ([]Equipment, error) {
	list, err := all[Equipment](v, table.Equipment.Named("e"))
	slices.SortStableFunc(list, func(a, b Equipment) int { return cmp.Compare(a.Added, b.Added) })
	return list, err
}

// Equipment returns one device.
func (v *View) Equipment(id fusion.ID) (Equipment, error) {
	return one[Equipment](v, EquipmentKey(id), "equipment_unknown", "device")
}

// EquipmentStamp returns the ID of the last command that has changed any device.
func (v *View) EquipmentStamp() (fusion.ID, error) {
	id, _, err := kv.Find[fusion.ID](v.r, EquipmentStampKey())
	return id, err
}
