package dispatch

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestFlashMessagesHaveAQuota(t *testing.T) {
	q := FlashQuota{perHour: 2}
	now := time.Unix(1_800_000_000, 0)
	for i, x := range []struct {
		user    string
		id      byte
		after   time.Duration
		allowed bool
	}{
		{"wang", 1, 0, true},
		{"wang", 1, time.Minute, true}, // a repeat counts once
		{"wang", 2, time.Minute, true},
		{"wang", 3, time.Minute, false}, // over the quota
		{"wang", 2, time.Minute, true},  // a repeat still passes
		{"li", 3, time.Minute, true},
		{"wang", 3, time.Hour, true}, // message 1 no longer counts
		{"wang", 4, time.Hour, false},
		{"wang", 4, time.Hour + time.Minute, true}, // nor does message 2
	} {
		if err := q.Take(x.user, fusion.ID{x.id}, now.Add(x.after)); (err == nil) != x.allowed {
			t.Errorf("%d: %v", i, err)
		}
	}
	// The zero value has no limit.
	if err := (&FlashQuota{}).Take("wang", fusion.ID{1}, now); err != nil {
		t.Error(err)
	}
}
