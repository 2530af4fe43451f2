package matter

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// RenumberedIDs maps each ID that an open matter derives from a unit's number to the ID that follows from the new number.
func RenumberedIDs(r kv.Source, renumbered func(fusion.Number) fusion.Number) map[fusion.ID]fusion.ID {
	ids := map[fusion.ID]fusion.ID{}
	for _, m := range Open(r) {
		for _, p := range m.Parts {
			from, to := p.Unit, renumbered(p.Unit)
			ids[AboutPerson(from, "", p.Object, p.ID, m.Exercise)] = AboutPerson(to, "", p.Object, p.ID, m.Exercise)
			ids[SupportID(from)] = SupportID(to)
			if a, there := kv.Get[state.Alert](r, table.Alert.OfID(p.ID)); there {
				ids[aboutRadio(from, a)] = aboutRadio(to, a)
			}
		}
	}
	return ids
}

// AboutKey is the key that leads to the open matter about a person or an incident.
func AboutKey(about fusion.ID) kv.Key { return aboutKey(about) }
