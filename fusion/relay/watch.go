package relay

import (
	"time"

	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// A bearer notices a dead link only after many seconds. An urgent letter can't wait so long for another way.

const (
	urgentPatience = 1500 * time.Millisecond // plus urgentTries round trips
	urgentTries    = 3
	watchStep      = 50 * time.Millisecond
	// The wait grows by busyFactor times the time in which this machine was too busy to look, since the answer may lie
	// unread in the socket.
	busyFactor  = 3
	maxBusyWait = 10 * time.Second
)

// answeringLink is a Link whose bearer gets acknowledgements for its packets.
type answeringLink interface {
	// Answers returns a number that grows when more is acknowledged, and how long an acknowledgement may take.
	Answers() (progress uint64, roundTrip time.Duration)
	Done() <-chan struct{}
}

// watchedLink is a link that is avoided while urgent frames aren't acknowledged.
type watchedLink struct {
	frameLink
	answering answeringLink
	watch     func(progress uint64)
	unwatched uint64 // the lowest progress for which no watch has begun
}

func (l *watchedLink) send(x queue.Send) error {
	if x.Urgent {
		if progress, _ := l.answering.Answers(); progress >= l.unwatched {
			l.unwatched = progress + 1
			l.watch(progress)
		}
	}
	return l.frameLink.send(x)
}

// watched adds the watch to a link whose bearer allows it.
func (r *Relay) watched(c *openLink, l wideLink) wideLink {
	frames, _ := l.(frameLink)
	answering, ok := frames.Link.(answeringLink)
	if !ok {
		return l
	}
	setMute := func(mute bool) {
		r.log.Warn("a link to another site was slow to answer an urgent letter", "site", c.Neighbour(), "answered", !mute)
		r.handle(queue.Mute{Link: c.id, Mute: mute})
	}
	return &watchedLink{frameLink: frames, answering: answering, watch: func(progress uint64) {
		r.running.Go(func() { watchAnswers(answering, progress, setMute) })
	}}
}

// watchAnswers waits until a link's bearer gets a new acknowledgement. While that is overdue, it marks the link as
// mute, so that the queues prefer other links.
func watchAnswers(l answeringLink, before uint64, setMute func(bool)) {
	var waited, busy time.Duration
	for mute := false; ; {
		began := time.Now()
		select {
		case <-time.After(watchStep):
		case <-l.Done():
			return
		}
		waited, busy = waited+watchStep, busy+time.Since(began)-watchStep
		progress, roundTrip := l.Answers()
		switch {
		case progress != before && mute:
			setMute(false)
			return
		case progress != before:
			return
		case !mute && waited >= urgentPatience+urgentTries*roundTrip+min(busyFactor*busy, maxBusyWait):
			mute = true
			setMute(true)
		}
	}
}
