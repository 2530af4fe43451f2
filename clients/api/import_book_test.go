package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestALongAddressListLeavesTheNumbersToOthers(t *testing.T) {
	dave := login(t, addressBookSite(t), "dave")
	var b strings.Builder
	b.WriteString("姓名,手机,登录名\n")
	for i := range 5001 {
		fmt.Fprintf(&b, "村民%d,139%08d,\n", i, i)
	}
	b.WriteString("孟川,13900001111,mc\n")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(b.String())))
	if i := awaitImport(t, dave, list.ID, "reading"); i.New != 5002 || i.Errors+i.Warned != 0 {
		t.Fatalf("%+v", i)
	}
	rows := must[[]wire.ImportLine](t)(dave.ImportRows(t.Context(), list.ID, false))
	if first, last := rows[0].Number, rows[5001].Number; first != fusion.FirstInBook || last != 12006 {
		t.Errorf("the first has %s, somebody with a log-in %s", first, last)
	}
}

// TestPeopleOfTheAddressBookGetANumberWhenTheyNeedOne imports different lists about the same person.
func TestPeopleOfTheAddressBookGetANumberWhenTheyNeedOne(t *testing.T) {
	const inBook = fusion.FirstInBook
	for _, test := range []struct{ list, wantAction, people string }{
		{"姓名,手机\n孟川,13900001111\n", "same", "20000001 孟川 交通局 科长"},
		{"姓名,登录名\n孟川,mc\n", "change", "12006 孟川 交通局 科长"},
		{"姓名,手机,职务,通话组\n孟川,13900001111,局长,1001\n", "change", "12006 孟川 交通局 局长"},
		{"号码,姓名,手机\n3001,孟川,13900001111\n", "change", "13001 孟川 交通局 科长"},
		{"号码,姓名,单位,手机\n3001,孟川,水利局,13900002222\n", "create", "13001 孟川 水利局 , 20000001 孟川 交通局 科长"},
	} {
		t.Run(test.list, func(t *testing.T) {
			dave := login(t, addressBookSite(t), "dave")
			must[state.Unit](t)(dave.PutUnit(t.Context(), state.Unit{Number: inBook, Name: "孟川", Kind: state.PersonUnit, Org: "交通局"}))
			must[state.Contact](t)(dave.PutContact(t.Context(), state.Contact{Unit: inBook, Mobiles: []string{"13900001111"}, Duty: "科长"}))
			out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(test.list), false))
			if out.Errors != 0 || out.Rows[0].Action != test.wantAction {
				t.Errorf("%+v", out)
			}
			contacts := must[[]state.Contact](t)(dave.Contacts(t.Context()))
			var people []string
			for _, u := range must[[]state.Unit](t)(dave.Units(t.Context())) {
				if u.Name == "孟川" {
					i := slices.IndexFunc(contacts, func(x state.Contact) bool { return x.Unit == u.Number })
					duty := ""
					if i >= 0 {
						duty = contacts[i].Duty
					}
					people = append(people, fmt.Sprint(u.Number, " ", u.Name, " ", u.Org, " ", duty))
				}
			}
			if got := strings.Join(people, ", "); got != test.people {
				t.Errorf("the record has %s, want %s", got, test.people)
			}
		})
	}
}

func TestAnAdministratorGivesSomebodyOfTheAddressBookANumber(t *testing.T) {
	dave := login(t, addressBookSite(t), "dave")
	must[state.Unit](t)(dave.PutUnit(t.Context(), state.Unit{Number: fusion.FirstInBook, Name: "孟川", Kind: state.PersonUnit}))
	must[state.Contact](t)(dave.PutContact(t.Context(), state.Contact{Unit: fusion.FirstInBook, Mobiles: []string{"13900001111"}}))
	_, err := dave.PutMember(t.Context(), state.Member{Group: group1, Unit: fusion.FirstInBook})
	wantReason(t, err, "number_missing")
	if u := must[state.Unit](t)(dave.NumberPerson(t.Context(), fusion.FirstInBook, state.Unit{Number: 13001, Name: "孟川", Kind: state.PersonUnit})); u.Number != 13001 {
		t.Errorf("%+v", u)
	}
	if c := must[[]state.Contact](t)(dave.Contacts(t.Context())); len(c) != 1 || c[0].Unit != 13001 {
		t.Errorf("%+v", c)
	}
	_, err = dave.NumberPerson(t.Context(), fusion.FirstInBook, state.Unit{Number: 13002, Name: "孟川", Kind: state.PersonUnit})
	wantReason(t, err, "unit_unknown")
}
