package video

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A source gets its packets from an Origin, the gateway's side, in several sizes called layers; layer 0 is
// the smallest. Each viewer is on a step that its link can carry: moving pictures of one layer, stills, or
// nothing. A viewer with a fixedLayer is another switch, which chooses the steps of its own viewers.

// Times and limits of a source.
const (
	linger             = 5 * time.Second         // how long it runs on without viewers
	restartTime        = 100 * time.Millisecond  // the same after View.Release, since a new view may follow at once
	minKeyRequestEvery = 500 * time.Millisecond  // shortest time between two requests for a key frame
	maxKeyAge          = 2 * time.Second         // a kept key frame older than this isn't used for a new still
	viewerKeyEvery     = 2500 * time.Millisecond // how often one viewer may ask for a key frame
	keyBurst           = 3                       // how many it may ask for in a row
	layerTimeout       = 3 * time.Second         // a layer without packets for this long is no longer offered
	keyWaitNotice      = 3 * time.Second         // a viewer who waits longer than this for a key frame is told
	absentLayerRetry   = 30 * time.Second        // when a layer that the source doesn't send is tried again
	// A source is told a rate that is a fifth below the limit, since pictures vary in size.
	spareShare = 5
)

// Unlimited is the limit of a viewer whose link has no known one, in bit/s.
const Unlimited = 1 << 40

// Source is one camera, screen or drone in the switch. Its methods may be called from any goroutine.
type Source struct {
	videoSwitch  *Switch
	id           fusion.ID
	origin       Origin
	alwaysOn     bool // the Origin sends even without viewers (interface Brought)
	stats        *counters
	passing      atomic.Bool // a copy of info.Passing
	hasListeners atomic.Bool // somebody listens to its sound; changed with mu held

	mu             sync.Mutex // also held while an Outlet delivers
	info           Info
	removed        bool
	running        bool
	unwatchedSince time.Time // since when it has had no viewers
	layers         [MaxLayers]layer
	health         health
	views          []*View
	upstream       Shown       // for a source at another node or site (Borrowed): the step at which its pictures arrive
	upstreamLayers int         // the largest layer requested from the other switch, plus 1; 0: none yet
	batches        []batch     // reused for each packet
	pendingCalls   []func()    // due calls of Origin and Sink, made by unlock
	draining       bool        // an unlock is making those calls
	reservation    reservation // who steers the camera
}

// batch holds the viewers that get a packet through the same outlet.
type batch struct {
	outlet Outlet
	to     []Target
}

// unlock releases mu and makes the due calls without the lock, one at a time and in order.
func (s *Source) unlock() {
	if s.draining {
		s.mu.Unlock()
		return
	}
	s.draining = true
	for len(s.pendingCalls) > 0 {
		call := s.pendingCalls[0]
		s.pendingCalls = s.pendingCalls[1:]
		s.mu.Unlock()
		call()
		s.mu.Lock()
	}
	s.pendingCalls, s.draining = nil, false
	s.mu.Unlock()
}

func (s *Source) now() time.Time { return s.videoSwitch.deps.Now() }

// Info returns the source's present description.
func (s *Source) Info() Info {
	s.mu.Lock()
	defer s.mu.Unlock()
	info := s.info
	info.SteeredBy = s.holder()
	if s.isJudged() {
		info.Flaw = cmp.Or(s.health.flaw, s.videoSwitch.endings.flawOf(s.id))
	}
	return info
}

// Change replaces the source's description. The ID stays the same. If the source goes offline, its views end
// with the reason offline; viewers must watch again when it is back.
func (s *Source) Change(info Info) {
	s.mu.Lock()
	info.ID = s.id
	codecChanged := info.Codec != s.info.Codec
	s.info = info
	s.passing.Store(info.Passing)
	if codecChanged {
		s.dropKept()
		s.endIncompatibleViews()
	}
	if !info.Online {
		if s.alwaysOn {
			s.dropKept()
		}
		s.endAllViews("offline")
		s.keepFault()
		s.health = health{}
	}
	s.unlock()
	s.videoSwitch.changed()
}

// endIncompatibleViews ends the views that can't show the source's codec.
func (s *Source) endIncompatibleViews() {
	for _, v := range slices.Clone(s.views) {
		if !v.accepts(s.info.Codec) {
			s.endView(v, codecNotTaken)
		}
	}
}

// Above sets the step at which a Borrowed source's pictures arrive from upstream. No viewer gets more.
func (s *Source) Above(step Shown) {
	now := s.now()
	s.mu.Lock()
	defer s.unlock()
	s.upstream = step
	for _, v := range s.views {
		s.adapt(v, now)
	}
}

// dropKept drops the kept packets and key frames, since the codec has changed or the pictures have stopped.
func (s *Source) dropKept() {
	for i := range s.layers {
		l := &s.layers[i]
		l.key, l.partial = nil, nil
		clear(l.recent)
	}
	for _, v := range s.views {
		v.needsKey, v.still = true, nil
	}
}

// CodecChanged is the reason for Fail after which viewers simply watch again.
const CodecChanged = "codec_changed"

// Fail ends all views because there are no pictures. reason is in snake_case. The next viewer starts the
// origin again.
func (s *Source) Fail(reason string) {
	now := s.now()
	s.mu.Lock()
	defer s.unlock()
	if s.shouldSend() && reason != CodecChanged && !s.health.flaw.Fatal() {
		s.setFlaw(NothingComes, now)
	}
	s.health.dueSince = time.Time{}
	s.endAllViews(reason)
	s.running = false
}

// Remove takes the source out of the switch.
func (s *Source) Remove() { s.RemoveFor("removed") }

// RemoveFor does the same and gives viewers a reason, in snake_case.
func (s *Source) RemoveFor(reason string) {
	s.videoSwitch.forget(s)
	s.mu.Lock()
	s.removed = true
	s.keepFault()
	s.endAllViews(reason)
	s.stopOrigin()
	s.unlock()
	s.videoSwitch.changed()
}

// Push passes on a packet of the source. Without viewers it is dropped, except that an alwaysOn source keeps
// its last ones.
func (s *Source) Push(p *Packet) {
	now := s.now()
	s.mu.Lock()
	defer s.unlock()
	unwanted := !s.running && !s.alwaysOn
	if unwanted || !p.valid() {
		s.stats.dropped.Add(1)
		return
	}
	s.stats.packets.Add(1)
	p.Codec = s.info.Codec
	l := &s.layers[p.Layer]
	firstPacket := !l.seen
	flags, verdict := l.take(s.info.Codec, p, now)
	if s.health.dueSince.IsZero() {
		s.judge(now) // so that this packet counts
	}
	s.health.take(p, flags, now)
	if !s.running {
		return // kept for the next viewer
	}
	switch verdict {
	case stray: // its sequence number doesn't fit the layer's stream
		s.stats.dropped.Add(1)
		return
	case restarted: // the origin numbers its packets anew
		for _, v := range s.views {
			if v.layer == p.Layer {
				v.needsKey, v.still = true, nil
				s.requestKeyFrame(p.Layer, now)
			}
		}
	}
	if firstPacket {
		for _, v := range s.views {
			s.adapt(v, now)
		}
	}
	for i := range s.batches {
		s.batches[i].to = s.batches[i].to[:0]
	}
	for _, v := range s.views {
		if t, ok := v.target(p, flags, verdict == late, now); ok {
			b := s.batch(v.outlet)
			b.to = append(b.to, t)
		}
	}
	for i := range s.batches {
		if b := &s.batches[i]; len(b.to) > 0 {
			b.outlet.Deliver(p, b.to)
			s.stats.sent.Add(uint64(len(b.to)))
		}
	}
}

func (p *Packet) valid() bool {
	return len(p.Payload) > 0 && len(p.Payload) <= MaxPayload && p.Layer < MaxLayers
}

func (s *Source) batch(o Outlet) *batch {
	for i := range s.batches {
		if s.batches[i].outlet == o {
			return &s.batches[i]
		}
	}
	s.batches = append(s.batches, batch{outlet: o})
	return &s.batches[len(s.batches)-1]
}

// watch adds a viewer whose sink has accepted the source (Sink.Begin).
func (s *Source) watch(v *View) error {
	now := s.now()
	s.mu.Lock()
	defer s.unlock()
	if s.removed || !s.info.Online {
		return errOffline
	}
	s.views = append(s.views, v)
	if !s.running {
		s.running, s.upstreamLayers = true, 0 // another switch begins with the largest layer
		if !s.alwaysOn {
			s.layers = [MaxLayers]layer{}
		}
		s.pendingCalls = append(s.pendingCalls, s.origin.Start)
	}
	s.unwatchedSince = time.Time{}
	s.endIncompatibleViews() // the codec may have become known since Begin
	s.adapt(v, now)
	s.requestRates(now)
	return nil
}

// endView ends a view.
func (s *Source) endView(v *View, reason string) {
	if v.ended {
		return
	}
	v.ended = true
	s.views = slices.DeleteFunc(s.views, func(o *View) bool { return o == v })
	s.batches = slices.DeleteFunc(s.batches, func(b batch) bool { return b.outlet == v.outlet })
	s.pendingCalls = append(s.pendingCalls, func() { v.sink.End(v.handle, reason) })
	s.updateListeners()
	if len(s.views) == 0 {
		s.unwatchedSince = s.now()
	}
}

func (s *Source) endAllViews(reason string) {
	for _, v := range slices.Clone(s.views) {
		s.endView(v, reason)
	}
}

// stopOrigin stops the origin, if it runs.
func (s *Source) stopOrigin() {
	if s.running {
		s.running = false
		s.layers = [MaxLayers]layer{} // frees megabytes for each source
		s.pendingCalls = append(s.pendingCalls, s.origin.Stop)
	}
}

// requestKeyFrame requests a key frame, once for all viewers who need one. It returns false if that was just
// done.
func (s *Source) requestKeyFrame(layer uint8, now time.Time) bool {
	l := &s.layers[layer]
	if now.Sub(l.keyRequestedAt) < minKeyRequestEvery {
		return false
	}
	l.keyRequestedAt = now
	s.health.needKeyFrame(now)
	if _, timed := s.origin.(Timed); !timed { // a Timed origin ignores requests
		l.keyRequests++
	}
	s.stats.keys.Add(1)
	s.pendingCalls = append(s.pendingCalls, func() { s.origin.KeyFrame(layer) })
	return true
}

// offer returns what the source has for a viewer. The rate of a layer that nobody has watched is estimated: a
// third of the next larger one, or four times the next smaller one.
func (s *Source) offer() (o offer) {
	for i := range s.layers {
		o.bps[i] = s.layers[i].rate.bps
	}
	for i := MaxLayers - 1; i >= 0; i-- {
		if !s.layers[i].seen {
			o.bps[i] = 0
		} else if o.bps[i] == 0 && i < MaxLayers-1 {
			o.bps[i] = o.bps[i+1] / 3
		}
	}
	for i := range s.layers {
		if s.layers[i].seen && o.bps[i] == 0 {
			o.bps[i] = unmeasured
			if i > 0 && o.bps[i-1] > unmeasured {
				o.bps[i] = o.bps[i-1] * 4
			}
		}
	}
	for i := range s.layers {
		o.reduced[i] = s.layers[i].gop.minRate(o.bps[i]) // the lowest rate with pictures left out
	}
	for i := range s.layers {
		if k := s.layers[i].key; k != nil {
			o.stillSize = len(k.data)
			break
		}
	}
	return o
}

// chooseStep chooses a viewer's step. A viewer of one fixed layer gets it as soon as it is sent.
func (s *Source) chooseStep(v *View, now time.Time) (to Shown) {
	if v.fixedLayer == noFixedLayer {
		return v.ladder.step(now, s.offer(), s.topLayer(v.maxLayer), v.limit)
	}
	to.Layer = v.fixedLayer - 1 // fixedLayer counts from 1
	if v.limit == 0 || !s.layers[to.Layer].seen {
		to.Step = Nothing
	}
	return to
}

// topLayer returns the largest layer for a viewer that wants none above maxLayer. If no layer that small is
// being sent, it is the smallest one that is.
func (s *Source) topLayer(maxLayer uint8) uint8 {
	for i := range s.layers {
		if s.layers[i].seen {
			return max(maxLayer, uint8(i))
		}
	}
	return maxLayer
}

// adapt moves a viewer to the step that its link can carry now, and sends it what is due.
func (s *Source) adapt(v *View, now time.Time) {
	if v.ended {
		return
	}
	next := s.chooseStep(v, now)
	waitedLong := now.Sub(v.sentAt) > keyWaitNotice && now.Sub(v.watchingSince) > keyWaitNotice
	if next.Step == Moving && v.needsKey && waitedLong {
		next.Why = NoKeyFrame
	}
	if next != v.step {
		if next.Step == Moving && v.step.Step != Moving {
			v.needsKey, v.stillRequestedAt = true, time.Time{}
		}
		v.step = next
	}
	effective := next.cappedBy(s.upstream)
	if v.fixedLayer != noFixedLayer {
		effective = s.upstream // the viewers behind it have steps of their own
	}
	if effective != v.shown || !v.showCalled {
		v.shown, v.showCalled = effective, true
		s.pendingCalls = append(s.pendingCalls, func() { v.sink.Show(v.handle, effective) })
	}
	keptKey := s.layers[next.Layer].key
	switch next.Step {
	case Moving:
		if v.needsKey && keptKey != nil && v.still == nil { // show the kept key frame until a new one comes
			v.sendKeyFrame(next.Layer, keptKey, now)
		}
		// After a reference picture was left out, full motion can resume only at a key frame.
		resumesFullMotion := v.dropper.cut && !next.Slower
		if v.needsKey || v.layer != next.Layer || resumesFullMotion {
			s.requestKeyFrame(next.Layer, now)
		}
	case Stills, Nothing:
		stillRequested := !v.stillRequestedAt.IsZero()
		// Send the kept key frame if it is newer than the viewer's request, or if the next still is due.
		newToViewer := keptKey != nil && keptKey != v.still
		answersRequest := newToViewer && stillRequested && keptKey.at.After(v.stillRequestedAt)
		stillIsDue := newToViewer && next.Step == Stills && now.Sub(v.stillAt) >= next.Every
		if answersRequest || stillIsDue {
			v.sendKeyFrame(next.Layer, keptKey, now)
		} else if stillRequested {
			s.requestKeyFrame(next.Layer, now)
		}
		if next.Step == Nothing {
			return
		}
		// Shortly before the next still is due, make sure that a recent key frame exists.
		if now.Sub(v.stillAt) >= next.Every-minKeyRequestEvery && (keptKey == nil || now.Sub(keptKey.at) > maxKeyAge) {
			s.requestKeyFrame(next.Layer, now)
		}
	}
}

// tick does what is due by time.
func (s *Source) tick(now time.Time) {
	s.mu.Lock()
	defer s.unlock()
	s.expireSteering(now)
	s.judge(now)
	if !s.running {
		return
	}
	if len(s.views) == 0 && !s.unwatchedSince.IsZero() && now.Sub(s.unwatchedSince) >= linger {
		s.stopOrigin()
		return
	}
	for i := range s.layers {
		l := &s.layers[i]
		if l.requestedRate == 0 {
			continue // it is paused, and its rate is remembered
		}
		l.rate.roll(now)
		// Forget a layer that has stopped, unless it was just resumed or upstream sends no moving pictures.
		if l.seen && s.upstream.Step == Moving && now.Sub(l.lastPacket) > layerTimeout &&
			now.Sub(l.resumedAt) > layerTimeout {
			l.rate, l.seen = meter{}, false
		}
		if !l.seen && now.Sub(l.resumedAt) > layerTimeout {
			l.absentAt = now
		}
	}
	for _, v := range s.views {
		s.adapt(v, now)
	}
	s.requestRates(now)
}

// worthTrying reports whether a layer isn't being sent, and wasn't requested in vain lately.
func (l *layer) worthTrying(now time.Time) bool {
	return !l.seen && (l.absentAt.IsZero() || now.Sub(l.absentAt) > absentLayerRetry)
}

// requestRates tells the origin the rate for each layer: the highest limit among its viewers. A viewer who
// gets stills because the smallest layer doesn't fit counts for that layer. A viewer who waits for the first
// packet counts for all layers.
func (s *Source) requestRates(now time.Time) {
	var need [MaxLayers]uint64
	layerCount := 0
	for _, v := range s.views {
		layerCount = max(layerCount, int(v.maxLayer)+1)
		if v.fixedLayer != noFixedLayer {
			need[v.fixedLayer-1] = max(need[v.fixedLayer-1], v.limit)
			continue
		}
		bps := max(v.limit-v.limit/spareShare, minSourceRate)
		switch {
		case v.step.Why == NotYet:
			for i := range min(int(v.maxLayer)+1, MaxLayers) {
				need[i] = max(need[i], bps)
			}
		case v.step.Step != Nothing || !v.stillRequestedAt.IsZero():
			need[v.step.Layer] = max(need[v.step.Layer], bps)
		}
		// A smaller layer may exist that nobody has wanted so far.
		limitedByLink := v.step.Why == LinkTooThin && v.limit > 0
		if limitedByLink || v.step.Layer > v.maxLayer {
			tryBelow := int(v.step.Layer)
			if v.step.Step == Nothing {
				tryBelow = min(int(v.maxLayer)+1, MaxLayers)
			}
			for i := range tryBelow {
				if s.layers[i].worthTrying(now) {
					need[i] = max(need[i], bps)
				}
			}
		}
		// A larger layer may exist that nobody has wanted so far.
		if v.step.Step == Moving && v.step.Why == AsAsked {
			for i := int(v.step.Layer) + 1; i <= min(int(v.maxLayer), MaxLayers-1); i++ {
				if s.layers[i].worthTrying(now) {
					need[i] = max(need[i], bps)
				}
			}
		}
	}
	// If the pictures come from another switch, tell it the largest layer that is wanted here.
	if b, ok := s.origin.(Borrowed); ok && layerCount != 0 && layerCount != s.upstreamLayers {
		s.upstreamLayers = layerCount
		s.pendingCalls = append(s.pendingCalls, func() { b.Most(uint8(layerCount - 1)) })
	}
	for i := range need {
		l := &s.layers[i]
		if need[i] == l.requestedRate {
			continue
		}
		if l.requestedRate == 0 {
			l.resumedAt = now
			l.rate.discardSpan(now) // the pause must not lower the measured rate
		}
		layer, bps := uint8(i), need[i]
		l.requestedRate = bps
		s.pendingCalls = append(s.pendingCalls, func() { s.origin.Rate(layer, bps) })
	}
}
