package input

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Reader converts a file that is too large for Text to UTF-8. It reads the file twice, first to detect the
// encoding. plain reports that the file is valid UTF-8 without a byte-order mark. UTF-8 with a few broken
// characters is accepted, since some programs cut texts in the middle of one; they become U+FFFD.
func Reader(f io.ReadSeeker) (r io.Reader, plain bool, err error) {
	head := make([]byte, 4)
	n, err := io.ReadFull(f, head)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF) {
		return nil, false, err
	}
	utf16 := detectUTF16(head[:n])
	hasBOM := bytes.HasPrefix(head[:n], []byte("\ufeff"))
	var g Guess
	if utf16 == nil {
		if err := g.readAll(f, head[:n]); err != nil {
			return nil, false, err
		}
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, false, err
	}
	switch {
	case utf16 != nil:
		return transform.NewReader(f, utf16.NewDecoder()), false, nil
	case !g.UTF8():
		return transform.NewReader(f, simplifiedchinese.GB18030.NewDecoder()), false, nil
	case hasBOM || g.invalid > 0:
		return transform.NewReader(f, unicode.UTF8BOM.NewDecoder()), false, nil
	}
	return f, true, nil
}

// detectUTF16 recognises UTF-16 by its byte-order mark, or by the zeros beside the ASCII characters at the
// beginning.
func detectUTF16(head []byte) encoding.Encoding {
	switch {
	case len(head) < 2:
		return nil
	case head[0] == 0xff && head[1] == 0xfe, head[0] != 0 && head[1] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case head[0] == 0xfe && head[1] == 0xff, head[0] == 0 && head[1] != 0:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	return nil
}

// Guess distinguishes UTF-8 from GBK by all text that it has seen. A short text may be valid in both.
type Guess struct{ valid, invalid int }

// Add adds a piece of text. It returns an incomplete character at the end of the piece, if there is one.
func (g *Guess) Add(text []byte) (rest []byte) {
	for len(text) > 0 {
		if text[0] < utf8.RuneSelf {
			text = text[1:]
			continue
		}
		if !utf8.FullRune(text) {
			return text
		}
		r, size := utf8.DecodeRune(text)
		if r == utf8.RuneError && size == 1 {
			g.invalid++
		} else {
			g.valid++
		}
		text = text[size:]
	}
	return nil
}

// UTF8 reports whether the text is UTF-8, allowing for a few broken characters.
func (g *Guess) UTF8() bool { return g.invalid == 0 || g.valid > 8*g.invalid }

func (g *Guess) readAll(f io.Reader, head []byte) error {
	buf := make([]byte, 64<<10)
	rest := copy(buf, g.Add(head)) // an incomplete character is kept at the start of buf
	for {
		n, err := f.Read(buf[rest:])
		rest = copy(buf, g.Add(buf[:rest+n]))
		if errors.Is(err, io.EOF) {
			g.invalid += rest // the file ends within a character
			return nil
		}
		if err != nil {
			return err
		}
	}
}
