package apply_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

var commandPayloads, opPayloads = rulebook.Current.Payloads()

var recordFields = flag.Bool("release", false, "record today's payload fields as released")

// releasedFields names the cluster version of the last release, and then each field of its payloads.
const releasedFields = "testdata/released-fields.txt"

// opFieldsSince gives the cluster version of each op, and field of an op, that came after the last release. An
// older site holds such an op back, so the sender must do without it there, or be able to wait. A name is the
// op's type number, followed by the CBOR keys that lead to the field, such as "op 6 14".
var opFieldsSince = map[string]uint32{
	"op 26 12":     state.ClusterVersion, // not sent to release 0.4: see sourcesOf
	"op 25 5":      state.ClusterVersion,
	"op 27 8":      state.ClusterVersion,
	"op 61 5":      state.ClusterVersion,
	"op 106":       state.ClusterVersion,
	"op 105 1 3 5": state.ClusterVersion,
	"op 105 1 3 6": state.ClusterVersion,
	"op 86 7":      state.ClusterVersion,
	"op 60 9":      state.ClusterVersion,
	"op 155":       state.ClusterVersion,
	"op 145 4":     state.ClusterVersion,
	"op 145 5":     state.ClusterVersion,
	"op 165":       state.ClusterVersion,
	"op 160":       state.ClusterVersion,
	"op 170":       state.ClusterVersion,
	"op 175":       state.ClusterVersion,
	"op 180":       state.ClusterVersion,
	"op 181":       state.ClusterVersion,
	"op 182":       state.ClusterVersion,
	"op 183":       state.ClusterVersion,
	"op 61 2 20":   state.ClusterVersion,
	"op 61 3 29":   state.ClusterVersion, // this and the next three are never sent: see forSitesAbove
	"op 61 3 30":   state.ClusterVersion,
	"op 63 2 29":   state.ClusterVersion,
	"op 63 2 30":   state.ClusterVersion,
	"op 187":       state.ClusterVersion,
	"op 176":       state.ClusterVersion,
	"op 89 1 1 15": state.ClusterVersion, // never sent: see forOtherSites
}

// neverProposed lists the new fields that no proposer fills: the payload's type also serves as a stored object, or for
// another command. A name reads like "command 170 exercise".
var neverProposed = []string{
	"command 827 5", "command 827 6", // an outage is noted without calls and provisions
	"command 32 calls down", // an alert is raised without calls
}

// field is a payload or a field in it.
type field struct {
	name, parent string // such as "command 30 outside number"
	// fill gives the field a value, within a payload that is empty otherwise.
	fill func(payload reflect.Value)
}

// fieldsOf lists a field of type t and all fields below it. The function locate finds the field in a payload.
func fieldsOf(name, parent string, t reflect.Type, locate func(reflect.Value) reflect.Value) []field {
	all := []field{{name, parent, func(v reflect.Value) { fill(locate(v)) }}}
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		outer := locate
		t, locate = t.Elem(), func(v reflect.Value) reflect.Value { return element(outer(v)) }
	}
	if t.Kind() != reflect.Struct {
		return all
	}
	for _, f := range reflect.VisibleFields(t) {
		key, _, _ := strings.Cut(cmp.Or(f.Tag.Get("cbor"), f.Tag.Get("json")), ",")
		if !f.IsExported() || f.Anonymous && key == "" || key == "-" {
			continue
		}
		inner := func(v reflect.Value) reflect.Value { return locate(v).FieldByIndex(f.Index) }
		all = append(all, fieldsOf(name+" "+cmp.Or(key, f.Name), name, f.Type, inner)...)
	}
	return all
}

// element makes the one element of a pointer or slice. A map's element can't be set in place, so it is only a copy.
func element(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return v.Elem()
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return v.Index(0)
	}
	x := reflect.New(v.Type().Elem()).Elem()
	v.Set(reflect.MakeMap(v.Type()))
	v.SetMapIndex(reflect.Zero(v.Type().Key()), x)
	return x
}

// fill sets a value to something other than zero.
func fill(v reflect.Value) {
	switch {
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.CanFloat():
		v.SetFloat(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Array:
		fill(v.Index(0))
	case v.Kind() == reflect.Struct:
		for _, inner := range v.Fields() {
			if inner.CanSet() {
				fill(inner)
			}
		}
	default:
		fill(element(v))
	}
}

func identity(v reflect.Value) reflect.Value { return v }

// released returns the last release's cluster version, and whether it knows a field.
func released(t *testing.T) (version uint32, knows func(string) bool) {
	data, err := os.ReadFile(releasedFields)
	lines := strings.Split(string(data), "\n")
	if _, scanErr := fmt.Sscanf(lines[0], "cluster version %d", &version); err != nil || scanErr != nil {
		t.Fatal(err, scanErr)
	}
	return version, func(name string) bool { return name == "" || slices.Contains(lines, name) }
}

// An older node stops at a field that it doesn't know.
func TestANewFieldOfACommandNeedsANewClusterVersion(t *testing.T) {
	version, knows := released(t)
	for typ, of := range commandPayloads {
		for _, f := range fieldsOf(fmt.Sprint("command ", typ), "", of, identity) {
			if knows(f.name) || !knows(f.parent) || slices.Contains(neverProposed, f.name) {
				continue
			}
			payload := reflect.New(of).Elem()
			f.fill(payload)
			data, err := command.Marshal(payload.Interface())
			since := rulebook.Current.Since(command.Command{Type: typ, Payload: data})
			if err != nil || since <= version || since > state.ClusterVersion {
				t.Errorf("%s (%s) may be proposed at cluster version %d, but a release has closed version %d: %v",
					f.name, of, since, version, err)
			}
		}
	}
}

func TestANewFieldOfAnOpNamesItsClusterVersion(t *testing.T) {
	version, knows := released(t)
	for typ, of := range opPayloads {
		for _, f := range fieldsOf(fmt.Sprint("op ", typ), "", of, identity) {
			since := opFieldsSince[f.name]
			if !knows(f.name) && knows(f.parent) && (since <= version || since > state.ClusterVersion) {
				t.Errorf("%s (%s) needs a cluster version above %d in opFieldsSince", f.name, of, version)
			}
		}
	}
}

// allFields lists the names of all payloads' fields.
func allFields() (names []string) {
	add := func(name string, t reflect.Type) {
		for _, f := range fieldsOf(name, "", t, identity) {
			names = append(names, f.name)
		}
	}
	for typ, of := range commandPayloads {
		add(fmt.Sprint("command ", typ), of)
	}
	for typ, of := range opPayloads {
		add(fmt.Sprint("op ", typ), of)
	}
	slices.Sort(names)
	return names
}

// Stored logs and older neighbours still have the released fields.
func TestNoReleasedFieldIsGone(t *testing.T) {
	today := allFields()
	if *recordFields {
		list := fmt.Sprintf("cluster version %d\n%s\n", state.ClusterVersion, strings.Join(today, "\n"))
		if err := os.WriteFile(releasedFields, []byte(list), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(releasedFields)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range strings.Split(strings.TrimSpace(string(data)), "\n")[1:] {
		if !slices.Contains(today, name) {
			t.Errorf("%s is gone", name)
		}
	}
}
