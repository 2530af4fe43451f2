package mask_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/people/mask"
)

func TestAMaskHidesNumbersInTextsAndLeavesIDsAndTimes(t *testing.T) {
	const same = `{"id":"ab13912340001cd0","at":1799123400012,"lon":135.12345678,"next":"1799123400012"}`
	for document, want := range map[string]string{
		same:                           same,
		`{"text":"【短信 13912340001】好"}`: `{"text":"【短信 139****0001】好"}`,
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
