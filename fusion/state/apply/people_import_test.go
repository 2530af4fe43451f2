package apply_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// withAccounts makes a unit with a log-in and a telephone.
func withAccounts(t *testing.T, s *site) {
	t.Helper()
	s.do(command.UnitSet, state.Unit{Number: 13001, Name: "孟川", Kind: state.PersonUnit})
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "mc", Unit: 13001}, Secret: &state.UserSecret{Password: "$argon2id$1"}})
	s.do(command.ExtensionSet, state.ExtensionChange{Extension: state.Extension{Unit: 13001, Username: "3001"},
		Secret: &state.ExtensionSecret{MD5: fmt.Sprintf("%032x", 1), SHA256: fmt.Sprintf("%064x", 1)}})
}

func TestAnAccountSheetWaitsUntilItIsPrinted(t *testing.T) {
	s := newSite(t)
	withAccounts(t, s)
	id := fusion.ID{7}
	s.do(command.PeopleImport, state.ImportStep{Import: state.PeopleImport{ID: id, Name: "名单.xlsx", Rows: 2, Done: 1, By: "somebody else"},
		Sheets: []state.AccountSheet{{Line: 2, Unit: 13001, User: "mc", Username: "3001"}}})
	s.do(command.PeopleImport, state.ImportStep{Import: state.PeopleImport{ID: id, Name: "名单.xlsx", Rows: 2, Done: 2, Ended: true}})
	wantSheets := func(want string) {
		t.Helper()
		got := ""
		err := s.view().EachAccountSheet(id, 0, func(x state.AccountSheet) bool {
			got += fmt.Sprintf("%d %s %s;", x.Line, x.User, x.Username)
			return true
		})
		if err != nil {
			t.Fatal(err)
		}
		if got != want {
			t.Errorf("sheets: %q, want %q", got, want)
		}
	}
	if x := must[[]state.PeopleImport](t)(s.view().PeopleImports()); len(x) != 1 || x[0].By != "zhang" || x[0].Done != 2 || x[0].Last <= x[0].At {
		t.Errorf("%+v", x)
	}
	wantSheets("2 mc 3001;")
	s.do(command.UserSecretSet, state.UserSecretChange{Secret: state.UserSecret{Name: "mc", Password: "$argon2id$2"}})
	wantSheets("2  3001;") // the person has chosen a password, which the sheet can't show
	s.do(command.SheetsPrinted, state.SheetsPrinted{Import: id, Telephones: true})
	wantSheets("")
	s.do(command.SheetsPrinted, state.SheetsPrinted{Import: id, Users: true})
	wantSheets("")
	s.refused("import_unknown", command.SheetsPrinted, state.SheetsPrinted{Import: fusion.ID{8}, Users: true})
}

func TestOldImportsMakeRoomUnlessTheirSheetsWait(t *testing.T) {
	s := newSite(t)
	withAccounts(t, s)
	step := func(n int, sheets ...state.AccountSheet) state.ImportStep {
		return state.ImportStep{Import: state.PeopleImport{ID: fusion.ID{1, byte(n)}, Name: "a.csv"}, Sheets: sheets}
	}
	s.do(command.PeopleImport, step(0, state.AccountSheet{Line: 2, Unit: 13001, User: "mc"}))
	for n := range state.MaxImports {
		s.do(command.PeopleImport, step(n+1))
	}
	all := must[[]state.PeopleImport](t)(s.view().PeopleImports())
	if len(all) != state.MaxImports || all[len(all)-1].ID != (fusion.ID{1, 0}) {
		t.Errorf("%d are kept, the oldest is %v", len(all), all[len(all)-1].ID)
	}
}

func TestTryingChangesNothing(t *testing.T) {
	s := newSite(t)
	unit := s.command(command.UnitSet, state.Unit{Number: 13001, Name: "孟川", Kind: state.PersonUnit})
	contact := s.command(command.ContactSet, state.Contact{Unit: 13001, Mobiles: []string{"13900001111"}})
	if err := s.machine.Try(s.view(), []command.Command{unit, contact}); err != nil {
		t.Error(err)
	}
	if err := s.machine.Try(s.view(), []command.Command{contact}); fusion.ReasonOf(err) != "unit_unknown" {
		t.Errorf("got %v, want unit_unknown: Try must not store the unit", err)
	}
}
