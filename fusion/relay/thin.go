package relay

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ThinLink carries packets of a few octets to one neighbour. Package transports documents its behaviour.
type ThinLink interface {
	anyLink
	SendPacket(ctx context.Context, level fusion.Precedence, packet []byte) error
	ReceivePacket(ctx context.Context) ([]byte, error)
}

// netLink is a transports.NetLink.
type netLink interface {
	SendNet(ctx context.Context, level fusion.Precedence, packet []byte, toAll bool) error
}

// sharedLink is a transports.SharedLink.
type sharedLink interface{ Texts() bearer.Texts }

// stationLink is a transports.StationLink.
type stationLink interface {
	netLink
	NetPacket() int
	ReceiveNet(ctx context.Context) ([]byte, error)
	Hearing() bearer.Hearing
}

// UpThin takes over a thin link, like Up. Its other end may be any member of the tree. A member that isn't enrolled
// here is first "met": a command adds it to the record as a peer, with its keys.
func (r *Relay) UpThin(l ThinLink) {
	meeting := state.Meeting{Site: l.Neighbour()}
	if due, _ := r.meetingDue(meeting); !due {
		r.upThin(l)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx == nil || r.stopped {
		l.Close("this node does not carry")
		return
	}
	r.running.Go(func() { // the device's other links mustn't wait for the record
		_ = r.meet(r.ctx, meeting) // if this fails, upThin finds no keys, and the device offers the link again
		r.upThin(l)
	})
}

func (r *Relay) meetingDue(x state.Meeting) (bool, error) {
	return state.Look(r.cfg.Record, func(v *state.View) (bool, error) { return v.MeetingDue(x) })
}

func (r *Relay) meet(ctx context.Context, x state.Meeting) error {
	if due, err := r.meetingDue(x); !due {
		return err
	}
	return errors.Join(r.commit(ctx, &queue.Proposal{Type: command.PeerMeet, Payload: x}), r.sync())
}

func (r *Relay) upThin(l ThinLink) {
	out, in, err := r.pairKeys(l.Neighbour())
	if r.keyless.note(l, err); err != nil {
		r.log.Warn("a thin bearer has no keys for its other end", "site", l.Neighbour(), "error", err)
		l.Close("no keys for its other end")
		return
	}
	s, p := &thinSession{relay: r, link: l, keyOut: out, keyIn: in}, l.Profile()
	cfg := thin.Config{Profile: p, Caller: r.cfg.Self < l.Neighbour(), Epoch: rand.Uint32() | 1, Clock: r.cfg.Now}
	if station, is := l.(stationLink); is && !r.cfg.Self.Terminal() { // no site takes a terminal into its net
		cfg.NetPacket = station.NetPacket()
	}
	pair := thin.PairConfig{Self: r.cfg.Self, Neighbour: l.Neighbour(), Out: out, In: in, Clear: p.Clear,
		Record: r.cfg.Record, Key: r.cfg.Key, Texts: r.cfg.Texts}
	if r.isCutTerminal(l.Neighbour()) {
		cfg.Pair = thin.NewPair(pair)
		r.listenOnly(s, cfg)
		return
	}
	pair.Dated, pair.Sent = s.noteDate, s.logFrame
	s.pair = thin.NewPair(pair)
	cfg.Tell, cfg.Pair = r.handle, s.pair
	p.Packet, p.Bundles = p.Frame, true // a packet size marks the link as thin for the queue
	r.up(l, queue.LinkUp{Profile: p, Streams: cfg.Streams()}, func(ctx context.Context, c *openLink) {
		cfg.Link = c.id
		s.open, s.end = c, thin.New(cfg)
		r.running.Go(func() {
			if cfg.Streams() {
				var leave func()
				s.stream, leave = r.joinStream(s, thin.StreamLink{ID: c.id, Pair: s.pair, Profile: cfg.Profile,
					Packet: cmp.Or(cfg.NetPacket, p.Frame)})
				defer leave()
			}
			s.run(ctx)
		})
		if !r.cfg.Self.Terminal() && !l.Neighbour().Terminal() { // a terminal is switched off between missions
			r.running.Go(func() { r.probeWhileIdle(ctx, c) })
		}
	})
}

// pairKeys returns the keys that authenticate frames between this site and a neighbour.
func (r *Relay) pairKeys(neighbour fusion.Site) (out, in compact.Key, err error) {
	if r.cfg.Box == nil {
		return nil, nil, errors.New("this node has no key for thin bearers")
	}
	p, err := state.Look(r.cfg.Record, func(v *state.View) (state.Peer, error) { return v.Peer(neighbour) })
	if err != nil {
		return nil, nil, err
	}
	return compact.Keys(r.cfg.Self, r.cfg.Box, neighbour, p.Box)
}
