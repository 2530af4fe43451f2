package adapter

import (
	"fmt"
	"time"

	"golang.org/x/time/rate"
)

const (
	octetsPerSecond    = 1 << 20 // speech needs a sixteenth of it
	octetsPerTalkgroup = 1 << 17 // more for each, since all may talk at once
	lineCost           = 32      // octets that each line counts more, since short lines are dear too
	shortestSleep      = 10 * time.Millisecond
)

// pace slows the reading of a flood down, so that it can't take a processor. Nothing is skipped, and a full pipe
// is still read within two seconds.
type pace struct {
	budget *rate.Limiter
	health *health
}

func newPace(h *health, talkgroups int) pace {
	octets := octetsPerSecond + talkgroups*octetsPerTalkgroup
	return pace{rate.NewLimiter(rate.Limit(octets), octets), h}
}

func (p pace) wait(octets int) {
	if delay := p.budget.ReserveN(time.Now(), octets+lineCost).Delay(); delay > shortestSleep {
		p.health.flooded(fmt.Sprintf("it writes more than %.3g MiB a second", float64(p.budget.Burst())/(1<<20)))
		time.Sleep(delay)
	}
}
