package relay

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// keylessFor is how long a site stays listed. It is longer than a device waits before it offers a closed link again.
const keylessFor = 2 * time.Minute

// keyless remembers the sites whose thin links were closed for lack of keys.
type keyless struct {
	mu sync.Mutex
	at map[fusion.Site]time.Time
}

func (k *keyless) note(l ThinLink, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.at == nil {
		k.at = make(map[fusion.Site]time.Time)
	}
	if k.at[l.Neighbour()] = time.Now(); err == nil {
		delete(k.at, l.Neighbour())
	}
}

// Keyless lists the sites that a card or a radio of this node names, but whose keys are unknown.
func (r *Relay) Keyless() []fusion.Site {
	k := &r.keyless
	k.mu.Lock()
	defer k.mu.Unlock()
	maps.DeleteFunc(k.at, func(_ fusion.Site, at time.Time) bool { return time.Since(at) > keylessFor })
	return slices.Sorted(maps.Keys(k.at))
}
