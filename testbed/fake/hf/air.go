package hf

import (
	"cmp"
	"math/rand/v2"
	"sync"
	"time"
)

// Config configures an Air. A field's comment ends with its default, which applies if the field is zero.
type Config struct {
	Rate     int64         // bit/s while it sends; 300
	Frame    time.Duration // a frame's duration; each is received whole or lost; 2 s
	Setup    time.Duration // time to set up a link; 10 s
	Turn     time.Duration // time to change direction; 500 ms
	Loss     float64       // share of lost frames
	Fade     time.Duration // average duration of a fade, in which nothing is received; 10 s
	Seed     uint64
	Patience int // lost frames in a row that end a link; 30
	// Mercury's modems call for 300 s with pauses, and report BUSY only after BUSYDETECT ON. The others
	// call five times without a pause.
	Mercury bool
}

func (c *Config) defaults() {
	c.Rate = cmp.Or(c.Rate, 300)
	c.Frame = cmp.Or(c.Frame, 2*time.Second)
	c.Setup = cmp.Or(c.Setup, 10*time.Second)
	c.Turn = cmp.Or(c.Turn, 500*time.Millisecond)
	c.Fade = cmp.Or(c.Fade, 10*time.Second)
	c.Patience = cmp.Or(c.Patience, 30)
}

// Air is the frequency that the modems share.
type Air struct {
	cfg  Config
	runs sync.WaitGroup

	senseMu    sync.Mutex // guards the order of BUSY notices
	mu         sync.Mutex
	rnd        *rand.Rand
	modems     []*Modem
	fading     bool
	until      time.Time // when fading changes next
	down       bool
	senders    map[*Modem]int // number of transmissions that each modem has on the air
	speech     int            // transmitters that send speech
	data       int            // modems that transmit data
	collisions int            // nothing is received in a collision
	busy       time.Duration  // total time with a transmission
	octets     int64          // delivered octets
	faults     int
}

// New returns an unused frequency.
func New(cfg Config) *Air {
	cfg.defaults()
	return &Air{cfg: cfg, senders: make(map[*Modem]int), rnd: rand.New(rand.NewPCG(cfg.Seed, 0x5357))}
}

// Close switches all modems off, and waits until their goroutines have ended.
func (a *Air) Close() {
	a.mu.Lock()
	modems := append([]*Modem(nil), a.modems...)
	a.mu.Unlock()
	for _, m := range modems {
		m.Off()
	}
	a.runs.Wait()
}

// Cut takes the frequency away or restores it.
func (a *Air) Cut(down bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.down = down
}

// Speak starts or ends speech on a modem's radio. Meanwhile no data is received.
func (m *Modem) Speak(on bool) {
	a := m.air
	a.mu.Lock()
	if on {
		a.speech++
		a.senders[m]++
	} else {
		a.speech--
		a.senders[m]--
	}
	a.mu.Unlock()
	a.sense()
}

// sense tells each modem when the frequency becomes busy or free for it (BUSY).
func (a *Air) sense() {
	a.senseMu.Lock()
	defer a.senseMu.Unlock()
	a.mu.Lock()
	var changed []*Modem
	for _, m := range a.modems {
		othersSend := false
		for other, n := range a.senders {
			if other != m && n > 0 {
				othersSend = true
			}
		}
		busy := othersSend && !a.down && a.senders[m] == 0 // a modem that sends can't listen
		busy = busy && (m.detectsBusy.Load() || !a.cfg.Mercury)
		if busy != m.busy {
			m.busy = busy
			changed = append(changed, m)
		}
	}
	a.mu.Unlock()
	for _, m := range changed {
		m.notify("BUSY %s", map[bool]string{true: "ON", false: "OFF"}[m.busy])
	}
}

// Jams reports whether speech can't be understood now, because the frequency is cut or a modem transmits.
func (a *Air) Jams() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.down || a.data > 0
}

// Used returns how long the frequency was in use, and how many octets were delivered.
func (a *Air) Used() (busy time.Duration, octets int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.busy, a.octets
}

// Faults returns the number of unknown or unfitting commands that modems received.
func (a *Air) Faults() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.faults
}

// inFade reports whether the channel is in a fade. Fades and clear periods of random length alternate, so
// that fades take the share Loss of the time. The caller holds mu.
func (a *Air) inFade(now time.Time) bool {
	for a.cfg.Loss > 0 && !now.Before(a.until) {
		if a.until.IsZero() {
			a.until = now
		}
		a.fading = !a.fading
		mean := float64(a.cfg.Fade)
		if !a.fading {
			mean *= (1 - a.cfg.Loss) / a.cfg.Loss
		}
		a.until = a.until.Add(time.Duration(a.rnd.ExpFloat64()*mean) + time.Millisecond)
	}
	return a.fading && a.cfg.Loss > 0
}

// transmit transmits a frame, and reports whether it is received.
func (a *Air) transmit(from *Modem, length time.Duration) bool {
	a.mu.Lock()
	a.data++
	if a.data > 1 {
		a.collisions++
	}
	a.senders[from]++
	lost := a.down || a.inFade(time.Now()) || a.speech > 0 || a.data > 1
	collisionsBefore := a.collisions
	a.busy += length
	a.mu.Unlock()
	a.sense()
	time.Sleep(length)
	a.mu.Lock()
	a.data--
	a.senders[from]--
	disturbedMeanwhile := a.down || a.speech != 0 || a.collisions != collisionsBefore
	heard := !lost && !disturbedMeanwhile
	a.mu.Unlock()
	a.sense()
	return heard
}

// find returns the listening modem with this call sign, or nil.
func (a *Air) find(call string) *Modem {
	a.mu.Lock()
	modems := append([]*Modem(nil), a.modems...)
	a.mu.Unlock()
	for _, m := range modems {
		if m.answers(call) {
			return m
		}
	}
	return nil
}

func (a *Air) countFault() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.faults++
}

// runLink transfers data between two modems until one ends the link or too many frames are lost.
func (a *Air) runLink(from, to *Modem) {
	frameBits := a.cfg.Rate * int64(a.cfg.Frame) / int64(time.Second)
	lost, silent := 0, 0
	for lost < a.cfg.Patience && from.linkedTo(to) && to.linkedTo(from) {
		data := from.next(int(frameBits / 8))
		if len(data) == 0 { // the other modem's turn; a short frame announces it
			silent++
			if silent < 2 {
				a.transmit(from, a.cfg.Turn)
			} else {
				time.Sleep(a.cfg.Turn) // both modems listen
			}
			from, to = to, from
			continue
		}
		silent = 0
		// A frame that isn't full is shorter in proportion, down to a quarter of the full duration.
		length := max(a.cfg.Frame*time.Duration(len(data))*8/time.Duration(frameBits), a.cfg.Frame/4)
		if !a.transmit(from, length) {
			lost++
			continue
		}
		lost = 0
		from.sent(len(data))
		to.deliver(data)
		a.mu.Lock()
		a.octets += int64(len(data))
		a.mu.Unlock()
	}
	from.disconnect()
	to.disconnect()
}
