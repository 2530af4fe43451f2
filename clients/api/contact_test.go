package api_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// addressBookSite makes a site that has an address book.
func addressBookSite(t *testing.T) *apitest.House {
	h := apitest.New(t, apitest.Options{})
	return h
}

// fetch gives the status and the body of an answer.
func fetch(t *testing.T, h *apitest.House, user, path string) (int, string) {
	t.Helper()
	req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, h.URL+"/api/v1"+path, nil))
	req.Header.Set("Authorization", "Bearer "+login(t, h, user).Token())
	res := must[*http.Response](t)(h.Client.Do(req))
	defer res.Body.Close()
	return res.StatusCode, string(must[[]byte](t)(io.ReadAll(res.Body)))
}

func TestMobileNumbersAreForThoseWhoCallPeople(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	x := must[state.Contact](t)(dave.PutContact(t.Context(),
		state.Contact{Unit: aliceUnit, Mobiles: []string{"138 5771-2345、0577-67222222", " ", "13857712345"}, Duty: "队长"}))
	if !slices.Equal(x.Mobiles, []string{"13857712345", "057767222222"}) || x.Duty != "队长" {
		t.Fatalf("%+v", x)
	}
	must[state.Contact](t)(dave.PutContact(t.Context(), state.Contact{Unit: bobUnit, Mobiles: []string{"13900000000"}}))
	for user, want := range map[string]int{"dora": 2, "dave": 2, "alice": 1, "carol": 0} {
		if got := must[[]state.Contact](t)(login(t, h, user).Contacts(t.Context())); len(got) != want {
			t.Errorf("%s sees %+v", user, got)
		}
		if _, events := fetch(t, h, user, "/events?after=0&limit=1000"); strings.Count(events, `"type":"contact"`) != want {
			t.Errorf("%s gets the wrong number of contact events: %s", user, events)
		}
	}
	_, err := login(t, h, "dora").PutContact(t.Context(), x)
	wantReason(t, err, "right_missing")
	_, err = dave.PutContact(t.Context(), state.Contact{Unit: carolUnit, Mobiles: []string{"1.38577E+10"}})
	wantReason(t, err, "bad_telephone")
}

func TestTheAddressBookIsExportedByThoseWhoMayExportAndImportedAgain(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader("号码,姓名,单位,部门,职务,手机\n3001,=alice,应急局,指挥中心,主任,13857712345、13957754321\n"), false))
	if code, _ := fetch(t, h, "dave", "/contacts/export"); code != http.StatusForbidden {
		t.Errorf("an administrator without the right to export gets %d", code)
	}
	code, text := fetch(t, h, "dora", "/contacts/export")
	if code != http.StatusOK || !strings.Contains(text, "13001,'=alice,人员,应急局/指挥中心,主任,13857712345、13957754321,") {
		t.Errorf("%d %s", code, text)
	}
	again := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(text), true))
	if again.Errors != 0 || slices.ContainsFunc(again.Rows, func(r wire.ImportRow) bool { return r.Action != "same" }) {
		t.Errorf("%+v", again)
	}
}

func TestAnExportOfOwnPeopleLeavesOutOtherSites(t *testing.T) {
	h := addressBookSite(t)
	addTelephoneOfSite9(t, h)
	_, all := fetch(t, h, "dora", "/contacts/export")
	_, own := fetch(t, h, "dora", "/contacts/export?own=1")
	if want := strings.Replace(all, "90821,县话机,人员"+strings.Repeat(",", 13)+"\n", "", 1); own != want || own == all {
		t.Errorf("all:\n%s\nown:\n%s", all, own)
	}
}

func TestWhoIsAwayIsToldWithTheTime(t *testing.T) {
	h := addressBookSite(t)
	h.Do(command.UnitsSeen, state.UnitsSeen{Units: []state.Seen{{Unit: aliceUnit, Via: "phone", At: 5000}}})
	leave := h.Presence.Enter(bobUnit, "console")
	defer leave()
	h.Presence.Enter(bobUnit, "phone")
	got := must[[]wire.Presence](t)(login(t, h, "dora").Presence(t.Context(), group1))
	if len(got) != 2 || got[0].Online || got[0].Since != 5000 || got[0].Via != "phone" || !got[1].Online || !slices.Equal(got[1].Ways, []string{"console", "phone"}) {
		t.Errorf("%+v", got)
	}
	_, err := login(t, h, "carol").Presence(t.Context(), group1)
	wantReason(t, err, "group_unknown")
	if all := must[[]wire.Presence](t)(login(t, h, "carol").Presence(t.Context(), 0)); len(all) != 5 {
		t.Errorf("%d units", len(all))
	}
}

func TestAnAuditorSeesNoTelephoneNumbers(t *testing.T) {
	h := addressBookSite(t)
	h.Do(command.ContactSet, state.Contact{Unit: aliceUnit, Mobiles: []string{"13857712345"}})
	dave := login(t, h, "dave")
	users := must[[]state.User](t)(dave.Users(t.Context()))
	bob := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == "bob" })]
	bob.Roles = []fusion.Role{fusion.Auditor}
	h.Do(command.UserSet, state.UserChange{User: bob})
	if list := must[[]state.Contact](t)(login(t, h, "bob").Contacts(t.Context())); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	if code, _ := fetch(t, h, "bob", "/contacts/export"); code != http.StatusForbidden {
		t.Errorf("the export answers %d", code)
	}
	if code, _ := fetch(t, h, "bob", "/site-contacts"); code != http.StatusForbidden {
		t.Errorf("the numbers of the sites below answer %d", code)
	}
}

func TestWhenSomebodySpokeIsToldToThoseWhoHeard(t *testing.T) {
	h := addressBookSite(t)
	h.Do(command.BurstIndex, state.Burst{ID: apitest.NewID(), Groups: []fusion.Number{group1}, Talker: aliceUnit,
		Start: 1000, Duration: 500, File: "sha256:" + strings.Repeat("0f", 32), Size: 1, Codec: "opus", EndCause: "released"})
	for user, want := range map[string]state.Millis{"dora": 1500, "bob": 1500, "carol": 0} {
		all := must[[]wire.Presence](t)(login(t, h, user).Presence(t.Context(), 0))
		if i := slices.IndexFunc(all, func(p wire.Presence) bool { return p.Unit == aliceUnit }); all[i].Heard != want {
			t.Errorf("%s: %+v", user, all[i])
		}
	}
}

func TestAnEmptyCellChangesNothing(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	importFile := func(file string) {
		t.Helper()
		if out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(file), false)); out.Errors != 0 || !out.Applied {
			t.Fatalf("%+v", out)
		}
	}
	org := func() string {
		units := must[[]state.Unit](t)(dave.Units(t.Context()))
		return units[slices.IndexFunc(units, func(u state.Unit) bool { return u.Number == 13001 })].Org
	}
	importFile("号 码,姓　名,单位,部门,职务,手机号码,联系电话\n3001,张　三,水利局,防御科,科长,13857712345,0577-67222222\n")
	for _, file := range []string{
		"号码,姓名,单位,部门,职务,手机号码\n3001,张三,,,,\n", "号码,姓名,单位,部门\n3001,张三,水利局,\n", "号码,姓名,部门\n3001,张三,防御科\n", "号码,姓名\n3001,张三\n",
	} {
		importFile(file)
		c := must[[]state.Contact](t)(dave.Contacts(t.Context()))
		if org() != "水利局/防御科" || len(c) != 1 || c[0].Duty != "科长" || !slices.Equal(c[0].Mobiles, []string{"13857712345", "057767222222"}) {
			t.Fatalf("after %q: %s %+v", file, org(), c)
		}
	}
	importFile("号码,姓名,单位,部门\n3001,张三,,建设科\n")
	if org() != "水利局/建设科" {
		t.Error(org())
	}
	importFile("号码,姓名,单位,部门\n3001,张三,交通局,\n")
	if org() != "交通局" {
		t.Errorf("a department of the old organisation stays: %s", org())
	}
}

func TestMobileNumberIsThePersonsFirst(t *testing.T) {
	dave := login(t, addressBookSite(t), "dave")
	for i, list := range []string{
		"办公电话,手机", "值班电话,手机号码（必填）", "座机,联系手机", "电话,手机", "办公电话,联系电话", "手机,办公电话",
		"联系方式,\n,,办公电话,手机", "Phone,Mobile",
	} {
		office, mobile := fmt.Sprint("0577-6722000", i), fmt.Sprint("1385771234", i)
		row := office + "," + mobile
		if strings.HasPrefix(list, "手机") {
			row = mobile + "," + office
		}
		file := fmt.Sprintf("号码,姓名,%s\n300%d,张三,%s\n", list, i, row)
		if out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(file), false)); !out.Applied {
			t.Errorf("%s: %+v", list, out)
			continue
		}
		for _, c := range must[[]state.Contact](t)(dave.Contacts(t.Context())) {
			if want := []string{mobile, fmt.Sprint("05776722000", i)}; c.Unit == fusion.Number(13000+i) && !slices.Equal(c.Mobiles, want) {
				t.Errorf("%s: %v, want %v", list, c.Mobiles, want)
			}
		}
	}
}

func TestAnAddressListWithoutNumbersIsImported(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	file := "姓名,部门,职务,手机号码\n张伟,应急局,科长,13857712345\n张伟,水利局,科员,13957754321\n李娜,应急局,主任,13600000000\n"
	numbers := func() (out []fusion.Number) {
		reply := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(file), false))
		for _, r := range reply.Rows {
			if r.Error != "" {
				t.Errorf("%+v", r)
			}
			out = append(out, r.Number)
		}
		return out
	}
	first := numbers()
	if want := []fusion.Number{12006, 12007, 12008}; !slices.Equal(first, want) {
		t.Errorf("%v, want %v", first, want)
	}
	if again := numbers(); !slices.Equal(again, first) {
		t.Errorf("importing the same people again gave the numbers %v, want %v", again, first)
	}
}

func TestTheCheckFindsWhatTheRecordWouldRefuse(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	for row, want := range map[string]string{
		"张三,应急局,科长,1,": "bad_telephone", "张三,应急局,科长,,Qian Er": "bad_user_name", "张三," + strings.Repeat("局", 50) + ",,,": "bad_name", "张三,,,,": "",
		"张三,,,110;111;112;113;114;115;116;117;118,": "too_many_mobiles", "张三,\"应急局\n防汛办\",,,": "",
	} {
		out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader("姓名,单位,职务,手机,登录名\n"+row+"\n"), true))
		if out.Rows[0].Error != want {
			t.Errorf("%s: %+v, want %q", row, out.Rows[0], want)
		}
	}
}

func TestAnImportIsDoneInTwoStepsByTwoAdministrators(t *testing.T) {
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	loginWithRole := func(r fusion.Role) *sdk.Client {
		name := strings.ReplaceAll(string(r), "_", "-")
		made := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader("姓名,登录名,角色\n"+name+","+name+","+string(r)+"\n"), false))
		c := sdk.New(h.URL, sdk.Options{HTTP: h.Client})
		must[wire.LoginReply](t)(c.Login(t.Context(), name, made.Rows[0].Password, ""))
		if err := c.ChangePassword(t.Context(), made.Rows[0].Password, "another-long-phrase-7"); err != nil {
			t.Fatal(err)
		}
		return c
	}
	system, security := loginWithRole(fusion.SystemAdmin), loginWithRole(fusion.SecurityAdmin)
	file := "姓名,手机,登录名,通话组\n周晓明,13857712345,zhouxm,1001\n"
	early := must[wire.ImportReply](t)(security.ImportOwn(t.Context(), strings.NewReader(file)))
	if early.Applied || early.Rows[0].Error != "unit_first" {
		t.Errorf("importing the user before the unit exists: %+v", early)
	}
	one := must[wire.ImportReply](t)(system.ImportOwn(t.Context(), strings.NewReader(file)))
	if !one.Applied || one.Rows[0].Action != "create" || !slices.Equal(one.Rows[0].Left, []string{"user"}) || one.Rows[0].Password != "" {
		t.Errorf("%+v", one)
	}
	two := must[wire.ImportReply](t)(security.ImportOwn(t.Context(), strings.NewReader(file)))
	if !two.Applied || two.Rows[0].Password == "" || len(two.Rows[0].Left) != 0 || two.Rows[0].Number != one.Rows[0].Number {
		t.Errorf("%+v", two)
	}
	if all := must[wire.ImportReply](t)(system.Import(t.Context(), strings.NewReader("姓名,登录名\n吴芳,wufang\n"), true)); all.Rows[0].Error != "right_missing" {
		t.Errorf("without own=1: %+v", all.Rows[0])
	}
}

func TestTheNextFreeNumberIsOffered(t *testing.T) {
	h := addressBookSite(t)
	for kind, want := range map[string]string{"unit": `{"number":12006}`, "group": `{"number":11003}`, "position": `{"number":18002}`, "x": "bad_query"} {
		if _, got := fetch(t, h, "dave", "/numbers/free?kind="+kind); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", kind, got, want)
		}
	}
}
