package raftlog

import "time"

// A write's deadline passes in steps. If a step ends late, the process lacked CPU or was suspended, which says nothing
// about the disk.
const (
	deadlineSteps = 10
	maxSteps      = 10 * deadlineSteps // a disk may also fail on a busy machine
)

// patience counts the steps that a write has left.
type patience struct{ punctual, all int }

func newPatience() patience { return patience{deadlineSteps, maxSteps} }

// spend reports whether the write has missed its deadline.
func (p *patience) spend(step, took time.Duration) bool {
	p.punctual, p.all = p.punctual-1, p.all-1
	if took > step*5/4 {
		p.punctual = deadlineSteps
	}
	return p.punctual <= 0 || p.all <= 0
}
