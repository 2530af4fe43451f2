package remote

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// offlineAfter is how long a source stays online while no neighbour that has it can be reached. After that it
// is shown as offline.
const offlineAfter = 5 * time.Minute

// remoteSource is a source of neighbours in our own switch, and its Origin. Its methods are called with no
// lock held but in.mu. Exchange.mu guards the fields, except where noted.
type remoteSource struct {
	exchange *Exchange
	id       fusion.ID
	offers   map[*peer]video.Info
	site     fusion.Site // the site it belongs to; 0: ours; offers that name another site are ignored
	// The neighbour that sends the pictures if they are wanted; nil: none that has the source can be reached.
	sender     *peer
	lastSender *peer // the last such neighbour
	lostAt     time.Time
	wanted     bool
	request    streamRequest
	layers     layerWants  // what is wanted of each layer, if the neighbour can send them separately
	step       video.Shown // the step at which the neighbour sends
	in         atomic.Pointer[inbound]

	updateMu   sync.Mutex    // held while updating the switch; taken before a source's locks
	source     *video.Source // guarded by updateMu; nil: the switch has a source of its own with this ID
	pushTarget atomic.Pointer[video.Source]
	codec      atomic.Uint32 // codec of the last packets, which the neighbour's list may not contain yet

	pushMu    sync.Mutex // guards the rest
	positions [video.MaxLayers]layerPosition
}

// layerPosition is the position that a layer's packets have reached.
type layerPosition struct {
	seq  uint16 // of the next packet
	time uint32 // of the last packet
	at   time.Time
}

// Start implements video.Origin.
func (b *remoteSource) Start() {
	b.change(func() {
		b.wanted, b.request, b.layers = true, streamRequest{MaxLayer: video.MaxLayers - 1}, layerWants{}
	}, true)
}

// Stop implements video.Origin.
func (b *remoteSource) Stop() { b.change(func() { b.wanted = false }, true) }

// KeyFrame implements video.Origin.
func (b *remoteSource) KeyFrame(layer uint8) {
	b.change(func() {
		b.request.Keys++
		b.layers[layer].Keys++
	}, false)
}

// Still implements video.Borrowed.
func (b *remoteSource) Still() { b.change(func() { b.request.Stills++ }, false) }

// Most implements video.Borrowed.
func (b *remoteSource) Most(layer uint8) { b.change(func() { b.request.MaxLayer = layer }, false) }

// Rate implements video.Origin. Small changes aren't reported. If the neighbour sends a single layer, that is
// layer 0 here, whichever it is there. Its rate is never set to 0, since that would ask for all that the link
// can carry.
func (b *remoteSource) Rate(layer uint8, bps uint64) {
	b.change(func() {
		if p := &b.layers[layer]; differs(p.Rate, bps) {
			p.Rate = bps
		}
		if layer == 0 && bps != 0 && differs(b.request.Rate, bps) {
			b.request.Rate = bps
		}
	}, false)
}

// reportLoss sets how many of a thousand datagrams are lost.
func (b *remoteSource) reportLoss(i *inbound, loss uint16) {
	b.change(func() {
		if b.in.Load() == i {
			b.request.Loss = loss
		}
	}, false)
}

// change updates what is wanted and tells the neighbour. With anew it ends the stream, and starts another one
// if pictures are still wanted.
func (b *remoteSource) change(f func(), anew bool) {
	b.exchange.mu.Lock()
	defer b.exchange.mu.Unlock()
	was := b.request
	f()
	b.requestLayers()
	switch {
	case anew:
		b.restartStream()
	case b.wanted && b.sender != nil && b.request != was:
		w := b.request
		b.sender.sendRequest(b.id, &w)
	}
}

// requestLayers asks another node for each wanted layer separately. Another site sends only one layer.
// Exchange.mu is held.
func (b *remoteSource) requestLayers() {
	b.request.PerLayer, b.request.Layers = false, layerWants{}
	if b.sender != nil && b.sender.neighbour.Site == 0 {
		b.request.PerLayer, b.request.Layers = true, b.layers
	}
}

// restartStream ends the present stream and starts a new one from the sender, if pictures are wanted.
// Exchange.mu is held.
func (b *remoteSource) restartStream() {
	if old := b.in.Swap(nil); old != nil {
		old.peer.close(old, b.sender != old.peer || !b.wanted)
	}
	if b.sender == nil || !b.wanted {
		return
	}
	i := b.sender.open(b)
	b.in.Store(i)
	b.request.Stream = i.stream
	b.requestLayers()
	w := b.request
	b.sender.sendRequest(b.id, &w)
}

// push passes a packet to the source. Its numbers continue those of earlier streams.
func (b *remoteSource) push(i *inbound, p *video.Packet) {
	b.pushMu.Lock()
	defer b.pushMu.Unlock()
	s := b.pushTarget.Load()
	if b.in.Load() != i || s == nil {
		return
	}
	now := b.exchange.cfg.Now()
	e, by := &b.positions[p.Layer], &i.shifts[p.Layer]
	if !by.set {
		*by = shift{set: true, seq: e.seq - p.Seq, time: e.time - p.Time}
		if !e.at.IsZero() {
			by.time += uint32(max(now.Sub(e.at), time.Millisecond) * video.ClockRate / time.Second)
		}
	}
	if uint32(p.Codec) != b.codec.Load() && p.Codec != 0 {
		b.codec.Store(uint32(p.Codec))
		if info := s.Info(); info.Codec != p.Codec {
			info.Codec = p.Codec
			s.Change(info)
		}
	}
	p.Seq += by.seq
	p.Time += by.time
	if int16(p.Seq-e.seq) >= 0 {
		*e = layerPosition{p.Seq + 1, p.Time, now}
	}
	s.Push(p)
}

// bestSender returns the neighbour that should send the pictures. It must be reachable. The source's own site
// comes before a node that also reaches that site, and the present sender before its equals. Exchange.mu is
// held.
func (b *remoteSource) bestSender() (best *peer) {
	for p, info := range b.offers {
		if info.Site != b.site || !p.reachable() {
			continue
		}
		switch {
		case best == nil, b.rank(p) < b.rank(best),
			b.rank(p) == b.rank(best) && best != b.sender && (p == b.sender || p.neighbour.compare(best.neighbour) < 0):
			best = p
		}
	}
	return best
}

// chooseSite decides which site a source belongs to if several have one with its ID: ours, or else the site
// that was there first, as long as anybody offers it. Exchange.mu is held.
func (b *remoteSource) chooseSite() {
	sites := make([]fusion.Site, 0, len(b.offers))
	for _, info := range b.offers {
		sites = append(sites, info.Site)
	}
	if len(sites) > 0 && (!slices.Contains(sites, b.site) || slices.Contains(sites, 0)) {
		b.site = slices.Min(sites)
	}
}

func (b *remoteSource) rank(p *peer) int {
	switch info := b.offers[p]; {
	case !info.Online:
		return 3
	case p.neighbour.Site != 0 && p.neighbour.Site == info.Site:
		return 0
	case p.neighbour.Site != 0:
		return 1
	}
	return 2
}

// handleOffers takes changes of a neighbour's list of sources. p.controlMu is held.
func (x *Exchange) handleOffers(p *peer, list []item) {
	for _, i := range list {
		info, ok := x.acceptOffer(p, i)
		x.mu.Lock()
		b := x.sources[i.Key]
		switch {
		case b == nil && !ok:
			x.mu.Unlock()
			continue
		case b == nil:
			b = &remoteSource{exchange: x, id: i.Key, site: info.Site, offers: make(map[*peer]video.Info)}
			x.sources[i.Key] = b
		}
		if ok {
			b.offers[p] = info
		} else {
			delete(b.offers, p)
		}
		x.mu.Unlock()
		x.updateSource(b)
	}
	x.Changed()
}

// acceptOffer reads a neighbour's description of a source, and whether to accept it. Another site may offer
// sources only in groups shared with it. For a third site's source these must be its own groups, since only a
// group's home site passes such sources on.
func (x *Exchange) acceptOffer(p *peer, i item) (video.Info, bool) {
	var s sourceInfo
	if len(i.Body) == 0 || command.UnmarshalLoose(i.Body, &s) != nil {
		return video.Info{}, false
	}
	info := s.info(i.Key)
	if p.neighbour.Site == 0 {
		return info, true
	}
	info.Site = cmp.Or(info.Site, p.neighbour.Site)
	info.Groups = intersect(info.Groups, x.cfg.Shared(p.neighbour.Site))
	if info.Site != p.neighbour.Site {
		info.Groups = slices.DeleteFunc(info.Groups, func(g fusion.Number) bool { return g.Site() != p.neighbour.Site })
	}
	return info, len(info.Groups) > 0 && info.Site != x.cfg.Self
}

func intersect(a, b []fusion.Number) []fusion.Number {
	return slices.DeleteFunc(slices.Clone(a), func(n fusion.Number) bool { return !slices.Contains(b, n) })
}

// updateAllSources chooses the sender of each source again.
func (x *Exchange) updateAllSources() {
	x.mu.Lock()
	list := slices.Collect(maps.Values(x.sources))
	x.mu.Unlock()
	for _, b := range list {
		x.updateSource(b)
	}
}

// updateSource chooses the neighbour that sends a source, and updates the switch.
func (x *Exchange) updateSource(b *remoteSource) {
	b.updateMu.Lock()
	defer b.updateMu.Unlock()
	x.mu.Lock()
	b.chooseSite()
	best := b.bestSender()
	if best == nil && b.sender != nil {
		b.lostAt = x.cfg.Now()
	}
	if best != nil {
		if best != b.lastSender {
			b.step = video.Shown{}
		}
		b.lastSender = best
	}
	if best != b.sender {
		b.sender = best
		b.restartStream()
	}
	info, known := b.offers[b.lastSender]
	for _, other := range b.offers {
		if other.Site == b.site && (!known || info.Site != b.site) {
			info, known = other, true
		}
	}
	above := b.step
	if best == nil {
		above = video.Shown{Step: video.Nothing, Why: video.LinkLost}
		info.Online = info.Online && x.cfg.Now().Sub(b.lostAt) < offlineAfter
	}
	if !known {
		delete(x.sources, b.id)
	}
	x.mu.Unlock()
	if !known {
		b.removeLocked()
		return
	}
	b.updateSwitch(info, above)
}

// updateSwitch updates the source in the switch. b.updateMu is held.
func (b *remoteSource) updateSwitch(info video.Info, above video.Shown) {
	info.Codec = cmp.Or(video.Codec(b.codec.Load()), info.Codec)
	sw := b.exchange.cfg.Switch
	if b.source != nil && sw.Source(b.id) != b.source {
		b.source = nil // a source of this node has replaced it
	}
	if b.source == nil {
		s, err := sw.Add(info, b)
		if err != nil {
			return
		}
		b.source = s
		b.pushTarget.Store(s)
	} else if !sameInfo(b.source.Info(), info) {
		b.source.Change(info)
	}
	b.source.Above(above)
}

func sameInfo(a, b video.Info) bool {
	groups := slices.Equal(a.Groups, b.Groups)
	a.Groups, b.Groups = nil, nil
	return groups && reflect.DeepEqual(a, b)
}

// removeLocked removes the source from the switch. b.updateMu is held.
func (b *remoteSource) removeLocked() {
	if b.source != nil {
		b.source.Remove()
		b.source = nil
	}
}

func (b *remoteSource) remove() {
	b.updateMu.Lock()
	defer b.updateMu.Unlock()
	b.removeLocked()
}

// handleReport takes a neighbour's report about how it sends a source. p.controlMu is held.
func (x *Exchange) handleReport(p *peer, id fusion.ID, s streamReport) {
	x.mu.Lock()
	b := x.sources[id]
	if b == nil || b.sender != p || !b.wanted || s.Stream != b.request.Stream {
		x.mu.Unlock()
		return
	}
	b.step = s.step()
	if s.Ended != "" {
		b.step, b.wanted = video.Shown{}, false
		b.restartStream()
	}
	above := b.step
	x.mu.Unlock()
	b.updateMu.Lock()
	defer b.updateMu.Unlock()
	switch {
	case b.source == nil:
	case s.Ended != "":
		b.source.Fail(s.reason())
	default:
		b.source.Above(above)
	}
}

// restarted starts all streams from a neighbour again, since it has forgotten them.
func (x *Exchange) restarted(p *peer) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, b := range x.sources {
		if b.sender == p && b.wanted {
			b.restartStream()
		}
	}
}
