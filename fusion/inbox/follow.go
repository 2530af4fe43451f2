package inbox

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxRefusals limits the refused messages that wait for a slow device.
const maxRefusals = 64

// Follow yields the items that wait, and then those of each new event, until ctx ends. An item may come again, so pass
// each batch to Show. An error comes with the items that could be read, and ends Follow only if hasEnded holds.
func (b *Inbox) Follow(ctx context.Context) iter.Seq2[[]Item, error] {
	return func(yield func([]Item, error) bool) {
		var running sync.WaitGroup
		defer running.Wait()
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		refused, recorded := make(chan reading, maxRefusals), make(chan reading)
		if refusals := b.service.deps.Refusals; refusals != nil {
			defer refusals(func(m state.Message, _ string) {
				select {
				case refused <- func() ([]Item, error) { return b.ofRefused(m), nil }:
				default:
				}
			})()
		}
		running.Go(func() { b.followRecord(ctx, recorded) })
		for {
			var next reading
			select {
			case next = <-recorded:
			case next = <-refused:
			case <-ctx.Done():
				return
			}
			if list, err := next(); (len(list) > 0 || err != nil) && (!yield(list, err) || hasEnded(err)) {
				return
			}
		}
	}
}

// reading is a deferred query. It runs only when the device is ready for its result, which is then up to date.
type reading func() ([]Item, error)

// hasEnded reports whether an error means that the device has lost its access, as when its user is disabled.
func hasEnded(err error) bool { return err != nil && fusion.FaultOf(err) == fusion.NotAllowed }

func (b *Inbox) followRecord(ctx context.Context, out chan<- reading) {
	record := b.service.record
	send := func(r reading) {
		select {
		case out <- r:
		case <-ctx.Done():
		}
	}
	for ctx.Err() == nil {
		last, _ := state.Look(record, (*state.View).LastEvent) // after a failure, Next finds the gap
		send(b.Waiting)
		for ctx.Err() == nil {
			events, err := record.Next(ctx, last)
			if err != nil || !state.EventFollows(last, events[0].Seq) { // events are missing, as after a snapshot
				break
			}
			last = events[len(events)-1].Seq
			for _, e := range events {
				if b.mayConcern(e) {
					send(func() ([]Item, error) { return b.OfEvent(e) })
				}
			}
		}
		jobs.Pause(ctx, time.Second)
	}
}

// Waiting is Open without the items that the person has dealt with, such as a confirmed order that still holds.
func (b *Inbox) Waiting() ([]Item, error) {
	list, err := b.Open()
	return Waiting(list), err
}

// mayConcern cheaply rules out events that can't give an item. It skips the changes of an order that the device was
// shown already, since the order's list changes with each confirmation.
func (b *Inbox) mayConcern(e state.Event) bool {
	switch x := e.Data.(type) {
	case state.Message, state.Alert, state.Concerned:
		return true
	case state.RollCall:
		return !x.IsOrder() || !b.shown.hasOrder(state.OrderMessageID(x.ID))
	case state.Member:
		vis := b.known.Load()
		return !e.Gone && vis != nil && x.Unit == vis.Unit.Number
	}
	return false
}

// OfEvent returns what an event tells the person, for a gateway that follows the record for many devices at once.
// Somebody who joins a group gets what is pressing there.
func (b *Inbox) OfEvent(e state.Event) ([]Item, error) {
	if !b.mayConcern(e) {
		return nil, nil
	}
	if _, joins := e.Data.(state.Member); joins {
		list, err := b.Waiting()
		return dispatch.Filter(list, Item.Pressing), err
	}
	return read(b, func(s *survey) ([]Item, error) {
		if it, found := s.ofEvent(e); found {
			return s.finish([]Item{it})
		}
		return nil, s.err
	})
}

// ofRefused tells a writer that the site has refused a held message.
func (b *Inbox) ofRefused(m state.Message) []Item {
	if vis := b.known.Load(); vis == nil || !vis.IsOwn(m.From) {
		return nil
	}
	return []Item{{ID: m.ID.Derive("refused"), Text: HeldRefused(m).Text, Level: fusion.Routine, Waits: true}}
}
