package trunk370

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Talkers keeps what radios say about themselves during calls. Names and positions come in several parts
// within a call, and this is where the radios of other systems get them from. All gateways of a node share
// one Talkers.
type Talkers struct {
	mu    sync.Mutex
	known map[uint32]talker
}

// talker is what a radio has said about itself.
type talker struct {
	profile
	placed time.Time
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

// NewTalkers knows nobody yet.
func NewTalkers() *Talkers { return &Talkers{known: make(map[uint32]talker)} }

// of returns what is known about a radio.
func (t *Talkers) of(radio uint32, now time.Time) profile {
	t.mu.Lock()
	defer t.mu.Unlock()
	who := t.known[radio]
	if now.Sub(who.placed) > placeLife {
		who.place = dmr.Place{}
	}
	return who.profile
}

func (t *Talkers) named(radio uint32, name string) {
	t.change(radio, func(who *talker) { who.name = name })
}

func (t *Talkers) located(radio uint32, place dmr.Place, now time.Time) {
	t.change(radio, func(who *talker) { who.place, who.placed = place, now })
}

func (t *Talkers) change(radio uint32, edit func(*talker)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.known) >= maxTalkers {
		clear(t.known) // radios send it again in their next call
	}
	who := t.known[radio]
	edit(&who)
	t.known[radio] = who
}
