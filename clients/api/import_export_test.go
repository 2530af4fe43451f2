package api_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// awkwardSite has all that a list takes, and texts that a spreadsheet would change.
func awkwardSite(t *testing.T) *apitest.House {
	h := listHouse(t)
	mustImport(t, login(t, h, "dave"), `号码,姓名,类型,单位,职务,手机,区划代码,替补,电台号,北斗卡号,通话组,登录名,角色,分机,外线权限
3001,孟川,,松阳县/古市镇,镇长,13900000001、057867001122,331124100201,江河,0701,0242407,巡堤一组、转移 安置组,mc,调度员、指挥员,0301,local
3002,江河,,3-1,1e5,057867001123,331124100,,PDT:702,,11001,007,,,
3003,门卫,话机,,,+8613900000003,331124,,,,,,,0302,
`)
	if _, export := fetch(t, h, "dora", "/contacts/export"); strings.Contains(export, ",mc,") ||
		strings.Contains(export, "0301") {
		t.Errorf("a dispatcher gets log-ins or extensions: %s", export)
	}
	letExportAll(t, h)
	var deputy fusion.Number
	for i, text := range []string{"=1+1", "'=2", "@某人", "-", "0012", "1/2", "3月5日", "TRUE", "50%", "(12)", "mar-1",
		"nan", "合计", "同上", "张 三", "张三、李四", "值班室13900000009", `"甲",乙`, "123456789012345678", "江河", "江河"} {
		n := fusion.FirstInBook + fusion.Number(i)
		h.Do(command.UnitSet, state.Unit{Number: n, Name: text, Org: text, Kind: state.PersonUnit})
		h.Do(command.ContactSet, state.Contact{Unit: n, Duty: text, Superior: 13001, Deputy: deputy})
		deputy = n
	}
	return h
}

// letExportAll makes the dispatcher an administrator too, as a township's only user is.
func letExportAll(t *testing.T, h *apitest.House) {
	users := must[[]state.User](t)(login(t, h, "dave").Users(t.Context()))
	dora := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == "dora" })]
	dora.Roles = append(dora.Roles, fusion.SystemAdmin, fusion.SecurityAdmin)
	h.Do(command.UserSet, state.UserChange{User: dora})
}

// wantUnchanged imports a file, and fails unless the address book stays as it was.
func wantUnchanged(t *testing.T, h *apitest.House, file string) {
	t.Helper()
	_, before := fetch(t, h, "dora", "/contacts/export")
	rows := mustImport(t, login(t, h, "dave"), file)
	for _, r := range rows {
		if r.Action != "same" || r.Warning == "renamed" || strings.HasPrefix(r.Warning, "other_") {
			t.Errorf("%+v", r)
		}
	}
	_, after := fetch(t, h, "dora", "/contacts/export")
	if after != before || len(rows) != strings.Count(before, "\n")-1 {
		t.Errorf("%d rows made\n%s\nof\n%s", len(rows), after, before)
	}
}

func TestTheExportHasAllThatTheImportTakes(t *testing.T) {
	t.Parallel()
	h := awkwardSite(t)
	_, export := fetch(t, h, "dora", "/contacts/export")
	const want = "13001,孟川,人员,松阳县/古市镇,镇长,13900000001、057867001122,'331124100201,江河 13002,,'0701,'0242407," +
		"巡堤一组、转移 安置组,mc,调度员、指挥员,'0301,local\n"
	if !strings.Contains(export, want) {
		t.Error(export)
	}
	wantUnchanged(t, h, export)

	// An empty cell changes nothing, so only a new site shows that no column is missing.
	people, _, _ := strings.Cut(export, fusion.FirstInBook.String())
	fresh := listHouse(t)
	letExportAll(t, fresh)
	mustImport(t, login(t, fresh, "dave"), people)
	if _, again := fetch(t, fresh, "dora", "/contacts/export"); again != people {
		t.Errorf("a new site has\n%s\nof\n%s", again, people)
	}
}

func TestAnExportWithMaskedNumbersKeepsTheRealOnes(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{Config: api.Config{Rules: identity.Rules{MaskNumbers: true}}})
	mustImport(t, login(t, h, "dave"), "姓名,手机\n孟川,13911110001、13922220001、057867001122\n")
	users := must[[]state.User](t)(login(t, h, "dave").Users(t.Context()))
	bob := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == "bob" })]
	bob.Roles = []fusion.Role{fusion.SystemAdmin, fusion.Auditor}
	h.Do(command.UserSet, state.UserChange{User: bob})
	_, export := fetch(t, h, "bob", "/contacts/export")
	if !strings.Contains(export, "139****0001、139****0001、0578****1122") {
		t.Fatal(export)
	}
	wantUnchanged(t, h, export)
}

func TestTheExportComesBackUnchangedFromLibreOffice(t *testing.T) {
	needs.Programs(t, "soffice")
	t.Parallel()
	h, dir := awkwardSite(t), t.TempDir()
	_, export := fetch(t, h, "dora", "/contacts/export")
	file := filepath.Join(dir, "contacts.csv")
	if err := os.WriteFile(file, []byte(export), 0o600); err != nil {
		t.Fatal(err)
	}
	// Commas, quotation marks, UTF-8, from row 1; dates and such are detected, as Excel does.
	const options = "44,34,76,1,,0,false,true"
	for kind, filter := range map[string]string{"xlsx": "xlsx", "csv": "csv:Text - txt - csv (StarCalc):" + options} {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		out := filepath.Join(dir, kind)
		cmd := exec.CommandContext(ctx, "soffice", "-env:UserInstallation=file://"+filepath.Join(dir, "profile"),
			"--headless", "--infilter=CSV:"+options, "--convert-to", filter, "--outdir", out, file)
		cmd.Env, cmd.WaitDelay = append(os.Environ(), "HOME="+dir), time.Second
		said, err := cmd.CombinedOutput()
		if cancel(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}
		wantUnchanged(t, h, string(must[[]byte](t)(os.ReadFile(filepath.Join(out, "contacts."+kind)))))
	}
}

// villager is a real person, whom the test follows through all lists.
type villager struct {
	number            fusion.Number // 0 until imported
	name, org, mobile string
}

// listClerk edits lists as people do, and knows whom each row means.
type listClerk struct {
	*rand.Rand
	people  []*villager
	mobiles int
}

// someName has so few names that namesakes are common.
func (v *listClerk) someName() string {
	return []string{"张", "王", "李"}[v.IntN(3)] + []string{"伟", "芳", "娜", "小明", "小名"}[v.IntN(5)]
}

func (v *listClerk) newMobile() string {
	v.mobiles++
	return fmt.Sprintf("139%08d", v.mobiles)
}

// edit returns most people in a new order, some with another name or mobile, and a few newcomers.
func (v *listClerk) edit() (listed []*villager) {
	for _, p := range v.people {
		switch v.IntN(8) {
		case 0:
			continue
		case 1:
			p.name = v.someName()
		case 2:
			p.mobile = v.newMobile()
		}
		listed = append(listed, p)
	}
	for range 6 {
		p := &villager{name: v.someName(), org: []string{"古市镇", "西屏镇"}[v.IntN(2)], mobile: v.newMobile()}
		v.people, listed = append(v.people, p), append(listed, p)
	}
	v.Shuffle(len(listed), func(i, j int) { listed[i], listed[j] = listed[j], listed[i] })
	return listed
}

// editedExport writes people into their rows of an export. Without numbers it is like an office's own list.
func editedExport(t *testing.T, export string, people []*villager, withNumbers bool) string {
	const number, name, org, mobile = 0, 1, 3, 5
	table := must[[][]string](t)(csv.NewReader(strings.NewReader(export)).ReadAll())
	rows := [][]string{table[0]}
	for _, p := range people {
		row := make([]string, len(table[0]))
		if i := slices.IndexFunc(table, func(r []string) bool { return r[number] == p.number.String() }); i >= 0 {
			copy(row, table[i])
		}
		if row[name], row[org], row[mobile] = p.name, p.org, p.mobile; !withNumbers {
			row[number] = ""
		}
		rows = append(rows, row)
	}
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// importTruthfully answers every question rightly, and notes the newcomers' numbers.
func importTruthfully(t *testing.T, h *apitest.House, c *sdk.Client, list string, people []*villager) (questions int) {
	before, out := importedPeople(t, c), importAnswering(t, h, c, list, "")
	var answers []string
	for i, r := range out.Rows {
		if r.Question != nil && people[i].number == 0 {
			answers = append(answers, r.Question.ID+":"+wire.AnotherPerson)
		} else if r.Question != nil {
			answers = append(answers, r.Question.ID+":"+people[i].number.String())
		}
	}
	if answers != nil {
		if importedPeople(t, c) != before {
			t.Fatal("something was written before the answers")
		}
		out = importAnswering(t, h, c, list, strings.Join(answers, ","))
	}
	if !out.Applied || out.Errors != 0 {
		t.Fatalf("%s%+v", list, out)
	}
	for i, p := range people {
		if p.number == 0 {
			p.number = out.Rows[i].Number
		}
	}
	return len(answers)
}

func TestNobodyIsDoubledMergedOrLostByImports(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h, v := addressBookSite(t), &listClerk{Rand: rand.New(rand.NewPCG(seed, 0))}
			dave, questions := login(t, h, "dave"), 0
			_, export := fetch(t, h, "dora", "/contacts/export")
			for round := range 6 {
				listed := v.edit()
				questions += importTruthfully(t, h, dave, editedExport(t, export, listed, round%3 == 2), listed)
				byNumber := map[fusion.Number]string{}
				for _, p := range v.people {
					byNumber[p.number] += fmt.Sprintf("%s %s %s %s", p.number, p.name, p.org, p.mobile)
				}
				var want []string
				for _, n := range slices.Sorted(maps.Keys(byNumber)) {
					want = append(want, strings.ReplaceAll(byNumber[n], "1390000000", "…"))
				}
				if got := importedPeople(t, dave); got != strings.Join(want, ", ") {
					t.Fatalf("round %d:\n got %s\nwant %s", round, got, strings.Join(want, ", "))
				}
				_, export = fetch(t, h, "dora", "/contacts/export")
			}
			if wantUnchanged(t, h, export); questions == 0 {
				t.Error("no list has raised a question")
			}
		})
	}
}
