package xmlfile

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/guantong-net/guantong/fusion/input"
)

// declaration captures GBK in <?xml version="1.0" encoding="GBK"?>.
var declaration = regexp.MustCompile(`^\s*<\?xml[^>]*encoding\s*=\s*["']([\w.-]{1,40})`)

// decode converts a file to UTF-8. It trusts the octets more than the declaration, because editors change a
// file's encoding and leave its first line as it is.
func decode(data []byte) (text string, notes []string, err error) {
	declared := "UTF-8"
	if m := declaration.FindSubmatch(data[:min(len(data), 256)]); m != nil {
		declared = strings.ToUpper(string(m[1]))
	}
	read := input.Text
	isUTF16 := bytes.IndexByte(data[:min(len(data), 8)], 0) >= 0 // only UTF-16 has zero octets
	switch {
	case isUTF16, utf8.Valid(data) && !isGBK(declared): // decoded below
	case isGBK(declared):
		read = input.Phrase // the declaration decides for a text that is valid in both encodings
	case declared == "ISO-8859-1", declared == "WINDOWS-1252":
		data, err = charmap.Windows1252.NewDecoder().Bytes(data)
		return string(data), nil, err
	case strings.HasPrefix(declared, "UTF"):
		notes = []string{"the file is not in " + declared + "; it was read as GB18030"}
	default:
		return "", nil, refuse("xml_encoding", "the encoding %s is not supported; save the file as UTF-8", declared)
	}
	if text, err = read(data); err != nil {
		return "", nil, refuse("xml_encoding", "%v", err)
	}
	return text, notes, nil
}

func isGBK(declared string) bool { return strings.HasPrefix(declared, "GB") || declared == "CP936" }
