package power

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	shedEvery       = 500 * time.Millisecond
	handOverTimeout = 10 * time.Second // for another node to take the lead before this one stops
	maxUPSSilence   = 5 * time.Minute  // without an answer from the UPS; then the server starts anyway
)

// ErrEmpty shuts a server down cleanly because its battery is nearly empty. It starts again after Await.
var ErrEmpty = errors.New("the battery is nearly empty")

// Talks are the node's conversations.
type Talks interface {
	Quiet(on bool)            // refuses speech
	Warn(until time.Duration) // warns people who talk that speech ends
}

// Shedder switches off what a node on battery can do without (load shedding, 减载). Its ladder picks the level
// from the charge: Everything, NoVideo, TextOnly or Stopped, in rising order. A Step holds the present level
// and the next one that is announced.
type Shedder struct {
	state  func() State
	ladder Ladder
	log    *slog.Logger
	step   atomic.Pointer[Step]
}

// NewShedder makes a Shedder. state returns the state of the UPS.
func NewShedder(state func() State, l Ladder, log *slog.Logger) *Shedder {
	s := &Shedder{state: state, ladder: l, log: log}
	s.step.Store(&Step{})
	return s
}

// Ending reports whether this node will lose its power, or stop, within minutes.
func (s *Shedder) Ending() bool { return s.state().Critical() || s.step.Load().Next == Stopped }

// Run follows the battery until ctx ends. It returns ErrEmpty when too little charge is left; before that it
// waits until stillLeads returns false, that is, until another node leads the site.
func (s *Shedder) Run(ctx context.Context, talks Talks, stillLeads func() bool) error {
	var was Step
	for now := range jobs.Every(ctx, shedEvery) {
		step := s.ladder.Look(s.state(), now)
		s.step.Store(&step)
		if step.Level != was.Level || step.Next != was.Next {
			s.log.WarnContext(ctx, "the battery decides what this node does", "does", step.Level.String(), "next", step.Next.String(), "at", step.At)
			talks.Quiet(step.Level >= TextOnly)
			if step.Next > step.Level && step.Next >= TextOnly {
				talks.Warn(step.At.Sub(now))
			}
		}
		was = step
		if step.Level == Stopped {
			s.handOver(ctx, stillLeads)
			return ErrEmpty
		}
	}
	return nil
}

// handOver waits for another node to take the lead. The cluster hands leadership over as soon as this node's
// power is low.
func (s *Shedder) handOver(ctx context.Context, stillLeads func() bool) {
	ctx, cancel := context.WithTimeout(ctx, handOverTimeout) // perhaps no other node can lead
	defer cancel()
	for range jobs.NowAndEvery(ctx, shedEvery) {
		if !stillLeads() {
			return
		}
	}
}

// Degraded returns what is switched off and what soon will be, as words for the consoles.
func (s *Shedder) Degraded() (list []string) {
	step := s.step.Load()
	switch step.Level {
	case NoVideo:
		list = append(list, "video_off")
	case TextOnly, Stopped:
		list = append(list, "text_only")
	}
	if step.Next > step.Level {
		switch step.Next {
		case TextOnly:
			list = append(list, "text_soon")
		case Stopped:
			list = append(list, "stop_soon")
		}
	}
	return list
}

// Await returns when mains has been back for settle, when the UPS hasn't answered for too long, or when ctx
// ends.
func Await(ctx context.Context, cfg Config, settle time.Duration) error {
	m, err := New(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var asking jobs.Group
	asking.Go(func() { _ = m.Run(ctx) }) // it returns only when ctx ends
	defer func() { cancel(); _ = asking.Wait(context.Background()) }()
	m.cfg.Log.WarnContext(ctx, "this server has stopped in order, and starts again when mains is back")
	lastAnswer, mainsSince := time.Now(), time.Time{}
	for now := range jobs.Every(ctx, shedEvery) {
		st := m.State()
		if st.Known {
			lastAnswer = now
		}
		if !st.Known || st.OnBattery || st.Forced {
			mainsSince = time.Time{}
		} else if mainsSince.IsZero() {
			mainsSince = now
		}
		mainsSettled := !mainsSince.IsZero() && now.Sub(mainsSince) >= settle
		if mainsSettled || now.Sub(lastAnswer) >= maxUPSSilence {
			return nil
		}
	}
	return nil
}
