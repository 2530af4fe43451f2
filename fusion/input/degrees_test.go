package input_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/input"
)

func TestAMeridianIsReadAsPeopleWriteIt(t *testing.T) {
	// 0 means that the text must be refused.
	for text, want := range map[string]float64{"120": 120, "120.5": 120.5, "120°30′": 120.5, "东经120度30分": 120.5, "120°30'00\"E": 120.5, "１１７°２０′": 117 + 20./60, "39": 39, "": 0, "一二〇": 0, "120°75′": 0} {
		if got, ok := input.Degrees(text); got != want && ok || ok != (want != 0) {
			t.Errorf("%q: %v, %t", text, got, ok)
		}
	}
}
