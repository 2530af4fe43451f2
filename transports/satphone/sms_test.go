package satphone

import (
	"strings"
	"testing"
	"time"

	"github.com/warthog618/sms"
)

func TestDecodeReadsForeignPDUs(t *testing.T) {
	for pdu, want := range map[string][2]string{
		"07911326040000F0040B911346610089F60000208062917314080CC8F71D14969741F977FD07": {"+31641600986", "How are you?"},
		"07917283010010F5040BC87238880900F10000993092516195800AE8329BFD4697D9EC37":     {"27838890001", "hellohello"},
	} {
		x, err := decode(pdu)
		if err != nil {
			t.Errorf("%s: %v", pdu, err)
			continue
		}
		got := join([]stored{{slot{"SM", 1}, pdu, x, time.Now(), false}}, time.Now())
		if len(got) != 1 || strings.TrimPrefix(got[0].from, "+") != strings.TrimPrefix(want[0], "+") ||
			got[0].body != want[1] {
			t.Errorf("%+v, not %v", got, want)
		}
	}
}

func TestChineseTextIsSplitInUCS2(t *testing.T) {
	e := sms.NewEncoder(sms.AsSubmit)
	for n, want := range map[int]int{70: 1, 71: 2, 134: 2, 135: 3, 670: 10} {
		got, err := encode(e, "17401234567", strings.Repeat("汛", n), time.Hour)
		if err != nil || len(got) != want {
			t.Fatalf("%d characters are %d messages, %v", n, len(got), err)
		}
		for i, s := range got {
			// 050003 starts the header that numbers the parts of a long text.
			if len(s.pdu) != 2*s.octets+2 || want > 1 && !strings.Contains(s.pdu, "050003") {
				t.Errorf("part %d: %d octets, %s", i, s.octets, s.pdu)
			}
			if !strings.Contains(s.pdu, "0B817104214365F7") { // a number as it was dialled: 81, not 91
				t.Errorf("the number is not there as dialled: %s", s.pdu)
			}
		}
	}
	for _, to := range []string{"", "+", "139;", "12345678901234567890123"} {
		if _, err := encode(e, to, "x", 0); err == nil {
			t.Errorf("%q was taken as a number", to)
		}
	}
	if _, err := encode(e, "139", strings.Repeat("汛", 671), 0); err == nil {
		t.Error("a text of eleven messages was accepted")
	}
}

func TestRegistrationStates(t *testing.T) {
	for answer, want := range map[string]bool{
		" 0,1": true, " 0,5": true, " 0,6": true, " 0,7": true, " 0,9": true, ` 2,10,"27A1","0B5C",7`: true, " 1": true,
		" 0,0": false, " 0,2": false, " 1,3": false, " 0,4": false, " 0,8": false, ` 2,2,"0001"`: false, "": false,
	} {
		if isRegistered(answer) != want {
			t.Errorf("%q: %v", answer, !want)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add("07911326040000F0040B911346610089F60000208062917314080CC8F71D14969741F977FD07", "07917283010010F5040BC87238880900F10000993092516195800AE8329BFD4697D9EC37")
	f.Fuzz(func(t *testing.T, a, b string) {
		now := time.Now()
		var have []stored
		for i, pdu := range []string{a, b} {
			if x, err := decode(pdu); err == nil {
				have = append(have, stored{slot{"SM", i}, pdu, x, now.Add(-time.Hour), false})
			}
		}
		parts := 0
		for _, x := range join(have, now) {
			parts += len(x.parts)
		}
		if parts != len(have) {
			t.Errorf("%d messages, of which %d came out", len(have), parts)
		}
	})
}
