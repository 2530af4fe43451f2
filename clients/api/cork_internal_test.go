package api

import (
	"slices"
	"strings"
	"testing"
)

type writes []string

func (w *writes) Write(p []byte) (int, error) {
	*w = append(*w, string(p))
	return len(p), nil
}

func TestACorkJoinsShortMessagesAndKeepsTheirOrder(t *testing.T) {
	var got writes
	c, long := &cork{to: &got}, strings.Repeat("x", maxCorked)
	write := func(messages ...string) {
		for _, m := range messages {
			_, _ = c.Write([]byte(m))
		}
	}
	write("a")
	c.hold()
	write("b", "c")
	_ = c.release()
	c.hold()
	write("d", long, "e")
	if want := (writes{"a", "bc", "d", long, "e"}); !slices.Equal(got, want) {
		t.Errorf("%.4q", got)
	}
}
