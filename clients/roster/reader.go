package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
)

// A list made by hand has titles and dates at its top, then one or two rows of headings, then people. Between
// the people may stand titles of sections, notes, totals and further headings. The layout says what each
// column means.

const (
	maxRowsAbove = 30  // rows above the headings: titles, dates, authors
	maxColumns   = 200 // columns that are read
)

// tableReader finds the headings, titles and people in the rows of one table.
type tableReader struct {
	headings headings
	sheet    string // empty for CSV
	list     *List

	layout        *layout           // nil before the headings
	preamble      []spreadsheet.Row // the rows before the headings
	upperHeadings []string          // the last of those rows, which may be an upper row of headings
	afterHeadings bool              // the last row had headings

	section     spreadsheet.Row // the last title, in its only cell
	sectionUsed bool            // people stand below that title
	openPeople  []*Person       // a person for each column of names; more rows of these people may follow
	dittoCells  []string        // the last filled cell of each column, which 同上 (ditto) means
}

func (r *tableReader) read(sheet spreadsheet.Sheet, limit int, progress func(people int)) error {
	for row, err := range sheet.Rows() {
		if err == nil {
			err = r.readRow(row)
		}
		if err == nil {
			err = r.list.check(limit)
		}
		if err != nil {
			return err
		}
		progress(r.list.Len())
	}
	r.endPeople()
	r.endSection()
	progress(r.list.Len())
	return r.list.check(limit)
}

// readRow reads the next row.
func (r *tableReader) readRow(row spreadsheet.Row) error {
	if r.layout == nil {
		return r.seekHeadings(row)
	}
	cells := limitedCells(row)
	if !slices.ContainsFunc(row.Cells, func(c string) bool { return c != "" && (c[0] != '#' || !isErrorValue(c)) }) {
		return nil // formulas that were filled down below the last person
	}
	if r.afterHeadings && r.isLowerHeadings(cells) {
		if accepted := r.setLayout(r.layout.labels, cells); accepted {
			return nil
		}
	}
	if r.takeRepeatedHeadings(cells) {
		return nil
	}
	r.afterHeadings = false
	firstText := cmp.Or(cells...)
	if title := r.sectionTitle(cells); title != "" {
		r.endSection()
		r.section, r.sectionUsed = spreadsheet.Row{Number: row.Number, Cells: []string{title}}, false
	} else if countDistinct(cells) == 1 && tableTitle.MatchString(firstText) { // the title of a further table
		r.endSection()
		r.section = spreadsheet.Row{}
		r.omit("note", row.Number, noCell, firstText) // reported, because it might be a person's name after all
	} else if r.isTotalsRow(cells) || isNote(cells) {
		r.omitTelephones(row, "note")
	} else {
		r.add(row) // a row of people
	}
	return nil
}

func limitedCells(row spreadsheet.Row) []string { return row.Cells[:min(len(row.Cells), maxColumns)] }

// seekHeadings takes a row as the headings if one of them means a name.
func (r *tableReader) seekHeadings(row spreadsheet.Row) error {
	if accepted := r.setLayout(r.upperHeadings, limitedCells(row)); !accepted {
		r.upperHeadings = limitedCells(row)
		r.preamble = append(r.preamble, row)
		if len(r.preamble) > maxRowsAbove {
			return errNoHeadings
		}
		return nil
	}
	for _, above := range r.preamble {
		r.omitTelephones(above, "above_heads")
	}
	return nil
}

// setLayout takes a row as the headings from here on, if it has a column of names.
func (r *tableReader) setLayout(upper, cells []string) bool {
	if !r.afterHeadings && !r.isUpperHeadings(upper) {
		upper = nil
	}
	l := r.headings.newLayout(upper, cells)
	if l == nil {
		return false
	}
	r.endPeople()
	r.layout, r.afterHeadings = l, true
	r.openPeople, r.dittoCells = make([]*Person, len(l.nameColumns)), make([]string, len(l.columns))
	return true
}

// isUpperHeadings reports whether a row is the upper of two rows of headings, and no title.
func (r *tableReader) isUpperHeadings(cells []string) bool {
	return slices.ContainsFunc(cells, r.isHeading) && !slices.ContainsFunc(cells, holdsTelephone)
}

func (r *tableReader) isHeading(cell string) bool {
	return roleIn(cell) != "" || r.headings.columnFor(cell) != noColumn
}

// hasTelephoneHeading reports whether a column of telephones has a heading in this row.
func (r *tableReader) hasTelephoneHeading(cells []string) bool {
	for i, c := range r.layout.columns {
		if cell := cellAt(cells, i); c.isTelephone() && chinese.MatchString(cell) && r.isHeading(cell) {
			return true
		}
	}
	return false
}

// isLowerHeadings recognises a second row of headings, such as 手机 (mobile) and 办公电话 (office telephone)
// below 联系方式 (contact).
func (r *tableReader) isLowerHeadings(cells []string) bool {
	anyKnown := false
	for i, c := range cells {
		isKnown := r.headings.columnFor(c) != noColumn
		if c != "" && !isKnown && input.Visible(c) != cellAt(r.layout.labels, i) {
			return false
		}
		anyKnown = anyKnown || isKnown
	}
	return anyKnown
}

// takeRepeatedHeadings recognises headings within a long list, also those of a second table with other
// columns. It makes them the layout from here on, and reports whether the row was such a row of headings.
func (r *tableReader) takeRepeatedHeadings(cells []string) bool {
	at := r.layout.nameColumns[0]
	name := cellAt(cells, at)
	if name != "" && name == cellAt(r.upperHeadings, at) && slices.Equal(cells, r.upperHeadings) {
		return true // the row above the headings is repeated, and is only skipped
	}
	nameIsHeading := (name != "" && name == r.layout.labels[at]) || r.headings[normalizeHeading(name)] == Name
	saysName := func(c string) bool { return strings.Contains(c, "姓") && r.headings.columnFor(c) == Name } // 姓名 (name)
	looksLikeHeadings := nameIsHeading || r.hasTelephoneHeading(cells) || slices.ContainsFunc(cells, saysName)
	if !looksLikeHeadings || slices.ContainsFunc(cells, holdsTelephone) {
		return false
	}
	upper := r.upperHeadings
	if !slices.EqualFunc(cells, r.layout.labels, func(c, label string) bool { return c == "" || c == label }) {
		upper = nil // a table with other columns doesn't share the first one's upper headings
	}
	return r.setLayout(upper, cells)
}

var (
	chinese = regexp.MustCompile(`\p{Han}`)
	// numberedTitle begins with a Chinese ordinal: 一、 or （二）.
	numberedTitle = regexp.MustCompile(`^([一二三四五六七八九十]+、|[(（][一二三四五六七八九十]+[)）])`)
	// tableTitle begins like 附件1 (annex 1), or ends in a word such as 名单 (list of names).
	tableTitle = regexp.MustCompile(`^(附[件表]|表)\s*[\d一二三四五六七八九十]|^.{2,}(名单|名册|通讯录|台账|责任人|人员|..表)([(（].*[)）])?$`)
	// noteLabel begins like 备注： (remark) or 填表人： (filled in by).
	noteLabel = regexp.MustCompile(`^(注|备注|说明|填表人?|制表人?|填报人|审核人?|联系电话|值班电话)\s*[:：]`)
)

// isNote recognises a row below a list by its first words, in whichever column they stand.
func isNote(cells []string) bool { return noteLabel.MatchString(cmp.Or(cells...)) }

// sectionTitle gives the text of a row that has nothing else, such as an office above its people, or a note
// below the list. The text fills several merged columns, or is in a column where it can't be a value.
func (r *tableReader) sectionTitle(cells []string) string {
	text, filled, notAValue := "", 0, false
	for i, c := range cells {
		if c == "" {
			continue
		}
		if text != "" && c != text {
			return ""
		}
		text, filled = c, filled+1
		unknownColumn := i >= len(r.layout.columns) || r.layout.columns[i] == noColumn
		takesNoText := unknownColumn || r.layout.columns[i] == Number
		notAValue = notAValue || takesNoText || numberedTitle.MatchString(c)
	}
	merged := filled > 2
	misplaced := notAValue && filled == 1 && chinese.MatchString(text)
	if merged || misplaced {
		return text
	}
	return ""
}

// endSection records an omission for a title that may be a person: it has a telephone number, or it looks like
// a name and has no people below it.
func (r *tableReader) endSection() {
	text := cellAt(r.section.Cells, 0)
	if holdsTelephone(text) || (!r.sectionUsed && personalName.MatchString(input.Name(text))) {
		r.omit("note", r.section.Number, noCell, text)
	}
}

// isTotalsRow recognises a row of totals by its first word or its name. Other cells don't count, since a
// remark may contain the same word.
func (r *tableReader) isTotalsRow(cells []string) bool {
	first := slices.IndexFunc(cells, func(cell string) bool { return cell != "" })
	return first >= 0 && (isTotal(cells[first]) || isTotal(cellAt(cells, r.layout.nameColumns[0])))
}

// isTotal recognises the words for "total" and "subtotal".
func isTotal(cell string) bool {
	return slices.Contains([]string{"合计", "总计", "小计", "共计", "total"}, strings.ToLower(input.Compact(cell)))
}

// omitTelephones records an omission for a row that isn't read, if it has a telephone number.
func (r *tableReader) omitTelephones(row spreadsheet.Row, reason string) {
	if slices.ContainsFunc(row.Cells, holdsTelephone) {
		r.omit(reason, row.Number, noCell, strings.Join(slices.Compact(slices.Clone(row.Cells)), " "))
	}
}

// omit records an omission: text that isn't imported, and is shown to the user. column is noCell for a whole
// row.
func (r *tableReader) omit(reason string, line, column int, text string) {
	omission := wire.ImportOmission{Sheet: r.sheet, Reason: reason, Column: columnName(column)}
	if column != noCell {
		omission.Head = shorten(cellAt(r.layout.labels, column))
	}
	r.list.omitted.note(omission, line, text)
}
