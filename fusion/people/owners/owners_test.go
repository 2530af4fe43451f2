package owners_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const zhang, li, wang fusion.Number = 10801, 10802, 10803

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func bookOf(t *testing.T, contacts ...any) (*owners.Book, *memstate.Record) {
	r, err := memstate.New()
	must(t, err)
	for unit, name := range map[fusion.Number]string{zhang: "张三", li: "李四", wang: "王五"} {
		must(t, r.Do(command.UnitSet, state.Unit{Number: unit, Name: name, Kind: state.PersonUnit}))
	}
	must(t, r.Do(command.ContactSet, contacts...))
	b := owners.NewBook(r)
	must(t, b.Load())
	return b, r
}

func TestANumberCountsOnlyInItsSystem(t *testing.T) {
	book, _ := bookOf(t, state.Contact{Unit: zhang, Radios: []state.Radio{"701", "702", "北斗:0242407"}},
		state.Contact{Unit: li, Radios: []state.Radio{"PDT:701", "703"}})
	pdt := book.System([]owners.Handset{{Number: "0703", Unit: wang}}, "PDT", owners.AnyRadio)
	for name, c := range map[string]struct {
		system owners.System
		units  map[string]fusion.Number
		texted []owners.Handset
	}{
		"a radio system": {book.System(nil, "DMR", owners.AnyRadio), map[string]fusion.Number{"701": zhang, "00702": zhang, "242407": 0},
			[]owners.Handset{{"701", zhang}, {"703", li}}},
		"one with numbers of its own": {pdt, map[string]fusion.Number{"701": li, "702": zhang, "703": wang, "北斗:242407": 0},
			[]owners.Handset{{"702", zhang}, {"701", li}, {"0703", wang}}},
		"Beidou":  {book.System(nil, "bd", state.BeidouSystem), map[string]fusion.Number{"242407": zhang, "701": 0}, []owners.Handset{{"0242407", zhang}}},
		"a pager": {book.System(nil, "pager"), map[string]fusion.Number{"701": 0}, nil},
	} {
		for number, want := range c.units {
			if got := c.system.Unit(number); got != want {
				t.Errorf("%s: %s is of %d, want %d", name, number, got, want)
			}
		}
		if got := c.system.All(); !slices.Equal(got, c.texted) {
			t.Errorf("%s texts %v, want %v", name, got, c.texted)
		}
	}
	if name := pdt.Name("703"); name != "王五" {
		t.Errorf("a listed radio's talker is %q", name)
	}
}

func TestTheBookFollowsARadioThatIsHandedOnAndItsOwnersEnd(t *testing.T) {
	book, r := bookOf(t, state.Contact{Unit: zhang, Radios: []state.Radio{"701"}})
	system := book.System(nil, owners.AnyRadio)
	follow := func(units ...fusion.Number) {
		for _, unit := range units {
			contact, _ := state.Find(r, (*state.View).Contact, unit)
			_, err := book.Follow(unit, contact)
			must(t, err)
		}
	}
	must(t, r.Do(command.ContactSet, state.Contact{Unit: li, Radios: []state.Radio{"0701"}}))
	if follow(li, zhang); system.Name("701") != "李四" || system.Number(zhang) != "" {
		t.Errorf("after the handing on: %v", system.All())
	}
	u, _ := state.Find(r, (*state.View).Unit, li)
	u.Revoked = true
	must(t, r.Do(command.UnitSet, u))
	if follow(li); system.Name("701") != "" {
		t.Error("a revoked person's radio talks in their name")
	}
	must(t, r.Do(command.UnitDelete, state.NumberKey{Number: li}))
	follow(li)
	if owner, _ := state.Find(r, (*state.View).OwnerOf, "701"); owner != 0 || system.Unit("701") != 0 {
		t.Errorf("a deleted person has the radio: %d, %d", owner, system.Unit("701"))
	}
}
