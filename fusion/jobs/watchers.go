package jobs

import "sync"

// Watchers holds the functions that have subscribed to something. Its owner's lock guards it. The zero value
// is ready to use.
type Watchers[F any] struct {
	all map[*F]struct{}
}

// Add subscribes f until cancel is called. Both Add and cancel take mu, the owner's lock.
func (w *Watchers[F]) Add(mu sync.Locker, f F) (cancel func()) {
	mu.Lock()
	defer mu.Unlock()
	if w.all == nil {
		w.all = make(map[*F]struct{})
	}
	w.all[&f] = struct{}{}
	return func() {
		mu.Lock()
		defer mu.Unlock()
		delete(w.all, &f)
	}
}

// All yields the functions in no particular order. The caller holds the lock.
func (w *Watchers[F]) All(yield func(F) bool) {
	for f := range w.all {
		if !yield(*f) {
			return
		}
	}
}
