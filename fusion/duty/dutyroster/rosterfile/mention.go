package rosterfile

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Mention is one person as a cell writes them, such as 张三（副镇长）13900000001.
type Mention struct {
	Name, Digits, Remark string
	label                string // before a colon, as in 夜班：张三
}

// String returns the name with the number.
func (m Mention) String() string { return strings.TrimSpace(m.Name + " " + m.Digits) }

var (
	spacedMobile = regexp.MustCompile(`(1[3-9]\d) (\d{4}) (\d{4})`)
	cellWord     = regexp.MustCompile(`\([^)]*\)|[^ ,;/|():]+:?`)
	// wordPart divides 张三13900000001李四.
	wordPart    = regexp.MustCompile(`\+?\d[\d-]{2,}|[^\d+]+`)
	placeholder = regexp.MustCompile(`^([-\\.]*|无|暂无|待定|空缺|休息?|电话|手机|联系电话)$`)
	singleHan   = regexp.MustCompile(`^\p{Han}$`)
)

// maxCell limits the text of a cell, in octets.
const maxCell = 2000

func (all People) knows(word string) bool { return len(all.byWord[word]) > 0 }

// Mentions reads the people in a cell. A number belongs to the name before it, unless all numbers follow all names.
func (all People) Mentions(cell string) (list []Mention) {
	var numbers []string
	label := ""
	for _, word := range all.wordsIn(fusion.Shorten(cell, maxCell)) {
		bare, last := strings.Trim(word, "():"), len(list)-1
		switch digits := nationalNumber(input.Telephone(bare)); {
		case placeholder.MatchString(bare):
		case digits != "" && (last < 0 || list[last].Name == ""):
			list = append(list, Mention{Digits: digits, label: label})
		case digits != "":
			numbers, list[last].Digits = append(numbers, digits), cmp.Or(list[last].Digits, digits)
		case word[0] == '(' && last >= 0:
			list[last].Remark = bare
		case word != bare && !all.knows(bare) && postHeading.MatchString(bare):
			label = bare
		default:
			list = append(list, Mention{Name: bare, label: label})
		}
	}
	if len(numbers) > 0 && list[0].Digits == "" {
		giveNumbers(list, numbers)
	}
	return list
}

// giveNumbers gives each person a number, if there are as many.
func giveNumbers(list []Mention, numbers []string) {
	for i := 0; i < len(list) && len(numbers) == len(list); i++ {
		list[i].Digits = nationalNumber(numbers[i])
	}
}

func (all People) wordsIn(cell string) (words []string) {
	cell, _ = input.CutShortNumbers(cell)
	cell = spacedMobile.ReplaceAllString(input.Plain(cell), "$1$2$3")
	found := cellWord.FindAllString(cell, -1)
	for i := 0; i < len(found); i++ {
		word := found[i]
		// Tables put blanks into short names: 张　三.
		if i+2 < len(found) && all.knows(word+found[i+1]+found[i+2]) {
			word, i = word+found[i+1]+found[i+2], i+2
		} else if i+1 < len(found) && (all.knows(word+found[i+1]) ||
			(singleHan.MatchString(word) && !all.knows(word) && !all.knows(found[i+1]))) {
			word, i = word+found[i+1], i+1
		}
		if all.knows(word) || word[0] == '(' {
			words = append(words, word)
		} else {
			words = append(words, wordPart.FindAllString(word, -1)...)
		}
	}
	return words
}
