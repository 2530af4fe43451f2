package mumble_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnOvertakenTextEndsWithTheLaterOrders(t *testing.T) {
	const north, south = "\n注意，此后08时00分02秒还有：〔一组〕去北坡", "\n注意，此后08时00分03秒还有：〔一组〕去南坡"
	var s mumble.Sequence
	for _, c := range []struct {
		second      byte
		isOrder     bool
		body, added string
	}{
		{3, true, "去南坡", ""},
		{2, true, "去北坡", "（写于08时00分02秒，迟到）" + south},
		{1, false, "不要撤", "（写于08时00分01秒，迟到）" + north + south},
		{4, false, "收到", ""},
	} {
		got := s.Place(mumble.Text{ID: fusion.ID{c.second}, Kind: mumble.Message, At: 1000 * state.Millis(c.second),
			Body: c.body, Group: first, Urgent: c.isOrder}, "一组")
		if got != c.body+c.added {
			t.Errorf("got %q, want %q", got, c.body+c.added)
		}
	}
}
