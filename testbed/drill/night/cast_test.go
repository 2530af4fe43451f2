package night

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestNoNameIsPartOfAnother(t *testing.T) {
	n := &night{}
	n.castPeople()
	var names []string
	for _, s := range n.places {
		names = append(names, s.name)
	}
	for _, p := range n.people {
		names = append(names, p.name)
	}
	for i, a := range names {
		for j, b := range names {
			if i != j && strings.Contains(a, b) {
				t.Errorf("a page that names %s seems to name %s too", a, b)
			}
		}
	}
}

func TestASeedGivesOneScriptWithEveryKindOfStep(t *testing.T) {
	kinds := func(script []step) (all []uintptr) {
		for _, s := range script {
			all = append(all, reflect.ValueOf(s.play).Pointer())
		}
		return all
	}
	scriptOf := func(seed uint64) []uintptr {
		return kinds((&night{Config: Config{Actions: 100}, rand: rand.New(rand.NewPCG(seed, 0))}).script())
	}
	first := scriptOf(1)
	if !slices.Equal(first, scriptOf(1)) || slices.Equal(first, scriptOf(2)) {
		t.Error("the script doesn't depend on the seed alone")
	}
	for i, kind := range kinds(steps()) {
		if !slices.Contains(first, kind) {
			t.Errorf("step %d of the table is left out", i)
		}
	}
}

func TestATelephoneKnowsEachTagByItsPitch(t *testing.T) {
	heard := func(hz float64) int { return serialOf(pitchIn(toneOf(hz).Frames(codec.PCMRate)[3])) }
	for serial := 1; serial <= maxSerial; serial++ {
		if got := heard(pitchOf(serial)); got != serial {
			t.Errorf("tag %d is heard as %d", serial, got)
		}
	}
	for _, hz := range []float64{0, plainPitch, signalPitch} {
		if got := heard(hz); got != 0 {
			t.Errorf("%g Hz is heard as tag %d", hz, got)
		}
	}
}
