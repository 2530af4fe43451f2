package order

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/spoken"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

const (
	signalLength = 3 * time.Second
	floorTimeout = 5 * time.Second // if another emergency holds the floor that long, only the message is sent
	signalName   = state.OrderSignalName
	reminderName = state.OrderReminderName
)

// pattern is the signal: two alternating tones that pass every vocoder, and that nothing else on the air
// sounds like.
func pattern() tone.Pattern {
	const loud = -6 // dBm0
	return tone.Pattern{Repeat: true, Parts: []tone.Part{
		{Hz: [2]float64{950}, Level: loud, For: 250 * time.Millisecond},
		{Hz: [2]float64{650}, Level: loud, For: 250 * time.Millisecond},
	}}
}

// signalLeg is the leg that plays the signal. It hears nothing. It belongs to no unit, so its emergency ends with
// it, and nobody takes it for the voice of the person who gave the order.
type signalLeg struct{ indications chan talk.Indication }

func (leg *signalLeg) Unit() fusion.Number                   { return 0 }
func (leg *signalLeg) Format() codec.Params                  { return codec.Params{ID: codec.Opus} }
func (leg *signalLeg) Outlet() voice.Outlet                  { return leg }
func (leg *signalLeg) SingleStream() bool                    { return true }
func (leg *signalLeg) Begin(voice.Info) (int, bool)          { return 0, false }
func (leg *signalLeg) End(voice.Info, int)                   {}
func (leg *signalLeg) Deliver(*voice.Packet, []voice.Target) {}

// Indicate implements talk.Leg.
func (leg *signalLeg) Indicate(i talk.Indication) {
	select {
	case leg.indications <- i:
	default: // only the answer to its request matters, which is among the first
	}
}

// signal plays the signal in each conversation, or in none if one of them is unknown. g.mu is held.
func (g *Giver) signal(groups []fusion.Number, o *order) error {
	legs, seats := make([]*signalLeg, len(groups)), make([]talk.Seat, 0, len(groups))
	for i, n := range groups {
		legs[i] = &signalLeg{indications: make(chan talk.Indication, 16)}
		seat, err := g.deps.Talks.Join(g.ctx, fusion.GroupTalk(n), legs[i], talk.JoinOptions{
			Name: signalName, Via: "console", MayTalk: true, MayEmergency: true, Dispatcher: true, Mark: &o.exercise,
		})
		if err != nil {
			for _, s := range seats {
				s.Leave()
			}
			return err
		}
		seats = append(seats, seat)
	}
	for i, n := range groups {
		g.signalIn(n, o, legs[i], seats[i])
	}
	return nil
}

// signalIn plays the signal in one conversation. If it fails, the order's list says so.
func (g *Giver) signalIn(group fusion.Number, o *order, leg *signalLeg, seat talk.Seat) {
	ctx, id := g.ctx, signalID(o.roll.ID, group, group == o.roll.Group)
	heard := g.signals[id]
	g.running.Go(func() {
		defer seat.Leave()
		if heard != nil { // another node has begun this signal; repeat it only if it breaks off
			if awaitSignalEnd(ctx, heard.done) {
				return
			}
			id = id.Derive("again")
		}
		seat.Request(talk.Request{ID: id, Precedence: fusion.FlashOverride, Emergency: true})
		if !leg.awaitGrant(ctx, id, floorTimeout) {
			g.deps.Log.WarnContext(ctx, "the signal of an order does not get the floor", "group", group.String())
			o.update(func(r *state.RollCall) { r.Unheard = true })
			return
		}
		if err := playPattern(ctx, seat, signalLength, o.exercise); err != nil {
			g.deps.Log.ErrorContext(ctx, "the signal of an order broke off", "error", err)
			o.update(func(r *state.RollCall) { r.Unheard = true })
		}
		seat.Release()
		g.running.Go(func() { g.speakOrder(ctx, group, o) })
	})
}

// awaitSignalEnd waits for the end of a signal that another node plays. If the end doesn't come in time, the
// signal broke off with its node.
func awaitSignalEnd(ctx context.Context, done <-chan struct{}) bool {
	timer := time.NewTimer(signalLength + time.Second)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-ctx.Done():
		return true
	case <-timer.C:
		return false
	}
}

func (leg *signalLeg) awaitGrant(ctx context.Context, id fusion.ID, timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		select {
		case i := <-leg.indications:
			if i.Kind == talk.Granted && i.Request == id {
				return true
			}
		case <-timer.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// signalSound returns the pattern. An exercise's ends with words that say so: telephones and radios show no mark.
func signalSound(length time.Duration, exercise string) ([]int16, error) {
	pcm := make([]int16, int(length/voice.FrameTime)*codec.FrameSamples)
	tone.NewGenerator(pattern()).Read(pcm)
	if exercise == "" {
		return pcm, nil
	}
	mark, err := spoken.ExerciseMark()
	copy(pcm[max(0, len(pcm)-len(mark)):], mark)
	return pcm, err
}

func playPattern(ctx context.Context, seat talk.Seat, length time.Duration, exercise string) error {
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: 24_000})
	if err != nil {
		return err
	}
	sound, err := signalSound(length, exercise)
	if err != nil {
		return err
	}
	tick := time.NewTicker(voice.FrameTime)
	defer tick.Stop()
	p := voice.Packet{Codec: codec.Opus, Marker: true}
	for pcm := range slices.Chunk(sound, codec.FrameSamples) {
		if p.Payload, err = enc.Encode(p.Payload[:0], pcm); err != nil {
			return err
		}
		p.Arrived = time.Now()
		seat.Push(&p)
		p.Marker, p.Seq, p.Time = false, p.Seq+1, p.Time+codec.Opus.Ticks(voice.FrameTime)
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
