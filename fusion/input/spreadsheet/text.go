package spreadsheet

import (
	"encoding/csv"
	"errors"
	"io"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// separators are the characters that spreadsheets write between cells, and the Chinese comma.
const separators = ",\t;，"

func openText(file []byte) ([]Sheet, error) {
	text, err := input.Text(file)
	if err != nil {
		return nil, refuse("bad_encoding", "%v", err)
	}
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n") // Excel's format "CSV (Macintosh)"
	}
	var sheets []Sheet
	for _, sep := range separators {
		if strings.ContainsRune(text, sep) {
			sheets = append(sheets, Sheet{rows: textRows(text, sep)})
		}
	}
	if sheets == nil {
		sheets = []Sheet{{rows: textRows(text, ',')}}
	}
	return sheets, nil
}

// textRows reads CSV (RFC 4180). A cell may contain line breaks, so row numbers differ from line numbers.
func textRows(text string, separator rune) func(yield func(Row, error) bool) {
	return func(yield func(Row, error) bool) {
		r := csv.NewReader(strings.NewReader(text))
		r.Comma, r.FieldsPerRecord = separator, -1
		breaks := 0 // line breaks inside cells so far
		for {
			cells, err := r.Read()
			if errors.Is(err, io.EOF) {
				return
			}
			if parse, ok := errors.AsType[*csv.ParseError](err); ok {
				yield(Row{}, refuse("bad_quotes", "row %d has a quotation mark without its partner", parse.StartLine-breaks))
				return
			}
			line, _ := r.FieldPos(0)
			row := Row{Number: line - breaks, Cells: cells}
			for i, c := range cells {
				breaks += strings.Count(c, "\n")
				cells[i] = strings.TrimSpace(c)
			}
			if !blank(cells) && !yield(row, nil) {
				return
			}
		}
	}
}
