package harness

import (
	"testing"
	"time"
)

func TestWhatWasNotHeardIsMissing(t *testing.T) {
	now := time.Now()
	c, sent := &Console{}, make([]time.Time, 10)
	for i := range sent {
		sent[i] = now.Add(time.Duration(i) * FrameTime)
		if i != 3 && i != 7 {
			c.heard = append(c.heard, arrival{i, sent[i], uint32(5000 + i*frameTicks)})
		}
	}
	if late, missing := c.Lateness(sent); len(late) != 8 || missing != 2 {
		t.Errorf("%d heard, %d missing", len(late), missing)
	}
}
