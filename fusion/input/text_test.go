package input_test

import (
	"slices"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion/input"
)

func TestTextIsReadInEachEncodingOfWindows(t *testing.T) {
	encode := func(e interface{ String(string) (string, error) }, s string) string {
		out, err := e.String(s)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	const table = "号码,姓名\n10281,叶平\n"
	for name, file := range map[string]string{
		"UTF-8": table, "UTF-8 with mark": "\ufeff" + table,
		"GBK":                   encode(simplifiedchinese.GBK.NewEncoder(), table),
		"UTF-16 LE with mark":   encode(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder(), table),
		"UTF-16 BE with mark":   encode(unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder(), table),
		"UTF-16 LE, no mark":    encode(unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder(), table),
		"UTF-16 BE, no mark":    encode(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewEncoder(), table),
		"GB18030, rare surname": encode(simplifiedchinese.GB18030.NewEncoder(), table),
	} {
		if got, err := input.Text([]byte(file)); err != nil || got != table {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

// TestAShortChineseTextIsNoCyrillic uses names whose GBK octets are also valid UTF-8.
func TestAShortChineseTextIsNoCyrillic(t *testing.T) {
	for _, name := range []string{"叶平", "陆平", "卢建平", "阳平"} {
		gbk, err := simplifiedchinese.GBK.NewEncoder().String("number,name\n10281," + name + "\n")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := input.Text([]byte(gbk)); err != nil || got != "number,name\n10281,"+name+"\n" {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	// Real UTF-8 must not be mistaken for GBK.
	texts := []string{"a: Müller, José, créée", "28° ±5 · 3×4", "name: Иванов", "Ελληνικά", "plain", "", "name: 永康\n", "name: 建德\n", "number,name\n10281,赵海\n"}
	for _, text := range texts {
		if got, err := input.Text([]byte(text)); err != nil || got != text {
			t.Errorf("%q became %q, %v", text, got, err)
		}
	}
	if _, err := input.Text(slices.Repeat([]byte{0xff, 0x80}, 9)); err == nil {
		t.Error("binary data was accepted as text")
	}
}
