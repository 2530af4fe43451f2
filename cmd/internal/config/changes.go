package config

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

// WithDevicesOf returns c with all keys of next that a reload can change.
func (c Config) WithDevicesOf(next Config) Config {
	t, out := next.Telephone, next.WarningsOut
	c.Telephone.Trunks, c.Telephone.Classes, c.Telephone.Entry = t.Trunks, t.Classes, t.Entry
	c.WarningsOut.Modems, c.WarningsOut.TextOrder = out.Modems, out.TextOrder
	c.WarningsOut.Calls.Trunks = out.Calls.Trunks
	c.Sections = maps.Clone(c.Sections)
	for _, k := range c.Program.AllKinds() {
		if section, found := next.Sections[k.Key]; found && !k.Restart {
			c.Sections[k.Key] = section
		}
	}
	next.Cameras.Recording = c.Cameras.Recording
	c.Cameras = next.Cameras
	return c
}

// ChangedKeys lists the keys whose values differ. A list counts as one key.
func ChangedKeys(a, b Config) []string {
	keys := keysThatDiffer("", reflect.ValueOf(a), reflect.ValueOf(b))
	for _, key := range slices.Sorted(maps.Keys(a.Sections)) {
		before, after := reflect.ValueOf(a.Sections[key]), reflect.ValueOf(b.Sections[key])
		keys = append(keys, keysThatDiffer(key, before.Elem(), after.Elem())...)
	}
	return keys
}

func keysThatDiffer(key string, a, b reflect.Value) (keys []string) {
	bothEmpty := (a.Kind() == reflect.Slice || a.Kind() == reflect.Map) && a.Len() == 0 && b.Len() == 0
	if bothEmpty || reflect.DeepEqual(a.Interface(), b.Interface()) {
		return nil
	}
	isSection := false
	for i := 0; a.Kind() == reflect.Struct && i < a.NumField(); i++ {
		f := a.Type().Field(i)
		if name, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); f.IsExported() && name != "-" {
			isSection = true
			keys = append(keys, keysThatDiffer(strings.Trim(key+"."+name, "."), a.Field(i), b.Field(i))...)
		}
	}
	if !isSection {
		return []string{key}
	}
	return keys
}

// Isolated returns a configuration with which the server talks only to browsers. It copies the harmless
// settings onto the defaults, so that a gateway added by a later release is off too.
func (c Config) Isolated() (Config, error) {
	alone, err := c.Program.Defaults()
	alone.Data, alone.Seal, alone.Site, alone.Node = c.Data, c.Seal, c.Site, c.Node
	alone.Console, alone.Trust, alone.Media.Listen = c.Console, c.Trust, c.Media.Listen
	alone.Console.Announce, alone.Console.Nodes = "", nil // these lead browsers to the real site
	alone.Telephone.UDP, alone.Telephone.TCP, alone.Telephone.TLS = "", "", ""
	alone.Cameras.Recording = c.Cameras.Recording
	alone.Desk, alone.Alerts, alone.Warnings, alone.Signoff = c.Desk, c.Alerts, c.Warnings, c.Signoff
	alone.Disk, alone.Retention, alone.Log, alone.Metrics, alone.Profile = c.Disk, c.Retention, c.Log, c.Metrics, c.Profile
	return alone, err
}

// Edited returns a copy after edit has changed it. edit must replace lists, and not change their entries.
func (c Config) Edited(edit func(config reflect.Value) error) (Config, error) {
	c.Sections = maps.Clone(c.Sections)
	for key, section := range c.Sections {
		clone := reflect.New(reflect.TypeOf(section).Elem())
		clone.Elem().Set(reflect.ValueOf(section).Elem())
		c.Sections[key] = clone.Interface()
	}
	if err := edit(reflect.ValueOf(&c).Elem()); err != nil {
		return c, err
	}
	c.completeNumbers()
	return c, c.Check()
}
