package spreadsheet

import (
	"encoding/xml"
	"strconv"
	"strings"
)

const (
	maxColumns = 1000
	maxRow     = 1 << 20
	// maxBlank is the number of empty rows after which a sheet counts as finished. Some sheets have formats
	// down to the last row.
	maxBlank = 20000
)

// rows reads a sheet row by row. In its XML a cell is <c r="B3" t="type" s="style"><v>value</v></c>.
func (b *workbook) rows(part string, yield func(Row, error) bool) {
	merged, err := b.readMerged(part)
	if err != nil {
		yield(Row{}, err)
		return
	}
	last, lastFilled := 0, 0
	err = b.each(part, func(d *decoder, e xml.StartElement) error {
		if e.Name.Local != "row" {
			return nil
		}
		row := Row{Number: last + 1}
		if n, err := strconv.Atoi(attribute(e, "r")); err == nil && n > last && n <= maxRow {
			row.Number = n
		}
		last = row.Number
		if err := b.cells(d, &row); err != nil {
			return err
		}
		empty := blank(row.Cells) // an empty row stays empty, even if a merged block covers it
		merged.fill(&row)
		switch {
		case !empty:
			lastFilled = last
			if !yield(row, nil) {
				return errStop
			}
		case last-lastFilled > maxBlank:
			return errStop
		}
		return nil
	})
	if err != nil {
		yield(Row{}, err)
	}
}

// cells reads the cells of a row. Most empty cells are missing in the file.
func (b *workbook) cells(d *decoder, row *Row) error {
	for column := -1; ; {
		t, err := d.RawToken()
		if err != nil {
			return err
		}
		switch t := t.(type) {
		case xml.StartElement:
			if t.Name.Local != "c" {
				continue
			}
			column++ // a cell without an address follows the last one, even if that was empty
			if _, n, ok := parseCellRef(attribute(t, "r")); ok {
				column = n
			}
			text, err := b.cell(d, t)
			if err != nil {
				return err
			}
			if column >= maxColumns || text == "" {
				continue
			}
			row.set(column, text)
		case xml.EndElement:
			if t.Name.Local == "row" {
				return nil
			}
		}
	}
}

func (r *Row) set(column int, text string) {
	for len(r.Cells) <= column {
		r.Cells = append(r.Cells, "")
	}
	r.Cells[column] = text
}

// cell reads the text of a cell. That may be an error, such as #N/A, as in a CSV file.
func (b *workbook) cell(d *decoder, c xml.StartElement) (string, error) {
	value, kind := "", attribute(c, "t")
	for {
		t, err := d.RawToken()
		if err != nil {
			return "", err
		}
		switch t := t.(type) {
		case xml.StartElement:
			if t.Name.Local != "v" && t.Name.Local != "is" { // value, inline string
				continue
			}
			if value, err = plainText(d, t.Name.Local); err != nil {
				return "", err
			}
		case xml.EndElement:
			if t.Name.Local != "c" {
				continue
			}
			style, _ := strconv.Atoi(attribute(c, "s"))
			return strings.TrimSpace(b.display(kind, value, style)), nil
		}
	}
}

// plainText reads a value, or a text that isn't in the list of shared texts.
func plainText(d *decoder, name string) (string, error) {
	if name == "is" {
		return textOf(d, name)
	}
	text := ""
	for {
		t, err := d.RawToken()
		if err != nil {
			return "", err
		}
		switch t := t.(type) {
		case xml.CharData:
			text += string(t)
			if len(text) > maxCell {
				return "", cellTooLong()
			}
		case xml.EndElement:
			return text, nil
		}
	}
}

// display returns what a cell shows, depending on its type.
func (b *workbook) display(kind, value string, style int) string {
	switch kind {
	case "s": // shared string
		if i, err := strconv.Atoi(value); err == nil && i >= 0 && i < len(b.strings) {
			return b.strings[i]
		}
		return ""
	case "inlineStr", "e": // "e" is an error
		return value
	case "", "n": // number
		f := format{}
		if style >= 0 && style < len(b.formats) {
			f = b.formats[style]
		}
		return f.display(value, b.epoch)
	}
	return unescape(value)
}

// parseCellRef reads the reference of a cell: "B3" is row 3, column 1 (counted from 0).
func parseCellRef(ref string) (row, column int, ok bool) {
	i := 0
	for ; i < len(ref) && ref[i] >= 'A' && ref[i] <= 'Z' && column < maxRow; i++ { // the limit prevents overflow
		column = column*26 + int(ref[i]-'A') + 1
	}
	row, err := strconv.Atoi(ref[i:])
	return row, column - 1, err == nil && i > 0 && row > 0 && row <= maxRow
}
