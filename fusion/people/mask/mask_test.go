package mask_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/people/mask"
)

func TestAMaskHidesNumbersInTextsAndLeavesIDsAndTimes(t *testing.T) {
	const same = `{"id":"ab13912340001cd0","at":1799123400012,"lon":135.12345678,"next":"1799123400012"}`
	for document, want := range map[string]string{
		`{"next":"117905201001011234.7"}`: `{"next":"117905201001011234.7"}`,
		same:                              same,
		`{"text":"【短信 13912340001】好"}`:    `{"text":"【短信 139****0001】好"}`,
		`["","+8613912340001","a\"\n139-1234-0001","Tel13912340001"]`: `["","+86139****0001","a\"\n139*****-0001","Tel139****0001"]`,
		`"v=0\r\na=ssrc:13912340001"`:                                 `"v=0\r\na=ssrc:13912340001"`,
	} {
		if got := string(mask.JSON([]byte(document))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAMaskLeavesCoordinatesWhole(t *testing.T) {
	for text, want := range map[string]string{
		"在 28.1351234 119.4812345":   "在 28.1351234 119.4812345",
		"在 135.12345678 48.3":        "在 135.12345678 48.3",
		"电话 139.1234.0001":           "电话 139*****.0001",
		"13912340001,13912340002 求助": "139****0001,139****0002 求助",
	} {
		if got := mask.Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAMaskHidesIDCardsAsPeopleTypeThem(t *testing.T) {
	stars := func(n int) string { return strings.Repeat("*", n) }
	for text, want := range map[string]string{
		"身份证11010519491231002X，被困":              "身份证110" + stars(11) + "002X，被困",
		"ID110105 19491231 002x":                "ID110" + stars(12) + " 002x",
		"1101-0519-4912-3100-2×":                "110" + stars(14) + "00-2×",
		"１１０１０５１９４９１２３１００２Ｘ":                    "１１０" + stars(33) + "００２Ｘ",
		"12.110105194912310021":                 "12.110" + stars(11) + "0021", // its check digit is mistyped
		"老证 110105491231002。":                   "老证 110" + stars(8) + "1002。",
		"110105 491231 002":                     "110" + stars(9) + "1 002",
		"13912340001 11010519491231002X":        "139****0001 110" + stars(11) + "002X",
		"11010519491231002X13912340001":         "110" + stars(11) + "002X139****0001",
		"1391234000111010519491231002X":         "139****0001110" + stars(11) + "002X",
		"110105194912310021 110105194912310048": "110" + stars(11) + "0021 110" + stars(11) + "0048",
	} {
		if got := mask.Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAMaskLeavesLongNumbersThatAreNoIDCards(t *testing.T) {
	for _, text := range []string{"28.330124560101234,119.48123456010123", "11001 11002 11003", "420801 420802 420803",
		"33112400001320000001", "43311240000000103010101", "33112441600000_20270105194904", "331124 2027-01-05 19:49",
		"ab110105491231002cdef0123456789a", "110105194913310021", "6222020200112233445"} {
		if got := mask.Text(text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestAWriterMasksANumberThatTwoWritesHaveSplit(t *testing.T) {
	var out strings.Builder
	w := mask.Writer{To: &out, Mask: mask.Plain}
	for _, part := range []string{"a,139123", "40001\nb,1391", "2340002"} {
		if n, err := w.Write([]byte(part)); n != len(part) || err != nil {
			t.Fatalf("wrote %d octets of %q: %v", n, part, err)
		}
	}
	if err := w.Flush(); err != nil || out.String() != "a,139****0001\nb,139****0002" {
		t.Errorf("got %q, %v", out.String(), err)
	}
}
