package emergency_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

func TestAnEmergencyNumberIsFoundAsPeopleTypeIt(t *testing.T) {
	p := emergency.NewPlan(1, []string{"12395", "12119"}, []string{"9", "0", "10"})
	for text, want := range map[string]string{
		"110": "110", "110 ": "110", "１１０": "110", "tel:110": "110", "1 1 0": "110", "110#": "110", "\u202a119\u202c": "119", "１２２": "122",
		"9110": "110", "9-110": "110", "9，119": "119", "0120": "120", "12395": "12395", "912395": "12395", "12119": "12119",
		// No emergency numbers. 10110 is a full number of site 1.
		"10110": "", "0110110": "", "1100": "", "11": "", "": "", "*110": "", "057767222110": "", "110110": "",
	} {
		if got := p.Emergency(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestShortEmergencyNumbersAndThoseWithStarsAreFound(t *testing.T) {
	p := emergency.NewPlan(1, []string{"7", "12", "*99", "88#"}, []string{"9", "1"})
	for text, want := range map[string]string{"7": "7", "7#": "7", "12": "12", "*99": "*99", "88#": "88#", "912": "", "97": "", "112": "", "1110": "110", "": "", "#": ""} {
		if got := p.Emergency(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestAnObjectSaysHowItIsReachedInstead(t *testing.T) {
	p := emergency.NewPlan(1, []string{"12119"}, []string{"9"})
	for n, want := range map[fusion.Number][2]string{
		// The digits that reach an emergency number, and those to dial instead.
		10110: {"110", "10110"}, 10119: {"119", "10119"}, 19110: {"9110", "19110"}, 12119: {"12119", "2119"}, 10111: {}, 11110: {}, 30120: {"120", "30120"},
	} {
		if digits, instead := p.Hidden(n); digits != want[0] || instead != want[1] {
			t.Errorf("%s: %q, %q, want %q", n, digits, instead, want)
		}
	}
}
