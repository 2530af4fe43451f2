package inbox

import (
	"bytes"
	"cmp"
	"log/slog"
	"maps"
	"math"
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

// Ending says how the last attempt to send a message has ended. Its times are Unix seconds.
type Ending struct {
	At     int64
	Failed bool  // it was left out, refused or given up, so no reply can mean it
	Again  int64 // when it is offered again; 0: never
}

// Endings has the endings of an addressee's messages.
type Endings map[fusion.ID]Ending

// A text that the network has given up is offered again after as long as it has waited, within these limits.
const (
	minRetryPause = 30 * time.Second
	maxRetryPause = time.Hour
)

// sentLog has how each message has ended for an addressee.
type sentLog struct {
	memory Memory
	log    *slog.Logger
	began  state.Millis // it knows nothing of earlier texts
	saving sync.Mutex

	mu      sync.Mutex
	endings map[string]Endings
}

// In the Memory, "message addressee" has Ending.At, negative if it has failed.
const (
	beganKey    = "began"  // has sentLog.began
	againPrefix = "again " // before a message's key, has Ending.Again
)

func loadSentLog(m Memory, log *slog.Logger, now time.Time) *sentLog {
	x := &sentLog{memory: m, log: log, endings: make(map[string]Endings)}
	stored, err := m.Load()
	if err != nil {
		log.Warn("which texts have left is not known: some may go twice", "error", err)
	}
	for key, at := range stored {
		message, to, _ := strings.Cut(key, " ")
		if id, err := fusion.ParseID(message); err == nil {
			x.set(to, id, Ending{At: max(at, -at), Failed: at < 0, Again: stored[againPrefix+key]})
		}
	}
	if x.began = state.Millis(stored[beganKey] * 1000); x.began == 0 {
		x.began = state.MillisOf(now)
		x.save()
	}
	return x
}

func (x *sentLog) set(to string, id fusion.ID, e Ending) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.endings[to] == nil {
		x.endings[to] = make(Endings)
	}
	x.endings[to][id] = e
}

func (x *sentLog) get(to string, id fusion.ID) Ending {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.endings[to][id]
}

// has reports whether a message needn't be offered now.
func (x *sentLog) has(to string, id fusion.ID, now state.Millis) bool {
	e := x.get(to, id)
	return e.At != 0 && (e.Again == 0 || e.Again > int64(now/1000))
}

// nextRetry returns when the next of an addressee's texts becomes due again.
func (x *sentLog) nextRetry(to string, now state.Millis) state.Millis {
	x.mu.Lock()
	defer x.mu.Unlock()
	next := state.Millis(math.MaxInt64)
	for _, e := range x.endings[to] {
		if again := state.Millis(e.Again * 1000); again > now {
			next = min(next, again)
		}
	}
	return next
}

// add notes an item that has left, or has failed for good.
func (x *sentLog) add(to string, it Item, now state.Millis, failure error) {
	at := int64(now / 1000)
	for _, old := range it.leftOut {
		x.set(to, old.ID, Ending{At: at, Failed: true})
	}
	if failure != nil {
		x.log.Warn("a text did not leave", "to", to, "message", it.ID.String(), "error", failure)
	}
	if it.IsMessage() {
		x.set(to, it.ID, Ending{At: at, Failed: failure != nil})
	}
	x.save()
}

// giveUp notes a message that has left, but hasn't arrived.
func (x *sentLog) giveUp(to string, it Item, now state.Millis) {
	if !it.IsMessage() {
		return
	}
	pause := min(max(time.Duration(now-it.hereSince())*time.Millisecond, minRetryPause), maxRetryPause)
	at := int64(now / 1000)
	x.set(to, it.ID, Ending{At: at, Failed: true, Again: at + int64(pause.Seconds())})
	x.save()
}

// hurry shortens the pauses of an addressee's texts to the least, and reports whether any was longer.
func (x *sentLog) hurry(to string) (changed bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for id, e := range x.endings[to] {
		if soonest := e.At + int64(minRetryPause.Seconds()); e.Again > soonest {
			e.Again = soonest
			x.endings[to][id], changed = e, true
		}
	}
	return changed
}

func (x *sentLog) save() {
	x.saving.Lock()
	defer x.saving.Unlock()
	stored := map[string]int64{beganKey: int64(x.began / 1000)}
	x.mu.Lock()
	for to, endings := range x.endings {
		for id, e := range endings {
			key := id.String() + " " + to
			if stored[key] = e.At; e.Failed {
				stored[key] = -e.At
			}
			if e.Again != 0 {
				stored[againPrefix+key] = e.Again
			}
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
	maps.DeleteFunc(x.endings[to], func(id fusion.ID, e Ending) bool {
		return e.At < int64(before/1000) && !slices.ContainsFunc(open, func(it Item) bool { return it.ID == id })
	})
}

// since lists what has left for an addressee from a time on, and when the last text did.
func (x *sentLog) since(to string, from time.Time) (list []Sent, last time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for id, e := range x.endings[to] {
		at := time.Unix(e.At, 0)
		if e.Failed || at.Before(from) {
			continue
		}
		if list = append(list, Sent{ID: id, Kind: Message}); at.After(last) {
			last = at
		}
	}
	return list, last
}

// adopt takes the endings that are later than its own, and reports whether there were any.
func (x *sentLog) adopt(to string, endings Endings) (changed bool) {
	for id, e := range endings {
		if own := x.get(to, id); e.At > own.At || (e.At == own.At && e.Failed && !own.Failed) {
			x.set(to, id, e)
			changed = true
		}
	}
	return changed
}

func (x *sentLog) latest(to string, limit int) Endings {
	x.mu.Lock()
	defer x.mu.Unlock()
	all := x.endings[to]
	newestFirst := slices.SortedFunc(maps.Keys(all), func(a, b fusion.ID) int {
		return cmp.Or(cmp.Compare(all[b].At, all[a].At), bytes.Compare(a[:], b[:]))
	})
	latest := make(Endings)
	for _, id := range newestFirst[:min(len(all), limit)] {
		latest[id] = all[id]
	}
	return latest
}
