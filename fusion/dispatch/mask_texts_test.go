package dispatch_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/dispatch"
)

func TestAMaskHidesNumbersInTextsAndLeavesIDsAndTimes(t *testing.T) {
	const same = `{"id":"ab13912340001cd0","at":1799123400012,"lon":135.12345678,"next":"1799123400012"}`
	for document, want := range map[string]string{
		same:                           same,
		`{"text":"【短信 13912340001】好"}`: `{"text":"【短信 139****0001】好"}`,
		`["+8613912340001","a\"\n139-1234-0001","Tel13912340001"]`: `["+86139****0001","a\"\n139*****-0001","Tel139****0001"]`,
	} {
		if got := string(dispatch.MaskJSON([]byte(document))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
