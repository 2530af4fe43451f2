package input

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// Words returns what a device has sent in an unknown coding or envelope, and is never empty. Plain text stays
// as it is. Anything else asks the reader to call back, and has the words that can be read.
func Words(data []byte) string {
	if text, ok := PlainText(data); ok {
		return text
	}
	return Unreadable(Salvage(data))
}

// Unreadable tells a dispatcher that a text wasn't understood. words are its readable parts, and may be
// empty.
func Unreadable(words string) string {
	const notice = "无法识别，请回电或联系发送人。"
	if words == "" {
		return notice
	}
	return notice + "可辨认的内容：" + words
}

// PlainText reads data that is wholly text in UTF-8 or GB 18030. It drops padding, and a cut character at the
// end.
func PlainText(data []byte) (text string, ok bool) {
	data = bytes.TrimRight(data, "\x00")
	if text = string(data); !utf8.Valid(data) || !strings.ContainsFunc(text, isWide) {
		decoded, _ := simplifiedchinese.GB18030.NewDecoder().Bytes(data) // bad octets become U+FFFD
		text = strings.TrimSuffix(string(decoded), string(utf8.RuneError))
	}
	rare := 0
	for _, r := range text {
		if r == utf8.RuneError || (!unicode.IsGraphic(r) && !unicode.IsSpace(r) && !unicode.Is(unicode.Cf, r)) {
			return "", false
		}
		if unicode.Is(unicode.Han, r) && weightOf(r) == 0 {
			rare++
		}
	}
	if strings.TrimSpace(text) == "" || 2*rare > utf8.RuneCountInString(text) || readingsOf(data)[0].isUTF16 {
		return "", false
	}
	return strings.ReplaceAll(text, "\r", ""), true
}

// Phrase is Text for a few words from a telephone, such as a reply or a caller's name. So few octets may be valid in
// both codings: 缺水 in GBK is "ȱˮ" in UTF-8. Chinese is then the likelier.
func Phrase(data []byte) (string, error) {
	beyondGB2312 := func(b byte) bool { return b >= utf8.RuneSelf && b < 0xa1 }
	if twoNarrow.Match(data) && !bytes.ContainsFunc(data, isWide) && !slices.ContainsFunc(data, beyondGB2312) {
		return simplifiedchinese.GB18030.NewDecoder().String(string(data))
	}
	return Text(data)
}

// twoNarrow matches two characters of two octets in UTF-8, unless they follow a Latin letter as in "créée".
var twoNarrow = regexp.MustCompile(`(^|[^A-Za-z])[\x{80}-\x{7ff}]{2}`)

// isWide holds for characters of three or four octets in UTF-8. GB 18030 often forms shorter ones by chance.
func isWide(r rune) bool { return utf8.RuneLen(r) >= 3 }
