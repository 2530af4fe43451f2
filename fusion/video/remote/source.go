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
	"github.com/guantong-net/guantong/fusion/video"
)

// offlineAfter is how long a source stays online while no neighbour that has it can be reached. After that it
// is shown as offline.
const offlineAfter = 5 * time.Minute

// remoteSource stands in our switch for a source that neighbours offer, as its video.Origin. Its methods are
// called with no lock held but inbound.mu. Exchange.mu guards the fields, except where noted.
type remoteSource struct {
	exchange *Exchange
	id       fusion.ID
	offers   map[*peer]offer
	passes   bool        // see video.Info.Passing
	site     fusion.Site // the site it belongs to, or ownSite; offers that name another site are ignored
	// The neighbour that sends the pictures if they are wanted; nil if no offering neighbour is reachable.
	sender     *peer
	lastSender *peer                   // the last non-nil sender
	lostAt     time.Time               // when sender became nil
	wanted     bool                    // our switch has started the source, because it has viewers
	request    streamRequest           // what we ask of sender; raising Keys or Stills asks for one more
	layers     layerRequests           // what is wanted of each layer, if the neighbour can send them separately
	upstream   video.Shown             // the quality at which the neighbour says it sends
	in         atomic.Pointer[inbound] // the present stream, if any

	updateMu   sync.Mutex                   // held while updating the switch; taken before a source's locks
	source     *video.Source                // guarded by updateMu; nil: the switch has a source of its own with this ID
	pushTarget atomic.Pointer[video.Source] // source, for use without updateMu
	codec      atomic.Uint32                // codec of the last packets, which the neighbour's list may not contain yet

	pushMu   sync.Mutex // guards the rest
	progress [video.MaxLayers]layerProgress
}

// layerProgress is how far a layer's sequence numbers and timestamps have come.
type layerProgress struct {
	seq  uint16 // of the next packet
	time uint32 // of the last packet
	at   time.Time
}

// Start implements video.Origin.
func (r *remoteSource) Start() {
	r.change(func() {
		r.wanted, r.request, r.layers = true, streamRequest{MaxLayer: video.MaxLayers - 1}, layerRequests{}
	}, newStream)
}

// Stop implements video.Origin.
func (r *remoteSource) Stop() { r.change(func() { r.wanted = false }, newStream) }

// KeyFrame implements video.Origin.
func (r *remoteSource) KeyFrame(layer uint8) {
	r.change(func() {
		r.request.Keys++
		r.layers[layer].Keys++
	}, keepStream)
}

// Still implements video.Borrowed.
func (r *remoteSource) Still() { r.change(func() { r.request.Stills++ }, keepStream) }

// Most implements video.Borrowed. It sets the largest layer (picture size) that anybody wants.
func (r *remoteSource) Most(layer uint8) { r.change(func() { r.request.MaxLayer = layer }, keepStream) }

// Rate implements video.Origin. Small changes aren't reported. A neighbour that sends a single layer
// delivers it as layer 0, and follows request.Rate. That field is never set to 0 here, because 0 would ask
// for all that the link can carry.
func (r *remoteSource) Rate(layer uint8, bps uint64) {
	r.change(func() {
		if p := &r.layers[layer]; rateChanged(p.Rate, bps) {
			p.Rate = bps
		}
		if layer == 0 && bps != 0 && rateChanged(r.request.Rate, bps) {
			r.request.Rate = bps
		}
	}, keepStream)
}

// reportLoss sets how many of a thousand datagrams are lost.
func (r *remoteSource) reportLoss(i *inbound, loss uint16) {
	r.change(func() {
		if r.in.Load() == i {
			r.request.Loss = loss
		}
	}, keepStream)
}

// Values for change's restart parameter.
const (
	keepStream = false
	newStream  = true // end the stream, and start another if pictures are still wanted
)

// change calls f to modify the request, with Exchange.mu held, and tells the neighbour.
func (r *remoteSource) change(f func(), restart bool) {
	r.exchange.mu.Lock()
	defer r.exchange.mu.Unlock()
	was := r.request
	f()
	r.requestLayers()
	switch {
	case restart:
		r.restartStream()
	case r.wanted && r.sender != nil && r.request != was:
		request := r.request
		r.sender.sendRequest(r.id, &request)
	}
}

// requestLayers asks another node for each wanted layer separately. Another site sends only one layer.
// Exchange.mu is held.
func (r *remoteSource) requestLayers() {
	r.request.PerLayer, r.request.Layers = false, layerRequests{}
	if r.sender != nil && r.sender.neighbour.Site == ownSite {
		r.request.PerLayer, r.request.Layers = true, r.layers
	}
}

// restartStream ends the present stream and starts a new one from the sender, if pictures are wanted.
// Exchange.mu is held.
func (r *remoteSource) restartStream() {
	if old := r.in.Swap(nil); old != nil {
		cancelRequest := r.sender != old.peer || !r.wanted // otherwise the request below replaces it
		old.peer.close(old, cancelRequest)
	}
	if r.sender == nil || !r.wanted {
		return
	}
	i := r.sender.open(r)
	r.in.Store(i)
	r.request.Stream = i.stream
	r.requestLayers()
	request := r.request
	r.sender.sendRequest(r.id, &request)
}

// push passes a packet to the source. Its numbers continue those of earlier streams.
func (r *remoteSource) push(i *inbound, p *video.Packet) {
	r.pushMu.Lock()
	defer r.pushMu.Unlock()
	s := r.pushTarget.Load()
	if r.in.Load() != i || s == nil {
		return
	}
	now := r.exchange.cfg.Now()
	last, offset := &r.progress[p.Layer], &i.offsets[p.Layer]
	if !offset.set { // the stream's first packet of this layer
		*offset = rtpOffset{set: true, seq: last.seq - p.Seq, time: last.time - p.Time}
		if !last.at.IsZero() {
			offset.time += uint32(max(now.Sub(last.at), time.Millisecond) * video.ClockRate / time.Second)
		}
	}
	if uint32(p.Codec) != r.codec.Load() && p.Codec != 0 {
		r.codec.Store(uint32(p.Codec))
		if info := s.Info(); info.Codec != p.Codec {
			info.Codec = p.Codec
			s.Change(info)
		}
	}
	p.Seq += offset.seq
	p.Time += offset.time
	if int16(p.Seq-last.seq) >= 0 { // not a late packet
		*last = layerProgress{p.Seq + 1, p.Time, now}
	}
	s.Push(p)
}

// bestSender returns the reachable neighbour that should send the pictures. Exchange.mu is held.
func (r *remoteSource) bestSender() (best *peer) {
	for p, info := range r.offers {
		if info.Site != r.site || !p.reachable() {
			continue
		}
		if best == nil || r.prefers(p, best) {
			best = p
		}
	}
	return best
}

// prefers reports whether p is a better sender than other. The lower rank wins. In a tie the present sender
// stays; otherwise Neighbour.compare decides. Exchange.mu is held.
func (r *remoteSource) prefers(p, other *peer) bool {
	if r.rank(p) != r.rank(other) {
		return r.rank(p) < r.rank(other)
	}
	if other == r.sender {
		return false
	}
	return p == r.sender || p.neighbour.compare(other.neighbour) < 0
}

// chooseSite decides which site a source belongs to if several have one with its ID: ours, or else the site
// that was there first, as long as anybody offers it. Exchange.mu is held.
func (r *remoteSource) chooseSite() {
	sites := make([]fusion.Site, 0, len(r.offers))
	for _, info := range r.offers {
		sites = append(sites, info.Site)
	}
	stillOffered := slices.Contains(sites, r.site)
	if len(sites) > 0 && (!stillOffered || slices.Contains(sites, ownSite)) {
		r.site = slices.Min(sites) // ownSite is 0, so it wins if it is there
	}
}

// Ranks of the neighbours that offer a source, best first.
const (
	rankAsked = iota // by the route of speech; an extra link may be dear
	rankOwningSite
	rankForwardingSite
	rankNode // another node of our site
	rankOffline
)

func (r *remoteSource) rank(p *peer) int {
	switch info := r.offers[p]; {
	case !info.Online:
		return rankOffline
	case info.asked:
		return rankAsked
	case p.neighbour.Site != ownSite && p.neighbour.Site == info.Site:
		return rankOwningSite
	case p.neighbour.Site != ownSite:
		return rankForwardingSite
	}
	return rankNode
}

// handleOffers takes changes of a neighbour's list of sources. p.controlMu is held.
func (x *Exchange) handleOffers(p *peer, list []item) {
	for _, i := range list {
		x.mu.Lock()
		r, had := x.sources[i.Key], offer{}
		if r != nil {
			had = r.offers[p]
		}
		info, offered := x.acceptOffer(p, i, had)
		switch {
		case r == nil && !offered:
			x.mu.Unlock()
			continue
		case r == nil:
			r = &remoteSource{exchange: x, id: i.Key, site: info.Site, offers: make(map[*peer]offer)}
			x.sources[i.Key] = r
		}
		if offered {
			r.offers[p] = info
		} else {
			delete(r.offers, p)
		}
		x.mu.Unlock()
		x.updateSource(r)
	}
	x.Changed()
}

// updateAllSources chooses the sender of each source again.
func (x *Exchange) updateAllSources() {
	x.mu.Lock()
	list := slices.Collect(maps.Values(x.sources))
	x.mu.Unlock()
	for _, r := range list {
		x.updateSource(r)
	}
}

// updateSource chooses the neighbour that sends a source, and updates the switch.
func (x *Exchange) updateSource(r *remoteSource) {
	r.updateMu.Lock()
	defer r.updateMu.Unlock()
	x.mu.Lock()
	r.chooseSite()
	best := r.bestSender()
	if best == nil && r.sender != nil {
		r.lostAt = x.cfg.Now()
	}
	if best != nil {
		if best != r.lastSender {
			r.upstream = video.Shown{}
		}
		r.lastSender = best
	}
	if best != r.sender {
		r.sender = best
		r.restartStream()
	}
	info, known := r.describe()
	upstream := r.upstream
	if best == nil {
		upstream = video.Shown{Step: video.Nothing, Why: video.LinkLost}
		info.Online = info.Online && x.cfg.Now().Sub(r.lostAt) < offlineAfter
	}
	if !known {
		delete(x.sources, r.id)
	}
	x.mu.Unlock()
	if !known {
		r.removeLocked()
		return
	}
	info.Passing = x.onlyPasses(info)
	x.mu.Lock()
	r.passes = info.Passing
	x.mu.Unlock()
	r.updateSwitch(info, upstream)
}

// describe returns the last sender's description, or else any that names the source's site. It has the groups of
// all offers, since each link brings only those that cross it. Exchange.mu is held.
func (r *remoteSource) describe() (info video.Info, known bool) {
	var groups []fusion.Number
	for p, o := range r.offers {
		if o.Site != r.site {
			continue
		}
		if groups = append(groups, o.Groups...); !known || p == r.lastSender {
			info, known = o.Info, true
		}
	}
	if len(r.offers) > 1 {
		slices.Sort(groups)
		info.Groups = slices.Compact(groups)
	}
	return info, known
}

// updateSwitch updates the source in the switch. r.updateMu is held.
func (r *remoteSource) updateSwitch(info video.Info, upstream video.Shown) {
	info.Codec = cmp.Or(video.Codec(r.codec.Load()), info.Codec)
	sw := r.exchange.cfg.Switch
	if r.source != nil && !sw.Holds(r.source) {
		r.source = nil // a source of this node has replaced it
	}
	if r.source == nil {
		s, err := sw.Add(info, r)
		if err != nil {
			return // this node has a source with that ID, or too many sources
		}
		r.source = s
		r.pushTarget.Store(s)
	} else if !sameInfo(r.source.Info(), info) {
		r.source.Change(info)
	}
	r.source.Above(upstream) // tells the switch at which quality the pictures reach us
}

func sameInfo(a, b video.Info) bool {
	sameGroups := slices.Equal(a.Groups, b.Groups)
	a.Groups, b.Groups = nil, nil
	return sameGroups && reflect.DeepEqual(a, b)
}

// removeLocked removes the source from the switch. r.updateMu is held.
func (r *remoteSource) removeLocked() {
	if r.source != nil {
		r.source.Remove()
		r.source = nil
	}
}

func (r *remoteSource) remove() {
	r.updateMu.Lock()
	defer r.updateMu.Unlock()
	r.removeLocked()
}

// handleReport takes a neighbour's report about how it sends a source. p.controlMu is held.
func (x *Exchange) handleReport(p *peer, id fusion.ID, report streamReport) {
	x.mu.Lock()
	r := x.sources[id]
	receiving := r != nil && r.sender == p && r.wanted
	if !receiving || report.Stream != r.request.Stream {
		x.mu.Unlock()
		return
	}
	r.upstream = report.shown()
	if report.Ended != "" {
		r.upstream, r.wanted = video.Shown{}, false
		r.restartStream()
	}
	upstream := r.upstream
	x.mu.Unlock()
	r.updateMu.Lock()
	defer r.updateMu.Unlock()
	switch {
	case r.source == nil:
	case report.Ended != "":
		r.source.Fail(report.reason())
	default:
		r.source.Above(upstream)
	}
}

// handleRestart starts all streams from a neighbour again, since it has forgotten them.
func (x *Exchange) handleRestart(p *peer) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range x.sources {
		if r.sender == p && r.wanted {
			r.restartStream()
		}
	}
}
