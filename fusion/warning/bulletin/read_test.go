package bulletin_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/bulletin"
)

func read(text string) bulletin.Reading {
	r := bulletin.NewReader(bulletin.Context{Office: "云溪县气象台", Places: []string{"东岭镇", "东岭", "西溪乡", "西溪"},
		Sent: time.Date(2026, 7, 12, 15, 20, 0, 0, warning.Beijing())})
	r.Read(text)
	return r.Reading
}

var redRain = warning.Part{Hazard: "11B03", Colour: warning.Red}

func TestPlainLiftingsAreUnderstood(t *testing.T) {
	for _, text := range []string{
		"浙江省丽水市云溪县气象台解除暴雨红色预警[Ⅰ级/特别严重]",
		"云溪县气象台2026年07月12日15时20分解除暴雨红色预警信号。（预警信息来源：国家预警信息发布中心）",
		"云溪县气象台２０２６年７月１２日１５时２０分 解除 暴雨红色预警信号",
		"目前影响我县的强降水云团已减弱东移，云溪县气象台于12日15:20解除今天08时05分发布的暴雨红色预警信号。",
		"县气象台7月11日23时发布的暴雨红色预警信号，现予以解除。",
		"我县降雨已明显减弱，已达不到暴雨红色预警信号标准，故解除。暴雨红色预警信号解除。",
		"因降雨减弱现将全县暴雨红色预警信号解除，但土壤含水量饱和，请继续防范山洪、滑坡，远离河道。",
		"今年第9号台风“白鹿”对我县的影响已基本结束，预计未来3小时以小雨为主，经研究决定解除所有预警信号。",
		"【暴雨红色预警解除】雨势减弱。局地仍有阵雨。云溪县突发事件预警信息发布中心",
		"各位村民：大雨过去了，暴雨红色预警解除了。部分路段仍有积水，不要到溪边洗衣。详询96121。",
		"【预警解除】暴雨红色",
		"浙江省丽水市云溪县解除暴雨红色预警。值班员：张三；签发：李四。",
		"解除雷雨大风黄色预警信号及所有暴雨预警信号",
		"解除暴雨红色、雷电黄色和冰雹橙色预警",
	} {
		r := read(text)
		if r.Doubt != "" || len(r.Issues)+len(r.Places) > 0 || !r.EndsOne(func(s bulletin.Signal) bool { return s.Names(redRain) }) {
			t.Errorf("%s: %+v", text, r)
		}
	}
}

func TestAnyOtherClauseIsADoubt(t *testing.T) {
	const lifted = "解除暴雨红色预警信号"
	for text, want := range map[string]string{
		"除西溪乡外，全县暴雨红色预警解除":                "除西溪乡外",
		lifted + "，东部地区暴雨红色预警仍在生效中":       "东部地区暴雨红色预警仍在生效中",
		lifted + "，沿海及海岛保持":               "沿海及海岛保持",
		lifted + "（山区）":                   "山区",
		lifted + "，请注意，南湾除外":              "南湾除外",
		"西部降雨已减弱，" + lifted:               "西部降雨已减弱",
		lifted + "。北部山区仍按原级别防御":           "北部山区仍按原级别防御",
		lifted + "。西溪乡要等这片雨云过去再说":         "西溪乡要等这片雨云过去再说",
		"各位村民：" + lifted + "（山区）":         "山区",
		"请注意，" + lifted + "（东岭镇）":         "东岭镇",
		"各位村民：" + lifted + "（南湾）":         "南湾",
		"若降雨继续减弱，" + lifted:               "若降雨继续减弱",
		lifted + "。此次仅限雨停的地方":             "此次仅限雨停的地方",
		lifted + "。山区仍有强降雨":               "山区仍有强降雨",
		lifted + "。请沿海继续按红色预警防范":          "请沿海继续按红色预警防范",
		lifted + "。All clear in the west": "Allclearinthewest",
		"解除上述区域暴雨红色预警":                    "解除上述区域暴雨红色预警",
		"解除部分地区暴雨红色预警":                    "解除部分地区暴雨红色预警",
		"解除南湾暴雨红色预警":                      "解除南湾暴雨红色预警",
		"南湾镇气象台" + lifted:                 "南湾镇气象台" + lifted,
		"暂不" + lifted:                     "暂不" + lifted,
		"将于15时20分" + lifted:               "将于15时20分" + lifted,
		"预计" + lifted:                     "预计" + lifted,
		"决定于今晚8时" + lifted:                "决定于今晚8时" + lifted,
		"自13日8时起" + lifted:                "自13日8时起" + lifted,
		"待雨停后，" + lifted:                  "待雨停后",
		"11日发布的暴雨红色预警信号。":                 "11日发布的暴雨红色预警信号",
		strings.Repeat("雨停。", 2000):       "……",
	} {
		if got := read(text).Doubt; got != want {
			t.Errorf("%.40s: the doubt is %q", text, got)
		}
	}
}

func TestAStatementGivesItsSignalsAndPlaces(t *testing.T) {
	red, orange := bulletin.Signal{Hazard: "暴雨", Colour: warning.Red}, bulletin.Signal{Hazard: "暴雨", Colour: warning.Orange}
	for text, places := range map[string][]string{
		"将暴雨红色预警信号降级为橙色":           nil,
		"解除暴雨红色预警，转为暴雨橙色预警信号":      nil,
		"解除暴雨红色预警并发布暴雨橙色预警":        nil,
		"将东岭、西溪乡暴雨红色预警调整为暴雨橙色预警信号": {"东岭", "西溪乡"},
	} {
		r := read(text)
		if r.Doubt != "" || !slices.Equal(r.Ends, []bulletin.Signal{red}) ||
			!slices.Equal(r.Issues, []bulletin.Signal{orange}) || !slices.Equal(r.Places, places) {
			t.Errorf("%s: %+v", text, r)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add("县气象台7月11日23时发布的暴雨红色预警信号，现予以解除。")
	f.Fuzz(func(t *testing.T, text string) {
		if r := read(text); r.DoubtOnWarnings != "" && r.Doubt == "" {
			t.Errorf("%+v", r)
		}
	})
}
