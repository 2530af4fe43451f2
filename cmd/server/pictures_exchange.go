package server

import (
	"time"

	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// openRemoteVideo exchanges pictures with other nodes and sites. It needs the node port.
func (s *sitePictures) openRemoteVideo() {
	if s.nodes.port == nil {
		return
	}
	d := s.people.directory
	s.remoteVideo = remote.New(remote.Config{Self: s.cfg.Site.Number, Switch: s.video, Shared: d.Pictures,
		Shown: s.speech.conferences.Shows, Enrolled: d.Enrolled, Watching: s.watching,
		Has: func(n fusion.Number) bool { _, ok := d.Group(n); return ok }, Log: s.log})
}

// askForSources is the API's AskSources.
func (s *sitePictures) askForSources(sites tree.Set) {
	if s.remoteVideo != nil {
		s.remoteVideo.Ask(sites)
		s.replan()
	}
}

// intersiteVideo implements intersite.Rider, so that pictures use the links to other sites together with
// speech.
type intersiteVideo struct{ exchange *remote.Exchange }

// Up implements intersite.Rider.
func (r intersiteVideo) Up(site fusion.Site, lane *intersite.Lane) {
	r.exchange.Up(remote.Neighbour{Site: site}, lane)
}

// Down implements intersite.Rider.
func (r intersiteVideo) Down(site fusion.Site, lane *intersite.Lane) {
	r.exchange.Down(remote.Neighbour{Site: site}, lane)
}

// Hear implements intersite.Rider.
func (r intersiteVideo) Hear(site fusion.Site, datagram []byte) {
	r.exchange.Hear(remote.Neighbour{Site: site}, datagram)
}

// nodeVideo implements live.Handler. It tells the picture exchange which nodes can be reached; the topic
// itself carries no messages.
type nodeVideo struct{ pictures *sitePictures }

// Up implements live.Handler.
func (n nodeVideo) Up(node string) {
	n.pictures.remoteVideo.Up(remote.Neighbour{Node: node}, nodeVideoLink{n.pictures.nodes.link, node})
}

// Down implements live.Handler.
func (n nodeVideo) Down(node string) {
	n.pictures.remoteVideo.Down(remote.Neighbour{Node: node}, nodeVideoLink{n.pictures.nodes.link, node})
}

// Hear implements live.Handler.
func (n nodeVideo) Hear(string, []byte) {}

// nodeVideoLink implements remote.Way for another node of the site. It sets no limit on the rate.
type nodeVideoLink struct {
	link *live.Link
	node string
}

// Send implements remote.Way.
func (w nodeVideoLink) Send(datagram []byte, _ bool) bool {
	w.link.SendPictures(w.node, datagram)
	return true
}

// Room implements remote.Way.
func (w nodeVideoLink) Room() bearer.Live {
	const unlimited = 1 << 40
	return bearer.Live{Rate: unlimited, Size: live.MaxFrame}
}

// Delay implements remote.Way.
func (w nodeVideoLink) Delay() time.Duration { return time.Millisecond }

// videoRequests implements api.Others.
type videoRequests struct {
	*nodeRequests
	exchange *remote.Exchange
}

// Has implements api.Others. It returns the other node that has a video source, or "".
func (r videoRequests) Has(source fusion.ID) string { return r.exchange.From(source).Node }
