package journey

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Key names a message on its way to one place.
type Key struct {
	ID fusion.ID `json:"id"`
	To string    `json:"to"`
}

// Message is what was written.
type Message struct {
	From    string    `json:"from"`
	Text    string    `json:"text"`
	Written time.Time `json:"written"`
}

// Journey is what is known about a message's way.
type Journey struct {
	Key
	Message
	// Tried has the sender's successive choices of bearers. An empty choice means that it had none.
	Tried   [][]string `json:"tried,omitempty"`
	By      string     `json:"by,omitempty"` // the bearer of the first copy that came
	Arrived time.Time  `json:"arrived,omitzero"`
	Entries []uint64   `json:"entries,omitempty"` // its numbers in the receiver's record; two would be a fault
}

// Totals counts all journeys.
type Totals struct {
	Waiting int `json:"waiting"`
	Arrived int `json:"arrived"`
	Doubled int `json:"doubled"`
}

// Log is safe for concurrent use. The zero Log is empty.
type Log struct {
	mu      sync.Mutex
	byKey   map[Key]*Journey
	written []*Journey // those whose message is known, the oldest first
}

func (l *Log) change(k Key, f func(*Journey)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byKey == nil {
		l.byKey = make(map[Key]*Journey)
	}
	if l.byKey[k] == nil {
		l.byKey[k] = &Journey{Key: k}
	}
	f(l.byKey[k])
}

// Written notes a message. Both ends may report it.
func (l *Log) Written(k Key, m Message) {
	l.change(k, func(j *Journey) {
		if j.From == "" {
			j.Message, l.written = m, append(l.written, j)
		}
	})
}

// Routed notes the bearers that the sender uses for a message now.
func (l *Log) Routed(k Key, bearers []string) {
	l.change(k, func(j *Journey) {
		if j.By == "" && (len(j.Tried) == 0 || !slices.Equal(j.Tried[len(j.Tried)-1], bearers)) {
			j.Tried = append(j.Tried, append([]string{}, bearers...))
		}
	})
}

// Came notes that a bearer has brought a copy to the receiver.
func (l *Log) Came(k Key, bearer string) {
	l.change(k, func(j *Journey) { j.By = cmp.Or(j.By, bearer) })
}

// Recorded notes a message's number in the receiver's record.
func (l *Log) Recorded(k Key, entry uint64, at time.Time) {
	l.change(k, func(j *Journey) {
		if !slices.Contains(j.Entries, entry) {
			j.Arrived, j.Entries = cmp.Or(j.Arrived, at), append(j.Entries, entry)
		}
	})
}

// List returns up to n journeys that wait and n that have arrived, the newest first, and the totals of all.
func (l *Log) List(n int) (list []Journey, totals Totals) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, j := range slices.Backward(l.written) {
		count := &totals.Arrived
		if j.Arrived.IsZero() {
			count = &totals.Waiting
		}
		if *count++; *count <= n {
			list = append(list, *j)
		}
		if len(j.Entries) > 1 {
			totals.Doubled++
		}
	}
	return list, totals
}
