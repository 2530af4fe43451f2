package member

import (
	"slices"
	"testing"
)

func TestACardOrTokenThatMailHasBrokenIsOneWord(t *testing.T) {
	for _, c := range [][2][]string{ // input, want
		{{"admit", "guantong-site-1.ab\r\ncd\n.ef", "wait"}, {"admit", "guantong-site-1.abcd.ef", "wait"}},
		{{"admit", "guantong-site-1.ab", "cd.e", "f", "10.0.0.1:7400", "via=3,4"}, {"admit", "guantong-site-1.abcd.ef", "10.0.0.1:7400", "via=3,4"}},
		{{"admit", "guantong-site-1.ab\u00a0cd.ef", "via=3"}, {"admit", "guantong-site-1.abcd.ef", "via=3"}},
		{{"enrol", "GTS1.ab", "cd@", "10.0.0.1:7400"}, {"enrol", "GTS1.abcd@10.0.0.1:7400"}},
		{{"share", "10001", "2", "3"}, {"share", "10001", "2", "3"}},
		{{"place", "510181", "under", "1"}, {"place", "510181", "under", "1"}},
	} {
		if got := Unwrap(c[0]); !slices.Equal(got, c[1]) {
			t.Errorf("%q: %q, want %q", c[0], got, c[1])
		}
	}
}
