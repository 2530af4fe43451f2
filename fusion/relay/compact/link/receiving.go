package link

import (
	"slices"
	"time"
)

// A message in transfer occupies one of a few slots; a parity bit tells it from the slot's previous message.
// The receiver reports which fragments have arrived, by itself or when the sender polls.

// incoming is the transfer in one of the other end's slots.
type incoming struct {
	begun      bool
	parity     uint8
	complete   bool
	data       []byte
	arrived    []bool
	count      int
	total      int // number of fragments; 0: not known yet
	base       int // the first missing fragment
	unreported int // fragments since our last report
	reportDue  bool
	polled     bool // the report was requested by a poll
}

// open returns the transfer with an ID. It ends the slot's previous transfer.
func (m *Machine) open(p transferID) *incoming {
	in := &m.incoming[p.slot]
	if !in.begun || in.parity != p.parity {
		*in = incoming{begun: true, parity: p.parity}
	}
	return in
}

// handleFragment processes a fragment.
func (m *Machine) handleFragment(f *frame) {
	in := m.open(f.transferID)
	index := unwrapIndex(in.base, f.index)
	duplicate := index < len(in.arrived) && (index < 0 || in.arrived[index])
	if in.complete || duplicate {
		in.reportDue = true // our report was lost
		return
	}
	contradictsKnownEnd := in.total > 0 && (index >= in.total || f.last)
	endsTooEarly := f.last && index < len(in.arrived)-1
	if contradictsKnownEnd || endsTooEarly || index >= maxFragments {
		m.stats.Noise++
		return
	}
	gap := index > len(in.arrived)
	from, to := index*fragmentSize, index*fragmentSize+len(f.data)
	if to > len(in.data) {
		in.data = append(in.data, make([]byte, to-len(in.data))...)
		in.arrived = append(in.arrived, make([]bool, index+1-len(in.arrived))...)
	}
	copy(in.data[from:to], f.data)
	in.arrived[index] = true
	in.count++
	in.unreported++
	if f.last {
		in.total = index + 1
	}
	for in.base < len(in.arrived) && in.arrived[in.base] {
		in.base++
	}
	if in.count == in.total {
		m.delivered = append(m.delivered, in.data)
		*in = incoming{begun: true, parity: in.parity, complete: true, reportDue: true}
		return
	}
	in.reportDue = in.reportDue || gap || in.unreported >= reportGap
}

// handlePoll processes a poll.
func (m *Machine) handlePoll(f *frame) {
	for _, p := range f.polled {
		in := m.open(p)
		in.reportDue, in.polled = true, true
	}
}

// reportAll makes a report due for every incomplete message, when our turn on a half-duplex path begins.
func (m *Machine) reportAll() {
	for i := range m.incoming {
		in := &m.incoming[i]
		in.reportDue = in.reportDue || (in.begun && !in.complete)
	}
}

// reportDue reports whether a report is due.
func (m *Machine) reportDue() bool {
	return slices.ContainsFunc(m.incoming[:], func(in incoming) bool { return in.reportDue })
}

// report returns a report about as many transfers as fit into a frame.
func (m *Machine) report() pendingFrame {
	f := frame{kind: report}
	size := 1 + crcSize
	var reported []*incoming
	for i := range m.incoming {
		in := &m.incoming[i]
		if !in.reportDue {
			continue
		}
		e := in.entry(uint8(i))
		size += e.size()
		if size > FrameSize {
			break
		}
		f.entries, reported = append(f.entries, e), append(reported, in)
		if in.polled {
			f.kind = answer
		}
	}
	return pendingFrame{f, func(time.Time) { // runs once the frame is sent
		m.flashSinceReport = 0
		for _, in := range reported {
			in.reportDue, in.polled, in.unreported = false, false, 0
		}
	}}
}

func (in *incoming) entry(slot uint8) entry {
	e := entry{transferID: transferID{slot, in.parity}, complete: in.complete, base: uint8(in.base)}
	for i := in.base + 1; i < min(len(in.arrived), in.base+window); i++ {
		if !in.arrived[i] {
			continue
		}
		bit := i - in.base - 1
		for len(e.bitmap) <= bit/8 {
			e.bitmap = append(e.bitmap, 0)
		}
		e.bitmap[bit/8] |= 1 << (bit % 8)
	}
	return e
}
