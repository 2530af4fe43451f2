package api

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestFlashMessagesHaveAQuota(t *testing.T) {
	q := flashQuota{perHour: 2}
	now := time.Unix(1_800_000_000, 0)
	for i, x := range []struct {
		user  string
		id    byte
		after time.Duration
		taken bool
	}{
		{"wang", 1, 0, true}, {"wang", 1, time.Minute, true}, {"wang", 2, time.Minute, true}, {"wang", 3, time.Minute, false}, {"wang", 2, time.Minute, true}, {"li", 3, time.Minute, true},
		{"wang", 3, time.Hour, true}, {"wang", 4, time.Hour, false}, {"wang", 4, time.Hour + time.Minute, true},
	} {
		if err := q.take(x.user, fusion.ID{x.id}, now.Add(x.after)); (err == nil) != x.taken {
			t.Errorf("%d: %v", i, err)
		}
	}
	if err := (&flashQuota{}).take("wang", fusion.ID{1}, now); err != nil {
		t.Error(err)
	}
}
