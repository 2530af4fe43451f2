package mandarin

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

// Words returns a text without digits, and with words for its units and signs.
func Words(text string) string {
	text = strings.Map(narrow, text)
	for _, r := range rules() {
		text = r(text)
	}
	return text
}

// rule rewrites one form wherever it occurs.
type rule func(text string) string

// rules has the special forms first. They leave ordinary numbers as digits, which quantityRules reads.
var rules = sync.OnceValue(func() []rule {
	return slices.Concat([]rule{listItemRule()}, timeRules(), codeRules(), unitRules(), quantityRules(), signRules())
})

// listItemRule keeps a list item's number from being read as part of a decimal. In 2.停课；3.24小时值班 (2. close
// schools; 3. 24-hour duty), the 3 continues the list, so its dot becomes 、. After a colon or a blank, a decimal is
// likelier, and stays.
func listItemRule() rule {
	item := regexp.MustCompile(`(?:^|[：:；;。\s])([1-9])\.(\d?)`)
	return func(text string) string {
		var next byte // the number that would continue the list
		return item.ReplaceAllStringFunc(text, func(found string) string {
			m := item.FindStringSubmatch(found)
			number, beforeFigure := m[1][0], m[2] != ""
			if beforeFigure && (number != next || beginsWith(found, "： :") || found[0] == ' ') {
				return found
			}
			if next = number + 1; beforeFigure {
				return strings.Replace(found, ".", "、", 1)
			}
			return found
		})
	}
}

// replace makes a rule that expands a template.
func replace(pattern, template string) rule {
	form := regexp.MustCompile(pattern)
	return func(text string) string { return form.ReplaceAllString(text, template) }
}

// rewrite makes a rule that calls say with the groups of each match, and the text on both sides of it.
func rewrite(pattern string, say func(m []string, before, after string) string) rule {
	form := regexp.MustCompile(pattern)
	return func(text string) string {
		var out strings.Builder
		done := 0
		for _, at := range form.FindAllStringSubmatchIndex(text, -1) {
			groups := make([]string, len(at)/2)
			for i := range groups {
				if at[2*i] >= 0 {
					groups[i] = text[at[2*i]:at[2*i+1]]
				}
			}
			out.WriteString(text[done:at[0]] + say(groups, text[:at[0]], text[at[1]:]))
			done = at[1]
		}
		return out.String() + text[done:]
	}
}

// narrow gives digits, letters, dashes and blanks one form each. Chinese punctuation stays, for the pauses.
func narrow(r rune) rune {
	const fullWidth = '０' - '0'
	switch {
	case r >= '０' && r <= 'ｚ' && (unicode.IsDigit(r) || unicode.IsLetter(r)), strings.ContainsRune("％．＋／＜＞＝＃", r):
		return r - fullWidth
	case strings.ContainsRune("－−–—―‐‑﹣", r):
		return '-'
	case strings.ContainsRune("～〜∼﹋", r):
		return '~'
	case unicode.Is(unicode.Zs, r):
		return ' '
	}
	return r
}

// beginsWith reports whether a text begins with one of some words, which blanks separate.
func beginsWith(text, words string) bool {
	return slices.ContainsFunc(strings.Fields(words), func(w string) bool { return strings.HasPrefix(text, w) })
}

func endsWith(text, words string) bool {
	return slices.ContainsFunc(strings.Fields(words), func(w string) bool { return strings.HasSuffix(text, w) })
}

// signRules deal with the signs that are left when all numbers are words.
func signRules() []rule {
	return []rule{
		rewrite(`[①-⑳]`, func(m []string, _, _ string) string { return cardinal(int64([]rune(m[0])[0]-'①'+1)) + "、" }),
		replace(`--+`, "，"),
		rewrite(`([-~]+)(\p{Han})`, func(m []string, before, _ string) string {
			if strings.TrimRightFunc(before, unicode.IsLetter) == before {
				return m[2] // a bullet
			}
			return "至" + m[2]
		}),
		strings.NewReplacer(">=", "大于等于", "<=", "小于等于", "≥", "大于等于", "≤", "小于等于", "≧", "大于等于",
			"≦", "小于等于", "<", "小于", ">", "大于", "=", "等于", "≈", "约", "±", "正负", "+", "加", "×", "乘",
			"&", "和", "→", "至", "/", "，", "|", "，", "~", "，", "*", " ", "#", " ", "_", " ").Replace,
	}
}
