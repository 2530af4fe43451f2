package state

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state/command"
)

var recordFields = flag.Bool("release", false, "record today's payload fields as released")

// releasedFields names the cluster version of the last release, and then each field of its payloads.
const releasedFields = "testdata/released-fields.txt"

// opFieldsSince gives the cluster version of each op, and field of an op, that came after the last release. An
// older site holds such an op back, so the sender must do without it there, or be able to wait. A name is the
// op's type number, followed by the CBOR keys that lead to the field.
var opFieldsSince = map[string]uint32{
	"op 105":  10, // the conditions of sites
	"op 6 14": 10, // an alert's first press, which goes only to members of the tree
	"op 124":  10, // a bulletin, which goes only to a parent of version 10

	"op 3 6": 10, "op 33 6": 10, // people with undialled IDs
	"op 62": 10,              // the warnings that a moved site holds
	"op 63": 10, "op 64": 10, // what goes back to a restored site
	"op 76": 10, "op 77": 10, "op 78": 10, "op 84": 10, "op 85": 10, "op 86": 10, "op 87": 10, "op 88": 10,
	"op 89": 10, "op 90": 10, "op 91": 10, "op 92": 10, "op 93": 10,
	"op 1 10": 10, "op 2 10": 10, "op 31 1 10": 10, "op 31 2 10": 10, // the sites of a wide group
	"op 1 11": 10, "op 2 11": 10, "op 31 1 11": 10, "op 31 2 11": 10, // its older sites
	"op 60 8": 10,                // a warning that goes back to a restored site
	"op 27 6": 10, "op 27 7": 10, // a receipt for a report's brief, and its title
	"op 130": 10, "op 131": 10, "op 132": 10, "op 133": 10, // timelines, which go only to members of the tree
	"op 110": 10, "op 111": 10, // lookups, which go only to members of the tree
	// The obstacles and stand-ins of a notice's evidence.
	"op 61 2 10": 10, "op 61 2 11": 10, "op 61 2 12": 10,
	"op 61 2 5 10": 10, "op 61 2 5 11": 10, "op 61 2 5 12": 10,
	"op 61 3 22 9": 10, "op 61 3 22 10": 10, "op 61 3 25": 10, "op 61 3 26": 10, "op 61 3 27": 10,
	"op 61 2 6":     10,                   // why a notice has ended at a site
	"op 61 3 22 11": 10, "op 61 3 28": 10, // a recipient's changed numbers, which are never sent
	"op 61 3 60": 10, "op 61 60": 10, // answers and names of divisions, only for sites that read them
}

// neverProposed lists the new fields that no proposer fills: the payload's type also serves as a stored object, or for
// another command.
var neverProposed = []string{
	"command 142 peer uninvited", "command 170 exercise", "command 300 escalated", "command 305 attempt 10",
	"command 302 recipients 22 9", "command 302 recipients 22 10",
	"command 302 recipients 25", "command 302 recipients 26", "command 302 recipients 27",
	"command 302 recipients 60",
	"command 302 recipients 22 11", "command 302 recipients 28", "command 305 attempt 11",
	"command 424 outcome meant", "command 425 outcome meant", "command 427 outcome meant",
	"command 424 outcome notice", "command 425 outcome notice", "command 427 outcome notice",
	"command 300 signoff",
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
	for typ, rule := range declared.commands {
		for _, f := range fieldsOf(fmt.Sprint("command ", typ), "", rule.payload, identity) {
			if knows(f.name) || !knows(f.parent) || slices.Contains(neverProposed, f.name) {
				continue
			}
			payload := reflect.New(rule.payload).Elem()
			f.fill(payload)
			data, err := command.Marshal(payload.Interface())
			since := New().Since(command.Command{Type: typ, Payload: data})
			if err != nil || since <= version || since > ClusterVersion {
				t.Errorf("%s (%s) may be proposed at cluster version %d, and the last release has %d: %v",
					f.name, rule.payload, since, version, err)
			}
		}
	}
}

func TestANewFieldOfAnOpNamesItsClusterVersion(t *testing.T) {
	version, knows := released(t)
	for typ, rule := range declared.ops {
		for _, f := range fieldsOf(fmt.Sprint("op ", typ), "", rule.payload, identity) {
			since := opFieldsSince[f.name]
			if !knows(f.name) && knows(f.parent) && (since <= version || since > ClusterVersion) {
				t.Errorf("%s (%s) needs a cluster version above %d in opFieldsSince", f.name, rule.payload, version)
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
	for typ, rule := range declared.commands {
		add(fmt.Sprint("command ", typ), rule.payload)
	}
	for typ, rule := range declared.ops {
		add(fmt.Sprint("op ", typ), rule.payload)
	}
	slices.Sort(names)
	return names
}

// Stored logs and older neighbours still have the released fields.
func TestNoReleasedFieldIsGone(t *testing.T) {
	today := allFields()
	if *recordFields {
		list := fmt.Sprintf("cluster version %d\n%s\n", ClusterVersion, strings.Join(today, "\n"))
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
