package api_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// listHouse makes a site whose groups have names as people write them.
func listHouse(t *testing.T) *apitest.House {
	t.Helper()
	h := apitest.New(t, apitest.Options{Config: api.Config{Emergency: emergency.NewPlan(1, nil, nil), Classes: []string{"local"}}})
	for n, name := range map[fusion.Number]string{11501: "巡堤一组", 11502: "转移 安置组"} {
		must[state.Group](t)(login(t, h, "dave").PutGroup(t.Context(), state.Group{Number: n, Name: name, Kind: state.TalkGroup}))
	}
	return h
}

// TestListsAsPeopleMakeThem imports each list into a new site. A verdict is the row, the action, the first
// warning, and the reason for a refusal. A unit is its number, name and organisation.
func TestListsAsPeopleMakeThem(t *testing.T) {
	const header = "号码,姓名,类型,单位,登录名,角色,分机,拨出级别,通话组\n"
	for _, test := range []struct{ name, before, list, verdicts, units string }{
		{"numbers that end like emergency numbers", "", header + "10109,石磊,,,,,,,\n10110,方芳,,,,,,,\n",
			"2 create, 3 create emergency_number", "10109 石磊, 10110 方芳"},
		{"a line break in a cell", "", header + "3001,孟川,人员,\"交通局\n路政科\",mengchuan,,,,\n3002,江河,人员,交通局,,,,,\n",
			"2 create, 3 create", "13001 孟川 交通局路政科, 13002 江河 交通局"},
		{"a blank in a log-in name", "", header + "3001,孟川,,,,,,,\n3002,江河,,,Jiang He,,,,\n",
			"2 create, 3 refused bad_user_name", ""},
		{"an extension that may have lost its zero", "", header + "3021,门卫,话机,,,,302,,\n", "2 create zero_lost", "13021 门卫"},
		{"an organisation merged over two rows", "号码,姓名,单位\n3001,孟川,交通局\n3002,江河,交通局\n", "号码,姓名,单位\n3001,孟川,交通局\n3002,江河,\n", "2 same, 3 same", "13001 孟川 交通局, 13002 江河 交通局"},
		{"names that are aligned", "", "号码,姓名\n3001,孟　川\n3002,江 河\n3003,Anna Berg\n", "2 create, 3 create, 4 create", "13001 孟川, 13002 江河, 13003 Anna Berg"},
		{"a class that the configuration lacks", "", header + "3021,门卫,话机,,,,3021,长途,\n3022,食堂,话机,,,,3022,Local,\n",
			"2 create class_unknown, 3 create", "13021 门卫, 13022 食堂"},
		{"blank rows above a mistake", "", header + "3001,孟川,,,,,,,\n,,,,,,,,\n\n3002,江河,,,,,,,18888\n",
			"2 create, 5 refused group_unknown", ""},
		{"a title above the heads", "", "某镇防汛值班表,,\n制表：办公室,2026年7月,\n号码,姓名,单位\n3001,孟川,交通局\n", "4 create", "13001 孟川 交通局"},
		{"heads with blanks and marks", "", "号 码,*姓　名,单　位（全称）\n3001,孟川,交通局\n", "2 create", "13001 孟川 交通局"},
		{"an address list without our numbers", "", "姓名,科室,职务,手机\n孟川,路政科,科长,13900001111\n", "2 create", "12006 孟川 路政科"},
		{"decimals of a number format", "", "号码,姓名,手机\n3001.00,孟川,13900001111.00\n", "2 create", "13001 孟川"},
		{"groups by name", "", "号码,姓名,通话组\n3001,孟川,巡堤一组、转移 安置组\n3002,江河,转移安置组 11501\n3003,石磊,巡堤二组\n", "2 create, 3 create, 4 refused group_unknown", ""},
		{"organisation and department", "", "号码,姓名,单位,部门\n3001,孟川,交通局,路政科\n3002,江河,水利局,\n", "2 create, 3 create", "13001 孟川 交通局/路政科, 13002 江河 水利局"},
		{"numbers of another site", "", "号码,姓名\n20301,孟川\n", "2 create other_site", "20301 孟川"},
		{"two rows of heads", "", "号码,姓名,联系方式,\n,,手机,办公电话\n3001,孟川,13900001111,67001122\n", "3 create", "13001 孟川"},
		{"organisations as titles within the list", "", "号码,姓名,手机\n一、交通局,,\n3001,孟川,13900001111\n二、水利局,,\n号码,姓名,手机\n3002,江河,13900002222\n注：7月1日起执行,,\n", "3 create, 6 create", "13001 孟川 交通局, 13002 江河 水利局"},
		{"a comma in a cell without quotation marks", "", "号码,姓名,单位\n3001,孟川,交通局,路政科\n", "2 refused too_many_cells", ""},
		{"more telephones than a person may have", "", "姓名,手机\n孟川,119001;119002;119003;119004;119005;119006;119007;119008;119009\n", "2 refused too_many_mobiles", ""},
		{"signs where nothing is known", "", "姓名,单位,职务,手机,办公电话\n孟川,交通局,——,/,67001122\n江河,无,无,-,#N/A\n", "2 create, 3 create cell_error", "12006 孟川 交通局, 12007 江河"},
		{"numbers that were looked up in vain", "", "号码,姓名\n#N/A,孟川\n/,江河\n", "2 refused bad_number, 3 create", ""},
		{"sums below the people", "", "姓名,单位,手机\n孟川,交通局,\n合计,1 个,1 人\n", "2 create", "12006 孟川 交通局"},
		{"a person whose remark is the word for a sum", "", "姓名,职务\n孟川,合计\n小计,\n", "2 create", "12006 孟川"},
		{"signs instead of a name", "", "姓名,单位\n```,\n", "2 refused no_name", ""},
		{"thousands separators and a division with decimals", "", "号码,姓名,区划代码\n\"11,483\",孟川,331124101.0\n", "2 create", "11483 孟川"},
		{"two people in a row", "", "姓名,手机,姓名,手机\n孟川,13900001111,江河,13900002222\n", "2 create, 2 create", "12006 孟川, 12007 江河"},
		{"a number twice in a row", "", "号码,姓名,号码,姓名\n3001,孟川,3001,江河\n", "2 create, 2 refused twice", ""},
		{"namesakes again", "姓名,手机\n孟川,13900001111\n孟川,13900002222\n", "姓名,手机\n孟川,13900002222\n", "2 same", "12006 孟川, 12007 孟川"},
		{"a namesake in another part of the list", "号码,姓名,手机\n东村,,\n,孟川,13900001111\n",
			"号码,姓名,手机\n西村,,\n,孟川,13900002222\n", "3 refused person_unclear", "12006 孟川 东村"},
		{"somebody in another's place", "号码,姓名,手机\n3001,孟川,13900001111\n",
			"号码,姓名,手机\n3001,江河,13900002222\n", "2 refused person_unclear", "13001 孟川"},
		{"a namesake without an organisation", "姓名,单位,手机\n孟川,玉岩镇,13900001111\n",
			"姓名,手机\n孟川,13900002222\n", "2 refused person_unclear", "12006 孟川 玉岩镇"},
		{"a namesake without a mobile", "姓名,手机\n孟川,\n", "姓名,手机\n孟川,13900002222\n", "2 refused person_unclear", "12006 孟川"},
		{"a namesake without a mobile in another place", "号码,姓名,手机\n古市镇,,\n,孟川,\n",
			"号码,姓名,手机\n新兴镇,,\n,孟川,13900002222\n", "3 refused person_unclear", "12006 孟川 古市镇"},
		{"another division", "姓名,区划代码\n孟川,331124101\n", "号码,姓名,区划代码\n12006,孟川,331124102\n",
			"2 change division_replaced", "12006 孟川"},
		{"another duty", "姓名,职务\n孟川,镇长\n", "号码,姓名,职务\n12006,孟川,河长\n", "2 change duty_replaced", "12006 孟川"},
		{"a further duty", "姓名,职务\n孟川,镇长\n", "姓名,职务\n孟川,镇长兼河长\n", "2 change", "12006 孟川"},
		{"a further duty as a heading", "姓名,职务\n孟川,镇长\n", "行政责任人,手机\n孟川,\n", "2 change", "12006 孟川"},
		{"too many duties", "", "姓名,职务\n孟川," + strings.Repeat("水库责任人、", 9) + "\n", "2 create duties_cut", "12006 孟川"},
		{"a mobile that lacks a digit", "", "姓名,手机\n孟川,1390000111\n", "2 create mobile_odd", "12006 孟川"},
		{"a number twice", "", "号码,姓名\n3001,孟川\n13001,江河\n", "2 create, 3 refused twice", ""},
		{"tabs, and a comma in a cell", "", "号码\t姓名\t单位\n3001\t孟川\t\"交通局,路政科\"\n", "2 create", "13001 孟川 交通局,路政科"},
		{"an extension that has lost its zero", header + "3001,孟川,,,,,0301,,\n", header + "3001,孟川,,,,,301,,\n",
			"2 same", "13001 孟川"},
		{"another extension", header + "3001,孟川,,,,,301,,\n", header + "3001,孟川,,,,,0301,,\n",
			"2 change telephone_renamed", "13001 孟川"},
		{"roles in another order", header + "3001,孟川,,,mc,调度员;指挥员,,,\n", header + "3001,孟川,,,mc,指挥员;调度员,,,\n",
			"2 same", "13001 孟川"},
		{"a number twice, first in a wrong row", "", "号码,姓名,通话组\n3001,孟川,巡堤二组\n3001,江河,\n", "2 refused group_unknown, 3 refused twice", ""},
		{"a correction of roles, names and telephones", header + "3001,孟川,,,mc,终端用户,301,,\n",
			header + "3001,孟山,,,mc,调度员,0301,,\n", "2 change renamed", "13001 孟山"},
	} {
		t.Run(test.name, func(t *testing.T) {
			h := listHouse(t)
			dave := login(t, h, "dave")
			if test.before != "" {
				if out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(test.before), false)); !out.Applied || out.Errors > 0 {
					t.Fatalf("first list: %+v", out)
				}
			}
			check := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(test.list), true))
			if got := verdicts(check); got != test.verdicts {
				t.Errorf("checked: %s, want %s; %+v", got, test.verdicts, check.Rows)
			}
			done := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(test.list), false))
			if verdicts(done) != verdicts(check) || done.Applied != (done.Errors == 0) {
				t.Errorf("imported: %s, but the check said %s", verdicts(done), verdicts(check))
			}
			var units []string
			for _, u := range must[[]state.Unit](t)(dave.Units(t.Context())) {
				if u.Number < aliceUnit || u.Number > daveUnit { // these exist before the import
					units = append(units, strings.TrimSpace(fmt.Sprintf("%s %s %s", u.Number, u.Name, u.Org)))
				}
			}
			if got := strings.Join(units, ", "); got != test.units {
				t.Errorf("the record has %s, want %s", got, test.units)
			}
		})
	}
}

func TestPeopleOfOneRowGetTheirOwnSheetsAndOmissionsAreNamed(t *testing.T) {
	dave := login(t, listHouse(t), "dave")
	file := strings.NewReader("姓名,手机,登录名,姓名,手机,登录名\n孟川,13900001111/661111,mc,江河,13900002222,jh\n")
	list := awaitImport(t, dave, must[wire.Import](t)(dave.BeginImport(t.Context(), "a.csv", file)).ID, "reading")
	want := wire.ImportOmission{Reason: "short_number", Column: "B", Head: "手机", Line: 2, Example: "661111", Count: 1}
	if len(list.Omitted) != 1 || list.Omitted[0] != want {
		t.Errorf("omitted: %+v", list.Omitted)
	}
	must[wire.Import](t)(dave.StartImport(t.Context(), list.ID))
	awaitImport(t, dave, list.ID, "running", "waiting")
	sheets := must[[]wire.AccountSheet](t)(dave.AccountSheets(t.Context(), list.ID))
	if len(sheets) != 2 || sheets[0].User != "mc" || sheets[1].User != "jh" {
		t.Errorf("sheets: %+v", sheets)
	}
}

func verdicts(r wire.ImportReply) string {
	var out []string
	for _, x := range r.Rows {
		out = append(out, strings.Join(strings.Fields(fmt.Sprintf("%d %s %s %s", x.Line, x.Action, x.Warning, x.Error)), " "))
	}
	return strings.Join(out, ", ")
}

// TestASmallWorkbookCantFillTheMemory imports a workbook with one long text in many cells, and one with a
// text of many pieces.
func TestASmallWorkbookCantFillTheMemory(t *testing.T) {
	dave := login(t, apitest.New(t, apitest.Options{}), "dave")
	long := "<t>" + strings.Repeat("a", 100_000) + "</t>"
	for text, reason := range map[string]string{long: "large_workbook", long + long: "large_cell"} {
		var file bytes.Buffer
		z := zip.NewWriter(&file)
		for name, part := range map[string]string{
			"xl/workbook.xml":            `<workbook><sheets><sheet name="a" r:id="r1"/></sheets></workbook>`,
			"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="r1" Target="a.xml"/></Relationships>`,
			"xl/sharedStrings.xml":       `<sst><si><t>姓名</t></si><si><t>单位</t></si><si>` + text + `</si></sst>`,
			"xl/a.xml": `<worksheet><sheetData><row><c t="s"><v>0</v></c><c t="s"><v>1</v></c></row>` +
				strings.Repeat(`<row><c><v>1</v></c><c t="s"><v>2</v></c></row>`, 30) + `</sheetData></worksheet>`,
		} {
			if _, err := must[io.Writer](t)(z.Create(name)).Write([]byte(part)); err != nil {
				t.Fatal(err)
			}
		}
		if err := z.Close(); err != nil {
			t.Fatal(err)
		}
		_, err := dave.Import(t.Context(), &file, true)
		wantReason(t, err, reason)
	}
}
