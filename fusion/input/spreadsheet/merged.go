package spreadsheet

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"io"
	"regexp"
	"slices"
)

// region is a block of merged cells. Its text is in the first cell.
type region struct {
	top, bottom, left, right int
	text                     string
}

// regions holds a sheet's merged cells, sorted by their first row. The active ones cover the current row.
type regions struct{ pending, active []region }

const maxRegions = 200_000

// mergedCells captures the corners in <mergeCell ref="A2:B5"/>.
var mergedCells = regexp.MustCompile(`<(?:\w+:)?mergeCell [^>]*ref="([A-Z]+\d+):([A-Z]+\d+)"`)

// readMerged finds the merged cells. The file lists them after the rows, so the sheet is read twice. This
// first pass only searches for tags, which is fast.
func (b *workbook) readMerged(part string) (*regions, error) {
	f := b.parts[part]
	if f == nil {
		return nil, damaged(zip.ErrFormat)
	}
	r, err := f.Open()
	if err != nil {
		return nil, damaged(err)
	}
	defer r.Close()
	tags := bufio.NewScanner(io.LimitReader(r, maxUnpacked))
	tags.Buffer(make([]byte, 64<<10), maxCell)
	tags.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		if i := bytes.IndexByte(data, '>'); i >= 0 {
			return i + 1, data[:i], nil
		}
		if atEOF {
			return len(data), nil, nil
		}
		return 0, nil, nil
	})
	all := &regions{}
	for tags.Scan() && len(all.pending) < maxRegions {
		if !bytes.Contains(tags.Bytes(), []byte("mergeCell ")) {
			continue
		}
		if m := mergedCells.FindSubmatch(tags.Bytes()); m != nil {
			top, left, ok1 := parseCellRef(string(m[1]))
			bottom, right, ok2 := parseCellRef(string(m[2]))
			if ok1 && ok2 && right < maxColumns {
				all.pending = append(all.pending, region{top: top, bottom: bottom, left: left, right: right})
			}
		}
	}
	slices.SortFunc(all.pending, func(a, b region) int { return cmp.Compare(a.top, b.top) })
	if err := tags.Err(); err == bufio.ErrTooLong {
		return nil, cellTooLong()
	} else if err != nil {
		return nil, damaged(err)
	}
	return all, nil
}

// fill copies a block's text to each of its cells. Valid blocks don't overlap, so maxColumns limits the work
// for a row.
func (m *regions) fill(row *Row) {
	for len(m.pending) > 0 && m.pending[0].top <= row.Number {
		next := m.pending[0]
		m.pending = m.pending[1:]
		if next.top == row.Number && next.left < len(row.Cells) {
			next.text = row.Cells[next.left]
		}
		if next.text != "" {
			m.active = append(m.active, next)
		}
	}
	// Drop the blocks that have ended, and those beyond a total width of maxColumns.
	width := 0
	m.active = slices.DeleteFunc(m.active, func(r region) bool {
		width += r.right - r.left + 1
		return r.bottom < row.Number || width > maxColumns
	})
	for _, r := range m.active {
		for column := r.left; column <= r.right; column++ {
			row.set(column, r.text)
			if r.top < row.Number {
				row.markCopied(column)
			}
		}
	}
}

// markCopied marks a cell whose text comes from a row above.
func (r *Row) markCopied(column int) {
	for len(r.Copied) <= column {
		r.Copied = append(r.Copied, false)
	}
	r.Copied[column] = true
}
