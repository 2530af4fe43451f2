package input_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion/input"
)

func saved(t *testing.T, e encoding.Encoding, text string) []byte {
	t.Helper()
	file, err := e.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestTextIsReadInEachEncodingOfWindows(t *testing.T) {
	late := strings.Repeat("10281,abc\r\n", 10_000) + "10282,张三\r\n"
	for name, e := range map[string]encoding.Encoding{
		"UTF-8": unicode.UTF8, "UTF-8 with a mark": unicode.UTF8BOM,
		"GBK": simplifiedchinese.GBK, "GB18030": simplifiedchinese.GB18030,
		"UTF-16 LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16 BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		for _, text := range []string{"号码,姓名\n10281,叶平\n", "number,name\n10281,王堃\n", late, "a,b\n1\x00,2\n", ""} {
			if got, err := input.Text(saved(t, e, text)); err != nil || got != text {
				t.Errorf("%s: %.40q became %.40q, %v", name, text, got, err)
			}
		}
	}
}

func TestTextThatIsNotReadNamesTheCause(t *testing.T) {
	unmarked := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	for name, c := range map[string]struct {
		file []byte
		want error
	}{
		"UTF-16 without a mark":    {saved(t, unmarked, "号码,姓名\n10281,叶平\n"), input.ErrZeros},
		"the same without Chinese": {saved(t, unmarked, "number,name\n"), input.ErrZeros},
		"binary data":              {slices.Repeat([]byte{0xff, 0x80}, 9), input.ErrEncoding},
		"GBK after UTF-8's mark":   {[]byte("\ufeff\xb1\xa9"), input.ErrEncoding},
		"UTF-16 that is cut off":   {[]byte("\xff\xfea\x00b"), input.ErrEncoding},
	} {
		if _, err := input.Text(c.file); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestAShortChinesePhraseIsNoCyrillic uses words whose GBK octets are also valid UTF-8.
func TestAShortChinesePhraseIsNoCyrillic(t *testing.T) {
	for _, text := range []string{"叶平", "卢建平", "缺水", "1 缺药"} {
		if got, err := input.Phrase(saved(t, simplifiedchinese.GBK, text)); err != nil || got != text {
			t.Errorf("%s: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"Müller, José, créée", "28° ±5 · 3×4", "Иванов", "Ελληνικά", "", "永康", "建德", "赵海"} {
		if got, err := input.Phrase([]byte(text)); err != nil || got != text {
			t.Errorf("%q became %q, %v", text, got, err)
		}
	}
}
