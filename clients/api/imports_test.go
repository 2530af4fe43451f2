package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// awaitImport waits until an import has left the given states.
func awaitImport(t *testing.T, c *sdk.Client, id fusion.ID, busy ...string) wire.Import {
	t.Helper()
	for {
		i := must[wire.Import](t)(c.GetImport(t.Context(), id))
		if !strings.Contains(strings.Join(busy, " "), i.State) {
			return i
		}
		<-time.After(10 * time.Millisecond)
	}
}

func accountsCSV(n int) string {
	var b strings.Builder
	b.WriteString("序号,号码,姓名,登录名,分机\n")
	for i := range n {
		fmt.Fprintf(&b, "%d,%d,队员%d,user%d,%d\n", i+1, 3000+i, i, i, 3000+i)
	}
	return b.String()
}

func TestAccountSheetsStayUntilTheyArePrinted(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), `C:\名单\队员.csv`, strings.NewReader(accountsCSV(120))))
	checked := awaitImport(t, dave, list.ID, "reading")
	if checked.State != "checked" || checked.New != 120 || checked.Errors != 0 || checked.Name != "队员.csv" || fmt.Sprint(checked.Ignored) != "[序号]" {
		t.Fatalf("checked: %+v", checked)
	}
	if units := must[[]state.Unit](t)(dave.Units(t.Context())); len(units) != 5 {
		t.Errorf("a check made units: %d", len(units))
	}
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	if result := awaitImport(t, dave, list.ID, "running", "waiting"); result.State != "done" || result.Done != 120 ||
		result.Sheets != 120 {
		t.Fatalf("imported: %+v", result)
	}

	other := login(t, apitest.New(t, apitest.Options{Beside: h}), "dave") // this node never had the list
	sheets := must[[]wire.AccountSheet](t)(other.AccountSheets(t.Context(), list.ID))
	if len(sheets) != 120 || sheets[7].Name != "队员7" || sheets[7].Line != 9 || sheets[7].Username != "3007" || sheets[7].Secret == "" {
		t.Fatalf("%d sheets: %+v", len(sheets), sheets[7])
	}
	user := sdk.New(h.URL, sdk.Options{HTTP: h.Client})
	must[wire.LoginReply](t)(user.Login(t.Context(), "user7", sheets[7].Password, ""))
	if err := other.SheetsPrinted(t.Context(), list.ID); err != nil {
		t.Fatal(err)
	}
	if left := must[[]wire.AccountSheet](t)(dave.AccountSheets(t.Context(), list.ID)); len(left) != 0 {
		t.Errorf("%d sheets are there after they were printed", len(left))
	}
	if _, err := login(t, h, "alice").AccountSheets(t.Context(), list.ID); fusion.ReasonOf(err) != "right_missing" {
		t.Errorf("a unit reads account sheets: %v", err)
	}
}

func TestAnImportUnderWayCanBeStopped(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(accountsCSV(3))))
	awaitImport(t, dave, list.ID, "reading")
	h.Record.Answers(fusion.E(fusion.CutOff, "no_quorum", ""), true)
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	wantReason(t, dave.SheetsPrinted(t.Context(), list.ID), "import_running")
	if err := dave.DropImport(t.Context(), list.ID); err != nil {
		t.Error(err)
	}
	if result := awaitImport(t, dave, list.ID, "running", "waiting"); result.State != "stopped" || result.Rows != 3 ||
		result.Done != 0 {
		t.Errorf("%+v", result)
	}
}

func TestAListThatIsLeftAloneMakesRoom(t *testing.T) {
	var ahead atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }})
	// Three users fill the node's memory with lists, and leave them unused.
	for _, u := range must[[]state.User](t)(login(t, h, "dave").Users(t.Context())) {
		if u.Name == "dave" || u.Name == "dora" {
			continue
		}
		u.Roles = []fusion.Role{fusion.SystemAdmin}
		h.Do(command.UserSet, state.UserChange{User: u})
		c := login(t, h, u.Name)
		awaitImport(t, c, must[wire.Import](t)(c.BeginImport(t.Context(), "a.csv", strings.NewReader("姓名\n孟川\n"))).ID, "reading")
	}
	ahead.Add(int64(40 * time.Minute))
	must[[]wire.Import](t)(login(t, h, "dave").Imports(t.Context())) // doesn't count as using any list
	ahead.Add(int64(40 * time.Minute))
	must[wire.Import](t)(login(t, h, "dave").BeginImport(t.Context(), "a.csv", strings.NewReader("姓名\n孟川\n")))
}

// TestPasswordsAreToldOnce sends the same list again with the same key.
func TestPasswordsAreToldOnce(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	send := func(key fusion.ID, query string) (out wire.ImportReply, status int) {
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "POST", h.URL+"/api/v1/import"+query, strings.NewReader("号码,姓名,登录名,分机\n3000,孟川,mc,3000\n")))
		r.Header.Set("Authorization", "Bearer "+dave.Token())
		r.Header.Set("Content-Type", "text/csv")
		r.Header.Set("Idempotency-Key", key.String())
		res := must[*http.Response](t)(h.Client.Do(r))
		defer func() { _ = res.Body.Close() }()
		if err := json.NewDecoder(res.Body).Decode(&out); err != nil {
			t.Error(err)
		}
		return out, res.StatusCode
	}
	key := sdk.NewID()
	first, _ := send(key, "")
	again, _ := send(key, "") // the first answer may have been lost
	if len(first.Rows) != 1 || len(again.Rows) != 1 || first.Rows[0].Secret == "" || first.Rows[0].Secret != again.Rows[0].Secret || first.Rows[0].Password != again.Rows[0].Password {
		t.Errorf("%+v, then %+v", first, again)
	}
	if check, _ := send(key, "?check=1"); len(check.Rows) != 1 || check.Rows[0].Secret+check.Rows[0].Password != "" {
		t.Errorf("a check reveals passwords: %+v", check)
	}
	// The key of a background import can't be used again.
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(accountsCSV(2))))
	awaitImport(t, dave, list.ID, "reading")
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	awaitImport(t, dave, list.ID, "running", "waiting")
	if _, status := send(list.ID, ""); status != http.StatusConflict {
		t.Errorf("the key of another import: %d", status)
	}
}

// appointOtherAdministrators lets dave give up the roles of system and audit administrator, which the site needs.
func appointOtherAdministrators(h *apitest.House) {
	for name, role := range map[string]fusion.Role{"bob": fusion.SystemAdmin, "carol": fusion.AuditAdmin} {
		u, _ := state.Find(h.Record, (*state.View).User, name)
		u.Roles = []fusion.Role{role}
		h.Do(command.UserSet, state.UserChange{User: u})
	}
}

func TestAnImportHasTheRightsOfTheMomentWhenItBegins(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	appointOtherAdministrators(h)
	dave := login(t, h, "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(accountsCSV(3))))
	awaitImport(t, dave, list.ID, "reading")
	users := must[[]state.User](t)(dave.Users(t.Context()))
	setRole := func(name string, role fusion.Role) {
		u := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == name })]
		u.Roles = []fusion.Role{role}
		h.Do(command.UserSet, state.UserChange{User: u})
	}
	setRole("alice", fusion.SecurityAdmin)
	setRole("dave", fusion.SystemAdmin)
	dave = login(t, h, "dave")
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	if result := awaitImport(t, dave, list.ID, "running", "waiting"); result.State != "done" || result.New != 3 ||
		result.Left != 3 {
		t.Errorf("%+v", result)
	}
	if users := must[[]state.User](t)(login(t, h, "alice").Users(t.Context())); len(users) != 5 {
		t.Errorf("a system administrator made users: there are %d", len(users))
	}
}

func TestAListWithAMistakeIsNotImported(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader("号码,姓名,备注\n3001,孟川,\n\n18001,江河,老\n")))
	if i := awaitImport(t, dave, list.ID, "reading"); i.State != "checked" || i.Errors != 1 || i.Rows != 2 {
		t.Errorf("%+v", i)
	}
	rows := must[[]wire.ImportLine](t)(dave.ImportRows(t.Context(), list.ID, true))
	if len(rows) != 1 || rows[0].Line != 4 || rows[0].Error != "number_taken" || rows[0].Cells["name"] != "江河" {
		t.Errorf("%+v", rows)
	}
	_, err := dave.StartImport(t.Context(), list.ID)
	wantReason(t, err, "import_not_ready")
	if err := dave.DropImport(t.Context(), list.ID); err != nil {
		t.Error(err)
	}
	_, err = dave.GetImport(t.Context(), list.ID)
	wantReason(t, err, "import_unknown")
}

func TestRowsThatAreOnlyNumberedAreLeftOut(t *testing.T) {
	dave := login(t, apitest.New(t, apitest.Options{}), "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader("序号,姓名,手机\n1,孟川,\n2,,\n3,江河,\n4,,\n")))
	if i := awaitImport(t, dave, list.ID, "reading"); i.State != "checked" || i.Errors != 0 || i.New != 2 {
		t.Errorf("%+v", i)
	}
}

func TestAFileThatIsNoListIsNamed(t *testing.T) {
	dave := login(t, apitest.New(t, apitest.Options{}), "dave")
	for file, reason := range map[string]string{
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1": "old_workbook", "号码,单位\n3001,交通局\n": "missing_column",
		"姓名\n" + strings.Repeat("孟川\n", 100_001): "too_many_rows",
	} {
		list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a", strings.NewReader(file)))
		if i := awaitImport(t, dave, list.ID, "reading"); i.State != "refused" || i.Error != reason {
			t.Errorf("%s: %+v", reason, i)
		}
	}
}

func TestListsThatAreImportedAtOnceKeepTheirPeopleApart(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	nodes := []*sdk.Client{login(t, h, "dave"), login(t, apitest.New(t, apitest.Options{Beside: h}), "dave")}
	lists := make([]fusion.ID, len(nodes))
	for i, c := range nodes {
		var b strings.Builder
		b.WriteString("姓名\n")
		for n := range 500 {
			fmt.Fprintf(&b, "%d队队员%d\n", i, n)
		}
		lists[i] = must[wire.Import](t)(c.BeginImport(t.Context(), "a.csv", strings.NewReader(b.String()))).ID
		if x := awaitImport(t, c, lists[i], "reading"); x.New != 500 {
			t.Fatalf("checked: %+v", x)
		}
	}
	for i, c := range nodes {
		must[wire.Import](t)(c.StartImport(t.Context(), lists[i]))
	}
	for i, c := range nodes {
		if x := awaitImport(t, c, lists[i], "running", "waiting"); x.State != "done" || x.New != 500 || x.Errors != 0 {
			t.Errorf("imported: %+v", x)
		}
	}
	if units := must[[]state.Unit](t)(nodes[0].Units(t.Context())); len(units) != 5+2*500 {
		t.Errorf("there are %d units", len(units))
	}
}

// TestAPartialFailureIsToldRowByRow demotes all security administrators. The check accepts each one, but the
// record refuses the last.
func TestAPartialFailureIsToldRowByRow(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	appointOtherAdministrators(h)
	dave := login(t, h, "dave")
	runImport := func(file string) wire.Import {
		t.Helper()
		list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(file)))
		if i := awaitImport(t, dave, list.ID, "reading"); i.State != "checked" || i.Errors != 0 {
			t.Fatalf("checked: %+v", i)
		}
		must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
		return awaitImport(t, dave, list.ID, "running", "waiting")
	}
	if i := runImport("号码,姓名,登录名,角色\n12001,alice,alice,安全管理员\n"); i.State != "done" || i.Changed != 1 || i.Errors != 0 {
		t.Fatalf("%+v", i)
	}
	i := runImport("号码,姓名,登录名,角色\n12001,alice,alice,终端用户\n12005,dave,dave,调度员\n")
	if i.State != "done" || i.Done != 2 || i.Changed != 1 || i.Errors != 1 {
		t.Errorf("%+v", i)
	}
	if rows := must[[]wire.ImportLine](t)(dave.ImportRows(t.Context(), i.ID, true)); len(rows) != 1 || rows[0].Line != 3 || rows[0].Error != "last_security_admin" {
		t.Errorf("%+v", rows)
	}
}

func TestAnImportWaitsForAQuorum(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(accountsCSV(60))))
	awaitImport(t, dave, list.ID, "reading")
	h.Record.Answers(fusion.E(fusion.CutOff, "no_quorum", "no quorum"), false)
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	if i := awaitImport(t, dave, list.ID, "running"); i.State != "waiting" {
		t.Errorf("without a quorum: %+v", i)
	}
	h.Record.Answers(nil, false)
	if i := awaitImport(t, dave, list.ID, "running", "waiting"); i.State != "done" || i.Errors != 0 || i.Sheets != 60 {
		t.Errorf("with a quorum again: %+v", i)
	}
}

// TestAnImportEndsWithTheRightsOfItsUser imports a list that takes away the importing user's own rights.
func TestAnImportEndsWithTheRightsOfItsUser(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	appointOtherAdministrators(h)
	dave := login(t, h, "dave")
	for _, u := range must[[]state.User](t)(dave.Users(t.Context())) {
		if u.Name == "alice" {
			u.Roles = []fusion.Role{fusion.SecurityAdmin}
			h.Do(command.UserSet, state.UserChange{User: u})
		}
	}
	file := "号码,姓名,登录名,角色\n12005,dave,dave,终端用户\n" + strings.Repeat(",孟川,,\n", 100)
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(file)))
	if i := awaitImport(t, dave, list.ID, "reading"); i.State != "checked" || i.Errors != 0 {
		t.Fatalf("checked: %+v", i)
	}
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	i := awaitImport(t, login(t, h, "alice"), list.ID, "running", "waiting")
	if i.State != "stopped" || i.Error != "right_missing" || i.Done >= i.Rows {
		t.Errorf("%+v", i)
	}
}

func TestSheetsOfOldPasswordsMakeRoom(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	for n := range state.MaxImports {
		h.Do(command.PeopleImport, state.ImportStep{Import: state.PeopleImport{ID: fusion.ID{1, byte(n)}, Name: "a.csv", Ended: true},
			Sheets: []state.AccountSheet{{Line: 2, Unit: aliceUnit, User: "alice"}}})
	}
	dave := login(t, h, "dave")
	runImport := func() wire.Import {
		list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader("姓名\n孟川\n")))
		awaitImport(t, dave, list.ID, "reading")
		must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
		return awaitImport(t, dave, list.ID, "running", "waiting")
	}
	if i := runImport(); i.Error != "sheets_wait" {
		t.Errorf("while all sheets wait: %+v", i)
	}
	h.Do(command.UserSecretSet, state.UserSecretChange{Secret: state.UserSecret{Name: "alice", Password: "$argon2id$2"}})
	if i := runImport(); i.State != "done" {
		t.Errorf("with sheets that nobody can use: %+v", i)
	}
}
