package input

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Reader converts a file that is too large for Text to UTF-8. It reads the file twice, first to detect the
// encoding. plain reports that the file is valid UTF-8 without a byte-order mark. UTF-8 with a few broken
// characters is accepted, since some programs cut texts in the middle of one; they become U+FFFD.
func Reader(f io.ReadSeeker) (r io.Reader, plain bool, err error) {
	var g Guess
	hasBOM, err := g.readAll(f)
	if err != nil {
		return nil, false, err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, false, err
	}
	if g.invalid == 0 && !hasBOM {
		return f, true, nil
	}
	// After a byte-order mark of UTF-8, only the second decoder replaces broken characters.
	return transform.NewReader(f, transform.Chain(decoder(g.UTF8()), unicode.UTF8.NewDecoder())), false, nil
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

// readAll adds a whole file, and reports whether it begins with the byte-order mark of UTF-8.
func (g *Guess) readAll(f io.Reader) (hasBOM bool, err error) {
	buf := make([]byte, 64<<10)
	for rest, first := 0, true; ; first = false {
		n, err := io.ReadFull(f, buf[rest:])
		hasBOM = hasBOM || (first && bytes.HasPrefix(buf[:n], []byte("\ufeff")))
		rest = copy(buf, g.Add(buf[:rest+n])) // an incomplete character is kept at the start of buf
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			g.invalid += rest // the file ends within a character
			return hasBOM, nil
		}
		if err != nil {
			return false, err
		}
	}
}
