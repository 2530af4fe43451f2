package typhoon

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/thin"
)

// Config configures a run.
type Config struct {
	Seed  uint64
	Texts int           // flash texts for each part
	Idle  time.Duration // time without messages
}

// bulletin returns a text of 2 kB.
func bulletin() string {
	lines := thin.Messages()
	var b strings.Builder
	for i := 0; b.Len() < 2000; i++ {
		b.WriteString(lines[i%len(lines)])
	}
	return b.String()[:strings.LastIndex(b.String()[:2001], "，")]
}

// Run runs the scenario.
func Run(ctx context.Context, c Config) (*Report, error) {
	s, err := startStorm(ctx, c.Seed, 0.2)
	defer s.close()
	if err != nil {
		return nil, err
	}
	r, began := &Report{Flash: make(map[string][]float64)}, time.Now()
	rnd := rand.New(rand.NewPCG(c.Seed, 7))
	time.Sleep(15 * time.Minute) // new neighbours introduce themselves
	for _, part := range []struct {
		name      string
		beidou    bool
		shortwave bool
		satphone  bool
		talk      bool
	}{
		{"satphone", false, false, true, false},
		{"beidou", true, false, false, false},
		{"shortwave", false, true, false, false},
		{"beside speech", false, true, false, true},
		{"both", true, true, false, false},
	} {
		s.setBeidouWorking(part.beidou)
		s.setPhonesWorking(part.satphone)
		s.air.Cut(!part.shortwave)
		time.Sleep(10 * time.Minute)
		stopChat := func() float64 { return 0 }
		if part.talk {
			stopChat = s.chat()
		}
		if err := s.measureFlash(c, r, rnd, part.name); err != nil {
			return nil, err
		}
		if part.talk {
			r.Speech = stopChat()
		}
	}
	s.setBeidouWorking(false)
	if err := s.measureBulletin(r); err != nil {
		return nil, err
	}
	s.setBeidouWorking(true)
	time.Sleep(30 * time.Minute) // the last messages arrive
	busy, _ := s.air.Used()
	sent := len(s.sky.Log())
	time.Sleep(c.Idle)
	after, _ := s.air.Used()
	r.Idle, r.IdleSent = (after-busy).Seconds()/c.Idle.Seconds(), len(s.sky.Log())-sent
	for _, x := range s.sites {
		st, err := x.Relay.Status()
		if err != nil {
			return nil, err
		}
		r.Unacked += st[0].Waiting
	}
	const tooEarly = 1 // the card refused to send, because its period wasn't over
	for _, x := range s.sky.Log() {
		if x.Reason == tooEarly {
			r.Broken++
		}
	}
	r.Hours = time.Since(began).Hours()
	return r, nil
}

// measureFlash sends flash texts from the island at random times, while priority messages are sent both ways.
func (s *storm) measureFlash(c Config, r *Report, rnd *rand.Rand, name string) error {
	lines := thin.Messages()
	for i := range c.Texts {
		time.Sleep(time.Duration(60+rnd.IntN(300)) * time.Second)
		if i%2 == 0 {
			if _, err := s.sites[i/2%2].Write(fusion.Priority, fmt.Sprint(i, lines[rnd.IntN(len(lines))])); err != nil {
				return err
			}
		}
		text := lines[rnd.IntN(len(lines))]
		took, why, err := s.deliver(fusion.Flash, text, 30*time.Minute)
		if err != nil {
			return err
		}
		if i == 0 {
			r.Explained = append(r.Explained, why)
		}
		if took == 0 {
			r.Lost++
			continue
		}
		r.Flash[name] = append(r.Flash[name], took.Seconds())
	}
	return nil
}

// deliver sends a message from the island. It returns how long the message took, or 0 if it didn't arrive
// within limit, and why it took its bearer.
func (s *storm) deliver(level fusion.Precedence, text string, limit time.Duration) (took time.Duration, why string, err error) {
	began := time.Now()
	id, err := s.sites[1].Write(level, text)
	if err != nil {
		return 0, "", err
	}
	for time.Since(began) < limit {
		time.Sleep(time.Second)
		if w, found, err := s.sites[1].Relay.Way(id, city); err == nil && found && why == "" {
			why = w.Explained
		}
		if got, ok := s.sites[0].Has(id); ok && got == text {
			return time.Since(began), why, nil
		}
	}
	return 0, why, nil
}

// measureBulletin sends 2 kB by shortwave twice. The second time the frequency fails for ten minutes in the
// middle.
func (s *storm) measureBulletin(r *Report) error {
	var octets [2]int64
	for i := range octets {
		_, before := s.air.Used()
		if i == 1 {
			time.AfterFunc(20*time.Second, func() { s.air.Cut(true) }) // ten seconds after the link is up
			time.AfterFunc(620*time.Second, func() { s.air.Cut(false) })
		}
		took, why, err := s.deliver(fusion.Priority, bulletin(), 2*time.Hour)
		if err != nil {
			return err
		}
		if took == 0 {
			r.Lost++
		}
		if i == 0 {
			r.Explained = append(r.Explained, why)
		}
		time.Sleep(10 * time.Minute) // the acknowledgement arrives
		_, after := s.air.Used()
		octets[i], r.Bulletin = after-before, took.Seconds()
	}
	r.Again = max(float64(octets[1])/float64(max(octets[0], 1))-1, 0)
	return nil
}
