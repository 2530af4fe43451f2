package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestACachedQueryIsRepeatedOnlyAfterItsEvents(t *testing.T) {
	s := sampleSite(t)
	var cache state.Cached[int]
	reads := 0
	want := func(n int) {
		t.Helper()
		count := func(*state.View) (int, error) { reads++; return reads, nil }
		if got := must[int](t)(cache.Get(s.view(), count, "group")); got != n {
			t.Errorf("got the result of read %d, want %d", got, n)
		}
	}
	want(1)
	s.do(command.MessagePost, messageTo(10100))
	want(1)
	s.do(command.GroupDelete, state.NumberKey{Number: 10101})
	s.do(command.MessagePost, messageTo(10100))
	want(2)
	want(2)
}
