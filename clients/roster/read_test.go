package roster

import (
	"archive/zip"
	"bytes"
	"fmt"
	"strings"
	"testing"
)

// workbook makes an .xlsx file from names and tables in turn. A table is CSV in which ↵ breaks a line within
// a cell, and may end with its merged cells: "#A1:A2 B1:D1". A name that begins with a dot is hidden.
func workbook(t *testing.T, sheets ...string) string {
	t.Helper()
	parts := map[string]string{}
	var book, relations string
	for i := 0; i < len(sheets); i += 2 {
		name, hidden := strings.CutPrefix(sheets[i], ".")
		state := map[bool]string{true: "hidden", false: "visible"}[hidden]
		book += fmt.Sprintf(`<sheet name="%s" state="%s" r:id="r%d"/>`, name, state, i)
		relations += fmt.Sprintf(`<Relationship Id="r%d" Target="%d.xml"/>`, i, i)
		table, merged, _ := strings.Cut(sheets[i+1], "#")
		xml := "<worksheet><sheetData>"
		for line := range strings.Lines(table) {
			xml += "<row>"
			for cell := range strings.SplitSeq(strings.TrimSpace(line), ",") {
				xml += `<c t="inlineStr"><is><t>` + strings.ReplaceAll(cell, "↵", "\n") + "</t></is></c>"
			}
			xml += "</row>"
		}
		xml += "</sheetData>"
		for ref := range strings.FieldsSeq(merged) {
			xml += `<mergeCell ref="` + ref + `"/>`
		}
		parts[fmt.Sprintf("xl/%d.xml", i)] = xml + "</worksheet>"
	}
	parts["xl/workbook.xml"] = "<workbook><sheets>" + book + "</sheets></workbook>"
	parts["xl/_rels/workbook.xml.rels"] = "<Relationships>" + relations + "</Relationships>"
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for name, text := range parts {
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write([]byte(text))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// read describes the people and the omissions of a file. Mobile numbers are shortened: 13900000001 is …1.
// A person reads "name organisation role duty telephones naming", an omission "reason sheet cell text ×count".
func read(t *testing.T, file string) (people, omitted string) {
	t.Helper()
	list, err := Read([]byte(strings.ReplaceAll(file, "…", "1390000000")), 100, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	var all, omissions []string
	words := func(parts ...string) string {
		return strings.ReplaceAll(strings.Join(strings.Fields(strings.Join(parts, " ")), " "), "1390000000", "…")
	}
	for i := range list.Len() {
		x := list.At(i)
		if list.BySerial(x.Serial).Name() != x.Name() {
			t.Errorf("%s shares the serial %d", x.Name(), x.Serial)
		}
		naming := [...]string{"", "split", "unclear"}[x.Naming]
		all = append(all, words(x.Name(), x.Org(x.SectionOrg()), x.Role, x.Cells[Duty], x.Cells[Mobile], naming))
	}
	for _, o := range list.Omitted() {
		omissions = append(omissions, words(o.Reason, o.Sheet, o.Column+fmt.Sprint(o.Line), o.Example, fmt.Sprint("×", o.Count)))
	}
	return strings.Join(all, ", "), strings.Join(omissions, ", ")
}

func TestEverybodyIsImportedOrNamedAsLeftOut(t *testing.T) {
	book := func(sheets ...string) string {
		for i := range sheets {
			sheets[i] = strings.ReplaceAll(sheets[i], "…", "1390000000")
		}
		return workbook(t, sheets...)
	}
	for _, test := range []struct{ name, file, people, omitted string }{
		{"two people in a row", "姓名,职务,手机,姓名,职务,手机\n测试甲,局长,…1,测试丙,镇长,…3\n测试乙,科长,…2,,,\n",
			"测试甲 局长 …1, 测试丙 镇长 …3, 测试乙 科长 …2", ""},
		{"duties before the names", "单位,职务,姓名,手机,职务,姓名,手机\n古市镇,镇长,测试甲,…1,书记,测试乙,…2\n西屏镇,镇长,测试丙,…3,书记,暂缺,/\n",
			"测试甲 古市镇 镇长 …1, 测试乙 古市镇 书记 …2, 测试丙 西屏镇 镇长 …3", ""},
		{"all names first", "姓名1,姓名2,手机1,手机2\n测试甲,测试乙,…1,…2\n", "测试甲 …1, 测试乙 …2", ""},
		{"two telephones for the first", "姓名,手机1,手机2,姓名,电话\n测试甲,…1,…2,测试乙,…3\n", "测试甲 …1;…2, 测试乙 …3", ""},
		{"three responsible under merged heads", book("表", "水库名称,行政责任人,,,技术责任人,,,巡查责任人,,\n"+
			",姓名,职务,手机,姓名,职务,手机,姓名,职务,手机\n东溪水库,测试甲,镇长,…1,测试乙,工程师,…2,测试丙,巡查员,…3\n#A1:A2 B1:D1 E1:G1 H1:J1"),
			"测试甲 行政责任人 镇长 …1, 测试乙 技术责任人 工程师 …2, 测试丙 巡查责任人 巡查员 …3", ""},
		{"the same as CSV, with the heads again", "单位,行政责任人,,巡查责任人,\n,姓名,手机,姓名,手机\n古市镇,测试甲,…1,测试乙,…2\n" +
			"单位,行政责任人,,巡查责任人,\n,姓名,手机,姓名,手机\n西屏镇,测试丙,…3,,\n",
			"测试甲 古市镇 行政责任人 …1, 测试乙 古市镇 巡查责任人 …2, 测试丙 西屏镇 行政责任人 …3", ""},
		{"roles as heads", "水库,行政责任人,联系电话,巡查员,巡查员手机\n东溪水库,测试甲,…1,测试乙,…2\n西溪水库,测试甲,…1,测试丙,…3\n",
			"测试甲 行政责任人 …1, 测试乙 巡查员 …2, 测试丙 巡查员 …3", "repeated 3 测试甲 ×1"},
		{"a name merged over two rows", book("表", "姓名,手机,姓名,手机\n测试甲,…1,测试乙,…2\n,,测试丙,…3\n#A2:A3 B2:B3"),
			"测试乙 …2, 测试甲 …1, 测试丙 …3", ""},
		{"a leader without a telephone's column", "姓名,分管领导,手机\n测试甲,测试乙,…1\n", "测试甲 …1", "column_unknown B2 测试乙 ×1"},
		{"somebody else's telephone", "姓名,电话,家属,电话\n测试甲,…1,测试乙,…2\n", "测试甲 …1", "column_unknown D2 …2 ×1"},
		{"an organisation and its contact", "名称,联系人,电话\n东溪水库,测试甲,…1\n", "测试甲 东溪水库 联系人 …1", ""},
		{"a sheet for each township", book("古市镇", "姓名,手机\n测试甲,…1", "西屏镇", "手机,姓名\n…2,测试乙", "Sheet3", "姓名\n测试丙", "空", ""),
			"测试甲 古市镇 …1, 测试乙 西屏镇 …2, 测试丙", ""},
		{"sheets that aren't read", book("名单", "姓名\n测试甲", "续", "测试乙,…2", ".去年", "姓名\n测试丙"),
			"测试甲", "sheet_without_heads 续 1 测试乙 …2 ×1, sheet_hidden 去年 1 姓名 ×1"},
		{"a second table with other columns", "姓名,手机,\n测试甲,…1,\n职务,姓名,手机\n镇长,测试乙,…2\n", "测试甲 …1, 测试乙 镇长 …2", ""},
		{"titles of further tables", "姓名,手机\n测试甲,…1\n危险区住户名单（2026年）,\n户主,电话\n测试乙,…2\n表3 水库,\n姓名,手机\n测试表,\n",
			"测试甲 …1, 测试乙 户主 …2, 测试表", "note 3 危险区住户名单（2026年） ×2"},
		{"a person with a duty in each row", "姓名,职务,手机\n测试甲,镇长,…1\n测试甲,河长,…1\n测试甲,镇长,…1\n",
			"测试甲 镇长、河长 …1", "repeated 3 测试甲 ×2"},
		{"a fax between two telephones", "姓名,办公电话,传真,手机,邮箱,手机2\n测试甲,,,…1,,…2\n", "测试甲 …1;…2", ""},
		{"a household and its official", "户主,家庭人口,联系电话,包保干部,干部电话\n测试甲,3,…1,测试乙,…2\n",
			"测试甲 户主 …1, 测试乙 包保干部 …2", ""},
		{"an evacuee and an official", "转移对象,性别,电话,责任人,电话\n测试甲,男,…1,测试乙,…2\n",
			"测试甲 转移对象 …1, 测试乙 责任人 …2", ""},
		{"an unknown person first", "船东,电话,责任人,电话\n测试甲,…1,测试乙,…2\n", "测试乙 责任人 …2", "column_unknown B2 …1 ×1"},
		{"roles that are shorter at their telephones", "村支书,村主任,支书电话,主任电话\n测试甲,测试乙,…1,…2\n",
			"测试甲 村支书 …1, 测试乙 村主任 …2", ""},
		{"an official's telephone first", "姓名,网格员电话,本人电话\n测试甲,…2,…1\n", "测试甲 …1", "column_unknown B2 …2 ×1"},
		{"a deputy's telephone", "镇长,电话,副镇长电话\n测试甲,…1,…2\n", "测试甲 镇长 …1", "column_unknown C2 …2 ×1"},
		{"one column for two people's mobiles", "行政责任人,巡查责任人,电话\n测试甲,测试乙,…1、…2\n",
			"测试乙 巡查责任人", "column_unknown A2 测试甲 ×1, owner_unclear C2 …1、…2 ×1"},
		{"owners in brackets", "姓名,电话（网格员）,手机(家属),手机（本人）,手机（备用）\n测试甲,…2,…3,…1,…4\n",
			"测试甲 …1;…4", "column_unknown B2 …2 ×1, column_unknown C2 …3 ×1"},
		{"roles in brackets", "村支书,村主任,电话（主任）,电话（支书）\n测试甲,测试乙,…2,…1\n", "测试甲 村支书 …1, 测试乙 村主任 …2", ""},
		{"all roles first", "责任人,监测员,电话1,电话2\n测试甲,测试乙,…1,…2\n", "测试甲 责任人 …1, 测试乙 监测员 …2", ""},
		{"telephones by level", "县级责任人,乡级责任人,村级责任人,村级电话,乡级手机,县级电话\n测试甲,测试乙,测试丙,…3,…2,…1\n",
			"测试甲 县级责任人 …1, 测试乙 乡级责任人 …2, 测试丙 村级责任人 …3", ""},
		{"names by level", "县级姓名,县级电话,村级姓名,村级电话\n测试甲,…1,测试乙,…2\n", "测试甲 县级责任人 …1, 测试乙 村级责任人 …2", ""},
		{"day and night", "姓名,白天电话,夜间电话\n测试甲,…1,…2\n", "测试甲 …1;…2", ""},
		{"a watcher", "防灾责任人,电话,监测人,联系电话\n测试甲,…1,测试乙,…2\n", "测试甲 防灾责任人 …1, 测试乙 监测人 …2", ""},
		{"a number in the first cell", "责任人及电话,监测人,联系电话\n测试甲 …1,测试乙,…2\n", "测试甲 责任人 …1, 测试乙 监测人 …2", ""},
		{"a relative behind that cell", "责任人及电话,家属,联系电话\n测试甲 …1,,…2\n", "测试甲 责任人 …1", "column_unknown C2 …2 ×1"},
		{"a former mobile", "姓名,原手机号,现手机号\n测试甲,…2,…1\n", "测试甲 …1", "column_unknown B2 …2 ×1"},
		{"a spare mobile", "姓名,手机,备用手机\n测试甲,…1,…2\n", "测试甲 …1;…2", ""},
		{"a room between office and mobile", "姓名,办公电话,房间,手机\n测试甲,,,…1\n", "测试甲 …1", ""},
		{"a relative with an address", "姓名,电话,家属,住址,电话\n测试甲,…1,,,…2\n", "测试甲 …1", "column_unknown E2 …2 ×1"},
		{"a secretary behind the office", "姓名,办公电话,秘书,手机\n测试甲,,,…2\n", "测试甲", "column_unknown D2 …2 ×1"},
		{"each telephone before its role", "联系电话,村支书,联系电话,村主任\n…1,测试甲,…2,测试乙\n",
			"测试甲 村支书 …1, 测试乙 村主任 …2", ""},
		{"short numbers", "姓名,手机\n测试甲,…1(660001)\n测试乙,…2/660002\n", "测试甲 …1, 测试乙 …2", "short_number B2 660001 ×2"},
		{"two names in a cell", book("表", "姓名,职务,手机\n测试甲↵测试乙,镇长↵副镇长,…1↵…2\n测试丙、测试丁,委员,"),
			"测试甲 镇长 …1 split, 测试乙 副镇长 …2 split, 测试丙 委员 split, 测试丁 委员 split", ""},
		{"two short names that look like one", "姓名,手机\n测甲测乙,…1、…2\n测　丙　测　丁,…3\n",
			"测甲测乙 …1、…2 unclear, 测丙测丁 …3 unclear", ""},
		{"a padded name beside another", "姓名,手机\n测试甲 测　乙,…1\n测　丙 测试丁,…2\n测　戊,…3\n测 试 己,…4\n",
			"测试甲测乙 …1 unclear, 测丙测试丁 …2 unclear, 测戊 …3, 测试己 …4", ""},
		{"names without a gap", "姓名,手机\n赵测甲孙测乙,…1\n王村网格员,…2\n", "赵测甲孙测乙 …1 unclear, 王村网格员 …2", ""},
		{"two names and one telephone", "姓名,手机\n测试甲、测试乙,…1\n", "测试甲、测试乙 …1 unclear", ""},
		{"telephones beside the names", "村,责任人及电话\n东村,测试甲 …1\n西村,测试乙（…2）、测试丙（…3）\n",
			"测试甲 责任人 …1, 测试乙 责任人 …2 split, 测试丙 责任人 …3 split", ""},
		{"ditto", "单位,姓名,职务\n古市镇,测试甲,同上\n同上,测试乙,委员\n〃,测试丙,同上\n",
			"测试甲 古市镇, 测试乙 古市镇 委员, 测试丙 古市镇 委员", "ditto_first C2 同上 ×1"},
		{"names joined by a word, or in brackets", "姓名,手机\n测试甲和测试乙,…1、…2\n测试丙（测试丁）,…3（…4）\n测试戊（休假，由测试己 …6 代）,…5\n",
			"测试甲 …1 split, 测试乙 …2 split, 测试丙（测试丁） …3（…4） unclear, 测试戊（休假，由测试己代） …5;…6 unclear", ""},
		{"roles first, and their telephones behind", "书记,主任,网格员,主任电话,书记电话,网格员电话\n测试甲,测试乙,测试丙,…2,…1,…3\n",
			"测试甲 书记 …1, 测试乙 主任 …2, 测试丙 网格员 …3", ""},
		{"the telephone of a role that has no column", "姓名,手机,书记电话\n测试甲,…1,…2\n", "测试甲 …1", "column_unknown C2 …2 ×1"},
		{"a person above the heads", "值班领导,测试丁,…4\n姓名,手机,\n测试甲,…1,\n", "测试甲 …1", "above_heads 1 值班领导 测试丁 …4 ×1"},
		{"a column of short numbers", "姓名,手机,短号\n测试甲,…1,660001\n测试乙,…2,0302\n", "测试甲 …1, 测试乙 …2", "short_number C2 660001 ×1"},
		{"ditto below two people", "姓名,手机\n测试甲、测试乙,…1、…2\n测试丙,同上\n", "测试甲 …1 split, 测试乙 …2 split, 测试丙", "ditto_unclear B3 同上 ×1"},
		{"somebody in a duty", "姓名,职务\n测试甲,副镇长 测试乙 …2\n", "测试甲 副镇长 测试乙 …2", "telephone_elsewhere B2 副镇长 测试乙 …2 ×1"},
		{"titles and notes among the names", "姓名,手机,\n二、乡镇,,\n测试甲,…1,\n村名,负责人,联系方式\n东村,测试乙,…2\n填表人：测试丙,联系电话：…3,\n",
			"测试甲 乡镇 …1, 测试乙 乡镇 负责人 …2", "note 6 填表人：测试丙 联系电话：…3 ×1"},
		{"cells beside the table", book("表", "姓名,手机\n测试甲,…1,,测试乙,…2"), "测试甲 …1",
			"column_without_head 表 D2 测试乙 ×1, column_without_head 表 E2 …2 ×1"},
		{"numbers in notes", "总联络 测试丁 …4,,\n序号,姓名,备注\n1,测试甲,备用 …2\n值班电话：0578-8061234,,\n", "测试甲",
			"above_heads 1 总联络 测试丁 …4 ×1, column_unknown C3 备用 …2 ×1, note 4 值班电话：0578-8061234 ×1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if people, omitted := read(t, test.file); people != test.people || omitted != test.omitted {
				t.Errorf("people: %s\n  want: %s\nomitted: %s\n   want: %s", people, test.people, omitted, test.omitted)
			}
		})
	}
}

func TestThePreviewShowsADutyFromAHeadingAndAHouseholderHasNone(t *testing.T) {
	list, err := Read([]byte("户主,电话,包保责任人,电话\n测试甲,13900000001,测试乙,13900000002\n"), 100, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"", "包保责任人"} {
		if got := list.At(i).Named()["duty"]; got != want {
			t.Errorf("%s has the duty %q, want %q", list.At(i).Name(), got, want)
		}
	}
}
