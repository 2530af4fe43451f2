package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
)

// errNoHeadings says that a table isn't a list of people.
var errNoHeadings = fusion.E(fusion.BadRequest, "missing_column", "no row has the head 姓名 (name): the heads stand above the people")

// Read reads every table of a file that has headings. It refuses more than limit people, and reports progress.
func Read(file []byte, limit int, progress func(people int)) (*List, error) {
	sheets, err := spreadsheet.Open(file)
	if err != nil {
		return nil, err
	}
	headings, list := newHeadings(), &List{byIdentity: make(map[uint64]int32)}
	var cause error // why a table couldn't be read
	found := false
	for _, sheet := range sheets {
		if sheet.Hidden {
			list.omit(sheet, "sheet_hidden")
			continue
		}
		r := &tableReader{headings: headings, sheet: sheet.Name, list: list}
		err := r.read(sheet, limit, progress)
		hasHeadings := r.layout != nil
		isCSV := sheet.Name == ""
		switch {
		case hasHeadings && err != nil:
			return nil, err
		case hasHeadings:
			found = true
		case isCSV: // a CSV file comes as one sheet for each possible separator, and this was a wrong one
			list.omitted = omissions{}
		case err == nil || err == errNoHeadings:
			list.omit(sheet, "sheet_without_heads")
		default:
			list.omit(sheet, "sheet_unreadable")
		}
		if err != errNoHeadings {
			cause = cmp.Or(cause, err)
		}
		if found && isCSV {
			break
		}
	}
	if !found {
		return nil, cmp.Or(cause, error(errNoHeadings))
	}
	list.byIdentity = nil // only needed to find repeated people while reading
	return list, nil
}

// omit records an omission for a sheet that isn't read, unless it is empty. Its first row is the example.
func (l *List) omit(sheet spreadsheet.Sheet, reason string) {
	for row := range sheet.Rows() {
		text := strings.Join(slices.Compact(row.Cells), " ")
		l.omitted.note(wire.ImportOmission{Sheet: sheet.Name, Reason: reason}, row.Number, text)
		return
	}
}
