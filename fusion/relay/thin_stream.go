package relay

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// streamPause is the shortest time between two looks at the line, which changes with each input of a busy relay.
	streamPause = 20 * time.Millisecond
	netKeyEvery = 5 * time.Second // how often a net key is looked for; it must be due twice in a row
)

// deviceName tells the Beidou cards and radios of a node apart. A link without a named device has its own.
type deviceName struct {
	bearer, device string
	link           queue.LinkID
}

// deviceStream runs the thin.Stream of one card or radio. It codes and signs outside the relay's lock.
type deviceStream struct {
	relay *Relay
	wake  chan struct{}
	stop  context.CancelFunc
	users int // its links; guarded by Relay.mu

	mu          sync.Mutex // taken before Relay.mu
	stream      *thin.Stream
	links       map[queue.LinkID]*thinSession
	takeBack    map[*thin.Outgoing]context.CancelFunc // the packets that the device has
	pausedUntil time.Time
}

// joinStream adds a link to its device's stream, which the first link starts and the last one ends.
func (r *Relay) joinStream(s *thinSession, l thin.StreamLink) (d *deviceStream, leave func()) {
	name := deviceName{bearer: l.Profile.Name, device: l.Profile.Device}
	if name.device == "" {
		name.link = l.ID
	}
	r.mu.Lock()
	if d = r.streams[name]; d == nil {
		d = r.startStream()
		r.streams[name] = d
	}
	d.users++
	r.mu.Unlock()
	d.with(func() {
		d.links[l.ID] = s
		d.stream.Add(l)
	})
	return d, func() {
		d.with(func() {
			delete(d.links, l.ID)
			d.stream.Remove(l.ID)
		})
		r.mu.Lock()
		defer r.mu.Unlock()
		if d.users--; d.users == 0 {
			delete(r.streams, name)
			d.stop()
		}
	}
}

// startStream needs Relay.mu.
func (r *Relay) startStream() *deviceStream {
	ctx, stop := context.WithCancel(r.ctx)
	d := &deviceStream{relay: r, wake: make(chan struct{}, 1), stop: stop, links: make(map[queue.LinkID]*thinSession),
		takeBack: make(map[*thin.Outgoing]context.CancelFunc)}
	d.stream = thin.NewStream(thin.StreamConfig{Key: r.cfg.Key, Box: r.cfg.Box, Record: r.cfg.Record,
		Slot: r.slot, Bundle: r.Bundle, Tell: r.handle, Number: uint8(rand.Uint32())})
	r.running.Go(func() { d.run(ctx) })
	return d
}

func (r *Relay) slot(links []queue.LinkID) queue.Slot {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Machine().Slot(links)
}

// with changes the stream, and has it look at the line again.
func (d *deviceStream) with(change func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change()
	jobs.Poke(d.wake)
}

func (d *deviceStream) run(ctx context.Context) {
	for jobs.Pause(ctx, streamPause) {
		wait := untilNextEvent
		if again := d.step(ctx); !again.IsZero() {
			wait = again.Sub(d.relay.cfg.Now())
		}
		select {
		case <-d.wake:
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}
}

// step takes back outdated packets, and gives the device new ones. It returns when it is due again; zero: not before a
// change.
func (d *deviceStream) step(ctx context.Context) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	for p, takeBack := range d.takeBack {
		if d.stream.Outdated(p) {
			takeBack()
		}
	}
	now := d.relay.cfg.Now()
	if now.Before(d.pausedUntil) {
		return d.pausedUntil
	}
	for {
		p, again := d.stream.Next(now)
		if p == nil {
			return again
		}
		sendCtx, takeBack := context.WithCancel(ctx)
		d.takeBack[p] = takeBack
		s := d.links[p.Link]
		d.relay.running.Go(func() { d.send(sendCtx, s, p) })
	}
}

func (d *deviceStream) send(ctx context.Context, s *thinSession, p *thin.Outgoing) {
	_, onNet := s.link.(stationLink)
	err := s.sendPacket(ctx, p.Level, p.Data, onNet, p.ToAll)
	failed := err != nil && ctx.Err() == nil
	if failed {
		d.relay.linkFailed(s.open, err)
	}
	d.with(func() {
		d.takeBack[p]()
		delete(d.takeBack, p)
		if err == nil {
			d.stream.Sent(d.relay.cfg.Now(), p)
		} else if d.stream.TakenBack(p); failed {
			d.pausedUntil = d.relay.cfg.Now().Add(refusalPause)
		}
	})
}

// handOutNetKeys gives the sites below the keys of our broadcasts. It waits until their set is steady, since sites join
// and a device's links come up one by one.
func (r *Relay) handOutNetKeys(ctx context.Context) {
	var before fusion.ID
	for jobs.Pause(ctx, netKeyEvery) {
		devices := r.hearers()
		key, err := state.Look(r.cfg.Record, func(v *state.View) (*state.NetKey, error) {
			return thin.NetKeyDue(v, r.cfg.Self, r.cfg.Box, devices)
		})
		if key != nil && key.ID == before {
			err = r.commit(ctx, &queue.Proposal{Type: command.NetKeyAdd, Payload: *key})
		}
		if before = (fusion.ID{}); key != nil && err == nil {
			before = key.ID
		} else if err != nil && ctx.Err() == nil {
			r.log.DebugContext(ctx, "a net key waits", "error", err)
		}
	}
}

// hearers lists those of each device, in a steady order.
func (r *Relay) hearers() (devices []tree.Set) {
	r.mu.Lock()
	streams := slices.Collect(maps.Values(r.streams))
	r.mu.Unlock()
	for _, d := range streams {
		d.mu.Lock()
		devices = append(devices, d.stream.Hearers())
		d.mu.Unlock()
	}
	slices.SortFunc(devices, func(a, b tree.Set) int { return slices.Compare(a[:], b[:]) })
	return devices
}
