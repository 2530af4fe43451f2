package input_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion/input"
)

func mustString(t *testing.T, bytes []byte, err error) string {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	return string(bytes)
}

func TestLongTextsInTheirEncodings(t *testing.T) {
	text := "{" + strings.Repeat("岩坦镇、枫林 abc", 20_000) + "}"
	gbk, err := simplifiedchinese.GBK.NewEncoder().Bytes([]byte(text))
	ansi := mustString(t, gbk, err)
	little, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
	utf16le := mustString(t, little, err)
	big, err := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
	utf16be := mustString(t, big, err)
	for _, c := range []struct {
		name, file, want string
		plain            bool
	}{
		{"UTF-8", text, text, true},
		{"with a mark", "\ufeff" + text, text, false},
		{"GBK", ansi, text, false},
		{"UTF-16 with a mark", utf16le, text, false},
		{"UTF-16, big-endian", utf16be, text, false},
		{"UTF-8 cut within a character", text + "岩坦镇"[:8], text + "岩坦\ufffd", false},
		{"nothing", "", "", true},
	} {
		r, plain, err := input.Reader(shortReader{strings.NewReader(c.file)})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		got, err := io.ReadAll(r)
		if err != nil || plain != c.plain || !bytes.Equal(bytes.TrimRight(got, "\ufffd"), []byte(strings.TrimRight(c.want, "\ufffd"))) {
			t.Errorf("%s: plain %t, %d octets that end with %q, %v", c.name, plain, len(got), got[max(0, len(got)-20):], err)
		}
	}
}

// shortReader returns a file in pieces that end in the middle of characters.
type shortReader struct{ *strings.Reader }

func (h shortReader) Read(p []byte) (int, error) { return iotest.HalfReader(h.Reader).Read(p) }
