package raftlog

import (
	"testing"
	"time"
)

func TestALackOfCPUIsNotTakenForADeadDisk(t *testing.T) {
	const step = 100 * time.Millisecond
	for _, c := range []struct {
		name string
		late func(n int) bool
		want int
	}{
		{"idle", func(int) bool { return false }, deadlineSteps},
		{"suspended once", func(n int) bool { return n == 7 }, 7 + deadlineSteps},
		{"starved", func(n int) bool { return n%5 == 0 }, maxSteps},
	} {
		p, n := newPatience(), 1
		for !p.spend(step, map[bool]time.Duration{false: step, true: 2 * step}[c.late(n)]) {
			n++
		}
		if n != c.want {
			t.Errorf("%s: the write fails after %d steps, want %d", c.name, n, c.want)
		}
	}
}
