package input

import (
	"path"
	"strings"
	"unicode"
	"unicode/utf8"
)

// longestKind is the maximum length of a file name's extension, such as ".torrent" or ".geojson".
const longestKind = 16

// FileName removes control characters from a file name, and shortens it to a number of octets. It keeps the
// extension, which decides how the file is opened.
func FileName(name string, octets int) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(name, ""))
	if len(name) <= octets {
		return name
	}
	kind := path.Ext(name)
	if len(kind) > longestKind {
		kind = ""
	}
	stem := name[:len(name)-len(kind)]
	for len(stem)+len(kind) > octets {
		_, size := utf8.DecodeLastRuneInString(stem)
		stem = stem[:len(stem)-size]
	}
	return stem + kind
}
