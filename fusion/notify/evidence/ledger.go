package evidence

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// CallLedger is the evidence of one notice, as an office files it.
type CallLedger struct {
	Title  string        `json:"title"`  // begins with 【演练】 in an exercise
	Tables []LedgerTable `json:"tables"` // summary, sites, outlets, people and attempts; some may have no rows
}

// LedgerTable is one table of a call ledger, and one sheet of its workbook.
type LedgerTable struct {
	Key     string         `json:"key"`     // names it for programs
	Name    string         `json:"name"`    // names it for people
	Columns []LedgerColumn `json:"columns"` // in their order
	Rows    [][]string     `json:"rows"`    // each has a text for each column
}

// LedgerColumn describes a column. Programs find it by its key, since columns may be added.
type LedgerColumn struct {
	Key     string `json:"key"`     // names it for programs
	Heading string `json:"heading"` // names it for people
	Width   int    `json:"width"`   // in Latin characters
}

// Rows returns the rows of a table, each with its cells by their columns' keys.
func (l CallLedger) Rows(table string) (rows []map[string]string) {
	i := slices.IndexFunc(l.Tables, func(t LedgerTable) bool { return t.Key == table })
	if i < 0 {
		return nil
	}
	for _, cells := range l.Tables[i].Rows {
		row := make(map[string]string, len(cells))
		for k, c := range l.Tables[i].Columns {
			row[c.Key] = cells[k]
		}
		rows = append(rows, row)
	}
	return rows
}

// Facts is everything that a call ledger is made from.
type Facts struct {
	Notice  state.Notice
	Tally   state.Tally
	People  []Person
	Foreign []state.Unit // members of the notice's groups at other sites, whom nobody calls. Tally counts them
	Sites   []state.SiteTally
	Silent  []SilentSite
	Stalled []state.StalledSite
	Outlets []state.NoticeOutlet
	// FromSite names the other site that sent the notice, since the log-in of its issuer means nothing here.
	FromSite string

	Site      state.Site // this site
	Selection Selection
	By        string // the user who asks
	Now       state.Millis

	Name     func(fusion.Number) string // of a unit or a group
	UserName func(user string) string
	Places   map[warning.Division]string
}

// Person is a recipient with the telephone numbers that the reader may see.
type Person struct {
	state.Recipient
	Mobiles []string
}

// SilentSite is a site that hasn't acknowledged the notice, or has ended it early.
type SilentSite struct {
	state.SentSite
	Reason string
}

// Selection narrows the people of a ledger. The zero value has everybody.
type Selection struct {
	Site        fusion.Site
	Division    warning.Division
	MustConfirm bool
}

// Has reports whether a recipient is selected.
func (s Selection) Has(r state.Recipient) bool {
	return (s.Site == 0 || s.Site == r.Site) && (s.Division == "" || s.Division.Contains(r.Division)) &&
		(r.MustConfirm || !s.MustConfirm)
}

// Ledger makes the tables.
func (f *Facts) Ledger() CallLedger {
	people := f.personRows()
	return CallLedger{
		Title:  state.MarkedText(f.Notice.Exercise, f.Notice.Title+" 叫应台账"),
		Tables: []LedgerTable{f.summary(), f.sites(), f.outlets(), f.people(people), attempts(people)},
	}
}

// column declares a column together with the text of its cells.
type column[T any] struct {
	key, heading string
	width        int
	cell         func(T) string
}

func tableOf[T any](key, name string, items []T, columns []column[T]) LedgerTable {
	t := LedgerTable{Key: key, Name: name, Rows: make([][]string, len(items))}
	for _, c := range columns {
		t.Columns = append(t.Columns, LedgerColumn{Key: c.key, Heading: c.heading, Width: c.width})
	}
	for i, item := range items {
		t.Rows[i] = make([]string, len(columns))
		for k, c := range columns {
			t.Rows[i][k] = c.cell(item)
		}
	}
	return t
}
