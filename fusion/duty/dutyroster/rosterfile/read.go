package rosterfile

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
	"github.com/guantong-net/guantong/fusion/state"
)

// Options supply what a file doesn't say.
type Options struct {
	Name       string                   // of the roster, instead of the title's
	Day, Night time.Duration            // when those shifts begin; a whole day's begins at Day
	Chosen     map[string]fusion.Number // people, by a doubt's roster, a slash and its text
	// Headings are read in place of the file's, by its own text, or by # and the column's number if it has none.
	Headings map[string]string
	Now      time.Time
}

// RosterImport is what a file says.
type RosterImport struct {
	Rosters    []state.DutyRoster `json:"rosters,omitempty"` // the rosters in the file
	Doubts     []RosterDoubt      `json:"doubts,omitempty"`  // what a person must look at
	Incomplete bool               `json:"incomplete"`        // something is left out or may be misread, so it needs consent
	Applied    bool               `json:"applied"`           // the rosters were stored
}

// The limits of a file.
const (
	maxCells = 200_000
	maxTurns = 100_000 // of one person in one shift
)

type reader struct {
	Options
	people       People
	site         string
	out          RosterImport
	shifts       map[string][]state.RosterShift // by roster
	places       map[shiftKey]int               // in those lists
	cells, turns int
}

type shiftKey struct {
	roster, post string
	from, to     state.Millis
}

// Read reads the rosters in a workbook or a CSV file. A roster without a name gets the site's.
func Read(file []byte, people People, site string, o Options) (RosterImport, error) {
	sheets, err := spreadsheet.Open(file)
	newReader := func() *reader {
		return &reader{Options: o, people: people, site: site, shifts: map[string][]state.RosterShift{},
			places: map[shiftKey]int{}}
	}
	r := newReader()
	for _, sheet := range sheets {
		if sheet.Name != "" {
			if _, err = r.readSheet(sheet); err != nil {
				break
			}
			continue
		}
		// CSV has a nameless sheet for each possible separator, and only one of them has a table.
		try := newReader()
		if found, sheetErr := try.readSheet(sheet); found {
			r, err = try, sheetErr
			break
		} else if len(try.out.Doubts) > len(r.out.Doubts) {
			r = try
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.shifts)) {
		x := state.DutyRoster{Name: name, Shifts: r.shifts[name]}
		r.out.Rosters, err = append(r.out.Rosters, x), cmp.Or(err, x.Check())
		r.noteIfPast(x)
	}
	if err == nil && len(r.shifts) == 0 && !r.out.Incomplete {
		err = fusion.E(fusion.BadRequest, "no_roster", "no table has both dates and people of the address book")
	}
	return r.out, err
}

var errTooLarge = fusion.E(fusion.BadRequest, "roster_too_large",
	"a file has at most %d cells, %d turns of duty and %d rosters", maxCells, maxTurns, state.MaxRosters)

// readSheet reports whether the sheet has a table with known headings.
func (r *reader) readSheet(sheet spreadsheet.Sheet) (found bool, _ error) {
	s := sheetReader{reader: r, sheet: sheet.Name, title: calendar{today: r.Now.In(fusion.Beijing())}}
	s.readTitle(input.Compact(sheet.Name))
	rows, err := s.load(sheet)
	if !sheet.Hidden {
		rows = s.survey(rows)
		for _, row := range rows {
			s.readRow(row)
			if r.cells += len(s.columns); r.cells > 2*maxCells || r.turns > maxTurns || len(r.shifts) > state.MaxRosters {
				return true, errTooLarge
			}
		}
	}
	s.reportUnread(rows)
	return s.found || errors.Is(err, errTooLarge), err
}

// add puts a person, or nobody for 0, into some shifts.
func (r *reader) add(roster, post string, shifts []state.RosterShift, unit fusion.Number) {
	if r.turns += len(shifts); r.turns > maxTurns {
		return
	}
	for _, s := range shifts {
		key := shiftKey{roster, post, s.From, s.To}
		if _, known := r.places[key]; !known {
			s.Post, r.places[key] = post, len(r.shifts[roster])
			r.shifts[roster] = append(r.shifts[roster], s)
		}
		if kept := &r.shifts[roster][r.places[key]]; unit != 0 && !slices.Contains(kept.Units, unit) {
			kept.Units = append(kept.Units, unit)
		}
	}
}
