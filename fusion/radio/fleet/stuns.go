package fleet

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	maxStuns   = 10_000 // of a system, beyond which only a dispatcher adds one
	saveWithin = 5 * time.Second
)

// Record keeps the stuns. cluster.Node implements it.
type Record interface {
	state.Record
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// stuns are those of one system. A change counts here at once, also while the record can't take it.
type stuns struct {
	system string
	record Record // nil: they last as long as the process
	log    *slog.Logger

	saving sync.Mutex // keeps the changes of a radio in order

	mu      sync.Mutex
	unsaved map[state.Radio]state.Stun // by Radio.Key
	count   int                        // at the last call of all
}

func (s *stuns) of(number string) state.StunStage {
	radio := state.RadioIn(s.system, number)
	s.mu.Lock()
	x, changed := s.unsaved[radio.Key()]
	s.mu.Unlock()
	if changed || s.record == nil {
		return x.Stage
	}
	stage, _ := state.Find(s.record, (*state.View).StunOf, radio) // without a record there is no text to hold back
	return stage
}

// all returns the stuns by number without leading zeros.
func (s *stuns) all() map[string]state.Stun {
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []state.Stun
	if s.record != nil {
		list, _ = state.Look(s.record, (*state.View).Stuns)
	}
	for _, x := range s.unsaved {
		list = append(list, x)
	}
	all := make(map[string]state.Stun)
	for _, x := range list {
		if system, number := x.Radio.Key().Parts(); strings.EqualFold(system, s.system) {
			all[number] = x
		}
	}
	maps.DeleteFunc(all, func(_ string, x state.Stun) bool { return x.Stage == state.NotStunned })
	s.count = len(all)
	return all
}

func (s *stuns) set(number string, stage state.StunStage) {
	radio, old := state.RadioIn(s.system, number), s.of(number)
	s.mu.Lock()
	defer s.mu.Unlock()
	isOneTooMany := old == state.NotStunned && stage == state.StunTold && s.count >= maxStuns
	if old == stage || isOneTooMany || radio.Check() != nil {
		return
	}
	s.count++
	s.unsaved[radio.Key()] = state.Stun{Radio: radio, Stage: stage}
}

// save gives the changes to the record. Those that it doesn't take wait for the next call.
func (s *stuns) save(ctx context.Context) {
	if s.record == nil {
		return
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	ctx, cancel := context.WithTimeout(ctx, saveWithin)
	defer cancel()
	s.mu.Lock()
	changes := maps.Clone(s.unsaved)
	s.mu.Unlock()
	for key, x := range changes {
		if err := s.record.Write(ctx, command.RadioStun, fusion.ID{}, x); err != nil {
			s.log.DebugContext(ctx, "a radio's stun isn't recorded yet", "radio", x.Radio, "error", err)
			return
		}
		s.mu.Lock()
		if s.unsaved[key] == x {
			delete(s.unsaved, key)
		}
		s.mu.Unlock()
	}
}
