package rosterfile

import (
	"strings"
	"testing"
	"time"
)

// brief leaves out the roster's name and the usual post.
func brief(x RosterImport) string {
	return strings.NewReplacer("县值班员 ", "", "县带班领导", "领导").Replace(summary(x))
}

func TestTheUsualLayoutsAreRead(t *testing.T) {
	const july, two = "2026年7月值班表\n", "26.7.1 08:00+24[1]; 26.7.2 08:00+24[2]"
	for table, want := range map[string]string{
		july + "日期,7月1日,7月2日\n星期,三,四\n带班领导,张三,李四\n值班人员,王小五,/": "领导 26.7.1 08:00+24[1]; 领导 26.7.2 08:00+24[2]; " +
			"26.7.1 08:00+24[3]; 26.7.2 08:00+24[]",
		july + "序号,姓名,1,2,3,合计\n1,张三,白,夜,休,2\n2,李四,夜,,√,2": "26.7.1 08:00+12[1]; 26.7.2 20:00+12[1]; " +
			"26.7.1 20:00+12[2]; 26.7.3 08:00+24[2]",
		july + "日,一,二,三,四,五,六\n,,,1,2,,\n,,,张三,李四,,\n5,,,,,,\n张三,,,,,,": two + "; 26.7.5 08:00+24[1]",
		july + "周一,周二,周三,周四\n,,\"1日\n张三\",2日 李四":                        two,
		"2026年7-8月值班表\n月份,日期,值班人员\n7月,1,张三\n,2,李四\n8月,1,张三":             two + "; 26.8.1 08:00+24[1]",
		"2026年7月防汛值班\n月,日,值班员\n7,1,张三\n,2,李四":                           two,
		"值班安排（2026年7月1日—2日）\n星期,值班人\n周三,张三\n周四,李四":                      two,
		"二〇二七年七月值班表\n日期,值班力量,\n,领导,\n1日,张三":                             "领导 27.7.1 08:00+24[1]",
		july + "开始日期,结束日期,值班人员\n7月1日,7月2日,张三":                           "26.7.1 08:00+24[1]; 26.7.2 08:00+24[1]",
		july + "星期,值班人员\n星期一,张三":                                        "26.7.6 08:00+24[1]; 26.7.13 08:00+24[1]; 26.7.20 08:00+24[1]; 26.7.27 08:00+24[1]",
		july + "日期,值班组\n1日,第一组\n2日,二组\n一组：张三、王小五；二组：李四":                 "26.7.1 08:00+24[1 3]; 26.7.2 08:00+24[2]",
		july + "组别,组长,组员\n一组,张三,\n二组,李四,\n日期,值班组\n1日,一组\n2日,二组":         two,
		july + "日期,8:00-16:00,16:00-24:00\n1日,张三,李四":                    "26.7.1 08:00+8[1]; 26.7.1 16:00+8[2]",
		july + "日期,早班,中班,晚班\n1日,张三,李四,王小五": "26.7.1 08:00+8[1]; 26.7.1 16:00+8[2]; 26.7.2 00:00+8[3]; " +
			"3 assumed 早班[]; 3 assumed 中班[]; 3 assumed 晚班[]",
		july + "日期,白班,上半夜,下半夜\n1日,张三,李四,王小五": "26.7.1 08:00+12[1]; 26.7.1 20:00+6[2]; 26.7.2 02:00+6[3]; " +
			"3 assumed 上半夜[]; 3 assumed 下半夜[]",
		july + "日期,上午,下午,晚上\n1日,张三,李四,王小五": "26.7.1 08:00+4[1]; 26.7.1 12:00+8[2]; 26.7.1 20:00+12[3]; " +
			"3 assumed 上午[]; 3 assumed 下午[]",
		july + "日期,值班员\n7.1,张三\n7.9,张三\n7.1,李四\n7.11,张三": "26.7.1 08:00+24[1]; 26.7.9 08:00+24[1]; " +
			"26.7.10 08:00+24[2]; 26.7.11 08:00+24[1]",
		"2027年元旦值班表\n日期,值班人员\n12月31日,张三\n1月1日,李四":          "26.12.31 08:00+24[1]; 27.1.1 08:00+24[2]",
		july + "日期,值班员,备注\n1日,张三（副镇长）,建党节\n2日,李四,\n制表：王小五": two,
	} {
		if x, err := read(table); err != nil || brief(x) != want || x.Incomplete {
			t.Errorf("%s\n got %s, %v\nwant %s", table, brief(x), err, want)
		}
	}
}

func TestATeamMayHaveAWholeMonth(t *testing.T) {
	x, err := read("2026年值班安排\n月份,值班组\n7月,一组\n八月,二组\n一组：张三\n二组：李四")
	if err != nil || x.Incomplete || len(x.Rosters[0].Shifts) != 62 || x.Rosters[0].Shifts[31].Units[0] != 2 {
		t.Errorf("%s, %v", brief(x), err)
	}
}

func TestWhatMayBeMisreadStopsTheImport(t *testing.T) {
	const head = "2026年7月值班表\n日期,值班员"
	for table, want := range map[string]string{
		head + "\n1日,张三（李四代）":                              "26.7.1 08:00+24[]; 3 remark 张三(李四代)[1]",
		head + "\n1日,张三(请假)":                               "3 remark 张三(请假)[1]",
		head + "\n1日,张三(培训)":                               "3 remark 张三(培训)[1]",
		head + ",备注\n1日,张三,与李四对调":                          "3 note 与李四对调[]",
		head + "\n1日,张三\n注：交接班时间为9:00":                     "4 note 注：交接班时间为9:00[]",
		head + "\n1日,张三,李四":                                "3 column #3[]",
		head + ",时期\n1日,张三,8月":                             "3 column 时期[]",
		"2026年7月值班表\n日期,带班领导,值班员\n1日,张三,李四\n2日,,李四":        "4 empty 带班领导[]",
		"2026年7月值班表\n岗位,7月1日,7月2日,7月3日\n带班领导,张三,,李四":       "3 empty 带班领导[]",
		head + "\n七月二十一日,张三\n七月十日,李四":                      "4 order 七月十日[]",
		"2026年值班表\n月份,号,值班员\n7月,29,张三":                     "3 column 号[]",
		head + "\n5日,张三\n3日,李四":                            "4 order 3日[]",
		head + "\n7.1,张三\n7.11,李四":                         "4 order 7.11[]",
		head + "\n1日,张三" + strings.Repeat(",", 200) + "李四": "3 wide 200[]",
		"总值班,王小五\n" + head + "\n1日,张三":                     "1 note 总值班 王小五[]",
		"2025年7月值班表\n日期,星期,值班员\n1日,三,张三\n2日,四,李四":          "3 weekday 2025年7月1日[]; 1 past 县[]",
		"2026年值班表\n日期,值班员\n12月31日,张三\n1月1日,李四":             "4 year 2027年1月1日[]",
		"2026年7月值班表\n姓名,1,2\n张三,白,备":                       "3 column 备[]",
	} {
		if x, err := read(table); err != nil || !strings.HasSuffix(brief(x), want) || !x.Incomplete {
			t.Errorf("%.60s\n got %s, %v\nwant %s", table, brief(x), err, want)
		}
	}
}

func TestTheUserSaysWhatOtherColumnsAndRowsMean(t *testing.T) {
	for _, c := range []struct {
		table, asked string
		headings     map[string]string
	}{
		{"哪天,谁\n7月1日,张三", "2 column 哪天[]; 2 column 谁[]", map[string]string{"哪天": "日期", "谁": "夜班"}},
		{"7月1日,张三", "1 column #1[]; 1 column #2[]", map[string]string{"#1": "日期", "#2": "夜班"}},
		{"日期,7月1日,7月2日\n守坝,张三", "2 column 守坝[]", map[string]string{"守坝": "夜班"}},
		{"姓名,7月1日,7月2日\n张三,N", "2 column N[]", map[string]string{"N": "夜班"}},
	} {
		before, _ := read(c.table)
		after, err := readAs(c.table, c.headings)
		if brief(before) != c.asked || err != nil || brief(after) != "26.7.1 20:00+12[1]" {
			t.Errorf("%s: first %s, then %s, %v", c.table, brief(before), brief(after), err)
		}
	}
}

func TestAUnitNamedLikeAHeadingDoesNotHideTheHeadings(t *testing.T) {
	people := testPeople()
	people.Add(Person{Unit: 8, Name: "值班员"})
	people.Add(Person{Unit: 9, Name: "值班电话"})
	x, err := Read([]byte("日期,值班员,值班电话\n2026年7月1日,张三,5550101\n注：值班电话保持畅通"), people, "县",
		Options{Day: 8 * time.Hour, Night: 20 * time.Hour, Now: time.Date(2026, 6, 20, 0, 0, 0, 0, time.UTC)})
	if err != nil || brief(x) != "26.7.1 08:00+24[1]" {
		t.Error(brief(x), err)
	}
}
