package thin

import (
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Config configures an End.
type Config struct {
	Link      queue.LinkID
	Profile   bearer.Profile
	NetPacket int    // see transports.StationLink; 0: the link isn't on a radio net
	Caller    bool   // true at exactly one end
	Epoch     uint32 // tells this End from earlier ones; not 0
	Codec     *queue.Thin
	Clock     func() time.Time // dates frames. The methods' times only drive timers
	Tell      func(queue.Input)
}

// netRound is about how many packets of other stations come between two of one station.
const netRound = 8

// roomNotReported is reportedFull at the start and after each frame, when the queue needs a new queue.Room.
const roomNotReported = -1

// transfer is a frame that hasn't left the link yet.
type transfer struct {
	level  fusion.Precedence
	octets int
}

// End is one end of a thin link. Not safe for concurrent use.
type End struct {
	Pair *Channel // for packets between the two ends, which every release understands
	Net  *Channel // for packets of a radio net that several stations share; nil: none

	cfg          Config
	sending      *Channel // the channel that got the latest frame
	transfers    map[uint64]transfer
	received     uint64 // counts the frames that have arrived
	reportedFull int    // the number of full levels that the queue was last told
}

// New makes an End without frames.
func New(cfg Config) *End {
	e, p := &End{cfg: cfg, transfers: make(map[uint64]transfer), reportedFull: roomNotReported}, cfg.Profile
	if p.Period > 0 {
		e.Pair = e.postChannel(post.Config{Packet: p.Frame, Period: p.Period, Delay: p.Delay})
	} else {
		e.Pair = &Channel{end: e, parts: newPathFragmenter(p, cfg.Caller, cfg.Epoch)}
	}
	if e.sending = e.Pair; cfg.NetPacket > 0 {
		e.Net = e.postChannel(post.Config{Packet: cfg.NetPacket, Period: netRound * packetTime(p), Repeats: true})
	}
	return e
}

func (e *End) postChannel(cfg post.Config) *Channel {
	m := post.New(cfg)
	return &Channel{end: e, parts: m, post: m}
}

// ReportRoom tells the queue which levels have room. A full channel still takes frames that are more urgent than all
// that it holds. ReportRoom returns false if the queue knows already.
func (e *End) ReportRoom() bool {
	octets, mostUrgent := 0, fusion.Routine+1
	for _, t := range e.transfers {
		octets, mostUrgent = octets+t.octets, min(mostUrgent, t.level)
	}
	full := 0 // how many levels have no room, counted from the least urgent
	if e.sending.full(octets) {
		full = int(fusion.Routine+1) - int(mostUrgent)
	}
	if full == e.reportedFull {
		return false
	}
	e.reportedFull = full
	e.cfg.Tell(queue.Room{Link: e.cfg.Link, Full: full})
	return true
}

// Send takes a bundle from the queue, and answers the queue if it can't go this way.
func (e *End) Send(now time.Time, x queue.Send) error {
	e.reportedFull = roomNotReported
	switch err := e.send(now, x); {
	case errors.Is(err, queue.ErrSilent):
		e.left(x.Bundle.Transfer)
	case err != nil:
		if x.Bundle.Answer = bearer.Refused; fusion.FaultOf(err) == fusion.Full {
			x.Bundle.Answer = bearer.Later
		}
		e.cfg.Tell(queue.Received{Link: e.cfg.Link, Bundle: x.Bundle})
		return err
	}
	return nil
}

func (e *End) send(now time.Time, x queue.Send) (err error) {
	var frame []byte
	if c := e.choose(); x.ToAll && c.post != nil {
		if frame, err = e.cfg.Codec.OutToAll(x.Bundle.Data); err == nil {
			err = c.post.SendToAll(x.Bundle.Transfer, x.Level, frame)
		}
	} else if frame, err = e.cfg.Codec.Out(e.cfg.Clock(), x.Bundle.Data); err == nil {
		err = c.parts.Send(now, x.Bundle.Transfer, x.Level, frame)
	}
	if err == nil {
		e.transfers[x.Bundle.Transfer] = transfer{x.Level, len(frame)}
	}
	return err
}

// choose selects the channel for the next frame: Net if there is one, once the neighbour's release understands it.
func (e *End) choose() *Channel {
	if e.sending = e.Pair; e.Net != nil && e.cfg.Codec.ReadsSigned() {
		e.sending = e.Net
	}
	return e.sending
}

// SendNote sends a frame that the queue doesn't know, in place of an earlier one with that number.
func (e *End) SendNote(now time.Time, number uint64, level fusion.Precedence, frame []byte) error {
	e.Drop(number)
	return e.choose().parts.Send(now, number, level, frame)
}

// Drop abandons a transfer.
func (e *End) Drop(number uint64) {
	if e.Pair.drop(number); e.Net != nil {
		e.Net.drop(number)
	}
}

func (e *End) left(number uint64) {
	delete(e.transfers, number)
	e.cfg.Tell(queue.Left{Link: e.cfg.Link, Transfer: number})
}

// Take gives the queue a frame that has arrived. It ignores one that was sent to all, but is for others.
func (e *End) Take(frame []byte) error {
	data, err := e.cfg.Codec.In(e.cfg.Clock(), frame)
	if err == nil && data != nil {
		e.received++
		e.cfg.Tell(queue.Received{Link: e.cfg.Link, Bundle: bearer.Bundle{Transfer: e.received, Data: data}})
	}
	return err
}
