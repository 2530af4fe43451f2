package forms

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const maxSecret = 32 << 10 // octets; a chain of certificates fits

// Change returns a device after a change, with the revision that its author has seen. It checks each field alone.
func (f Form) Change(old state.Equipment, q wire.EquipmentChange, node string, around Surroundings) (state.Equipment, error) {
	x := state.Equipment{ID: old.ID, Form: f.Key, Node: node, Revision: q.Revision, Added: old.Added}
	switch {
	case old.Revision != q.Revision:
		return x, fusion.E(fusion.Conflict, "revision_conflict", "somebody else has changed or removed the device")
	case cmp.Or(old.Form, f.Key) != f.Key:
		return x, mistake("form", "setting_wrong", "a device keeps its form")
	case f.OneNode && node == "":
		return x, mistake("node", "setting_missing", "name the node that has it")
	case !f.OneNode && node != "":
		return x, mistake("node", "setting_unknown", "each node has such a device")
	}
	if old.Node == node { // it may be unplugged just now
		around = around.orAsIn(old.Settings)
	}
	settings, err := read(f.fields, q.Settings, around, "")
	if err != nil {
		return x, err
	}
	text, err := json.Marshal(settings)
	name, _ := settings["name"].(string)
	if x.Name, x.Settings = cmp.Or(f.Device, name), string(text); err == nil {
		x.Secrets, err = f.secretsAfter(old, settings, q.Secrets)
	}
	return x, err
}

// orAsIn also allows the ports and sound cards that stored settings name.
func (around Surroundings) orAsIn(settings string) Surroundings {
	hasPort, hasSound := around.HasPort, around.HasSound
	isStored := func(name string) bool { return strings.Contains(settings, name+`"`) }
	around.HasPort = func(path string) bool { return hasPort(path) || (isPort(path) && isStored(path)) }
	around.HasSound = func(card string) bool { return hasSound(card) || (isSound(card) && isStored(card)) }
	return around
}

func (f Form) secretsAfter(old state.Equipment, settings Settings, typed map[string]string) (map[string]string, error) {
	for _, key := range slices.Sorted(maps.Keys(typed)) {
		if !slices.ContainsFunc(f.fields, func(x field) bool { return x.Key == key && x.isSecret() }) {
			return nil, fusion.E(fusion.BadRequest, "setting_unknown", "%.60s: it is no secret of this form", key)
		}
	}
	secrets, mayDivert := make(map[string]string), f.mayDivert(old, settings, typed)
	for _, x := range f.fields {
		secret, isTyped := typed[x.Key]
		if !isTyped {
			secret = old.Secrets[x.Key]
		}
		switch secret = strings.TrimSpace(secret); {
		case !x.isSecret():
		case secret == "" && x.Required:
			return nil, mistake(x.Key, "setting_missing", "it must be filled in")
		case len(secret) > maxSecret:
			return nil, mistake(x.Key, "setting_wrong", "it has more than %d octets", maxSecret)
		case secret != "" && !isTyped && mayDivert && x.holds == "secret":
			return nil, mistake(x.Key, "secret_again", "type it again, since it may now go elsewhere")
		case secret != "":
			secrets[x.Key] = secret
		}
	}
	return secrets, nil
}

// mayDivert reports whether a change could send a stored secret to somebody else, and so let them read it.
func (f Form) mayDivert(old state.Equipment, settings Settings, typed map[string]string) bool {
	var before Settings
	_ = json.Unmarshal([]byte(old.Settings), &before) // a new device has none, and no secrets either
	return slices.ContainsFunc(f.fields, func(x field) bool {
		if x.holds == "certificates" {
			_, changes := typed[x.Key]
			return changes
		}
		matters := !x.Harmless && slices.Contains([]string{"text", "switch", "pairs", "table"}, x.holds)
		return matters && !reflect.DeepEqual(before[x.Key], settings[x.Key])
	})
}
