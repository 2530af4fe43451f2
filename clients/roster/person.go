package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// Person is one person of a list. It may also be a telephone or a terminal.
type Person struct {
	Sheet string // the sheet, if the list has several
	Line  int    // the row in the spreadsheet
	// Serial is unique within the list. In a list with one sheet and one person a row, it equals Line.
	Serial  int
	Cells   [numColumns]string // as people wrote them
	Section string             // the title above this part of the list
	Role    string             // what the headings call this person: 巡查责任人 (patrol officer)
	Wide    bool               // the row has more cells than headings, perhaps from a stray comma
	Naming  Naming

	hasOrgAndDept bool   // the list has columns for organisation and for department
	hasOwnData    bool   // the row itself has something in a known column
	nameIsMarked  bool   // the name is to be taken as it stands; see toCell
	failed        uint32 // a bit for each column whose cell shows an error
}

// failedColumns returns the columns whose cells show an error.
func (x *Person) failedColumns() (list []column) {
	for c := range numColumns {
		if x.failed&(1<<c) != 0 {
			list = append(list, c)
		}
	}
	return list
}

// Naming says how many names a person's cell had.
type Naming uint8

// The namings.
const (
	OneName      Naming = iota
	SplitNames          // the cell had several names, and this person is one of them
	UnclearNames        // the cell may have several names, but the rest of the row doesn't fit that
)

// add sets a cell. Several telephone numbers are joined; of other repeated columns the first filled cell
// counts. It reports whether the cell was kept.
func (x *Person) add(c column, cell string) bool {
	old := x.Cells[c]
	isSecondValue := cell != "" && old != "" && cell != old
	if (c.isTelephone() || c == Radio || c == Beidou) && isSecondValue && len(old) < maxAverageRowSize {
		x.Cells[c] = old + ";" + cell
		return true
	}
	x.Cells[c] = cmp.Or(old, cell)
	return cell == "" || x.Cells[c] == cell
}

// joinTelephones moves all telephone numbers to Mobile, the mobile ones first: a person's first number is
// called first.
func (x *Person) joinTelephones() {
	for _, c := range []column{Telephone, Landline} {
		x.add(Mobile, x.Cells[c])
		x.Cells[c] = ""
	}
}

// telephoneInName matches a telephone number (group 1) with the brackets or the colon around it:
// （13900000001）.
var telephoneInName = regexp.MustCompile(`[(（:：]?\s*\b(1[3-9]\d{9}|0\d{2,3}-?\d{7,8})\b\s*[)）]?`)

// takeTelephonesFromName moves numbers that stand beside the name, as in "张三 13900000001".
func (x *Person) takeTelephonesFromName() {
	if isPlainName(x.Cells[Name]) || x.nameIsMarked {
		return
	}
	rest := strings.Trim(telephoneInName.ReplaceAllString(x.Cells[Name], " "), " \n、,，;；")
	if rest == "" || x.UnitKind() != state.PersonUnit {
		return
	}
	for _, m := range telephoneInName.FindAllStringSubmatch(x.Cells[Name], -1) {
		x.add(Mobile, m[1])
		x.Cells[Name] = rest
	}
}

// isPlainName reports whether a cell has just two or three Chinese characters. Most do, and need none of the slow
// patterns.
func isPlainName(cell string) bool {
	n := utf8.RuneCountInString(cell)
	return (n == 2 || n == 3) && !strings.ContainsFunc(cell, func(r rune) bool { return !unicode.Is(unicode.Han, r) })
}

// personalName matches a Chinese name of two to four characters, or one of two parts with a dot between them.
var personalName = regexp.MustCompile(`^(\p{Han}{2,4}|\p{Han}+[·•.]\p{Han}+)$`)

// usualName is personalName without the names of four characters, which are more often two names.
var usualName = regexp.MustCompile(`^(\p{Han}{2,3}|\p{Han}+[·•.]\p{Han}+)$`)

// paddedName matches 李　四 among other words: lists put a blank into a name of two characters.
var paddedName = regexp.MustCompile(`(^|[\s\p{Zs}])\p{Han}[\s\p{Zs}]+\p{Han}($|[\s\p{Zs}])`)

// joinedNames matches 赵大勇孙小梅, where nothing but a second surname shows the second person.
var joinedNames = regexp.MustCompile(`^(` + commonSurname + `\p{Han}{1,2}){2,}$`)

const commonSurname = `[王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾肖田董袁潘于蒋蔡余杜叶程苏魏吕丁任沈` +
	`姚卢姜崔钟谭陆汪范金石廖贾夏韦付方白邹孟熊秦邱江尹薛闫段雷侯龙史陶黎贺顾毛郝龚邵万钱严覃武戴莫孔向汤]`

// namesAroundRemark matches two names with a remark between them: 叶七（已调离）叶八.
var namesAroundRemark = regexp.MustCompile(`^\p{Han}{2,3}\s*[(（][^)）]*[)）][\s、,，/]*\p{Han}{2,3}`)

// twoNames matches two names joined by a word for "and": 张三和李四.
var twoNames = regexp.MustCompile(`^(\p{Han}{2,3})[和与及](\p{Han}{2,3})$`)

// namesIn returns the names in a cell if there are several. sure is false if only blanks, line breaks or 和
// separate them, since those also occur within one long name.
func namesIn(cell string) (names []string, sure bool) {
	if m := twoNames.FindStringSubmatch(cell); m != nil {
		return m[1:], false
	}
	for _, part := range strings.FieldsFunc(cell, Separator) {
		words := strings.Fields(part)
		if slices.ContainsFunc(words, func(w string) bool { return !personalName.MatchString(w) }) {
			words = []string{input.Name(part)} // the blanks don't separate names, so the part is one name
		}
		names = append(names, words...)
	}
	if len(names) < 2 || slices.ContainsFunc(names, func(n string) bool { return !personalName.MatchString(n) }) {
		return nil, false
	}
	return names, strings.ContainsFunc(cell, func(r rune) bool { return r != '\n' && Separator(r) })
}

// split turns a name cell with several names into one person for each. That needs one telephone number for
// each name, or clearly separated names and no telephone at all. In doubt it returns x alone, marked
// UnclearNames.
func (x *Person) split() []*Person {
	if x.UnitKind() != state.PersonUnit || isPlainName(x.Cells[Name]) {
		return []*Person{x}
	}
	names, sure := namesIn(x.Cells[Name])
	telephones := cmp.Or(x.Cells[Mobile], x.Cells[Telephone])
	if names == nil {
		// An unusual Chinese name with several mobile numbers may be several people.
		unusual := chinese.MatchString(x.Name()) && !usualName.MatchString(x.Name())
		bare, _, _ := strings.Cut(strings.ReplaceAll(x.Name(), "(", "（"), "（") // without a remark in brackets
		padded := paddedName.MatchString(x.Cells[Name]) && !usualName.MatchString(strings.TrimSpace(bare))
		joined := joinedNames.MatchString(bare) || namesAroundRemark.MatchString(x.Name())
		if padded || joined || (unusual && holdsSeveralMobiles(telephones)) {
			x.Naming = UnclearNames
		}
		return []*Person{x}
	}
	numbers, _ := input.Telephones(telephones)
	telephonesFit := len(numbers) == len(names) || (sure && telephones == "")
	// Several people can't share a number, a log-in, an extension or a radio.
	hasPersonalCell := x.Cells[Number] != "" || x.Cells[User] != "" || x.Cells[Extension] != "" || x.hasRadio()
	if !telephonesFit || hasPersonalCell {
		x.Naming = UnclearNames
		return []*Person{x}
	}
	people := make([]*Person, len(names))
	for i, name := range names {
		person := *x
		person.Cells[Name], person.Naming = name, SplitNames
		people[i] = &person
	}
	// A cell with one value for each person is divided among them, in order.
	for _, c := range []column{Org, Department, Duty, Mobile, Telephone, Landline} {
		values := strings.FieldsFunc(x.Cells[c], Separator)
		if c.isTelephone() {
			values, _ = input.Telephones(x.Cells[c])
		} else if c != Duty { // split at line breaks only: a slash separates the levels of one organisation
			values = strings.Split(x.Cells[c], "\n")
		}
		if len(values) != len(people) {
			continue // everybody keeps the whole cell
		}
		for i := range people {
			people[i].Cells[c] = strings.TrimSpace(values[i])
		}
	}
	return people
}
