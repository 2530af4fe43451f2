package video

import "time"

// View is one viewer of a source. Its methods may be called from any goroutine, but not from an Outlet's
// Deliver.
type View struct {
	source *Source
	sink   Sink
	outlet Outlet
	handle int

	// Guarded by source.mu.
	ended              bool
	listens            bool         // it also gets the source's sound
	limit              uint64       // bit/s
	maxLayer           uint8        // the largest layer that it wants
	fixedLayer         uint8        // the only layer that it gets, plus 1; or noFixedLayer
	ladder             ladder       // chooses a layer (size of picture), stills or nothing, to fit limit
	step               Shown        // the result of its own ladder
	shown              Shown        // what the sink was told: step, limited by Source.upstream
	showCalled         bool         // the sink's Show has been called
	layer              uint8        // the layer that it gets
	needsKey           bool         // it needs a key frame before anything can be shown
	watchingSince      time.Time    // when it began to watch
	numbers            numbering    // maps the source's sequence numbers and timestamps to the viewer's
	dropper            frameDropper // leaves out pictures to fit limit
	sentAt             time.Time    // when the last packet was sent
	still              *keyFrame    // the last key frame that was sent as a still
	stillAt            time.Time
	stillRequestedAt   time.Time // since when a requested still has been missing
	keyBudgetUsedUntil time.Time // until when it has used up its requests for key frames
}

// noFixedLayer means that the view's ladder chooses the layer.
const noFixedLayer = 0

// codecNotTaken is the reason given to a Choosy sink that can't show the codec.
const codecNotTaken = "codec_not_taken"

// accepts reports whether the viewer can show a codec. An unknown codec counts as yes.
func (v *View) accepts(c Codec) bool {
	choosy, ok := v.sink.(Choosy)
	return !ok || c == 0 || choosy.Takes(c)
}

// Limit sets how much the link to this viewer can carry for these pictures, in bit/s.
func (v *View) Limit(bps uint64) {
	v.source.mu.Lock()
	defer v.source.unlock()
	v.limit = bps
	now := v.source.now()
	v.source.adapt(v, now)
	if v.fixedLayer != noFixedLayer {
		v.source.requestRates(now) // at once, since the sink has viewers of its own
	}
}

// Most sets the largest layer that the viewer wants. A small picture on a video wall needs no large one.
func (v *View) Most(layer uint8) {
	v.source.mu.Lock()
	defer v.source.unlock()
	v.maxLayer = layer
	v.source.adapt(v, v.source.now())
}

// KeyFrame says that the viewer can't continue without a key frame. Since that costs all viewers, each one
// may ask keyBurst times in a row and then once per viewerKeyEvery. A viewer of stills needs none.
func (v *View) KeyFrame() {
	v.source.mu.Lock()
	defer v.source.unlock()
	now := v.source.now()
	showsStill := v.step.Step != Moving && !v.sentAt.IsZero()
	askedTooOften := v.keyBudgetUsedUntil.Sub(now) > (keyBurst-1)*viewerKeyEvery
	if v.ended || showsStill || askedTooOften {
		return
	}
	if !v.source.requestKeyFrame(v.layer, now) {
		return // another request has just been made
	}
	if v.keyBudgetUsedUntil.Before(now) {
		v.keyBudgetUsedUntil = now
	}
	v.keyBudgetUsedUntil = v.keyBudgetUsedUntil.Add(viewerKeyEvery)
}

// Lost repeats packets by the viewer's own sequence numbers, if they are still kept.
func (v *View) Lost(seqs ...uint16) {
	v.source.mu.Lock()
	defer v.source.unlock()
	if v.ended {
		return
	}
	for _, viewerSeq := range seqs {
		if p, ok := v.findSent(viewerSeq); ok {
			v.source.stats.resent.Add(1)
			to := [1]Target{{Sink: v.sink, Handle: v.handle, Seq: viewerSeq, Time: p.Time}}
			v.outlet.Deliver(&p, to[:])
		}
	}
}

// Still requests one current picture for a viewer who gets only stills, or nothing, because some link is too
// slow. It may take long. For moving pictures it does nothing.
func (v *View) Still() {
	v.source.mu.Lock()
	defer v.source.unlock()
	if v.ended || v.shown.Step == Moving || v.limit == 0 {
		return
	}
	if b, ok := v.source.origin.(Borrowed); ok { // the pictures come from another switch
		v.source.pendingCalls = append(v.source.pendingCalls, b.Still)
	}
	if now := v.source.now(); v.step.Step != Moving && v.stillRequestedAt.IsZero() {
		v.stillRequestedAt = now
		v.source.requestRates(now)
		v.source.requestKeyFrame(v.step.Layer, now)
	}
}

// Shown returns what the viewer gets at present.
func (v *View) Shown() Shown {
	v.source.mu.Lock()
	defer v.source.unlock()
	return v.shown
}

// Close ends the view. The sink's End gets the reason closed.
func (v *View) Close() {
	v.source.mu.Lock()
	defer v.source.unlock()
	v.source.endView(v, "closed")
}

// Release is Close for another switch, which has waited for viewers itself. A Borrowed source doesn't wait again, or
// the waits would add up along a chain of sites.
func (v *View) Release() {
	s := v.source
	s.mu.Lock()
	defer s.unlock()
	s.endView(v, "closed")
	if _, borrowed := s.origin.(Borrowed); borrowed && len(s.views) == 0 {
		s.unwatchedSince = s.now().Add(restartTime - linger)
	}
}

// findSent finds a packet that the viewer was sent, with the viewer's timestamp. mapping says how the
// packet was renumbered; its time is the offset from the source's timestamps to the viewer's.
func (v *View) findSent(viewerSeq uint16) (Packet, bool) {
	mapping, seq, ok := v.numbers.find(viewerSeq)
	if !ok {
		return Packet{}, false
	}
	if mapping.kept { // it was part of a key frame sent from memory
		if mapping.key == nil {
			return Packet{}, false
		}
		i := int(seq - mapping.key.packets[0].seq)
		if i >= len(mapping.key.packets) {
			return Packet{}, false
		}
		p := mapping.key.packet(i)
		p.Time += mapping.time
		return p, true
	}
	recent := v.source.layers[mapping.layer].findRecent(seq)
	if recent == nil {
		return Packet{}, false
	}
	return Packet{Layer: mapping.layer, Marker: recent.marker, Seq: seq, Time: recent.time + mapping.time,
		Codec: recent.codec, Payload: recent.payload}, true
}

// target returns the viewer's numbers for a packet. ok is false if the viewer doesn't get it. late says
// that the packet came out of order.
func (v *View) target(p *Packet, flags payloadFlags, late bool, now time.Time) (t Target, ok bool) {
	t = Target{Sink: v.sink, Handle: v.handle}
	if v.step.Step != Moving {
		return t, false
	}
	if late {
		if !v.needsKey && p.Layer == v.layer {
			t.Seq, t.Time, ok = v.numbers.late(p.Layer, p.Seq, p.Time)
		}
		return t, ok
	}
	if v.needsKey || p.Layer != v.layer {
		// The viewer can begin, or change layers, only at a key frame of the layer that its step names.
		if p.Layer != v.step.Layer || flags&startsKey == 0 {
			return t, false
		}
		v.numbers.begin(p.Layer, nil, p.Seq, p.Time, v.timestampGap(now))
		v.layer, v.needsKey, v.dropper = p.Layer, false, frameDropper{}
	}
	// Pictures are also left out while the viewer waits for a smaller layer to begin.
	awaitsSmallerLayer := v.step.Layer < p.Layer && v.step.Why == LinkTooThin
	slow := v.step.Slower || awaitsSmallerLayer
	if v.dropper.drops(&v.source.layers[p.Layer].gop, slow, v.limit) {
		v.dropper.dropped = true
		return t, false
	}
	if v.dropper.dropped {
		v.dropper.dropped = false
		v.numbers.closeGap(p.Seq) // the viewer must not take the dropped packets for losses
	}
	t.Seq, t.Time = v.numbers.pass(p.Seq, p.Time)
	v.sentAt = now
	return t, true
}

// timestampGap returns how far the timestamp advances at a break in the viewer's stream.
func (v *View) timestampGap(now time.Time) uint32 {
	if v.sentAt.IsZero() {
		return 0
	}
	return uint32(max(now.Sub(v.sentAt), time.Millisecond) * ClockRate / time.Second)
}

// sendKeyFrame sends a whole kept key frame.
func (v *View) sendKeyFrame(layer uint8, k *keyFrame, now time.Time) {
	first := &k.packets[0]
	v.numbers.begin(layer, k, first.seq, first.time, v.timestampGap(now))
	for i := range k.packets {
		p := k.packet(i)
		p.Layer = layer
		to := [1]Target{{Sink: v.sink, Handle: v.handle}}
		to[0].Seq, to[0].Time = v.numbers.pass(p.Seq, p.Time)
		v.outlet.Deliver(&p, to[:])
	}
	v.sentAt = now
	v.still, v.stillAt = k, now
	v.stillRequestedAt = time.Time{}
	v.needsKey = true // the viewer lacks the pictures since this key frame, so motion must begin at a new one
	v.source.stats.kept.Add(1)
}

// Info returns the source's present description.
func (v *View) Info() Info { return v.source.Info() }
