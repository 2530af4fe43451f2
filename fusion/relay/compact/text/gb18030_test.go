package text

import (
	"encoding/hex"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

func TestEveryCharacterHasItsCode(t *testing.T) {
	c := newCharset()
	codes := map[string]rune{}
	differ := 0
	for r := rune(0); r <= utf8.MaxRune; r++ {
		if r >= 0xd800 && r <= 0xdfff { // surrogates
			continue
		}
		gb := c.append(nil, string(r))
		if back, ok := c.decode(gb); !ok || back != string(r) {
			t.Fatalf("%U: %x, read as %q", r, gb, back)
		}
		if r < 0x30000 { // beyond it, all codes follow one rule
			if other, taken := codes[string(gb)]; taken {
				t.Fatalf("%U and %U are both %x", r, other, gb)
			}
			codes[string(gb)] = r
		}
		// Compare only a sample above U+FFFF, and no private characters: package x/text maps those
		// differently.
		if r >= 1<<16 && r&0xfff != 0 || r >= 0xe000 && r < 0xf900 {
			continue
		}
		if want, err := simplifiedchinese.GB18030.NewEncoder().String(string(r)); err != nil || want != string(gb) {
			differ++
			t.Logf("%U: %x, in golang.org/x/text %x, %v", r, gb, want, err)
		}
	}
	if differ > 0 {
		t.Errorf("%d characters differ from golang.org/x/text", differ)
	}
}

func TestCodesAreThoseOfTheStandard(t *testing.T) {
	c := newCharset()
	for text, want := range map[string]string{"测试": "b2e2cad4", "，": "a3ac", "€": "a2e3", "𠀀": "95328236", "é": "a8a6", "ë": "81308a35", "A": "41"} {
		if got := hex.EncodeToString(c.append(nil, text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func FuzzDecodeCharset(f *testing.F) {
	c := newCharset()
	f.Add([]byte{0xb2, 0xe2, 0x81, 0x30, 0x81, 0x30, 0x90, 0x30, 0x81, 0x30, 0xe3, 0x32, 0x9a, 0x36})
	f.Fuzz(func(t *testing.T, gb []byte) {
		text, ok := c.decode(gb)
		if ok && string(c.append(nil, text)) != string(gb) {
			t.Errorf("%x is %q, and written as %x", gb, text, c.append(nil, text))
		}
	})
}
