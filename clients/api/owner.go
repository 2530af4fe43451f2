package api

import "sync"

// owners remembers recent uploads, so that a sender can see and attach a file before any message contains it.
// It is lost at a restart. Uploading again is then quick, since the content is already stored.
type owners struct {
	mu   sync.Mutex
	set  map[[2]string]bool // user and file hash
	ring [][2]string        // the same keys; when it is full, the oldest is replaced
	next int
}

const maxOwned = 8192

func newOwners() *owners { return &owners{set: make(map[[2]string]bool)} }

func (o *owners) add(user, hash string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	k := [2]string{user, hash}
	if o.set[k] {
		return
	}
	if len(o.ring) < maxOwned {
		o.ring = append(o.ring, k)
	} else {
		delete(o.set, o.ring[o.next])
		o.ring[o.next] = k
		o.next = (o.next + 1) % maxOwned
	}
	o.set[k] = true
}

func (o *owners) has(user, hash string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.set[[2]string{user, hash}]
}
