package tak

import (
	"cmp"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A target is shown for as long as its feed says, within these limits.
const minTargetLife, maxTargetLife = 10 * time.Second, 10 * time.Minute

// feeds has what feeds report, such as aircraft. It is only in this node's memory.
type feeds struct {
	mu      sync.Mutex
	targets map[fusion.ID]map[string]wire.FeedTarget // by feed and uid
}

func (s *session) takeTarget(e cot.Event) {
	switch {
	case e.Type == cot.Delete:
		s.gateway.feeds.remove(s.id, e.Detail.Child("link").Attr("uid"))
	case !e.Is("a") || e.Point == nil:
	case !s.gateway.feeds.put(targetOf(s.id, e, s.now())):
		s.refuse(OverLimit)
	}
}

// targetOf takes only the lifetime from the event's times, since the feed's clock may be wrong.
func targetOf(feed fusion.ID, e cot.Event, now time.Time) wire.FeedTarget {
	const maxName = 40 // characters
	life := min(max(e.Stale.Sub(e.Time), minTargetLife), maxTargetLife)
	t := wire.FeedTarget{Feed: feed, UID: e.UID, Name: oneLine(cmp.Or(e.Callsign(), e.UID), maxName),
		Lat: e.Point.Lat, Lon: e.Point.Lon, Height: e.Point.Height,
		At: state.Millis(now.UnixMilli()), Stale: state.Millis(now.Add(life).UnixMilli())}
	if course, known := cot.Number(e.Detail.Child("track").Attr("course")); known && course >= 0 && course <= 360 {
		t.Course = &course
	}
	return t
}

// put stores a target, unless its feed has too many.
func (f *feeds) put(t wire.FeedTarget) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.targets == nil {
		f.targets = make(map[fusion.ID]map[string]wire.FeedTarget)
	}
	if f.targets[t.Feed] == nil {
		f.targets[t.Feed] = make(map[string]wire.FeedTarget)
	}
	own := f.targets[t.Feed]
	if _, known := own[t.UID]; !known && len(own) >= maxTargets {
		if dropStale(own, t.At); len(own) >= maxTargets {
			return false
		}
	}
	own[t.UID] = t
	return true
}

func dropStale(targets map[string]wire.FeedTarget, now state.Millis) {
	maps.DeleteFunc(targets, func(_ string, t wire.FeedTarget) bool { return t.Stale <= now })
}

func (f *feeds) remove(feed fusion.ID, uid string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.targets[feed], uid)
}

func (f *feeds) drop(feed fusion.ID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.targets, feed)
}

// Targets lists what the feeds at this node report now.
func (g *Gateway) Targets() (list []wire.FeedTarget) {
	g.feeds.mu.Lock()
	defer g.feeds.mu.Unlock()
	for _, own := range g.feeds.targets {
		dropStale(own, state.Millis(g.deps.Now().UnixMilli()))
		for _, t := range own {
			list = append(list, t)
		}
	}
	return list
}
