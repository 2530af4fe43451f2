package roster

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
)

// add reads the people of a row. Rows that share a merged name cell are one person. Here and below, i is the
// index of a column, and k says which of the row's people is meant.
func (r *tableReader) add(row spreadsheet.Row) {
	l := r.layout
	if r.openPeople[0] == nil { // the first row below the headings
		r.noteUnknownHeadings()
	}
	// A copied cell has its text from a row above, with which it is merged.
	copied := func(i int) bool { return i < len(row.Copied) && row.Copied[i] }
	continues := make([]bool, len(l.nameColumns))
	for k, at := range l.nameColumns {
		continues[k] = r.openPeople[k] != nil && (copied(at) || isDitto(cellAt(row.Cells, at)))
		if !continues[k] {
			r.endPerson(k)
			r.openPeople[k] = r.newPerson(row.Number, k)
		}
	}
	for i, written := range row.Cells {
		failed := isErrorValue(written) && i < len(l.columns) && l.columns[i].failsOn(written)
		cell := ""
		if !failed {
			cell = r.cellValue(row.Number, i, written)
		}
		if cell == "" && !failed {
			continue
		}
		for k, x := range r.openPeople {
			belongsToAnother := l.owners[i] != k && l.owners[i] != everybody
			alreadyRead := continues[k] && copied(i)
			if belongsToAnother || alreadyRead {
				continue
			}
			if failed {
				x.failed |= 1 << l.columns[i]
				continue
			}
			x.nameIsMarked = x.nameIsMarked || (l.columns[i] == Name && written == "'"+cell)
			if !x.add(l.columns[i], cell) {
				r.omit("second_value", row.Number, i, cell)
			}
			// In a row for several people, a duty or a shared column alone doesn't show that the person exists.
			personal := !l.columns[i].isShared() && l.columns[i] != Duty
			if !copied(i) && (len(l.nameColumns) == 1 || personal) {
				x.hasOwnData = true
			}
		}
	}
}

func (r *tableReader) newPerson(line, k int) *Person {
	r.sectionUsed = true
	hasOrgAndDept := slices.Contains(r.layout.columns, Org) && slices.Contains(r.layout.columns, Department)
	return &Person{
		Sheet: r.sheet, Line: line, Section: cellAt(r.section.Cells, 0), Role: r.layout.roles[k],
		hasOrgAndDept: hasOrgAndDept,
	}
}

func (r *tableReader) noteUnknownHeadings() {
	for _, label := range r.layout.unknown() {
		if !slices.Contains(r.list.Ignored, label) && len(r.list.Ignored) < maxColumns {
			r.list.Ignored = append(r.list.Ignored, label)
		}
	}
}

// ownDigits is the length of a site's own short numbers.
const ownDigits = 4

// cellValue returns the value of a cell for its person, or "". It records an omission for what it leaves out.
func (r *tableReader) cellValue(line, i int, cell string) string {
	l := r.layout
	switch {
	case cell == "":
		return ""
	case i >= len(l.columns) && r.sheet == "": // a row of CSV with more cells than headings
		r.openPeople[0].Wide = true
		return ""
	case i >= len(l.columns) || l.columns[i] == noColumn:
		r.omitUnknown(line, i, cell)
		return ""
	case isPlaceholder(l.columns[i], cell):
		return ""
	// In a row for several people, a placeholder as a name means a vacant post. The cell is tested as a Duty,
	// because isPlaceholder never accepts a Name.
	case l.columns[i] == Name && len(l.nameColumns) > 1 && isPlaceholder(Duty, cell):
		return ""
	case isDitto(cell) && r.dittoCells[i] == "":
		r.omit("ditto_first", line, i, cell)
		return ""
	case isDitto(cell) && l.columns[i].isTelephone() && holdsSeveralMobiles(r.dittoCells[i]):
		r.omit("ditto_unclear", line, i, cell)
		return ""
	case isDitto(cell):
		return r.dittoCells[i]
	}
	cell = fromCell(cell)
	switch c := l.columns[i]; {
	case c == Number && len(input.Number(cell)) > ownDigits && l.hasShortNumbers(i):
		r.omit("short_number", line, i, cell)
		return ""
	case (c == Duty || c == Org || c == Department) && mobileInText.MatchString(cell):
		r.omit("telephone_elsewhere", line, i, cell)
	case l.forSeveral[i] && holdsSeveralMobiles(cell): // one column of telephones for several people
		r.omit("owner_unclear", line, i, cell)
		r.dittoCells[i] = cell // so that a ditto below doesn't take an earlier row's number
		return ""
	case c.isTelephone():
		var short []string
		if cell, short = input.CutShortNumbers(cell); short != nil {
			r.omit("short_number", line, i, strings.Join(short, " "))
		}
	}
	r.dittoCells[i] = cell
	return cell
}

// omitUnknown records an omission for a cell of an unread column, if it may be somebody's name or number. Of
// other unknown columns only the headings are reported.
func (r *tableReader) omitUnknown(line, i int, cell string) {
	label := cellAt(r.layout.labels, i)
	switch {
	case label == "" && (chinese.MatchString(cell) || holdsTelephone(cell)):
		r.omit("column_without_head", line, i, cell)
	case label != "" && (holdsTelephone(cell) || (personalName.MatchString(cell) && roleIn(label) != "")):
		r.omit("column_unknown", line, i, cell)
	}
}

// isDitto reports whether a cell says "same as above".
func isDitto(cell string) bool {
	return len(cell) < 10 && slices.Contains([]string{"同上", "同前", "〃", "″", "々", `"`, "”", "“"}, input.Name(cell))
}

// isPlaceholder reports whether a cell is blank, or says that nothing is known.
func isPlaceholder(c column, cell string) bool {
	word := input.Compact(cell)
	saysNothing := slices.Contains([]string{"无", "暂无", "没有", "暂缺", "空缺", "待定"}, word)
	return c != Name && (saysNothing || strings.Trim(word, `-/\`) == "")
}

// failsOn reports whether an error value empties a cell of this column. As a number it is kept and refused, since its
// person would get another number. Nan is somebody's name.
func (c column) failsOn(errorValue string) bool {
	return c != noColumn && c != Number && (c != Name || strings.ContainsAny(errorValue, "#/"))
}

// endPerson adds a finished person to the list. Rows of a template that only have a row number are left out.
func (r *tableReader) endPerson(k int) {
	x := r.openPeople[k]
	if x == nil || (!x.hasOwnData && !x.Wide) {
		return
	}
	x.takeTelephonesFromName()
	for _, person := range x.split() {
		if !r.list.add(person) {
			r.omit("repeated", person.Line, noCell, person.Name())
		}
	}
}

func (r *tableReader) endPeople() {
	for k := range r.openPeople {
		r.endPerson(k)
	}
	r.openPeople = nil
}
