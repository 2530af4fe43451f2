package reply

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// fold gives each character one form: half width, lower case, simplified. It drops those that nobody sees, and
// turns the end of a line into a semicolon.
func fold(text string) string {
	return variants.Replace(strings.Map(func(c rune) rune {
		switch {
		case c >= '！' && c <= '～':
			return unicode.ToLower(c - '！' + '!')
		case c >= '一' && c <= '鿿':
			return c
		case c == '\n':
			return ';'
		case unicode.IsSpace(c):
			return ' '
		case c < ' ', unicode.In(c, unicode.Cf, unicode.Me, unicode.Variation_Selector), c >= '🏻' && c <= '🏿':
			return -1
		}
		return unicode.ToLower(c)
	}, text))
}

var variants = strings.NewReplacer(strings.Fields(`謝 谢 曉 晓 瞭 了 轉 转 們 们 確 确 認 认 沒 没 馬 马 會 会 經 经
	傷 伤 離 离 無 无 員 员 閱 阅 幫 帮 問 问 題 题 崗 岗 這 这 〇 零 収 收
	① 1 ⑴ 1 ❶ 1 ⒈ 1 𠊎 我`)...)

// signs turns the emoji and stickers that agree or thank into clauses. Any other stays, and isn't understood.
var signs = func() *strings.Replacer {
	pairs := []string{"shou dao", "收到", "sou dao", "收到", "hao de", "好的", "逗号", ",", "句号", ",",
		"got it", "收到", "thank you", "谢谢"}
	for sign := range strings.FieldsSeq(`👌 👍 ✅ ✔ ☑ 🆗 🫡 √ [ok] [好的] [收到] [强] [赞] [敬礼]`) {
		pairs = append(pairs, sign, ",ok,")
	}
	for sign := range strings.FieldsSeq(`🙏 🤝 💪 🌹 ❤ 😊 🙂 😀 😄 😁 ☺ 👏 ✊ 👊 ✌ [抱拳] [握手] [玫瑰] [微笑] [合十]
		[加油] [奋斗] [爱心] [胜利] [拳头] [呲牙] [愉快] [鼓掌] [谢谢] ☔ ☂ 🌂 ☝ 🙌 🫶 💯 🙋 😁 😃 🤗 🌷 [拥抱] [憨笑] [太阳]`) {
		pairs = append(pairs, sign, ","+politeSign+",")
	}
	return strings.NewReplacer(pairs...)
}()

// politeSign stands for all signs that are only polite.
const politeSign = "🤝"

// separators end a clause. A question mark is none, so no question is understood.
const separators = ` ,.!;:~-_/()"'。、…—–·“”‘’【】「」`

var (
	// A blank beside a number doesn't end a clause: 已转移 35 人. Nor does the comma in 12户,35人.
	blankAtNumber  = regexp.MustCompile(`(\D) +(\d)|(\d) +(\D)`)
	householdsThen = regexp.MustCompile(`户[,、]+(共?计?\d)`)
	// But it ends the 1 that opens a reply, unless that counts something.
	oneThen = regexp.MustCompile(`^1 +([^\d人个户名位 ])`)
	// The colon in 转移人数:35 doesn't either.
	labelThen = regexp.MustCompile(`(人数|转移|被困|受伤|伤亡|失联):`)
	// smile matches faces made of signs, such as ^_^. They are known by their eyes, so T_T is none.
	smile = regexp.MustCompile(`[\\o]?\(?[\^∩][_\-ov▽ω]?[\^∩]\)?[/o]?|:-?\)`)
)

// replace applies a pattern whose every match has one of the needed characters. Most texts have none, and patterns
// are slow.
func replace(text string, pattern *regexp.Regexp, needed, with string) string {
	if !strings.ContainsAny(text, needed) {
		return text
	}
	return pattern.ReplaceAllString(text, with)
}

// clausesOf splits a folded text. A text that is too long to be understood has no clauses.
func clausesOf(text string) (clauses [][]rune) {
	if utf8.RuneCountInString(text) > maxUnderstood {
		return nil
	}
	text = replace(signs.Replace(replace(text, smile, "^∩:", politeSign)), labelThen, ":", "$1")
	text = oneThen.ReplaceAllString(text, "1,$1")
	for range 2 { // the blanks around one digit overlap
		text = replace(text, blankAtNumber, " ", "$1$2$3$4")
	}
	all := []rune(joinHazards(replace(text, householdsThen, "户", "户$1")))
	start := 0
	for i := range len(all) + 1 {
		if i == len(all) || endsClause(all, i) {
			if i > start {
				clauses = append(clauses, all[start:i])
			}
			start = i + 1
		}
	}
	return clauses
}

// endsClause is false for separators between digits, so that 20-30 and 1.5 never become two numbers.
func endsClause(text []rune, i int) bool {
	if !strings.ContainsRune(separators, text[i]) {
		return false
	}
	next := i + 1
	for next < len(text) && strings.ContainsRune(separators, text[next]) {
		next++
	}
	return i == 0 || next == len(text) || !isDigit(text[i-1]) || !isDigit(text[next])
}

func isDigit(c rune) bool { return c >= '0' && c <= '9' }

// phrase is a part of a clause that one rule of the grammar matches.
type phrase struct {
	kind        kind
	text        string
	opensClause bool
}

// parse covers a clause with the fewest phrases, since people leave out punctuation. It returns nil if a
// character is left over.
func parse(grammar []production, clause []rune) []phrase {
	if len(clause) > maxClause {
		return nil
	}
	readings := make([][]phrase, len(clause)+1) // of the clause up to each place
	for queue := []int{0}; len(queue) > 0 && readings[len(clause)] == nil; queue = queue[1:] {
		start := queue[0]
		for _, g := range grammar {
			for end := range particles(clause, g.rule(clause, 1<<start)).each {
				if end > start && readings[end] == nil {
					p := phrase{g.kind, string(clause[start:end]), start == 0}
					readings[end] = append(append([]phrase(nil), readings[start]...), p)
					queue = append(queue, end)
				}
			}
		}
	}
	return readings[len(clause)]
}
