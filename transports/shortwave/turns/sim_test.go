package turns

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/hf"
)

const (
	county   = 0
	everyone = -1 // its address is All
	ax25Head = 16
	simFrame = 110
)

// setup describes a simulated net. Station i has the address i+1.
type setup struct {
	hf.ChannelConfig
	hidden     bool  // townships hear only the county
	countyOnly bool  // townships list only the county
	release04  []int // stations of that release
}

// sim runs stations on a modelled frequency. The same seed gives the same run.
type sim struct {
	setup
	*hf.Medium
	now      time.Time
	rnd      *rand.Rand
	stations []*Station           // nil: switched off
	links    map[[2]int][]*Packet // like the relay, a link adds one packet at a time
	letters  []*letter
	onLetter func(at int, l *letter)
}

type letter struct {
	from, octets, parts int
	got                 map[int]map[byte]bool // parts by receiver
}

func (l *letter) at(station int) bool { return len(l.got[station]) == l.parts }

func newSim(c setup, seed int) *sim {
	c.Seed = uint64(seed)
	if c.Rate == 0 {
		c.Rate, c.Keying = 300, 300*time.Millisecond
	}
	s := &sim{setup: c, Medium: hf.NewMedium(c.ChannelConfig), now: time.Unix(0, 0), links: map[[2]int][]*Packet{},
		rnd: rand.New(rand.NewPCG(c.Seed, 1)), stations: make([]*Station, c.Stations), onLetter: func(int, *letter) {}}
	for i := range c.Stations {
		s.restart(i)
		for j := range c.Stations {
			s.SetHears(i, j, !c.hidden || i == county || j == county)
		}
	}
	return s
}

func (s *sim) restart(i int) {
	cfg := Config{Self: Address(i + 1), Frame: simFrame, Delay: time.Second, AirTime: func(n int) time.Duration {
		return s.Keying + time.Duration(n+ax25Head+6)*8*time.Second/time.Duration(s.Rate)
	}}
	delete(s.links, [2]int{i, everyone})
	for j := range s.Stations {
		delete(s.links, [2]int{i, j})
		if j != i && (!s.countyOnly || i == county || j == county) {
			cfg.Others = append(cfg.Others, Address(j+1))
		}
	}
	s.stations[i] = New(cfg, s.rnd)
	if slices.Contains(s.release04, i) {
		s.stations[i].slotted = false
	}
}

func (s *sim) send(from, to int, level fusion.Precedence, octets int) *letter {
	l, link := &letter{from: from, octets: octets, got: map[int]map[byte]bool{}}, [2]int{from, to}
	for ; octets > 0; octets -= simFrame - Overhead {
		p := &Packet{To: Address(to + 1), Level: level, Data: make([]byte, min(max(octets, 3), simFrame-Overhead))}
		p.Data[0], p.Data[1], p.Data[2] = byte(len(s.letters)>>8), byte(len(s.letters)), byte(l.parts)
		l.parts++
		if s.links[link] = append(s.links[link], p); len(s.links[link]) == 1 {
			s.stations[from].Add(p)
		}
	}
	s.letters = append(s.letters, l)
	return l
}

// run returns the time until done, or limit.
func (s *sim) run(limit time.Duration, done func() bool) time.Duration {
	began := s.now
	for s.now.Sub(began) < limit && !done() {
		events := []time.Time{began.Add(limit)}
		for i, station := range s.stations {
			if station != nil {
				events = append(events, s.step(i, station))
			}
		}
		next := slices.MinFunc(slices.DeleteFunc(events, time.Time.IsZero), time.Time.Compare)
		var received []hf.Reception
		for len(received) == 0 && s.now.Before(next) {
			if s.now = s.Next(); s.now.IsZero() || s.now.After(next) {
				s.now = next
			}
			received = s.Advance(s.now)
		}
		for _, r := range received {
			s.deliver(r)
		}
	}
	return s.now.Sub(began)
}

func (s *sim) wait(d time.Duration) { s.run(d, func() bool { return false }) }

func (s *sim) step(i int, station *Station) time.Time {
	if due, next := station.Due(s.now); !due {
		return next
	}
	for taken := station.Load(s.now); len(taken) > 0; taken = station.Load(s.now) {
		for _, p := range taken {
			link := [2]int{i, int(p.To) - 1}
			if s.links[link] = s.links[link][1:]; len(s.links[link]) > 0 {
				station.Add(s.links[link][0])
			}
		}
	}
	octets, length := station.Frame(s.now)
	if len(octets) > simFrame {
		panic("the frame is too large")
	}
	if slices.Contains(s.release04, i) {
		octets = asWrittenBy04(octets)
	}
	s.Send(s.now, i, append(make([]byte, ax25Head), octets...))
	return s.now.Add(length)
}

func (s *sim) deliver(r hf.Reception) {
	if s.stations[r.To] == nil {
		return
	}
	octets := r.Frame[ax25Head:]
	if slices.Contains(s.release04, r.To) {
		octets = asReadBy04(octets)
	}
	packets, err := s.stations[r.To].Hear(s.now, Address(r.From+1), octets)
	if err != nil {
		panic(err)
	}
	for _, p := range packets {
		l := s.letters[int(p[0])<<8|int(p[1])]
		if l.got[r.To] == nil {
			l.got[r.To] = map[byte]bool{}
		}
		had := l.at(r.To)
		if l.got[r.To][p[2]] = true; !had && l.at(r.To) {
			s.onLetter(r.To, l)
		}
	}
}

func (s *sim) hearing(at, of int) Hearing { return s.stations[at].Hearing(s.now, Address(of+1)) }
