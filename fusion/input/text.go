package input

import (
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// The errors of Text.
var (
	ErrZeros    = errors.New("line 1 has zero bytes: the file is damaged, or UTF-16 without a byte-order mark; save it as UTF-8")
	ErrEncoding = errors.New("this is no text in UTF-8, GBK or UTF-16 with a byte-order mark; save it as UTF-8")
)

// Text reads a file or a service's answer in the encodings of a Chinese Windows: UTF-8, UTF-16 with a byte-order
// mark, and "ANSI", which is GBK. With an error it also returns the part that could be read.
func Text(file []byte) (string, error) {
	text, _, err := transform.String(decoder(utf8.Valid(file)), string(file))
	firstLine, _, _ := strings.Cut(strings.TrimRight(text, "\x00\x1a \t\r\n"), "\n")
	switch {
	case strings.Contains(firstLine, "\x00"): // further on, old programs pad cells and the file's end with zeros
		return text, ErrZeros
	case err != nil, !utf8.Valid(file) && strings.ContainsRune(text, utf8.RuneError):
		return text, ErrEncoding
	}
	return text, nil
}

// decoder follows a byte-order mark. A file without one is in UTF-8 or GBK. Libraries that detect encodings don't
// serve here: they take a list with a few Chinese names for Japanese or Russian, or read only its first kilobyte.
func decoder(isUTF8 bool) transform.Transformer {
	if isUTF8 {
		return unicode.BOMOverride(unicode.UTF8.NewDecoder())
	}
	return unicode.BOMOverride(simplifiedchinese.GB18030.NewDecoder())
}
