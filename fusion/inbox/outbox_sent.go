package inbox

import (
	"bytes"
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Memory keeps what an Outbox has sent, by "message addressee". sealed.JSON implements it.
type Memory interface {
	Load() (map[string]int64, error)
	Save(map[string]int64) error
}

// sentLog has when each message left for an addressee, in Unix seconds. The time is negative for one that was left
// out or given up: it isn't offered again, and no reply can mean it.
type sentLog struct {
	memory Memory
	log    *slog.Logger
	began  state.Millis // it knows nothing of earlier texts
	saving sync.Mutex

	mu    sync.Mutex
	times map[string]map[fusion.ID]int64
}

// beganKey is the key of sentLog.began in the Memory.
const beganKey = "began"

func loadSentLog(m Memory, log *slog.Logger, now time.Time) *sentLog {
	x := &sentLog{memory: m, log: log, times: make(map[string]map[fusion.ID]int64)}
	stored, err := m.Load()
	if err != nil {
		log.Warn("which texts have left is not known: some may go twice", "error", err)
	}
	for key, at := range stored {
		message, to, _ := strings.Cut(key, " ")
		if id, err := fusion.ParseID(message); err == nil {
			x.set(to, id, at)
		}
	}
	if x.began = state.Millis(stored[beganKey] * 1000); x.began == 0 {
		x.began = state.MillisOf(now)
		x.save()
	}
	return x
}

func (x *sentLog) set(to string, id fusion.ID, at int64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.times[to] == nil {
		x.times[to] = make(map[fusion.ID]int64)
	}
	x.times[to][id] = at
}

func (x *sentLog) has(to string, id fusion.ID) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.times[to][id] != 0
}

// add notes an item that has left, or has failed for good.
func (x *sentLog) add(to string, it Item, now state.Millis, failure error) {
	at := int64(now / 1000)
	for _, old := range it.leftOut {
		x.set(to, old.ID, -at)
	}
	if failure != nil {
		x.log.Warn("a text did not leave", "to", to, "message", it.ID.String(), "error", failure)
		at = -at
	}
	if it.IsMessage() {
		x.set(to, it.ID, at)
	}
	x.save()
}

func (x *sentLog) giveUp(to string, id fusion.ID) {
	x.mu.Lock()
	if at := x.times[to][id]; at > 0 {
		x.times[to][id] = -at
	}
	x.mu.Unlock()
	x.save()
}

func (x *sentLog) save() {
	x.saving.Lock()
	defer x.saving.Unlock()
	stored := map[string]int64{beganKey: int64(x.began / 1000)}
	x.mu.Lock()
	for to, times := range x.times {
		for id, at := range times {
			stored[id.String()+" "+to] = at
		}
	}
	x.mu.Unlock()
	if err := x.memory.Save(stored); err != nil {
		x.log.Warn("a restart may send a text twice", "error", err)
	}
}

// forget drops the messages that left before a time, unless they are still open.
func (x *sentLog) forget(to string, before state.Millis, open []Item) {
	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.times[to], func(id fusion.ID, at int64) bool {
		isOld := max(at, -at) < int64(before/1000)
		return isOld && !slices.ContainsFunc(open, func(it Item) bool { return it.ID == id })
	})
}

// since lists what has left for an addressee from a time on, and when the last text did.
func (x *sentLog) since(to string, from time.Time) (list []Sent, last time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for id, seconds := range x.times[to] {
		at := time.Unix(seconds, 0)
		if seconds < 0 || at.Before(from) {
			continue
		}
		if list = append(list, Sent{ID: id, Kind: Message}); at.After(last) {
			last = at
		}
	}
	return list, last
}

// adopt adds what it doesn't know, and what was given up. It reports whether there was any.
func (x *sentLog) adopt(to string, times SentTimes) (changed bool) {
	for id, at := range times {
		x.mu.Lock()
		own := x.times[to][id]
		x.mu.Unlock()
		if own == 0 || (own > 0 && at == -own) {
			x.set(to, id, at)
			changed = true
		}
	}
	return changed
}

func (x *sentLog) latest(to string, limit int) SentTimes {
	x.mu.Lock()
	defer x.mu.Unlock()
	times := x.times[to]
	ended := func(id fusion.ID) int64 { return max(times[id], -times[id]) }
	newestFirst := slices.SortedFunc(maps.Keys(times), func(a, b fusion.ID) int {
		return cmp.Or(cmp.Compare(ended(b), ended(a)), bytes.Compare(a[:], b[:]))
	})
	latest := make(SentTimes)
	for _, id := range newestFirst[:min(len(times), limit)] {
		latest[id] = times[id]
	}
	return latest
}
