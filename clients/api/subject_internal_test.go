package api

import (
	"reflect"
	"testing"
)

func TestNoSubjectIsGivenTheWholeServer(t *testing.T) {
	ours, seen := reflect.TypeFor[Server]().PkgPath(), map[reflect.Type]bool{}
	var walk func(path string, x reflect.Type)
	walk = func(path string, x reflect.Type) {
		switch x {
		case reflect.TypeFor[Server](), reflect.TypeFor[Deps](), reflect.TypeFor[Config](), reflect.TypeFor[parts](),
			reflect.TypeFor[rules]():
			t.Errorf("%s is a %s: give the subject only what it uses", path, x)
			return
		}
		if seen[x] {
			return
		}
		seen[x] = true
		switch kind := x.Kind(); {
		case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
			walk(path, x.Elem())
		case kind == reflect.Struct && x.PkgPath() == ours:
			for f := range x.Fields() {
				walk(path+"."+f.Name, f.Type)
			}
		}
	}
	for _, subject := range unwired().subjects() {
		walk(reflect.TypeOf(subject).String(), reflect.TypeOf(subject))
	}
}
