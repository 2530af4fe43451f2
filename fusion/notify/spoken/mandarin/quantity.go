package mandarin

import "strings"

// quantityRules read amounts with their signs and ranges. No digit is left afterwards.
func quantityRules() []rule {
	const degrees = `(摄氏度|度)`
	const unit = `(?:[年月日号时点分秒级米天人户吨成倍万%]|小时|分钟|[毫厘千]米|公里|百帕|立方米|度)(?:每秒|每小时)?`
	return []rule{
		rewrite(`\b[1-9]\d{0,2}(?:,\d{3})+\b`, func(m []string, before, _ string) string {
			if strings.HasSuffix(before, ".") { // a pair such as 28.45,119.48
				return m[0]
			}
			return strings.ReplaceAll(m[0], ",", "")
		}),
		replace(`(\d)-(\d+(?:号楼|幢|栋|室|单元))`, "${1}杠$2"), // an address: the dash in 3-2室 (room 3-2) is no range
		rewrite(`(-?)(`+number+`)`+degrees+`? ?[-~至到] ?([-+]?)(`+number+`)`+degrees, temperatures),
		replace(`(?:零下)?-(`+number+degrees+`)`, "零下$1"),
		// A dash or tilde between figures is 到 (to): 8-10级 (force 8 to 10).
		rewrite(`(\d(?:`+unit+`)?) ?(?:-+|~+) ?`, func(m []string, _, after string) string {
			if strings.IndexAny(strings.TrimPrefix(after, "-"), "0123456789") != 0 {
				return m[0]
			}
			return m[1] + "到"
		}),
		replace(`(\p{Han})-+(\d+[月日时点])`, "${1}到$2"),
		replace(`([A-Za-z])-(\d)`, "$1 $2"),                 // the dash after a letter is no minus
		replace(`(^|[^-])-(\d)`, "${1}负$2"),                 // any other dash is 负 (minus)
		replace(`(`+number+`)([到至]`+number+` ?%)`, "$1%$2"), // 10到20% becomes 10%到20%
		replace(`(`+number+`) ?%`, "百分之$1"),
		replace(`(`+number+`) ?‰`, "千分之$1"),
		// A fraction: 1/3 becomes 3分之1. A date or a level, such as 5/6级, is left alone.
		rewrite(`\b(\d)/(\d|10)\b`, func(m []string, _, after string) string {
			if beginsWith(after, "级 日 号 / .") {
				return m[0]
			}
			return m[2] + "分之" + m[1]
		}),
		replace(`(^|[\s。；;：:，])(\d\d?)\. ?(\p{Han})`, "$1$2、$3"), // an item of a list
		rewrite(number, amount),
	}
}

// temperatures reads a range of degrees, with 零下 (below zero) for a minus. 零下三到五度 would mean -3 to -5, so
// -3~5度 becomes 零下3到零上5度, with 零上 (above zero).
func temperatures(m []string, _, _ string) string {
	from, to := m[2]+m[3], m[5]+m[6]
	switch {
	case m[4] == "-":
		to = "零下" + to
	case m[1] == "-" && m[5] != "0":
		to = "零上" + to
	}
	if m[1] == "-" {
		from = "零下" + from
	}
	return from + "到" + to
}

// amount reads a plain number. 2 is 两 before a measure word, as in 两人 (two people), but 二 in an ordinal or a
// fraction, as in 第二次 (the second time).
func amount(m []string, before, after string) string {
	if beginsWith(after, "到 至") { // the range's unit decides
		after = strings.TrimLeft(after, "到至0123456789.")
	}
	if strings.TrimPrefix(m[0], "0") == "2" && beginsWith(after, measures) && !endsWith(before, "第 之 分") {
		return "两"
	}
	return decimal(m[0])
}
