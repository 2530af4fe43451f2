package video

// maxShifts is how many changes of a viewer's numbering are remembered, for late packets and for repeated
// ones.
const maxShifts = 64

// keptKeyFrames is for how many shifts the key frame is kept in memory. One takes up to a megabyte for each
// viewer, and nobody asks for packets of older ones.
const keptKeyFrames = 2

// halfRange compares sequence numbers that wrap around: a-b < halfRange means that a is at or after b.
const halfRange = 1 << 15

func seqAtOrAfter(a, b uint16) bool { return a-b < halfRange }
func seqBefore(a, b uint16) bool    { return b-a-1 < halfRange }

// numbering gives a viewer continuous sequence numbers and timestamps, whichever layers it gets and whatever
// is left out. Packets that were lost before the switch stay a gap.
type numbering struct {
	shifts [maxShifts]shift // a ring; the newest one is at count-1
	count  int
	next   uint16 // the number after the highest one so far
	time   uint32 // timestamp of the last packet
}

// shift converts a layer's numbers to the viewer's, from one of the viewer's numbers on.
type shift struct {
	layer uint8
	kept  bool      // for the packets of a kept key frame, not of the stream
	key   *keyFrame // that key frame, only for the last shifts
	from  uint16    // the viewer's first number with this shift
	add   uint16    // viewer's number = layer's number + add
	time  uint32    // the same for timestamps
}

// begin starts a new run: the layer's number seq becomes the viewer's next one, and the timestamp advances by
// ahead ticks.
func (n *numbering) begin(layer uint8, key *keyFrame, seq uint16, time, ahead uint32) {
	n.push(shift{layer: layer, kept: key != nil, key: key, from: n.next, add: n.next - seq, time: n.time + ahead - time})
}

// closeGap continues the run after packets were left out: the layer's number seq becomes the viewer's next
// one.
func (n *numbering) closeGap(seq uint16) {
	s := *n.last()
	s.from, s.add = n.next, n.next-seq
	n.push(s)
}

func (n *numbering) push(s shift) {
	n.shifts[n.count%maxShifts] = s
	n.count++
	if n.count > keptKeyFrames {
		n.shifts[(n.count-keptKeyFrames-1)%maxShifts].key = nil
	}
}

func (n *numbering) last() *shift { return &n.shifts[(n.count-1)%maxShifts] }

// pass returns the viewer's number and timestamp of a packet that comes in order.
func (n *numbering) pass(seq uint16, time uint32) (uint16, uint32) {
	s := n.last()
	viewerSeq := seq + s.add
	n.next, n.time = viewerSeq+1, time+s.time
	return viewerSeq, n.time
}

// late returns the viewer's number and timestamp of a late packet. It returns false if the viewer wasn't
// meant to get it, or if the packet is too old to tell.
func (n *numbering) late(layer uint8, seq uint16, time uint32) (uint16, uint32, bool) {
	end := n.next
	for i := n.count - 1; i >= 0 && i >= n.count-maxShifts; i-- {
		s := &n.shifts[i%maxShifts]
		viewerSeq := seq + s.add
		inThisShift := seqAtOrAfter(viewerSeq, s.from) && seqBefore(viewerSeq, end)
		if s.layer == layer && !s.kept && inThisShift {
			return viewerSeq, time + s.time, true
		}
		end = s.from
	}
	return 0, 0, false
}

// find returns the packet that had one of the viewer's numbers.
func (n *numbering) find(viewerSeq uint16) (s shift, seq uint16, ok bool) {
	if !seqBefore(viewerSeq, n.next) { // not sent yet
		return shift{}, 0, false
	}
	for i := n.count - 1; i >= 0 && i >= n.count-maxShifts; i-- {
		if s := n.shifts[i%maxShifts]; seqAtOrAfter(viewerSeq, s.from) {
			return s, viewerSeq - s.add, true
		}
	}
	return shift{}, 0, false
}
