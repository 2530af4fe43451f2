package onesite

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/crowd"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

const (
	firstWordTime = 2 * time.Second // after the press, in which WebSocket octets are counted
	accessRounds  = 3
	accessSpread  = 3 * time.Second // each team's press falls somewhere in this time
)

func spokenFrames(seconds float64, encode func(speech.Sound) ([][]byte, error)) ([][]byte, error) {
	sentence, err := speech.Load("pilot")
	if err != nil {
		return nil, err
	}
	return encode(sentence.Loop(0.1, seconds).Cut(0, seconds))
}

func (r *crowdRun) resetCounters() {
	for _, p := range r.phones {
		p.Octets.Store(0)
		p.Packets.Store(0)
		p.HeardMS.Store(0)
	}
}

// talkToAll has the dispatcher speak to the idle crowd in the open group.
func (r *crowdRun) talkToAll(ctx context.Context) error {
	frames, err := spokenFrames(6, load.OpusFrames)
	if err := errors.Join(err, r.awaitCalm(ctx)); err != nil {
		return err
	}
	var octets int64
	cpu, _, err := r.measure(ctx, "talk", func() (err error) {
		r.resetCounters()
		var talker sync.WaitGroup
		talker.Go(func() { _, err = r.dispatcher.Talk(harness.Local(openGroup), frames) })
		harness.Sleep(ctx, firstWordTime)
		for _, p := range r.phones {
			octets += p.Octets.Load()
		}
		talker.Wait()
		return errors.Join(err, harness.Pause(ctx, aftermath))
	})
	if err != nil {
		return err
	}
	r.countLosses(int64(len(frames) * crowd.FrameMS))
	r.cost("first_word_kb", float64(octets)/1000/float64(len(r.phones)), 2)
	r.drill.Figure(r.named("talk_cpu_s"), cpu.Seconds())
	r.sample("talk_cpu_s", cpu.Seconds())
	return r.resident("resident_after_talk_mib")
}

// countLosses compares each phone with the one that heard most, and that one with the talker, because the
// server's jitter buffer may shorten speech before it is encoded for long packets.
func (r *crowdRun) countLosses(spokenMS int64) {
	const maxCatchUpMS = 400 // the jitter buffer's limit
	var heard, most, mostMS int64
	for _, p := range r.phones {
		n := p.Packets.Load()
		heard, most, mostMS = heard+n, max(most, n), max(mostMS, p.HeardMS.Load())
	}
	r.drill.Figure(r.named("packets_heard"), float64(heard))
	r.goal("packets_lost", float64(most*int64(len(r.phones))-heard), 0)
	r.goal("speech_missing_ms", float64(max(0, spokenMS-mostMS)), maxCatchUpMS)
}

// talkInTeams has one phone of each team speak in every round, so that two teams in five talk at once.
func (r *crowdRun) talkInTeams(ctx context.Context) error {
	encode := load.ThinOpusPackets
	if r.options.PacketMS == crowd.FrameMS || r.wideTalkers {
		encode = load.OpusFrames
	}
	frames, err := spokenFrames(1.2, encode)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var accessMS []float64
	var failures []error
	talk := func(p *crowd.Phone, group fusion.Number) {
		access, err := p.Talk(group, frames)
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			failures = append(failures, err)
		} else {
			accessMS = append(accessMS, access.Seconds()*1000)
		}
	}
	_, _, err = r.measure(ctx, "access", func() error {
		for round := range accessRounds {
			var talkers sync.WaitGroup
			for _, t := range r.teams[:min(len(r.teams), talkingTeams)] {
				if delay := time.Duration(r.drill.Rand.Int64N(int64(accessSpread))); len(t.phones) > round {
					talkers.Go(func() { harness.Sleep(ctx, delay); talk(t.phones[round], t.group) })
				}
			}
			talkers.Wait()
			harness.Sleep(ctx, 300*time.Millisecond) // the last floor becomes free
		}
		return ctx.Err()
	})
	if len(accessMS) > 0 {
		r.drill.Figure(r.named("access_ms_p50"), harness.P50(accessMS))
		r.goal("access_ms_p95", harness.P95(accessMS), 80)
	}
	if len(failures) > 0 {
		return fmt.Errorf("%d presses failed, the first with: %w", len(failures), failures[0])
	}
	return err
}
