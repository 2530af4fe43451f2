package api

import (
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// Limits of the pictures that a node sends to situation screens.
const maxPicturesPerLink, maxScreenPictures = 16, 128

// screenViewer is a situation screen that watches one source. It is a pictures.Client.
type screenViewer struct {
	routes *situationRoutes
	link   []byte // the hash of its link's secret
	source fusion.ID
	wall   *pictures.Wall
	ended  chan struct{}
	end    func() // closes ended once
}

// showScreenPicture answers a screen's offer. It never calls Wall.Listen, so no offer gets the source's
// sound. Screens use WebRTC, because browsers need no library for it, and our HLS carries the sound. A screen
// has no WebSocket, so each picture is a session of its own.
func (s *situationRoutes) showScreenPicture(w http.ResponseWriter, r *http.Request) error {
	source, err := pathID(r, "id")
	if err != nil {
		return err
	}
	offer, err := readOffer(r)
	if err != nil {
		return err
	}
	v := &screenViewer{routes: s, link: linkHash(r), source: source, ended: make(chan struct{})}
	v.end = sync.OnceFunc(func() { close(v.ended) })
	v.wall = pictures.New(s.pictures, v, v.end)
	if err := v.start(); err != nil {
		return err
	}
	answer, err := v.wall.Offer(r.Context(), webrtc.VideoOffer{SDP: offer, Screens: 1, Near: localAddr(r)})
	if err != nil {
		v.end()
		return err
	}
	w.Header().Set("Content-Type", mediaSDP)
	w.WriteHeader(http.StatusCreated)
	_, _ = io.WriteString(w, answer) // without the answer the screen never connects, and the session ends
	return nil
}

// start checks the link's right and its limit, and supervises the viewer from then on.
func (v *screenViewer) start() error {
	const onlySlot, largest = 0, video.MaxLayers - 1
	if err := v.wall.Watch(onlySlot, v.source, largest, fusion.ID{}); err != nil {
		return err
	}
	leave, ok := v.routes.situations.viewers.Enter(string(v.link))
	if !ok {
		return fusion.E(fusion.Busy, "too_many_pictures", "screens show at most %d videos by one link, and %d in all",
			maxPicturesPerLink, maxScreenPictures)
	}
	if !v.routes.tasks.Go(func() { defer leave(); v.supervise() }) {
		leave()
		return fusion.E(fusion.CutOff, "shutting_down", "this node stops")
	}
	return nil
}

// supervise ends the picture when the link ends or the source leaves the list.
func (v *screenViewer) supervise() {
	defer v.wall.End()
	tick := time.NewTicker(situationAge)
	defer tick.Stop()
	for {
		select {
		case <-v.ended:
			return
		case <-v.routes.situations.stopped:
			return
		case <-tick.C:
		}
		if _, err := v.May(v.source, fusion.ID{}); err != nil {
			return
		}
	}
}

// May implements pictures.Client. A screen may watch only what the situation lists.
func (v *screenViewer) May(source, _ fusion.ID) (*video.Source, error) {
	shown, err := v.routes.situationFor(v.link)
	if err != nil {
		return nil, err
	}
	listed := slices.ContainsFunc(shown.Pictures, func(p wire.SituationPicture) bool { return p.ID == source })
	if src := v.routes.videoSwitch.Source(source); listed && src != nil {
		return src, nil
	}
	return nil, fusion.E(fusion.NotFound, "source_unknown", "there is no such source for this link")
}

// Screen implements pictures.Client. The session ends with its source; the page then makes a new offer.
func (v *screenViewer) Screen(now wire.VideoSlot) {
	if now.Source.IsZero() {
		v.end()
	}
}

// Groups implements pictures.Client. A screen sends no pictures.
func (*screenViewer) Groups([]fusion.Number) []fusion.Number { return nil }

// Rate implements pictures.Client. A screen has no encoder.
func (*screenViewer) Rate(int, uint8, uint64) {}
