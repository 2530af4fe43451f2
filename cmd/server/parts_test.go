package server

import (
	"reflect"
	"slices"
	"testing"
)

// A part would replace another one of the same name. The empty server also shows that a part which isn't
// configured can be listed.
func TestEachPartHasANameOfItsOwn(t *testing.T) {
	seen := make(map[string]bool)
	s := new(server)
	s.join()
	for _, p := range s.parts() {
		if seen[p.name] {
			t.Errorf("two parts are named %q", p.name)
		}
		seen[p.name] = true
	}
}

// A part that join forgets would be a nil pointer, perhaps on a path that only an emergency takes.
func TestEachPartIsGivenAllThePartsThatItUses(t *testing.T) {
	s := new(server)
	s.join()
	setLater := []string{"now", "cert", "otherAddresses", "leaveTrial"} // by newServer and its steps
	parts, addresses := reflect.ValueOf(s).Elem(), make(map[reflect.Type]uintptr)
	for f, part := range parts.Fields() {
		if part.Kind() == reflect.Struct {
			addresses[reflect.PointerTo(f.Type)] = part.UnsafeAddr()
		}
	}
	for p, part := range parts.Fields() {
		if part.Kind() != reflect.Struct {
			continue
		}
		for f, value := range part.Fields() {
			if want, isPart := addresses[f.Type]; (isPart && value.Pointer() != want) ||
				(f.Type.Kind() == reflect.Func && value.IsNil() && !slices.Contains(setLater, f.Name)) {
				t.Errorf("join doesn't give %s its %s", p.Name, f.Name)
			}
		}
	}
}
