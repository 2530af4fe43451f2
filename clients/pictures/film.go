package pictures

import (
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// maxLayerRate is the highest rate in bit/s that a client's encoder is asked for, by layer. A higher one wouldn't
// look better.
var maxLayerRate = [video.MaxLayers]uint64{250_000, 800_000, 3_000_000}

// publication is a camera or a shared screen of the client. It is the video.Origin of a source.
type publication struct {
	wall        *Wall
	track       int
	source      *video.Source
	recodeAsked atomic.Bool // the client has been asked to use another codec
}

var _ video.Versatile = (*publication)(nil)

// Film publishes a track of the client as a source. A second call only changes the groups.
func (w *Wall) Film(track int, info video.Info) (source fusion.ID, err error) {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	w.mu.Lock()
	pub, ended := w.publications[track], w.ended
	w.mu.Unlock()
	switch {
	case ended:
		return source, errEnded
	case pub != nil:
		updated := pub.source.Info()
		updated.Groups = info.Groups
		pub.source.Change(updated)
		return updated.ID, nil
	}
	pub = &publication{wall: w, track: track}
	if pub.source, err = w.deps.Switch.Add(info, pub); err != nil {
		return source, err
	}
	w.mu.Lock()
	w.publications[track] = pub
	w.mu.Unlock()
	pub.begin()
	return info.ID, nil
}

// Unfilm ends the source of a track.
func (w *Wall) Unfilm(track int) {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	w.mu.Lock()
	pub := w.publications[track]
	w.mu.Unlock()
	if pub != nil {
		w.unpublish(pub)
	}
}

func (w *Wall) unpublish(pub *publication) {
	if !w.isProgram() {
		pub.pause()
	}
	w.mu.Lock()
	delete(w.publications, pub.track)
	w.mu.Unlock()
	pub.source.Remove()
}

// begin forwards the client's packets, if its offer has the track. changeMu is held.
func (pub *publication) begin() {
	session := pub.wall.session()
	if session == nil || pub.track >= len(session.Tracks()) {
		return
	}
	info := pub.source.Info()
	info.Online, info.Codec = true, session.Tracks()[pub.track]
	hasSound := session.Record(pub.source.Hear) // passes the client's sound on to the source
	if hasSound {
		info.Powers |= video.Sounds
	}
	pub.source.Change(info)
	session.Film(pub.track, pub.source.Push)
}

// pause stops the pictures but keeps the source listed.
func (pub *publication) pause() {
	if session := pub.wall.session(); session != nil {
		session.Film(pub.track, nil)
	}
	if info := pub.source.Info(); info.Online {
		info.Online = false
		pub.source.Change(info)
	}
}

// Start implements video.Origin. The client starts when it is told a rate.
func (pub *publication) Start() {}

// Stop implements video.Origin.
func (pub *publication) Stop() {}

// KeyFrame implements video.Origin.
func (pub *publication) KeyFrame(layer uint8) {
	if session := pub.wall.session(); session != nil {
		session.KeyFrame(pub.track, layer)
	}
}

// Recode implements video.Versatile. It closes the session, so that the client sends a new offer, which is
// answered with codecs that all browsers can show. It does so only once: a page that can't change isn't
// interrupted again.
func (pub *publication) Recode() bool {
	session := pub.wall.session()
	if session == nil || pub.wall.isProgram() { // unlike a page, a WHIP program makes no second offer
		return false
	}
	if first := pub.recodeAsked.CompareAndSwap(false, true); !first {
		return false
	}
	pub.wall.deps.Go(session.Close)
	return true
}

// Rate implements video.Origin.
func (pub *publication) Rate(layer uint8, bps uint64) {
	pub.wall.client.Rate(pub.track, layer, min(bps, maxLayerRate[layer]))
}
