package spreadsheet

import (
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// format is a cell's number format, as far as it matters for copying the number.
type format struct {
	digits int // minimum number of digits, with leading zeros: 0301
	date   bool
}

var (
	zeros  = regexp.MustCompile(`^[0\-() ]*0$`)           // fixed digits: 0000, 000-0000
	quoted = regexp.MustCompile(`"[^"]*"|\\.|\[[^\]]*\]`) // literal text and [Red], whose letters mean no date
	dated  = regexp.MustCompile(`(?i)[ymdhs]`)            // yyyy-mm-dd, h:mm
)

func formatOf(code string) format {
	if zeros.MatchString(code) {
		return format{digits: strings.Count(code, "0")}
	}
	return format{date: dated.MatchString(quoted.ReplaceAllString(code, ""))}
}

// builtIn returns a format that has only an ID in the file and no code (ECMA-376 part 1, 18.8.30).
func builtIn(id int) format {
	dateOrTime := (id >= 14 && id <= 22) || (id >= 45 && id <= 47)
	eastAsianDate := (id >= 27 && id <= 36) || (id >= 50 && id <= 58)
	return format{date: dateOrTime || eastAsianDate}
}

// readStyles reads the number format of each style.
func (b *workbook) readStyles(part string) error {
	codes, inCellXfs := make(map[int]format), false
	return b.each(part, func(_ *decoder, e xml.StartElement) error {
		id, _ := strconv.Atoi(attribute(e, "numFmtId"))
		switch e.Name.Local {
		case "numFmt":
			codes[id] = formatOf(attribute(e, "formatCode"))
		case "cellXfs": // the list of styles (xf) to which cells refer by index
			inCellXfs = true
		case "cellStyles": // follows cellXfs; the rest isn't needed
			return errStop
		case "xf":
			f, custom := codes[id]
			if !custom {
				f = builtIn(id)
			}
			if inCellXfs {
				b.formats = append(b.formats, f)
			}
		}
		return nil
	})
}

// display formats a number the way a person would copy it: with all digits, and without decimals that are zero.
func (f format) display(value string, epoch time.Time) string {
	v, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return value
	}
	if f.date && v >= 1 && v < 2958466 { // up to the year 9999
		return epoch.AddDate(0, 0, int(v)).Format("2006年1月2日")
	}
	text := strconv.FormatFloat(v, 'f', -1, 64)
	if len(text) < f.digits && v >= 0 {
		text = strings.Repeat("0", f.digits-len(text)) + text
	}
	return text
}
