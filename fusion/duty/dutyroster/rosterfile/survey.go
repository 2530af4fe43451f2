package rosterfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
)

// load returns a sheet's rows up to the first error.
func (s *sheetReader) load(sheet spreadsheet.Sheet) (rows []spreadsheet.Row, _ error) {
	for row, err := range sheet.Rows() {
		if s.cells += len(row.Cells) + 1; err == nil && s.cells > maxCells {
			err = errTooLarge
		}
		if err != nil {
			return rows, err
		}
		s.line = row.Number
		kept := min(len(row.Cells), maxColumns)
		if len(textsOf(row.Cells[kept:])) > 0 && !sheet.Hidden {
			s.doubt(RosterDoubt{Kind: "wide", Text: strconv.Itoa(maxColumns)})
		}
		row.Cells = slices.Clone(row.Cells[:kept])
		for i, cell := range row.Cells {
			row.Cells[i] = fusion.Shorten(cell, maxCell)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

var (
	legendRow     = regexp.MustCompile(`^(?:(?:注|备注|说明):)?` + teamName.String() + `(?:成员|人员)?[: ]`)
	legendHeading = regexp.MustCompile(`^(?:值班)?(?:组别|分组|小组)`)
	legendFiller  = regexp.MustCompile(`^(?:成员|人员)|(?:组长|组员|成员):?`)
	middleShift   = regexp.MustCompile(`中班|小夜|^中$`)
)

// survey reads what applies to a whole sheet, wherever it stands: the teams, and how many shifts a day has. It returns
// the other rows.
func (s *sheetReader) survey(rows []spreadsheet.Row) []spreadsheet.Row {
	s.teams = make(map[string]string)
	return slices.DeleteFunc(rows, func(row spreadsheet.Row) bool {
		texts := textsOf(row.Cells)
		s.threeShifts = s.threeShifts ||
			slices.ContainsFunc(texts, func(cell string) bool { return middleShift.MatchString(input.Compact(cell)) })
		line := input.Plain(strings.Join(texts, " "))
		if slices.ContainsFunc(texts, func(cell string) bool { return isDate(cell) || isWeekday(cell) }) {
			return false
		}
		if legendRow.MatchString(line) && s.namesPeople(texts) {
			s.readLegend(line)
			return true
		}
		return legendHeading.MatchString(line) && columnsOf(row.Cells, nil) == nil
	})
}

// readLegend reads 一组：张三、李四；二组：王五.
func (s *sheetReader) readLegend(line string) {
	members := teamName.Split(line, -1)[1:]
	for i, name := range teamName.FindAllString(line, -1) {
		s.teams[teamKey(name)] += " " + legendFiller.ReplaceAllString(members[i], " ") + " "
	}
}
