package renumber

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Site gives a site another number, record by record. It is too large for a command, so it runs on a
// stopped node. The site must have no other node, neighbour or field terminal: they would keep the old numbers.
type Site struct {
	from, to fusion.Site
	layouts  map[kv.Table][]recordLayout
	ids      map[fusion.ID]fusion.ID // those that are derived from a number, and so can't be changed by themselves
	keys     map[string]kv.Key       // those that have only a piece of such an ID
}

// New makes the renumbering between two different site numbers. v shows the record before it.
func New(v *state.View, from, to fusion.Site) (_ *Site, err error) {
	r := &Site{from: from, to: to, layouts: make(map[kv.Table][]recordLayout), keys: make(map[string]kv.Key)}
	r.ids, err = kv.Ask(v.Reader(), func(s kv.Source) map[fusion.ID]fusion.ID { return matter.RenumberedIDs(s, r.number) })
	for before, after := range r.ids {
		r.keys[string(matter.AboutKey(before))] = matter.AboutKey(after)
	}
	for _, l := range slices.Concat(peopleLayouts(), trafficLayouts(), dutyLayouts()) {
		r.layouts[l.table] = append(r.layouts[l.table], l)
	}
	for _, t := range tablesWithoutNumbers() {
		r.layouts[t] = nil
	}
	for _, t := range tablesDroppedByRenumbering() {
		r.layouts[t] = append(r.layouts[t], recordLayout{table: t, value: dropRecord})
	}
	return r, err
}

// Record returns a record as it is under the new number. A nil value deletes it.
func (r *Site) Record(key, value []byte) (newKey, newValue []byte, err error) {
	if changed := r.keys[string(key)]; changed != nil {
		return changed, value, nil
	}
	layouts, known := r.layouts[kv.Table(key[0])]
	if !known {
		return nil, nil, fmt.Errorf("table %#x can't be renumbered", key[0])
	}
	for _, l := range layouts {
		if newKey, err = r.key(key, l.key); err != nil {
			return nil, nil, err
		}
		if newKey == nil {
			continue
		}
		if l.value != nil {
			value, err = l.value(r, value)
		}
		return newKey, value, err
	}
	return key, value, nil
}

// key renumbers a key, or returns nil if it doesn't match the pattern of a recordLayout.
func (r *Site) key(old []byte, pattern string) (kv.Key, error) {
	widths := map[string]int{"NUMBER": 4, "SITE": 4, "SEQ": 8, "ID": 16} // in octets
	out, rest := kv.Table(old[0]).Key(), old[1:]
	for part := range strings.FieldsSeq(pattern) {
		width, variable := widths[part]
		switch {
		case part == "DIGITS":
			return out.Text(r.digits(string(rest))), nil
		case len(rest) < width, !variable && !strings.HasPrefix(string(rest), part): // too short, or another tag
			return nil, nil
		case !variable: // a literal tag
			out, width = out.Text(part), len(part)
		case part == "SITE":
			out = out.Site(r.site(fusion.Site(binary.BigEndian.Uint32(rest))))
		case part == "NUMBER":
			n := fusion.Number(binary.BigEndian.Uint32(rest))
			if n.Site() == r.to {
				return nil, refuse.Conflict("number_taken", "the record names %d already, which belongs to site %d", n, r.to)
			}
			out = out.Number(r.number(n))
		case part == "ID":
			out = out.ID(r.id(fusion.ID(rest[:width])))
		default:
			out = append(out, rest[:width]...)
		}
		rest = rest[width:]
	}
	return append(out, rest...), nil
}

func (r *Site) number(n fusion.Number) fusion.Number {
	switch {
	case n.Site() != r.from:
		return n
	case n.Undialled():
		return fusion.NewUndialled(r.to, uint32(n%fusion.UndialledIDs))
	}
	return fusion.NewNumber(r.to, n.Local())
}

func (r *Site) id(id fusion.ID) fusion.ID { return cmp.Or(r.ids[id], id) }

func (r *Site) site(s fusion.Site) fusion.Site {
	if s == r.from {
		return r.to
	}
	return s
}

// renumbered changes all numbers in a record of type T.
func renumbered[T any](r *Site, data []byte) ([]byte, error) {
	var x T
	if err := command.Unmarshal(data, &x); err != nil {
		return nil, fmt.Errorf("renumber a %T: %w", x, err)
	}
	r.walk(reflect.ValueOf(&x))
	return command.Marshal(x)
}

func dropRecord(*Site, []byte) ([]byte, error) { return nil, nil }

// renumberedRecipientKey changes a value that is the end of a recipient's key.
func renumberedRecipientKey(r *Site, data []byte) ([]byte, error) {
	site, unit := kv.Key(data[:4]).LastSite(), kv.Key(data).LastNumber()
	return kv.Key{}.Site(r.site(site)).Number(r.number(unit)), nil
}

// walk changes all numbers that can be reached from v.
func (r *Site) walk(v reflect.Value) {
	if v.CanSet() {
		r.change(v.Addr().Interface())
	}
	switch v.Kind() {
	case reflect.Pointer:
		r.walk(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() || f.Anonymous {
				r.walk(v.Field(i))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			r.walk(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := r.changedCopy(v.MapIndex(key))
			v.SetMapIndex(key, reflect.Value{})
			v.SetMapIndex(r.changedCopy(key), value)
		}
	}
}

func (r *Site) changedCopy(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	r.walk(c)
	return c
}

// change changes a number, or the texts of an object that stand for numbers.
func (r *Site) change(pointer any) {
	switch x := pointer.(type) {
	case *fusion.Number:
		*x = r.number(*x)
	case *fusion.Site:
		*x = r.site(*x)
	case *fusion.ID:
		*x = r.id(*x)
	case *state.Alert:
		if about := x.Matter(); !about.IsZero() {
			x.Device = state.CarrierDevice + r.id(about).String()
		}
	case *state.Attendee:
		x.Who = r.digits(x.Who)
	case *state.Minute:
		x.Who = r.digits(x.Who)
	case *state.IncidentItem:
		x.Key = r.digits(x.Key)
	case *state.Step:
		r.names(x.To)
	case *state.PlanRole:
		r.names(x.To)
	case *state.Annotation:
		if x.About == "site:"+state.SiteName(r.from) {
			x.About = "site:" + state.SiteName(r.to)
		}
	case *state.Arrangement:
		if x.Name == "groups" { // JSON with a dispatcher's favourites and folders
			x.Text = regexp.MustCompile(`\w+`).ReplaceAllStringFunc(x.Text, r.digits)
		}
	case *state.Counters:
		// The events are dropped. Skipping one makes even an up-to-date client read the state anew.
		x.Event++
		x.Trimmed = x.Event
	}
}

func (r *Site) names(list []string) {
	for i, name := range list {
		list[i] = r.digits(name)
	}
}

// digits changes a text that is a full number of the site, and leaves any other.
func (r *Site) digits(text string) string {
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil || fusion.Number(n).String() != text {
		return text
	}
	return r.number(fusion.Number(n)).String()
}
