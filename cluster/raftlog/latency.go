package raftlog

import (
	"slices"
	"sync"
	"time"
)

const (
	// windowSpan is the period that Latency covers.
	windowSpan = time.Minute
	// maxSamples is the most writes that are remembered.
	maxSamples = 1024
)

// Latency says how long the writes of the last minute took, including fsync.
type Latency struct {
	P50, P99 time.Duration
	Samples  int
}

// window remembers the latest writes.
type window struct {
	mu   sync.Mutex
	ring [maxSamples]sample
	next int
}

type sample struct {
	at   time.Time
	took time.Duration
}

func (w *window) note(at time.Time, took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ring[w.next%maxSamples] = sample{at: at, took: took}
	w.next++
}

// recent returns the durations of the writes within the window, shortest first.
func (w *window) recent(now time.Time) []time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []time.Duration
	for _, a := range w.ring[:min(w.next, maxSamples)] {
		if now.Sub(a.at) <= windowSpan {
			out = append(out, a.took)
		}
	}
	slices.Sort(out)
	return out
}

// Latency returns how long recent writes took.
func (l *Log) Latency() Latency {
	took := l.window.recent(time.Now())
	return Latency{P50: percentile(took, 50), P99: percentile(took, 99), Samples: len(took)}
}

// percentile returns a percentile by the nearest-rank method, or 0 for an empty list.
func percentile(sorted []time.Duration, percent int) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[(len(sorted)*percent+99)/100-1]
}

// Slower counts the writes within the window that took longer than a limit.
func (l *Log) Slower(limit time.Duration) int {
	took := l.window.recent(time.Now())
	at, _ := slices.BinarySearchFunc(took, limit, func(a, b time.Duration) int {
		if a <= b {
			return -1
		}
		return 1
	})
	return len(took) - at
}
