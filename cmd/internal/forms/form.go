package forms

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/transports/kind"
)

// Form is a kind's form, with the types of its fields.
type Form struct {
	kind.Form
	single bool // it fills a section, not a list
	fields []field
}

type field struct {
	kind.Field
	holds   string // see wire.EquipmentField.Type
	list    bool
	columns []field
}

// Forms are all that a program has.
type Forms []Form

// New looks the declared keys up in a configuration.
func New(declared []kind.Form, config any) (all Forms, _ error) {
	for _, d := range declared {
		target := yamlfile.Find(reflect.ValueOf(config), d.Key)
		if !target.IsValid() {
			return nil, fmt.Errorf("the form %q: the configuration has no such key", d.Key)
		}
		f, entry := Form{Form: d, single: target.Kind() != reflect.Slice}, target.Type()
		if !f.single {
			entry = entry.Elem()
		}
		var err error
		if f.fields, err = fieldsOf(d.Fields, entry); err != nil {
			return nil, fmt.Errorf("the form %q: %w", d.Key, err)
		}
		hasName := slices.ContainsFunc(d.Fields, func(x kind.Field) bool { return x.Key == "name" && x.Required })
		if (f.single && d.Device == "") || (!f.single && !hasName) {
			return nil, fmt.Errorf("the form %q: a section needs Device, and a list the required field \"name\"", d.Key)
		}
		all = append(all, f)
	}
	return all, nil
}

func fieldsOf(declared []kind.Field, entry reflect.Type) (list []field, err error) {
	for _, d := range declared {
		v := yamlfile.Find(reflect.New(entry).Elem(), d.Key)
		if !v.IsValid() {
			return nil, fmt.Errorf("there is no key %q", d.Key)
		}
		f, t := field{Field: d}, v.Type()
		if t.Kind() == reflect.Slice {
			f.list, t = true, t.Elem()
		}
		switch f.holds = typeOf(d, t); f.holds {
		case "sound":
			f.list = false
		case "table":
			if f.columns, err = fieldsOf(d.Columns, t); err != nil {
				return nil, fmt.Errorf("%s: %w", d.Key, err)
			}
		}
		isBadTable := f.holds == "table" && (!f.list || len(f.columns) == 0 || slices.ContainsFunc(f.columns, field.isSecret))
		if f.holds == "" || isBadTable || (f.isSecret() && f.list) {
			return nil, fmt.Errorf("%s: a page can't set it", d.Key)
		}
		list = append(list, f)
	}
	return list, nil
}

// typeOf is empty for what a page can't set.
func typeOf(d kind.Field, t reflect.Type) string {
	switch {
	case strings.HasSuffix(d.Key, "_from"): // it would read the server's environment
		return ""
	case strings.HasSuffix(d.Key, "_file") && d.Input != kind.Certificates:
		return "secret"
	case d.Input == kind.Recording || d.Input == kind.Playing:
		return "sound"
	case d.Input != "":
		return string(d.Input)
	}
	switch t {
	case reflect.TypeFor[fusion.Number]():
		return "unit"
	case reflect.TypeFor[fusion.Site]():
		return "site"
	case reflect.TypeFor[time.Duration]():
		return "duration"
	}
	if t.Kind() >= reflect.Int && t.Kind() <= reflect.Float64 {
		return "number"
	}
	return map[reflect.Kind]string{reflect.String: "text", reflect.Bool: "switch", reflect.Map: "pairs", reflect.Struct: "table"}[t.Kind()]
}

func (f field) isSecret() bool { return f.holds == "secret" || f.holds == "certificates" }

// Of returns the form with a key.
func (all Forms) Of(key string) (Form, error) {
	if i := all.Rank(key); i >= 0 {
		return all[i], nil
	}
	return Form{}, fusion.E(fusion.BadRequest, "form_unknown", "this program has no form %.60q", key)
}

// Rank returns a form's place, or -1.
func (all Forms) Rank(key string) int {
	return slices.IndexFunc(all, func(f Form) bool { return f.Key == key })
}

// Describe returns the forms for a page.
func (all Forms) Describe() (list []wire.EquipmentForm) {
	for _, f := range all {
		list = append(list, wire.EquipmentForm{Key: f.Key, Title: f.Title, Hint: f.Hint, OneNode: f.OneNode, Single: f.single,
			Fields: describe(f.fields)})
	}
	return list
}

func describe(fields []field) (list []wire.EquipmentField) {
	for _, f := range fields {
		x := wire.EquipmentField{Key: f.Key, Label: f.Label, Hint: f.Hint, Example: f.Example, Type: f.holds, List: f.list,
			Columns: describe(f.columns), Required: f.Required, Rare: f.Rare}
		for _, c := range f.Choices {
			x.Choices = append(x.Choices, wire.EquipmentChoice{Value: c.Value, Label: c.Label, Then: string(c.Then)})
		}
		list = append(list, x)
	}
	return list
}

// Names lists the entries that a configuration has for the form. A section has none.
func (f Form) Names(config any) (names []string) {
	if f.single {
		return nil
	}
	for _, entry := range yamlfile.Find(reflect.ValueOf(config), f.Key).Seq2() {
		if name := yamlfile.Find(entry, "name").String(); name != "" {
			names = append(names, name)
		}
	}
	return names
}
