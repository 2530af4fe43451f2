package notify

import "github.com/guantong-net/guantong/fusion"

// handOver passes a merged row's deadline, and its role as a deputy, to the person's present number.
func (l *openNotice) handOver(former *person, present fusion.Number) {
	if former.Unit == 0 { // this node never saw the row in use
		return
	}
	if former.MustConfirm {
		l.inheritedStarts[present] = former.deadlineBegan
	}
	for _, p := range l.people {
		if p.Deputy == former.Unit {
			p.Deputy = present
		}
	}
}
