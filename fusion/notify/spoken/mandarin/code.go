package mandarin

import (
	"regexp"
	"slices"
	"strings"
)

// codeRules read the figures that aren't amounts: levels, roads, coordinates and telephone numbers. Among them is a
// road's kilometre mark: K12+300 becomes 12公里加300米 (12 km plus 300 m).
func codeRules() []rule {
	const roman = `\b(?:IV|VI{0,3}|I{1,3}|IX|X)\b`
	const angle = `(` + number + `) ?[°º](?: ?(` + number + `)[′'’])?(?: ?(` + number + `)[″"”])?`
	return []rule{
		rewrite(`(?:https?://|(www\.))([\w./-]*\w)`, func(m []string, _, _ string) string {
			return dial(strings.NewReplacer(".", "点", "/", "斜杠", "-", "杠").Replace(m[1] + m[2]))
		}),
		rewrite(`\b(?:GB|[A-Z]{2}/T) ?[\d.]+-\d{4}`, func(m []string, _, _ string) string { // a standard's number
			return dial(strings.NewReplacer("/", "", ".", "点", "-", "杠").Replace(m[0]))
		}),
		rewrite(`[Ⅰ-Ⅻ]|`+roman, level),
		replace(`\b[Kk](\d+) ?\+ ?(\d+)(?:米|[mM]\b)?`, "${1}公里加${2}米"),
		replace(`(\b[GSXY]\d+)K(\d+)\+(\d+)`, "$1，${2}公里加${3}米"),
		replace(`\bK(\d+)([-~至到处段])`, "${1}公里$2"),
		replace(`(公里[-~至到])K(\d+)`, "$1${2}公里"),
		rewrite(`\b([GSXY])(\d{1,4})\b`, road),
		rewrite(`\b\d{3}[国省县乡]道|[国省县乡]道\d{3}线`, func(m []string, _, _ string) string { return dial(m[0]) }),
		rewrite(`\b\d{4}号(?:超?强?台风|强?热带)`, func(m []string, _, _ string) string { return spell(m[0]) }),
		replace(`[°º] ?C\b`, "℃"),
		replace(`\b(\d+\.\d+)([NSEW])\b`, "$1°$2"),
		rewrite(`(?:\b([NSEW]) ?)?`+angle+`(?: ?([NSEW])\b)?`, coordinate),
		rewrite(`(?:\+86[- ]?|\b)(1[3-9]\d)[- ]?(\d{4})[- ]?(\d{4})\b`, dialGroups),
		rewrite(`[(（](0\d{2,3})[)）] ?(\d{5,8})\b`, dialGroups),
		rewrite(`\b(0[12]\d|0[3-9]\d\d)[- ]?(\d{5,8})\b(?:[-转](\d{1,4})\b)?`, dialGroups),
		rewrite(`\b([48]00)-(\d{3,4})-(\d{3,4})\b`, dialGroups),
		rewrite(`(?:电话|热线|[拨请可]打|拨|致电|报警|急救|火警|号码|分机|传真|手机|呼叫)[为是:：“" ]*\d{3,}(?:[、,，/或和转“”" ]+\d{3,})*`,
			dialList),
		rewrite(number, dialCode),
	}
}

// level reads a Roman numeral: Ⅱ级 (level II) becomes 二级. Latin letters count only before a word such as 级.
func level(m []string, before, after string) string {
	n := slices.Index(strings.Fields("I II III IV V VI VII VIII IX X"), m[0]) + 1
	if n == 0 {
		n = int([]rune(m[0])[0]-'Ⅰ') + 1
	} else if !beginsWith(strings.TrimLeft(after, " -~至到、IV"), "级 类 度 型 /") {
		return m[0]
	}
	if strings.HasPrefix(after, "/") && endsWith(before, "[ / ( （ 【") { // as in 黄色预警[III/较重]
		return cardinal(int64(n)) + "级"
	}
	return cardinal(int64(n))
}

// road reads a road's number. Three digits mean a highway, whose letter becomes its class: G318 is 国道三幺八 (national
// road 318). An expressway, such as G25, keeps its letter.
func road(m []string, before, after string) string {
	const classes = "国道 省道 县道 乡道"
	letter, digits := m[1], m[2]
	switch {
	case len(digits) < 3:
		return letter + decimal(digits)
	case len(digits) > 3 || beginsWith(after, "次 高速"): // 次: a train
		return letter + dial(digits)
	case endsWith(before, classes) || beginsWith(after, classes):
		return dial(digits)
	}
	return strings.Fields(classes)[strings.Index("GSXY", letter)] + dial(digits)
}

// coordinate reads an angle: 28°27′N becomes 北纬28度27分. It doesn't repeat a 北纬 (north latitude) that precedes it.
func coordinate(m []string, before, _ string) (words string) {
	if !endsWith(before, "纬 经") {
		words = map[string]string{"N": "北纬", "S": "南纬", "E": "东经", "W": "西经"}[m[1]+m[5]]
	}
	for i, unit := range []string{"度", "分", "秒"} {
		if m[2+i] != "" {
			words += m[2+i] + unit
		}
	}
	return words
}

// dialGroups reads a telephone number with a pause after each group.
func dialGroups(m []string, _, _ string) string {
	return dial(strings.TrimSuffix(strings.Join(m[1:], "，"), "，"))
}

// dialList reads the numbers after a word such as 电话 (telephone) digit by digit. The last one may be an amount
// instead: 电话110，200人被困 (call 110, 200 people are trapped).
func dialList(m []string, _, after string) string {
	numbers := m[0]
	if unitFollows(after) {
		numbers = strings.TrimRight(numbers, "0123456789")
	}
	return dial(numbers) + m[0][len(numbers):]
}

// code matches hotlines, and long numbers.
var code = regexp.MustCompile(`^(?:12[13]\d\d|9[56]\d{3}|\d{7,})$`)

// dialCode reads a number digit by digit if it has a leading zero, or if no unit follows and it is a hotline, a long
// number, or an emergency number in context: 打120 (call 120), but not 120人 (120 people).
func dialCode(m []string, before, after string) string {
	emergency := slices.Contains([]string{"110", "119", "120", "122"}, m[0]) &&
		(beginsWith(after, "报警 急救 求 指挥 接警 火警 电话 救护") || endsWith(before, "打 报 联系 通知"))
	// The zeros in 1,050 and in 012.5 don't make a code.
	padded := len(m[0]) > 2 && m[0][0] == '0' && !strings.Contains(m[0], ".") && !strings.HasSuffix(before, ",")
	if padded || (emergency || code.MatchString(m[0])) && !unitFollows(after) {
		return dial(m[0])
	}
	return m[0]
}
