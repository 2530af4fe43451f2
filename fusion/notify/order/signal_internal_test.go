package order

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify/spoken"
)

func TestOnlyAnExercisesSignalEndsWithItsMark(t *testing.T) {
	mark, err := spoken.ExerciseMark()
	if err != nil {
		t.Fatal(err)
	}
	for _, length := range []time.Duration{signalLength, reminderLength} {
		for exercise, want := range map[string]bool{"": false, "防汛": true} {
			pcm, err := signalSound(length, exercise)
			if err != nil || slices.Equal(pcm[len(pcm)-len(mark):], mark) != want {
				t.Errorf("%s in the exercise %q: marked %t, %v", length, exercise, !want, err)
			}
		}
	}
}
