package relay

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	maxClockNote  = 512 // octets
	maxClockNotes = 256 // that wait to be handled
	// oddDate is how far from our time an op on a thin link must be dated for the clocks to be compared.
	oddDate = time.Hour
)

// clockNote asks a neighbour for the time, or answers. Only an answer has a time, since only its delay is known.
type clockNote struct {
	Nonce  uint64             `cbor:"1,keyasint"`
	Upward bool               `cbor:"2,keyasint,omitempty"` // a warning waits: ask the sites above too
	Jumped bool               `cbor:"3,keyasint,omitempty"` // the sender's clock was set: ask it in turn
	Answer *clocks.Reading    `cbor:"4,keyasint,omitempty"`
	Above  []clocks.SiteTimes `cbor:"5,keyasint,omitempty"` // for a site below: see Board.ForBelow
	Below  bool               `cbor:"6,keyasint,omitempty"` // the sender is such a site
}

type arrivedClockNote struct {
	clockNote
	clockPath
}

// sendClockNote drops a note for which the link has no room. The question is then repeated.
func (r *Relay) sendClockNote(p Path, n clockNote) {
	data, err := command.Marshal(n)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch c := r.links[p.Link]; {
	case err != nil || c == nil:
	case !p.Thin:
		r.handleLocked(queue.ClockNote{Link: p.Link, Site: p.Site, Data: data})
	case len(c.probes.clockNotes) < cap(c.probes.clockNotes):
		transfer := uint64(clockQuestionTransfer)
		if n.Answer != nil {
			transfer = clockAnswerTransfer
		}
		c.probes.clockNotes <- thinClockNote{transfer, data}
	}
}

func (r *Relay) clockNoteArrived(x queue.ClockNote) {
	n := arrivedClockNote{clockPath: clockPath{x.Link, x.Site}}
	if r.cfg.Clocks == nil || len(x.Data) > maxClockNote || command.UnmarshalLoose(x.Data, &n.clockNote) != nil {
		return
	}
	select {
	case r.clockNotes <- n:
	default:
	}
}

type thinClockNote struct {
	transfer uint64
	data     []byte
}

// queueClockNote puts a note behind alerts and severe warnings, in place of an earlier one.
func (s *thinSession) queueClockNote(n thinClockNote) {
	s.sendNote(n.transfer, fusion.Immediate, compact.SealClockNote(s.keyOut, n.data))
}

// takeClockNote handles a frame if it is a note about clocks, and reports whether it is. A note that has come before is
// ignored, so that replaying it can't make us spend air time on answers.
func (s *thinSession) takeClockNote(frame []byte) bool {
	data, ok := compact.OpenClockNote(s.keyIn, frame)
	if ok && len(data) <= maxClockNote && !slices.Contains(s.clockNotes, string(data)) {
		s.clockNotes = append(s.clockNotes[max(0, len(s.clockNotes)+1-maxEchoed):], string(data))
		s.relay.clockNoteArrived(queue.ClockNote{Link: s.open.id, Site: s.link.Neighbour(), Data: data})
	}
	return ok
}

// noteDate notes whether an op that has arrived is dated far from our time, which is a reason to compare clocks.
func (s *thinSession) noteDate(at time.Time) {
	s.open.probes.oddDate.Store(s.relay.cfg.Now().Sub(at).Abs() > oddDate)
}

// takeOddDate reports, once, that the latest op on a thin link was dated far from our time.
func (r *Relay) takeOddDate(link queue.LinkID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.links[link] != nil && r.links[link].probes.oddDate.Swap(false)
}
