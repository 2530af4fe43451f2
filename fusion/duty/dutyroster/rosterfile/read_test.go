package rosterfile

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
)

func testPeople() People {
	all := People{map[fusion.Number]Person{}, map[string][]fusion.Number{}}
	for i, p := range strings.Fields("张三/东岭镇 李四/东岭镇 王小五/东岭镇 陈伟/东岭镇 陈伟/西溪乡 村民12/西溪乡") {
		name, org, _ := strings.Cut(p, "/")
		all.Add(Person{fusion.Number(i + 1), name, org, []string{fmt.Sprint(13900000001 + i)}})
	}
	return all
}

func read(file string) (RosterImport, error) { return readAs(file, nil) }

func readAs(file string, headings map[string]string) (RosterImport, error) {
	return Read([]byte(file), testPeople(), "县", Options{Day: 8 * time.Hour, Night: 20 * time.Hour, Headings: headings,
		Now: time.Date(2026, 6, 20, 0, 0, 0, 0, time.UTC)})
}

func summary(x RosterImport) string {
	var lines []string
	for _, r := range x.Rosters {
		for _, s := range r.Shifts {
			from := time.UnixMilli(int64(s.From)).In(fusion.Beijing()).Format("06.1.2 15:04")
			lines = append(lines, fmt.Sprintf("%s%s %s+%d%d", r.Name, s.Post, from, (s.To-s.From)/3600e3, s.Units))
		}
	}
	for _, d := range x.Doubts {
		lines = append(lines, fmt.Sprintf("%d %s %s%d", d.Line, d.Kind, d.Text, d.Candidates))
	}
	return strings.Join(lines, "; ")
}

var tables = map[string]string{
	"7月值班表\n日期,值班员\n1、31日,张三\n2日,李四": "县值班员 26.7.1 08:00+24[1]; 县值班员 26.7.31 08:00+24[1]; " +
		"县值班员 26.7.2 08:00+24[2]",

	"云溪县东岭镇人民政府2027年7月防汛值班表\n\n日 期,星期,带班领导,联系电话,值班人员\n1日,四,张　三,13900000001," +
		"\"李 四、王小五\n陈伟\"\n注：值班表不得擅自调整": "东岭镇带班领导 27.7.1 08:00+24[1]; 东岭镇值班员 27.7.1 08:00+24[2 3 4]",
	"日期\t值班员\n7.1\t陈伟（139 0000 0005）张三13900000001，村民12": "县值班员 26.7.1 08:00+24[5 1 6]",
	"日期,值班员,电话\n2026/7/1,陈伟 张三,13900000004/13900000001": "县值班员 26.7.1 08:00+24[4 1]",
	"日期,值班员,\n,白班,夜班\n7月1日（周三）,张三,李四":                   "县值班员 26.7.1 08:00+12[1]; 县值班员 26.7.1 20:00+12[2]",
	"日期,值班员\n7-1,白班：张三 夜班：李四":                           "县值班员 26.7.1 08:00+12[1]; 县值班员 26.7.1 20:00+12[2]",
	"日期,班次,带班领导\n7月1日,白班,张三\n,17:30-次日8:30,":            "县带班领导 26.7.1 08:00+12[1]; 县带班领导 26.7.1 17:30+15[1]",
	"时间,值班员\n12月31日—1月1日,张三":                            "县值班员 26.12.31 08:00+24[1]; 县值班员 27.1.1 08:00+24[1]",
	"时间,值班员\n7月1日9:00至7月3日9:00,张三":                      "县值班员 26.7.1 09:00+48[1]",
	"七月值班表\n日期,值班员,日期,值班员\n1,张三,16,":                    "县值班员 26.7.1 08:00+24[1]; 县值班员 26.7.16 08:00+24[]",
	"日期,乡镇,值班员\n7月1日,东岭镇,陈伟\n,西溪乡,同上":                   "东岭镇值班员 26.7.1 08:00+24[4]; 西溪乡值班员 26.7.1 08:00+24[5]",
	"日期,东岭镇,西溪乡\n7月1日,陈伟,陈伟":                            "东岭镇值班员 26.7.1 08:00+24[4]; 西溪乡值班员 26.7.1 08:00+24[5]",
	"日期,值班员\n东岭镇\n7.1,陈伟\n西溪乡\n7.1,陈伟":                  "东岭镇值班员 26.7.1 08:00+24[4]; 西溪乡值班员 26.7.1 08:00+24[5]",
	"日期,岗位,姓名\n20260701,带班领导,张三":                        "县带班领导 26.7.1 08:00+24[1]",
	"日期,值班员,后勤\n7月1日,陈伟、张山13900000001、李四13911111111,张三\n6月31日,张三": "县值班员 26.7.1 08:00+24[2]; " +
		"2 ambiguous 陈伟[4 5]; 2 unknown 张山 13900000001[1]; 2 mobile 李四 13911111111[2]; 2 column 后勤[]; 3 date 6月31日[]",
	"日期,值班员\n1日,张三": "2 date 1日[]",
}

func TestRostersAreReadAsOfficesWriteThem(t *testing.T) {
	for table, want := range tables {
		gbk, _ := simplifiedchinese.GBK.NewEncoder().String(table)
		for _, file := range []string{table, gbk} {
			if x, err := read(file); err != nil || summary(x) != want {
				t.Errorf("%s\n got %s, %v\nwant %s", table, summary(x), err, want)
			}
		}
	}
}

func TestAWorkbookHasMergedCellsAndASheetForEachTownship(t *testing.T) {
	file, err := os.ReadFile("testdata/townships.xlsx")
	x, readErr := read(string(file))
	const want = "东岭镇带班领导 26.7.1 08:00+24[4]; 东岭镇值班员 26.7.1 08:00+12[1]; 东岭镇值班员 26.7.1 20:00+12[2]; " +
		"东岭镇带班领导 26.7.2 08:00+24[4]; 东岭镇值班员 26.7.2 08:00+12[3]; 东岭镇值班员 26.7.2 20:00+12[3]; " +
		"西溪乡值班员 26.7.1 08:00+24[5]; 1 sheet 说明[]"
	if err = cmp.Or(err, readErr); err != nil || summary(x) != want {
		t.Errorf("%s, %v", summary(x), err)
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	for file, want := range map[string]string{
		"姓名,手机\n张三,13900000001": "no_roster", "%PDF": "not_a_table", "日期,值班员\n7.1,张三\n7.2,\"李四": "bad_quotes",
		"日期,值班员\n" + strings.Repeat("2026.1.1-2026.12.31,张三\n", 300): "roster_too_large",
	} {
		if _, err := read(file); err == nil || fusion.ReasonOf(err) != want {
			t.Errorf("%.30s: %v", file, err)
		}
	}
}

func TestAnImportReplacesOnlyItsOwnTimes(t *testing.T) {
	old, _ := read("日期,值班员\n7.1-7.2,张三")
	fresh, _ := read("日期,夜班\n7.1,李四")
	old.Rosters[0] = Merge(old.Rosters[0], fresh.Rosters[0].Shifts, time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC))
	if got := summary(old); got != "县值班员 26.7.1 20:00+12[2]; 县值班员 26.7.1 08:00+12[1]; 县值班员 26.7.2 08:00+24[1]" {
		t.Error(got)
	}
}

func FuzzRead(f *testing.F) {
	for table := range tables {
		f.Add(table)
	}
	f.Fuzz(func(t *testing.T, file string) {
		if _, err := read(file); err != nil && fusion.FaultOf(err) != fusion.BadRequest {
			t.Error(err)
		}
	})
}
