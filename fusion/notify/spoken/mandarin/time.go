package mandarin

import "strings"

const (
	month = `(1[0-2]|0?[1-9])`
	day   = `(3[01]|[12]\d|0?[1-9])`
)

// timeRules read dates and times of day: 2026-07-01 15:04 becomes 二零二六年07月01日15点零4分. Years are spelled digit
// by digit here; quantityRules reads the other figures later.
func timeRules() []rule {
	return []rule{
		replace(`(\d{4}-\d\d-\d\d)T?(\d\d:[\d:]+)(?:\+08:?00)?`, "$1 $2"),
		replace(`\b((?:19|20)\d\d)[-/.]`+month+`[-/.]`+day+`\b日?`, "${1}年${2}月${3}日"),
		replace(`\b`+month+`[-/]`+day+` (\d\d?[:：]\d\d)`, "${1}月${2}日$3"),
		replace(`(\d) +(\p{Han})`, "$1$2"),
		replace(`(\p{Han}) +(\d)`, "$1$2"),
		rewrite(`\b(2[0-4]|[01]?\d)[:：]([0-5]\d)(?:[:：]([0-5]\d))?\b[时分]?`, clock),
		replace(`(\d[时点])0?0分(\D|$)`, "$1$2"), // a full hour: 15点00分 becomes 15点
		replace(`(\d[时点])0?(\d分)`, "${1}零$2"), // minutes below ten get 零 (zero)
		// A year of two digits is spelled too: 98年7月 (July 1998), 85高程 (the height datum of 1985).
		rewrite(`\b(\d\d)(年\d\d?月|基面|高程)`, func(m []string, _, _ string) string { return spell(m[1]) + m[2] }),
		rewrite(`\b(?:(?:19|20)\d\d[-~至到])?(?:19|20)\d\d年`, func(m []string, _, after string) string {
			if strings.HasPrefix(after, "一遇") { // "once in 2000 years"
				return m[0]
			}
			return spell(m[0])
		}),
	}
}

func clock(m []string, _, _ string) string {
	words := m[1] + "点" + m[2] + "分"
	if seconds := m[3]; seconds != "" && seconds != "00" {
		words += seconds + "秒"
	}
	return words
}
