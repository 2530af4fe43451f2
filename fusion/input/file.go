package input

import (
	"path"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxExtension is the maximum length of a file name's extension, such as ".torrent" or ".geojson".
const maxExtension = 16

// FileName removes control characters from a file name, and shortens it to maxOctets. It keeps the
// extension, which decides how the file is opened.
func FileName(name string, maxOctets int) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(name, ""))
	if len(name) <= maxOctets {
		return name
	}
	ext := path.Ext(name)
	if len(ext) > maxExtension {
		ext = ""
	}
	stem := name[:len(name)-len(ext)]
	for len(stem)+len(ext) > maxOctets {
		_, size := utf8.DecodeLastRuneInString(stem)
		stem = stem[:len(stem)-size]
	}
	return stem + ext
}
