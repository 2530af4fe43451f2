package report_test

import (
	"bytes"
	"encoding/hex"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
)

// village returns the first report of a village that is cut off.
func village() report.Form {
	f := report.New(report.First, 330324, "11B03")
	f.Located, f.Lat, f.Lon = true, 284515, 1207221
	f.Counts[report.Missing], f.Counts[report.Trapped], f.Counts[report.Moved], f.Counts[report.Collapsed] = 7, 35, 1200, 26
	f.Supplies = [4]report.State{report.Cut, report.Cut, report.Partly, report.Unknown}
	f.Remark = "堰塞湖溃决，请派直升机，急需药品"
	return f
}

func TestGoldenForms(t *testing.T) {
	c := text.NewCoder()
	follow := report.New(report.FollowUp, 110109, "1")
	follow.Number, follow.Counts[report.Dead] = 3, 0
	south := report.New(report.Last, 999999, "ZZZZZ")
	south.Located, south.Lat, south.Lon, south.Counts[report.Affected] = true, -900000, -1800000, report.MaxCount
	for _, v := range []struct {
		form       report.Form
		text, code string
	}{
		{village(), "【初报】地点330324 事件11B03 坐标28.4515N 120.7221E 失联7 被困35 转移1200 倒塌26 通信中断 供电中断 道路部分中断 补充 堰塞湖溃决，请派直升机，急需药品", "1429501d7ef8e426076f17aa3948d92c28d7e027572e6eeadb814539a2"},
		{follow, "【续报3】地点110109 事件1 死亡0", "4c6b8741c98f120000"},
		{south, "【终报】地点999999 事件ZZZZZ 坐标90.0000S 180.0000W 受灾1048575", "bd08fe110d6a4000000000003fffff80"},
	} {
		if got := v.form.Text(); got != v.text {
			t.Errorf("%s\nwant %s", got, v.text)
		}
		code, err := v.form.Append(nil, c)
		if err != nil || hex.EncodeToString(code) != v.code {
			t.Errorf("%s: %x, %v, want %s", v.text, code, err, v.code)
		}
		if back, err := report.Read(code, c); err != nil || back != v.form {
			t.Errorf("%s: read as %+v, %v", v.text, back, err)
		}
		if back, ok := report.Parse(v.text); !ok || back != v.form {
			t.Errorf("%s: parsed as %+v, %t", v.text, back, ok)
		}
	}
}

func anyForm(t *rapid.T) report.Form {
	f := report.New(report.Stage(rapid.IntRange(0, 2).Draw(t, "stage")), rapid.IntRange(100000, 999999).Draw(t, "place"), rapid.StringMatching(`[0-9A-Z]{1,5}`).Draw(t, "event"))
	if f.Stage == report.FollowUp {
		f.Number = rapid.IntRange(1, report.MaxNumber).Draw(t, "number")
	}
	if f.Located = rapid.Bool().Draw(t, "located"); f.Located {
		f.Lat, f.Lon = rapid.Int32Range(-900000, 900000).Draw(t, "lat"), rapid.Int32Range(-1800000, 1800000).Draw(t, "lon")
	}
	for i := range f.Counts {
		f.Counts[i] = rapid.OneOf(rapid.Just(report.None), rapid.IntRange(0, 300), rapid.IntRange(0, report.MaxCount)).Draw(t, "count")
	}
	for i := range f.Supplies {
		f.Supplies[i] = report.State(rapid.IntRange(0, 3).Draw(t, "state"))
	}
	f.Remark = rapid.StringMatching(`([一-龥0-9 ]|补充 ){0,20}`).Draw(t, "remark")
	return f
}

func TestAnyFormIsReadAsItWasWritten(t *testing.T) {
	c := text.NewCoder()
	rapid.Check(t, func(t *rapid.T) {
		f := anyForm(t)
		code, err := f.Append(nil, c)
		if err != nil {
			t.Fatal(err)
		}
		if back, err := report.Read(code, c); err != nil || back != f {
			t.Fatalf("%x: %+v, %v", code, back, err)
		}
		if back, ok := report.Parse(f.Text()); !ok || back != f {
			t.Fatalf("%s: %+v", f.Text(), back)
		}
	})
}

func TestWhatIsNoFormIsRefused(t *testing.T) {
	c := text.NewCoder()
	for name, change := range map[string]func(f *report.Form){
		"a stage": func(f *report.Form) { f.Stage = 3 }, "a number": func(f *report.Form) { f.Number = 1 }, "a place": func(f *report.Form) { f.Place = 99999 },
		"an event": func(f *report.Form) { f.Event = "a" }, "no event": func(f *report.Form) { f.Event = "" }, "a latitude": func(f *report.Form) { f.Lat = 900001 },
		"a count": func(f *report.Form) { f.Counts[0] = report.MaxCount + 1 }, "a state": func(f *report.Form) { f.Supplies[0] = 4 }, "two lines": func(f *report.Form) { f.Remark = "a\nb" },
	} {
		f := village()
		change(&f)
		if _, err := f.Append(nil, c); err == nil {
			t.Errorf("invalid form (%s) is accepted", name)
		}
	}
	for _, s := range []string{"", "道路中断", "【初报】", "【初报】地点330324", "【初报】地点330324 事件11B03 死亡02", "【初报】地点330324 事件11B03 失联7 死亡2", "【初报】地点330324 事件11B03 天气好", "【初报】地点330324 事件11B03 坐标28.4515N", "【初报】地点330324 事件11B03  死亡1", "【初报】地点330324 事件11B03 死亡1 死亡2"} {
		if f, ok := report.Parse(s); ok {
			t.Errorf("%q is a form: %+v", s, f)
		}
	}
}

func FuzzRead(f *testing.F) {
	c := text.NewCoder()
	v := village()
	code, err := v.Append(nil, c)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(code)
	f.Fuzz(func(t *testing.T, data []byte) {
		x, err := report.Read(data, c)
		if err != nil {
			return
		}
		again, err := x.Append(nil, c)
		// Without a remark, a form has exactly one encoding.
		if err != nil || len(again) > len(data) && x.Remark == "" || x.Remark == "" && !bytes.Equal(again, data) {
			t.Fatalf("%x, then %x, %v", data, again, err)
		}
	})
}

func FuzzParse(f *testing.F) {
	v := village()
	f.Add(v.Text())
	f.Fuzz(func(t *testing.T, s string) {
		if x, ok := report.Parse(s); ok && x.Text() != s {
			t.Fatalf("%q is %+v, and written as %q", s, x, x.Text())
		}
	})
}

func TestPeopleReadAReportsKindByName(t *testing.T) {
	for text, want := range map[string]string{
		"【初报】地点100000 事件FIRE 死亡30":        "【初报】火灾 死亡30",
		"【续报2】地点330324 事件11A01 补充 事件FIRE": "【续报2】洪水 地点330324 补充 事件FIRE",
		"【终报】地点100000 事件ZZZZZ":            "【终报】事件ZZZZZ",
		"地点100000 事件FIRE":                 "地点100000 事件FIRE",
	} {
		if got := report.Readable(text); got != want {
			t.Errorf("%s reads %s", text, got)
		}
	}
}
