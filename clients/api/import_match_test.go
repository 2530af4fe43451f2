package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// importAnswering sends a list to POST /import, as a script does.
func importAnswering(t *testing.T, h *apitest.House, c *sdk.Client, list, answers string) (out wire.ImportReply) {
	t.Helper()
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodPost,
		h.URL+"/api/v1/import?answers="+answers, strings.NewReader(list)))
	r.Header = http.Header{"Authorization": {"Bearer " + c.Token()}, "Content-Type": {"text/csv"}}
	res := must[*http.Response](t)(h.Client.Do(r))
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&out); err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res.Status, err)
	}
	return out
}

func mustImport(t *testing.T, c *sdk.Client, list string) []wire.ImportRow {
	t.Helper()
	out := must[wire.ImportReply](t)(c.Import(t.Context(), strings.NewReader(list), false))
	if !out.Applied || out.Errors != 0 {
		t.Fatalf("%+v", out)
	}
	return out.Rows
}

// importedPeople describes all but the site's first five people. 13900000001 is written as …1.
func importedPeople(t *testing.T, c *sdk.Client) string {
	t.Helper()
	contacts := map[fusion.Number]state.Contact{}
	for _, x := range must[[]state.Contact](t)(c.Contacts(t.Context())) {
		contacts[x.Unit] = x
	}
	var people []string
	for _, u := range must[[]state.Unit](t)(c.Units(t.Context())) {
		if x := contacts[u.Number]; u.Number > daveUnit {
			text := fmt.Sprintln(u.Number, u.Name, u.Org, x.Duty, strings.Join(x.Mobiles, " "))
			people = append(people, strings.Join(strings.Fields(text), " "))
		}
	}
	return strings.ReplaceAll(strings.Join(people, ", "), "1390000000", "…")
}

func fullList(rows string) string {
	return "号码,姓名,单位,职务,手机\n" + strings.ReplaceAll(rows, "…", "1390000000")
}

func TestAnImportAsksWhomARowMeansAndFollowsTheAnswer(t *testing.T) {
	t.Parallel()
	const known = "12006 张伟 古市镇 镇长 …1"
	for _, test := range []struct{ name, row, ifSame, ifAnother string }{
		{"a corrected name", ",张玮,古市镇,镇长,…1", "12006 张玮 古市镇 镇长 …1", "12007 张玮 古市镇 镇长 …1"},
		{"a namesake of the same township", ",张伟,古市镇,网格员,…2",
			"12006 张伟 古市镇 网格员 …2", "12007 张伟 古市镇 网格员 …2"},
		{"only the name, and another duty", ",张伟,,河长,", "12006 张伟 古市镇 河长 …1", "12007 张伟 河长"},
		{"only the name, in another place", ",张伟,西屏镇,,", "12006 张伟 西屏镇 镇长 …1", "12007 张伟 西屏镇"},
		{"somebody else under his number", "12006,李娜,,,…2", "12006 李娜 古市镇 镇长 …2", "12007 李娜 …2"},
		{"his name and mobile under a free number", "3001,张伟,,,…1", known, "13001 张伟 …1"},
	} {
		for choice, want := range []string{test.ifSame, known + ", " + test.ifAnother} {
			t.Run(test.name, func(t *testing.T) {
				h := addressBookSite(t)
				dave := login(t, h, "dave")
				mustImport(t, dave, fullList(",张伟,古市镇,镇长,…1"))
				list := fullList(test.row)
				asked := importAnswering(t, h, dave, list, "")
				// A script that knows no questions shows this text, which has both answers.
				answers := regexp.MustCompile(`\?answers=([\w:]+)`).FindAllStringSubmatch(asked.Rows[0].Detail, -1)
				if asked.Applied || asked.Errors != 1 || len(answers) != 2 || importedPeople(t, dave) != known {
					t.Fatalf("without an answer: %+v", asked)
				}
				if importAnswering(t, h, dave, list, asked.Rows[0].Question.ID+":12001").Applied {
					t.Fatal("an answer that names no candidate is taken")
				}
				done := importAnswering(t, h, dave, list, answers[choice][1])
				if got := importedPeople(t, dave); !done.Applied || got != want {
					t.Errorf("after %s: %s, want %s; %+v", answers[choice][1], got, want, done)
				}
			})
		}
	}
}

func TestAnImportAsksNothingWhereItIsSure(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, before, rows, verdicts string }{
		{"a new name beside number and mobile", ",张伟,,,…1", "12006,张玮,,,…1", "2 change renamed"},
		{"a new mobile beside number and name", ",张伟,,,…1", "12006,张伟,,,…2", "2 change"},
		{"a namesake elsewhere with another mobile", ",张伟,古市镇,,…1", ",张伟,西屏镇,,…2", "2 create namesake"},
		{"a namesake above the known person", ",张伟,古市镇,,…1", ",张伟,古市镇,,…2\n,张伟,古市镇,,…1",
			"2 create namesake, 3 same"},
		{"a family with one mobile", ",张伟,,,…1", ",张小伟,,,…1\n,张伟,,,…1", "2 create, 3 same"},
		{"colleagues with one landline", ",张伟,,,…1、67001122", ",李娜,,,…2、67001122", "2 create"},
		{"namesakes without mobiles in two places", ",张伟,古市镇,,\n,张伟,西屏镇,,", ",张伟,西屏镇,,\n,张伟,古市镇,,",
			"2 same, 3 same"},
		{"a new person in two rows", ",李娜,,,", ",张伟,,,…1\n,张伟,,,…1、67001122", "2 create, 3 refused twice"},
		{"a known person in two rows", ",张伟,,,…1", ",张伟,,,…1\n12006,张伟,,,…1", "2 same, 3 refused twice"},
		{"a landline that has lost its zero", ",张伟,,,057867001122", ",张伟,,,57867001122", "2 same"},
		{"a masked mobile", ",张伟,,,…1", "12006,张伟,,,139****0001", "2 same"},
		{"the mask of another mobile", ",张伟,,,…1", "12006,张伟,,,139****0002", "2 refused masked_telephone"},
		{"formulas that have failed", ",李娜,,,", ",张伟,,,#DIV/0!\n,王芳,,,n/a\n,#N/A,,,…1\n#N/A,#N/A,#N/A,,",
			"2 create cell_error, 3 create cell_error, 4 refused no_name"},
	} {
		t.Run(test.name, func(t *testing.T) {
			dave := login(t, addressBookSite(t), "dave")
			mustImport(t, dave, fullList(test.before))
			out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(fullList(test.rows)), true))
			if got := verdicts(out); got != test.verdicts {
				t.Errorf("%s, want %s", got, test.verdicts)
			}
		})
	}
}

func TestAnUploadedListWaitsForItsAnswers(t *testing.T) {
	t.Parallel()
	dave, ctx := login(t, addressBookSite(t), "dave"), t.Context()
	mustImport(t, dave, fullList(",钱小名,,,…1"))
	list := must[wire.Import](t)(dave.BeginImport(ctx, "a.csv", strings.NewReader(fullList(",李娜,,,…2\n,钱小明,,,…1"))))
	if i := awaitImport(t, dave, list.ID, "reading"); i.Questions != 1 || i.Errors != 1 {
		t.Fatalf("%+v", i)
	}
	_, err := dave.StartImport(ctx, list.ID)
	wantReason(t, err, "import_not_ready")
	for _, answer := range []string{wire.AnotherPerson, "12006"} { // the user changes their mind
		q := must[[]wire.ImportLine](t)(dave.ImportRows(ctx, list.ID, true))[0].Question
		if got := fmt.Sprint(q.Candidates); got != "[{12006 钱小名   [13900000001]}]" {
			t.Fatal(got)
		}
		must[wire.Import](t)(dave.AnswerImport(ctx, list.ID, map[string]string{q.ID: answer}))
		if i := awaitImport(t, dave, list.ID, "reading"); i.Questions+i.Errors != 0 {
			t.Fatalf("%+v", i)
		}
	}
	must[wire.Import](t)(dave.StartImport(ctx, list.ID))
	awaitImport(t, dave, list.ID, "running", "waiting")
	if got := importedPeople(t, dave); got != "12006 钱小明 …1, 12007 李娜 …2" {
		t.Error(got)
	}
}

func TestAnAnswerLapsesWhenItsRowChanges(t *testing.T) {
	t.Parallel()
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	mustImport(t, dave, fullList(",张伟,,,…1"))
	q := importAnswering(t, h, dave, fullList(",张伟,,,…2"), "").Rows[0].Question
	if out := importAnswering(t, h, dave, fullList(",张伟,,,…3"), q.ID+":12006"); out.Applied {
		t.Errorf("%+v", out)
	}
}

func TestThePreviewShowsAndQuestionsDivisionCodes(t *testing.T) {
	t.Parallel()
	h := addressBookSite(t)
	h.Do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	dave := login(t, h, "dave")
	const file = "姓名,区划代码\n一、古市镇,\n甲,331124100\n乙,331142100\n丙,3.31124E+11\n"
	list := must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", strings.NewReader(file)))
	awaitImport(t, dave, list.ID, "reading")
	rows := must[[]wire.ImportLine](t)(dave.ImportRows(t.Context(), list.ID, false))
	if r := rows[0]; r.Warning != "" || fmt.Sprint(r.Cells) != "map[division:331124100 name:甲 section:古市镇]" {
		t.Errorf("a code of the county: %+v", r)
	}
	if r := rows[1]; r.Warning != "division_outside" || r.Warnings[0].Value != "331142100" {
		t.Errorf("swapped digits: %+v", r)
	}
	if r := rows[2]; r.Error != "bad_code" || r.Column != "division" || r.Value != "3.31124E+11" {
		t.Errorf("a code that a spreadsheet has rounded: %+v", r)
	}
}

func TestThePreviewQuestionsACodeThatDiffersFromItsOrganisations(t *testing.T) {
	t.Parallel()
	dave := login(t, addressBookSite(t), "dave")
	const heads, mistyped = "姓名,单位,区划代码\n", "赵磊,松阳县/古市镇/上河村,331124010201\n"
	const others = "张伟,松阳县/古市镇,331124100\n王芳,松阳县/古市镇/上河村,331124100201\n周明,松阳县/古市镇,331124\n"
	check := func(rows, want string) {
		t.Helper()
		out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(heads+rows), true))
		if got := verdicts(out); got != want || out.Rows[0].Warnings[0].Value != "331124100201" {
			t.Errorf("%s, want %s: %+v", got, want, out)
		}
	}
	check(mistyped+others, "2 create division_differs, 3 create, 4 create, 5 create")
	mustImport(t, dave, heads+others)
	check(mistyped, "2 create division_differs")
}

func TestThePreviewSaysThatAPersonWasRevoked(t *testing.T) {
	t.Parallel()
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	h.Do(command.UnitSet, state.Unit{Number: 13001, Name: "张伟", Org: "古市镇", Kind: state.PersonUnit, Revoked: true})
	h.Do(command.ContactSet, state.Contact{Unit: 13001, Mobiles: []string{"13900000001"}})
	list := fullList(",张伟,古市镇,,…1\n,张伟,西屏镇,,…2")
	out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(list), true))
	if got := verdicts(out); got != "2 create was_revoked, 3 create" {
		t.Error(got)
	}
}

func TestAnImportAsksAboutNamesakesWhoseMobilesAreSwapped(t *testing.T) {
	t.Parallel()
	for answer, want := range []string{"12006 陈静 …2, 12007 陈静 …1", "12006 陈静 …1, 12007 陈静 …2"} {
		h := addressBookSite(t)
		dave := login(t, h, "dave")
		mustImport(t, dave, fullList(",陈静,,,…1\n,陈静,,,…2"))
		list := fullList("12006,陈静,,,…2\n12007,陈静,,,…1")
		asked := importAnswering(t, h, dave, list, "")
		if got := verdicts(asked); got != "2 refused person_unclear, 3 refused person_unclear" {
			t.Fatal(got)
		}
		answers := fmt.Sprintf("%s:%d,%s:%d", asked.Rows[0].Question.ID, 12006+answer, asked.Rows[1].Question.ID,
			12007-answer)
		if done := importAnswering(t, h, dave, list, answers); !done.Applied || importedPeople(t, dave) != want {
			t.Errorf("%s, want %s: %+v", importedPeople(t, dave), want, done)
		}
	}
}
