package roster

import (
	"hash/fnv"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// List is a list of people from a file. Its rows are packed to save memory, since there may be 100,000.
type List struct {
	Sheets  []string // the workbook's sheets that have people
	Ignored []string // unknown headings

	rows       []packedRow
	parts      []part
	size       int              // octets of the rows' texts
	byIdentity map[uint64]int32 // rows by the hash of their identity
	omitted    omissions
}

// part is what a run of rows has in common.
type part struct {
	sheet, section string
	hasOrgAndDept  bool // the table has columns for both organisation and department
}

// maxAverageRowSize is how many octets a row may have on average. This limits memory, since all cells of a
// workbook may share one long text.
const maxAverageRowSize = 1 << 10

// packedRow is a person with all cells in one text.
type packedRow struct {
	text               string
	line, serial, part int32
	failed             uint32
	wide               bool
	naming             Naming
}

// cellEnd separates the cells of a packedRow. It is a control character, which packed removes from the cells
// themselves.
const cellEnd = "\x1f"

// add adds a person, or only their duties if the list has that person already.
func (l *List) add(x *Person) (added bool) {
	x.joinTelephones()
	if i, listed := l.earlierRow(x); listed {
		first := l.At(i)
		first.addDuties(x)
		first.add(Deputy, x.Cells[Deputy])
		first.add(Superior, x.Cells[Superior])
		first.add(Radio, x.Cells[Radio])
		first.add(Beidou, x.Cells[Beidou])
		l.size -= len(l.rows[i].text)
		l.rows[i].text = first.packed()
		l.size += len(l.rows[i].text)
		return false
	}
	if p := (part{x.Sheet, x.Section, x.hasOrgAndDept}); len(l.parts) == 0 || l.parts[len(l.parts)-1] != p {
		l.parts = append(l.parts, p)
	}
	if x.Sheet != "" && (len(l.Sheets) == 0 || l.Sheets[len(l.Sheets)-1] != x.Sheet) {
		l.Sheets = append(l.Sheets, x.Sheet)
	}
	row := packedRow{line: int32(x.Line), serial: int32(x.Line), part: int32(len(l.parts) - 1), wide: x.Wide,
		naming: x.Naming, failed: x.failed}
	if len(l.rows) > 0 { // serials stay unique when a row has several people, or a new sheet begins
		row.serial = max(row.serial, l.rows[len(l.rows)-1].serial+1)
	}
	row.text = x.packed()
	l.rows = append(l.rows, row)
	l.size += len(row.text)
	return true
}

// packed joins the role and the cells into one text. Cells[0] belongs to no column and is left out.
func (x *Person) packed() string {
	for i := range x.Cells {
		x.Cells[i] = strings.ReplaceAll(x.Cells[i], cellEnd, "")
	}
	return x.Role + cellEnd + strings.Join(x.Cells[1:], cellEnd)
}

// identity is the same for two entries of one person, such as a town head who answers for three reservoirs.
// It is empty if the entry says too little to tell.
func (x *Person) identity() string {
	if x.Cells[Mobile] == "" || x.Wide {
		return ""
	}
	fields := []string{x.Name()}
	for _, c := range []column{Mobile, Number, Kind, User, Roles, Extension, Class, Groups, Division} {
		fields = append(fields, x.Cells[c])
	}
	return strings.Join(fields, cellEnd)
}

// earlierRow finds the row that has the same person, or else notes that the next row will.
func (l *List) earlierRow(x *Person) (row int, found bool) {
	identity := x.identity()
	if identity == "" {
		return 0, false
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(identity)) // it does not fail
	if i, ok := l.byIdentity[h.Sum64()]; ok {
		return int(i), l.At(int(i)).identity() == identity
	}
	l.byIdentity[h.Sum64()] = int32(len(l.rows))
	return 0, false
}

// check refuses a list with too many people or too much text.
func (l *List) check(maxRows int) error {
	switch {
	case len(l.rows) > maxRows:
		return fusion.E(fusion.BadRequest, "too_many_rows", "at most %d rows are taken at once", maxRows)
	case l.size > maxRows*maxAverageRowSize:
		return fusion.E(fusion.BadRequest, "large_workbook", "the list has more than %d MB of text", maxRows*maxAverageRowSize>>20)
	}
	return nil
}

// Len gives the number of people.
func (l *List) Len() int { return len(l.rows) }

// Omitted names the sheets, columns and cells that may hold names or numbers and aren't imported.
func (l *List) Omitted() []wire.ImportOmission { return l.omitted.list }

// unnamedSheet is a sheet's name as the spreadsheet gave it: Sheet1, 工作表2.
var unnamedSheet = regexp.MustCompile(`(?i)^(sheet|table|工作表|表)\s*\d*`)

// placeSheet matches the name of a town, village or office, such as 水利局 (water bureau).
var placeSheet = regexp.MustCompile(`\p{Han}{2}([镇乡村局]|街道|社区)$`)

// At gives one of the people.
func (l *List) At(i int) *Person {
	r := l.rows[i]
	p := l.parts[r.part]
	x := &Person{
		Line: int(r.line), Serial: int(r.serial), Section: p.section, Wide: r.wide, Naming: r.naming,
		hasOrgAndDept: p.hasOrgAndDept, failed: r.failed,
	}
	several := len(l.Sheets) > 1
	if several {
		x.Sheet = p.sheet
	}
	// Without a title above the rows, the sheet's name serves as one. A workbook's only sheet is often
	// just called 通讯录 (address book), so its name counts only if it is that of a place.
	if x.Section == "" {
		namedAmongSeveral := several && !unnamedSheet.MatchString(p.sheet)
		if namedAmongSeveral || placeSheet.MatchString(p.sheet) {
			x.Section = p.sheet
		}
	}
	x.Role, r.text, _ = strings.Cut(r.text, cellEnd)
	for c := range x.Cells[1:] {
		x.Cells[c+1], r.text, _ = strings.Cut(r.text, cellEnd)
	}
	return x
}

// BySerial gives the person with a serial of this list.
func (l *List) BySerial(serial int) *Person {
	i, _ := slices.BinarySearchFunc(l.rows, serial, func(r packedRow, s int) int { return int(r.serial) - s })
	return l.At(i)
}
