package baseradio

import (
	"slices"
	"testing"
	"time"
)

func TestThePersonWaitsForAPauseAndThenAnswersOnce(t *testing.T) {
	r := &Radio{answer: func(heard Speech) Speech { return append(Speech{{2000}}, heard...) }}
	now := time.Now()
	r.hear([]int16{audible - 1}, now)
	r.hear([]int16{3000}, now)
	r.Say(Speech{{1000}})
	said := []int16{r.nextFrame(now.Add(endOfOver / 2))[0]}
	for range 3 {
		said = append(said, r.nextFrame(now.Add(endOfOver))[0])
		r.hear([]int16{9000}, now) // the person is talking
	}
	said = append(said, r.nextFrame(now.Add(time.Minute))[0])
	if want := []int16{0, 1000, 2000, 3000, 0}; !slices.Equal(said, want) {
		t.Errorf("got %v, want %v", said, want)
	}
}
