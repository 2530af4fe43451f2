package trunk370

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Talkers keeps what radios say about themselves during calls. A name or a position is complete only some
// time after its call began. All gateways of a node share one Talkers, so a gateway that retransmits the call
// can look them up here.
type Talkers struct {
	mu    sync.Mutex
	known map[uint32]talker
}

// talker is what a radio has said about itself.
type talker struct {
	profile
	locatedAt time.Time
}

// profile is what other radios can display about a talker.
type profile struct {
	name  string
	place dmr.Place // zero: unknown
}

const (
	maxTalkers = 4096
	placeLife  = 2 * time.Minute // how long a position is sent with the talker's speech
)

// NewTalkers returns an empty Talkers.
func NewTalkers() *Talkers { return &Talkers{known: make(map[uint32]talker)} }

// profileOf returns what is known about a radio.
func (t *Talkers) profileOf(radio uint32, now time.Time) profile {
	t.mu.Lock()
	defer t.mu.Unlock()
	entry := t.known[radio]
	if now.Sub(entry.locatedAt) > placeLife {
		entry.place = dmr.Place{}
	}
	return entry.profile
}

func (t *Talkers) setName(radio uint32, name string) {
	t.change(radio, func(entry *talker) { entry.name = name })
}

func (t *Talkers) setPlace(radio uint32, place dmr.Place, now time.Time) {
	t.change(radio, func(entry *talker) { entry.place, entry.locatedAt = place, now })
}

func (t *Talkers) change(radio uint32, edit func(*talker)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.known) >= maxTalkers {
		clear(t.known) // radios send it again in their next call
	}
	entry := t.known[radio]
	edit(&entry)
	t.known[radio] = entry
}
