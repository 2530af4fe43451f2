package thin

import (
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// Config configures an End.
type Config struct {
	Link      queue.LinkID
	Profile   bearer.Profile
	NetPacket int    // see transports.StationLink; 0: the link isn't on a radio net
	Caller    bool   // true at exactly one end
	Epoch     uint32 // tells this End from earlier ones; not 0
	Pair      *Pair
	Clock     func() time.Time // dates frames. The methods' times only drive timers
	Tell      func(queue.Input)
}

// netRound is about how many packets of other stations come between two of one station.
const netRound = 8

// roomNotReported is reportedFull at the start and after each frame, when the queue needs a new queue.Room.
const roomNotReported = -1

// pending is a frame that hasn't left the link yet.
type pending struct {
	level  fusion.Precedence
	octets int
}

// End is one end of a thin link. Not safe for concurrent use.
type End struct {
	Direct *Channel // for packets between the two ends
	Net    *Channel // for packets of a radio net that several stations share; nil: none

	cfg          Config
	sending      *Channel // the channel that got the latest frame
	transfers    map[uint64]pending
	long         assemblies
	received     uint64 // counts the frames that have arrived
	reportedFull int    // the number of full levels that the queue was last told
}

// New makes an End without frames.
func New(cfg Config) *End {
	e, p := &End{cfg: cfg, transfers: make(map[uint64]pending), reportedFull: roomNotReported}, cfg.Profile
	if p.Period > 0 {
		e.Direct = e.postChannel(post.Config{Packet: p.Frame, Period: p.Period, Delay: p.Delay})
	} else {
		e.Direct = &Channel{end: e, parts: newPathFragmenter(p, cfg.Caller, cfg.Epoch)}
	}
	if e.sending = e.Direct; cfg.NetPacket > 0 {
		e.Net = e.postChannel(post.Config{Packet: cfg.NetPacket, Period: netRound * packetTime(p)})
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
	case errors.Is(err, errSilent):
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

func (e *End) send(now time.Time, x queue.Send) error {
	p, c := e.cfg.Pair, e.choose()
	r, err := p.recordOf(x.Bundle.Data)
	if err != nil {
		return err
	}
	var frame []byte
	if c.post == nil && p.ReadsRecords() {
		r.InFull = true // the path repeats until the frame has come, so nothing would show that it can't be read
		frame, err = p.seal([]record.Record{r})
	} else {
		frame, err = p.frameOf(e.cfg.Clock(), r)
	}
	if err == nil {
		err = c.parts.Send(now, x.Bundle.Transfer, x.Level, frame)
	}
	if err == nil {
		e.transfers[x.Bundle.Transfer] = pending{x.Level, len(frame)}
		p.noteSent(r, len(frame))
	}
	return err
}

// Streams reports whether the link's device has a Stream: it is a card, or a station of a radio net.
func (cfg Config) Streams() bool { return cfg.Profile.Period > 0 || cfg.NetPacket > 0 }

// choose selects the channel for the next frame: Net if there is one, once the neighbour's release understands it.
func (e *End) choose() *Channel {
	if e.sending = e.Direct; e.Net != nil && e.cfg.Pair.readsSigned() {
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
	if e.Direct.drop(number); e.Net != nil {
		e.Net.drop(number)
	}
}

func (e *End) left(number uint64) {
	delete(e.transfers, number)
	e.cfg.Tell(queue.Left{Link: e.cfg.Link, Transfer: number})
}

// Take gives the queue the letters of a frame or a stream's packet that has arrived, and returns its notes. genuine says
// that something in it came from the neighbour. A broadcast for other sites is no error.
func (e *End) Take(frame []byte) (notes [][]byte, genuine bool, err error) {
	if !hasRecords(frame) {
		data, err := e.cfg.Pair.openFrame(e.cfg.Clock(), frame)
		e.deliver(data)
		return nil, err == nil, err
	}
	for _, unit := range splitParts(frame) {
		if unit[0] == pairPiece || unit[0] == signedPiece {
			unit = e.long.add(unit)
		}
		if unit == nil || (unit[0] != pairUnit && unit[0] != signedUnit) {
			continue
		}
		records, openErr := e.cfg.Pair.open(unit)
		if genuine = genuine || openErr == nil; frame[0] == pairUnit || !errors.Is(openErr, compact.ErrForged) {
			err = errors.Join(err, openErr)
		}
		for _, r := range records {
			if r.Content == nil {
				notes = append(notes, r.Note)
				continue
			}
			data, takeErr := e.cfg.Pair.bundleOf(e.cfg.Clock(), r)
			e.deliver(data)
			err = errors.Join(err, takeErr)
		}
	}
	return notes, genuine, err
}

func (e *End) deliver(bundle []byte) {
	if bundle != nil {
		e.received++
		e.cfg.Tell(queue.Received{Link: e.cfg.Link, Bundle: bearer.Bundle{Transfer: e.received, Data: bundle}})
	}
}
