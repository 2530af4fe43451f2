package roster

import (
	"regexp"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/input"
)

// maxOmissions limits the omissions that are listed. One last entry counts the rest.
const maxOmissions = 200

// exampleLength is how many characters of a cell an omission shows.
const exampleLength = 40

// noCell is the column of an omission that concerns a whole row or sheet.
const noCell = -1

// omissions gathers what isn't imported, one entry for each sheet, column and reason.
type omissions struct {
	list  []wire.ImportOmission
	index map[wire.ImportOmission]int
}

// note adds an omission at its first row, or counts one more of its kind.
func (o *omissions) note(kind wire.ImportOmission, line int, text string) {
	if _, ok := o.index[kind]; !ok && len(o.list) >= maxOmissions {
		kind = wire.ImportOmission{Reason: "more"}
	}
	i, ok := o.index[kind]
	if !ok {
		if o.index == nil {
			o.index = make(map[wire.ImportOmission]int)
		}
		i = len(o.list)
		o.index[kind] = i
		kind.Line, kind.Example = line, shorten(text)
		o.list = append(o.list, kind)
	}
	o.list[i].Count++
}

func shorten(text string) string {
	r := []rune(input.Visible(text))
	return string(r[:min(len(r), exampleLength)])
}

// columnName gives a column's letters as a spreadsheet shows them: 0 is A, 26 is AA.
func columnName(i int) string {
	if i < 0 {
		return ""
	}
	return columnName(i/26-1) + string(rune('A'+i%26))
}

// telephoneInText finds a mobile number, or a landline's with or without its area code.
var telephoneInText = regexp.MustCompile(`\b(?:1[3-9]\d[ -]?\d{4}[ -]?\d{4}|(?:0\d{2,3}[ -]?)?[2-9]\d{6,7})\b`)

var mobileInText = regexp.MustCompile(`\b1[3-9]\d{9}\b`)

// compactDate is a day written as digits alone (20240715), which is as long as a telephone number.
var compactDate = regexp.MustCompile(`^20\d\d[01]\d[0-3]\d$`)

func holdsTelephone(cell string) bool {
	found := telephoneInText.FindString(input.Plain(cell))
	return found != "" && !compactDate.MatchString(found)
}

func holdsSeveralMobiles(cell string) bool { return len(mobileInText.FindAllString(cell, 2)) > 1 }
