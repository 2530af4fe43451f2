package beidou

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// Cards records when each Beidou subscriber card last sent and which terminal it is in, so that every card
// keeps its period: the least time between two messages. If the last sending isn't known, it is taken to be
// now.
//
// It counts the time since the machine was started, because the clock may be changed. After a restart of the
// machine nothing is known. Cards is safe for concurrent use.
type Cards struct {
	file string
	boot func() (id string, uptime time.Duration, ok bool)
	now  func() time.Time

	mu    sync.Mutex
	known map[Number]*cardTiming

	fileMu sync.Mutex // held while the file is written
}

// cardTiming holds the send times of a card that is, or was, in one of our terminals.
type cardTiming struct {
	holder       *Terminal
	lastSent     time.Time // has a monotonic reading
	previousSent time.Time // restored if the terminal refuses the last message
	blockedUntil time.Time // when it may send again, according to the terminal
}

// cardsFile is the content of the file: for each card, the machine's uptime in seconds at its last message.
type cardsFile struct {
	Boot string             `json:"boot"`
	Sent map[Number]float64 `json:"sent"`
}

// NewCards reads the file of an earlier process. Without a readable file, every card first waits for one
// period. boot is BootTime, except in tests.
func NewCards(file string, boot func() (string, time.Duration, bool), now func() time.Time) *Cards {
	c := &Cards{file: file, boot: boot, now: now, known: make(map[Number]*cardTiming)}
	b, err := os.ReadFile(file)
	var r cardsFile
	id, uptime, ok := boot()
	readable := err == nil && json.Unmarshal(b, &r) == nil
	sameBoot := ok && r.Boot == id
	if !readable || !sameBoot {
		return c
	}
	for n, at := range r.Sent {
		if ago := uptime - time.Duration(at*float64(time.Second)); ago >= 0 {
			c.known[n] = &cardTiming{lastSent: now().Add(-ago)}
		}
	}
	return c
}

// BootTime returns an ID of this run of the machine, and how long it has been running, including suspended
// time. ok is false if the system doesn't report them.
func BootTime() (id string, uptime time.Duration, ok bool) {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	text, uptimeErr := os.ReadFile("/proc/uptime")
	if err != nil || uptimeErr != nil {
		return "", 0, false
	}
	first, _, _ := strings.Cut(string(text), " ")
	seconds, err := strconv.ParseFloat(first, 64)
	return strings.TrimSpace(string(boot)), time.Duration(seconds * float64(time.Second)), err == nil
}

// claim records that a card is in a terminal. It returns false if another terminal already has that card.
func (c *Cards) claim(n Number, terminal *Terminal) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.known[n]
	if k == nil {
		k = &cardTiming{lastSent: c.now()}
		c.known[n] = k
	}
	k.holder = cmp.Or(k.holder, terminal)
	return k.holder == terminal
}

// release gives up the cards of a terminal.
func (c *Cards) release(terminal *Terminal) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.known {
		if k.holder == terminal {
			k.holder = nil
		}
	}
}

// next returns when a card may send. The caller must have claimed it.
func (c *Cards) next(n Number, period time.Duration) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.known[n]
	at := k.lastSent.Add(period)
	if k.blockedUntil.After(at) {
		return k.blockedUntil
	}
	return at
}

// sent records that a card sends now, or may have sent by now. After an error, a later process won't know the
// time.
func (c *Cards) sent(n Number) error {
	c.mu.Lock()
	k := c.known[n]
	k.previousSent, k.lastSent, k.blockedUntil = k.lastSent, c.now(), time.Time{}
	c.mu.Unlock()
	return c.save()
}

// refused records that a card didn't send after all, and may send after d.
func (c *Cards) refused(n Number, d time.Duration) error {
	c.mu.Lock()
	k := c.known[n]
	k.lastSent, k.blockedUntil = k.previousSent, c.now().Add(d)
	c.mu.Unlock()
	return c.save()
}

// save writes the file. If that fails, it removes the old one, since no file is better than a wrong one.
func (c *Cards) save() error {
	c.fileMu.Lock()
	defer c.fileMu.Unlock()
	id, uptime, ok := c.boot()
	if !ok || c.file == "" {
		return nil
	}
	r := cardsFile{Boot: id, Sent: make(map[Number]float64)}
	c.mu.Lock()
	now := c.now()
	for n, k := range c.known {
		r.Sent[n] = (uptime - now.Sub(k.lastSent)).Seconds()
	}
	c.mu.Unlock()
	b, err := json.Marshal(r)
	if err == nil {
		err = osdir.WriteFile(c.file, b)
	}
	if err == nil {
		return nil
	}
	if removeErr := os.Remove(c.file); removeErr != nil && !errors.Is(removeErr, fs.ErrNotExist) {
		err = errors.Join(err, removeErr)
	}
	return fmt.Errorf("keep when cards sent: %w", err)
}
