package spreadsheet

import (
	"bytes"
	"iter"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Row is a row that isn't empty.
type Row struct {
	Number int // as the spreadsheet shows it, from 1
	Cells  []string
	// Copied says for each cell whether its text comes from a row above, through a merged block.
	Copied []bool
}

// Sheet is a table in a file.
type Sheet struct {
	Name   string // the name of a workbook's sheet; empty for CSV
	Hidden bool
	part   string // the sheet's XML file within the workbook
	rows   func(yield func(Row, error) bool)
}

// Rows returns all rows. It stops after an error.
func (s Sheet) Rows() iter.Seq2[Row, error] { return s.rows }

// maxCell limits the text of a cell, in octets. Excel allows 32,767 characters.
const maxCell = 128 << 10

// oleMagic begins an OLE compound file: an .xls workbook, or an encrypted .xlsx.
const oleMagic = "\xd0\xcf\x11\xe0"

// wrongFormats lists the first octets of other files that people often choose by mistake, with the
// explanation for each.
func wrongFormats() []struct{ begin, reason, detail string } {
	return []struct{ begin, reason, detail string }{
		{"%PDF", "not_a_table", "this is a PDF document: save the list as .xlsx or CSV"},
		{"<", "web_table", "this is a web page that is named like a workbook: open it and save it as .xlsx"},
		{"{\\rtf", "not_a_table", "this is a text document: save the list as .xlsx or CSV"},
		{"\x89PNG", "not_a_table", "this is a picture: the list is needed as .xlsx or CSV"},
		{"\xff\xd8\xff", "not_a_table", "this is a picture: the list is needed as .xlsx or CSV"},
	}
}

// Open finds the tables in a file. For CSV it returns one table for each possible separator. The caller takes
// the one that has the expected headings.
func Open(file []byte) ([]Sheet, error) {
	switch {
	case bytes.HasPrefix(file, []byte(oleMagic)):
		// "EncryptedPackage" in UTF-16.
		if bytes.Contains(file, []byte("E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e")) {
			return nil, refuse("locked_workbook", "the workbook has a password: save it without one")
		}
		return nil, refuse("old_workbook", "this is a workbook of the old kind (.xls): save it as .xlsx")
	case bytes.HasPrefix(file, []byte("PK")): // a ZIP archive
		return openWorkbook(file)
	}
	begin := bytes.TrimLeft(bytes.TrimPrefix(file, []byte("\ufeff")), " \t\r\n")
	for _, f := range wrongFormats() {
		if bytes.HasPrefix(begin, []byte(f.begin)) {
			return nil, refuse(f.reason, "%s", f.detail)
		}
	}
	return openText(file)
}

func refuse(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

func blank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(c string) bool { return c != "" })
}
