package mandarin

import (
	"regexp"
	"strings"
)

// unitNames maps the symbols of units, in lower case, to their Chinese names.
var unitNames = map[string]string{
	"mm": "毫米", "cm": "厘米", "m": "米", "km": "公里", "m2": "平方米", "km2": "平方公里", "hm2": "公顷", "ha": "公顷",
	"m3": "立方米", "l": "升", "ml": "毫升", "s": "秒", "min": "分钟", "h": "小时", "hr": "小时", "d": "天",
	"hpa": "百帕", "kpa": "千帕", "mpa": "兆帕", "pa": "帕", "t": "吨", "kg": "公斤", "g": "克", "mg": "毫克", "ug": "微克",
	"kv": "千伏", "v": "伏", "kw": "千瓦", "khz": "千赫", "mhz": "兆赫", "db": "分贝", "kt": "节", "kn": "节",
}

// measures are the measure words and units before which 2 is read 两, not 二.
const measures = "个 人 名 位 户 次 天 周 年 小时 分钟 秒 点 米 毫 厘米 公里 公斤 公顷 海里 平方 立方 吨 亩 千 万 亿 " +
	"条 座 处 辆 艘 台 架 支 间 家 起 倍 成 站 场 轮 件 项 份 袋 顶 元"

// restOfAmount matches what makes an amount of the digits before it: a fraction, a range or a symbol.
var restOfAmount = regexp.MustCompile(`^(?:[-~.至到]\d| ?[a-zμ%℃])`)

// unitFollows reports whether the text after a number makes it an amount. 人工 (manual) and 天气 (weather) only begin
// like the units 人 (people) and 天 (days).
func unitFollows(text string) bool {
	return beginsWith(text, measures+" 余 多 百帕 方") && !beginsWith(text, "人工 天气") || restOfAmount.MatchString(text)
}

// unitRules write the symbols after numbers as words: 20m/s becomes 20米每秒 (20 metres a second).
func unitRules() []rule {
	const symbol = `([A-Za-z]+[23]?)\b`
	return []rule{
		strings.NewReplacer("㎜", "mm", "㎝", "cm", "㎞", "km", "㎡", "m2", "㎥", "m3", "㎏", "kg", "m²", "m2", "m³", "m3",
			"μg", "ug", "µg", "ug", " ℃", "摄氏度", "℃", "摄氏度").Replace,
		replace(`\bM[sSLw]? ?(\d\.\d)级?`, "${1}级"), // an earthquake's magnitude
		rewrite(`([\d万亿]|[\p{Han}a-zA-Z]/) ?`+symbol, unit),
		rewrite(`(\p{Han}/)`+symbol, unit),
		replace(`(米|里|克|吨|方|升|次|人|元)/(\d*(?:秒|分|小?时|天|日|年|立方|平方|升|人|户))`, "${1}每$2"),
		replace(`([米里])每时`, "${1}每小时"),
		replace(`(\d)#`, "${1}号"),
	}
}

func unit(m []string, _, _ string) string {
	name, known := unitNames[strings.ToLower(m[2])]
	if !known || m[2] == "G" || m[2] == "D" || m[2] == "S" { // as in 5G, 3D and 4S
		return m[0]
	}
	return m[1] + name
}
