package input

import (
	"bytes"
	"errors"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// Text reads a text file in any encoding that editors and spreadsheets use on a Chinese Windows: UTF-8 and
// UTF-16, with or without a byte-order mark, and "ANSI", which is GBK.
func Text(file []byte) (string, error) {
	if order, isUTF16 := utf16Order(file); isUTF16 {
		text, err := unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(file)
		return string(text), err
	}
	file, hasBOM := bytes.CutPrefix(file, []byte("\ufeff"))
	if utf8.Valid(file) && (hasBOM || !looksLikeGBK(file)) {
		return string(file), nil
	}
	text, err := simplifiedchinese.GB18030.NewDecoder().Bytes(file)
	if err != nil || bytes.ContainsRune(text, utf8.RuneError) {
		return "", errors.New("this is no text in UTF-8 or GBK; save it as UTF-8")
	}
	return string(text), nil
}

// utf16Order recognises UTF-16 by its byte-order mark, or by the zero octets of digits and separators.
func utf16Order(file []byte) (order unicode.Endianness, isUTF16 bool) {
	head := file[:min(len(file), 4096)]
	switch {
	case bytes.HasPrefix(head, []byte{0xff, 0xfe}):
		return unicode.LittleEndian, true
	case bytes.HasPrefix(head, []byte{0xfe, 0xff}):
		return unicode.BigEndian, true
	}
	var zeros [2]int // at even and at odd offsets
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	// In UTF-16, ASCII characters put their zeros all at even offsets (big-endian) or all at odd ones.
	if zeros[0] > 0 {
		return unicode.BigEndian, zeros[1] == 0 && zeros[0] > len(head)/8
	}
	return unicode.LittleEndian, zeros[1] > len(head)/8
}

// looksLikeGBK reports whether valid UTF-8 is more likely a short text in GBK: 叶平 in GBK is "Ҷƽ" in UTF-8.
// All octets beyond ASCII must form pairs that are common in GBK, at least two in a row, and none beside a
// Latin letter as in "Müller". Chinese in UTF-8 begins with 0xe3 or more, so it never matches.
func looksLikeGBK(text []byte) bool {
	found := false
	for i := 0; i < len(text); {
		if text[i] < utf8.RuneSelf {
			i++
			continue
		}
		start := i
		for i+1 < len(text) && text[i] >= 0xb0 && text[i] < 0xe0 && text[i+1] >= 0xa1 {
			i += 2
		}
		unpaired := i == start || (i < len(text) && text[i] >= utf8.RuneSelf)
		letterAfter := i < len(text) && isLatinLetter(text[i])
		letterBefore := start > 0 && isLatinLetter(text[start-1])
		if unpaired || letterAfter || letterBefore {
			return false
		}
		found = found || i-start >= 4 // two pairs in a row
	}
	return found
}

func isLatinLetter(b byte) bool { return b|0x20 >= 'a' && b|0x20 <= 'z' }
