package api

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// Other programs send pictures by WHIP (RFC 9725) and get them by WHEP (draft-ietf-wish-whep). They post an
// offer with a session's token and get the answer at once. No candidates follow, since the server has a fixed
// address.

const (
	mediaSDP        = "application/sdp"
	mediaCandidates = "application/trickle-ice-sdpfrag"
	maxOutsiders    = 16 // sessions of one user
	outsideCheck    = 10 * time.Second
	offerLimit      = 160 << 10
)

// outsiders holds the sessions of such programs.
type outsiders struct {
	mu     sync.Mutex
	closed bool // no new session may begin
	all    map[fusion.ID]*outsider
}

// outsider is one program with what it sends or watches. It is a pictures.Client.
type outsider struct {
	s     *Server
	id    fusion.ID // the session's ID in its URL
	who   *caller
	ufrag string // from its offer
	wall  *pictures.Wall
	gone  chan struct{}
	end   func()
}

// whip receives a program's pictures. They are a source until the program ends.
func (s *Server) whip(w http.ResponseWriter, r *http.Request) error {
	o, offer, err := s.outsider(r)
	if err != nil {
		return err
	}
	info, err := s.filmedBy(r, o.who)
	if err != nil {
		return err
	}
	o.id = info.ID
	if old := s.outside.find(info.ID); old != nil { // an earlier session of the same program
		old.end()
	}
	if _, err = o.wall.Film(0, info); err != nil {
		return err
	}
	return s.admitOutsider(w, r, o, webrtc.VideoOffer{SDP: offer, Tracks: 1, Microphone: true}, "whip")
}

// kinds are the kinds of sources that may come by WHIP.
var kinds = map[string]video.Kind{"": video.Mobile, "mobile": video.Mobile, "body": video.Body, "drone": video.Drone, "fixed": video.Fixed, "screen": video.Screen, "console": video.Console}

// filmedBy describes the source from the query. The same unit and name give the same source, so that viewers
// continue after the program has restarted.
func (s *Server) filmedBy(r *http.Request, c *caller) (info video.Info, err error) {
	q := query{r: r}
	name, kind := cmp.Or(q.text("name"), c.unit.Name), q.text("kind")
	if _, known := kinds[kind]; !known || len(name) > 64 {
		return info, bad("bad_query", "kind is mobile, body, drone, fixed, screen or console, and a name has 64 octets at the most")
	}
	st, err := s.visibilityFor(c)
	if err != nil {
		return info, err
	}
	info = video.Info{Name: name, Kind: kinds[kind], Unit: c.unit.Number}
	for text := range strings.SplitSeq(q.text("groups"), ",") {
		if text == "" {
			continue
		}
		g, err := fusion.ParseNumber(text, c.unit.Number.Site())
		if err != nil || len(info.Groups) >= maxTalks {
			return info, bad("bad_query", "groups are numbers with commas between them, %d at the most", maxTalks)
		}
		if !st.joins(g) {
			return info, fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", g)
		}
		info.Groups = append(info.Groups, g)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "whip %d %s", c.unit.Number, name))
	copy(info.ID[:], sum[:])
	return info, nil
}

// whep shows a source to a program.
func (s *Server) whep(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	o, offer, err := s.outsider(r)
	if err != nil {
		return err
	}
	q := query{r: r}
	layer := video.MaxLayers - 1
	if q.text("layer") != "" {
		layer = int(q.integer("layer"))
	}
	if q.err != nil || layer < 0 || layer >= video.MaxLayers {
		return bad("bad_query", "layer is 0 to %d", video.MaxLayers-1)
	}
	o.id = s.d.NewID()
	if err := errors.Join(o.wall.Watch(0, id, uint8(layer), fusion.ID{}), o.wall.Listen(0, true)); err != nil {
		return err
	}
	return s.admitOutsider(w, r, o, webrtc.VideoOffer{SDP: offer, Screens: 1}, "whep")
}

// outsider reads a program's offer.
func (s *Server) outsider(r *http.Request) (*outsider, string, error) {
	if kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";"); kind != mediaSDP {
		return nil, "", bad("bad_offer", "the body is an offer, of the type %s", mediaSDP)
	}
	offer, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, "", bad("bad_offer", "%v", err)
	}
	o := &outsider{s: s, who: callerOf(r), ufrag: attribute(string(offer), "ice-ufrag"), gone: make(chan struct{})}
	o.end = sync.OnceFunc(o.leave)
	o.wall = pictures.New(&s.pictures, o, func() { s.tasks.Go(o.end) })
	return o, string(offer), nil
}

// attribute gives the first value of an SDP attribute.
func attribute(text, name string) string {
	_, rest, _ := strings.Cut(text, "a="+name+":")
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}

// admitOutsider opens the media session and sends its answer.
func (s *Server) admitOutsider(w http.ResponseWriter, r *http.Request, o *outsider, q webrtc.VideoOffer, kind string) error {
	answer, err := "", s.outside.enter(o)
	if err == nil {
		q.Near = reachedBy(r)
		answer, err = o.wall.Offer(r.Context(), q)
	}
	if err != nil {
		o.end()
		return err
	}
	s.tasks.Go(o.watchOver)
	w.Header().Set("Content-Type", mediaSDP)
	w.Header().Set("Location", "/api/v1/"+kind+"/sessions/"+o.id.String())
	w.WriteHeader(http.StatusCreated)
	// A program that doesn't get the answer never connects, and its session ends by itself.
	_, _ = io.WriteString(w, answer)
	return nil
}

// reachedBy gives our address on which a request arrived, or the zero value if that is unknown.
func reachedBy(r *http.Request) netip.Addr {
	if a, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr); ok {
		if at, err := netip.ParseAddrPort(a.String()); err == nil {
			return at.Addr().Unmap()
		}
	}
	return netip.Addr{}
}

func (a *outsiders) enter(o *outsider) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return fusion.E(fusion.CutOff, "shutting_down", "this node stops")
	}
	n := 0
	for _, x := range a.all {
		if x.who.user.Name == o.who.user.Name {
			n++
		}
	}
	if n >= maxOutsiders {
		return fusion.E(fusion.Busy, "too_many_sessions", "you have %d of them", n)
	}
	a.all[o.id] = o
	return nil
}

func (a *outsiders) find(id fusion.ID) *outsider {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.all[id]
}

// closeAll ends all sessions and allows no new ones.
func (a *outsiders) closeAll() {
	a.mu.Lock()
	a.closed = true
	list := slices.Collect(maps.Values(a.all))
	a.mu.Unlock()
	for _, o := range list {
		o.end()
	}
}

// leave ends a session. Call it only through end, which runs it once.
func (o *outsider) leave() {
	close(o.gone)
	all := &o.s.outside
	all.mu.Lock()
	if all.all[o.id] == o {
		delete(all.all, o.id)
	}
	all.mu.Unlock()
	o.wall.End()
}

// watchOver keeps the log-in alive while there are pictures. It ends them when the log-in or the right to
// them ends.
func (o *outsider) watchOver() {
	tick := time.NewTicker(outsideCheck)
	defer tick.Stop()
	for {
		select {
		case <-o.gone:
			return
		case <-o.who.session.Done():
			o.end()
			return
		case <-tick.C:
		}
		o.s.d.Sessions.Touch(o.who.session)
		if _, err := o.visibility(); err != nil && fusion.FaultOf(err) != fusion.Broken {
			o.end()
			return
		}
		o.wall.Check()
	}
}

// visibility gives what the program's user may see now.
func (o *outsider) visibility() (*visibility, error) {
	fresh := &caller{session: o.who.session, source: o.who.source, address: o.who.address}
	if err := o.s.refresh(fresh); err != nil {
		return nil, err
	}
	return o.s.visibilityFor(fresh)
}

// May implements pictures.Client.
func (o *outsider) May(source, _ fusion.ID) (*video.Source, error) {
	st, err := o.visibility()
	if err != nil {
		return nil, err
	}
	return o.s.source(st, source)
}

// Groups implements pictures.Client.
func (o *outsider) Groups(all []fusion.Number) []fusion.Number {
	st, err := o.visibility()
	if err != nil {
		return all
	}
	return keep(all, st.joins)
}

// Screen implements pictures.Client. Such a program isn't told details, but notices that its session has ended.
func (o *outsider) Screen(now wire.VideoSlot) {
	if now.Source.IsZero() {
		o.s.tasks.Go(o.end)
	}
}

// Rate implements pictures.Client. The program's encoder follows the reports on its own link instead.
func (o *outsider) Rate(int, uint8, uint64) {}

// endOutsider ends a session by its URL (RFC 9725 §4.2).
func (s *Server) endOutsider(w http.ResponseWriter, r *http.Request) error {
	o, err := s.ownOutsider(r)
	if err != nil {
		return err
	}
	o.end()
	w.WriteHeader(http.StatusOK)
	return nil
}

// trickle accepts candidates and ignores them, since the server has a fixed address. An ICE restart needs a
// new session (RFC 9725 §4.3).
func (s *Server) trickle(w http.ResponseWriter, r *http.Request) error {
	o, err := s.ownOutsider(r)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(r.Body)
	if err != nil {
		return bad("bad_offer", "%v", err)
	}
	if ufrag := attribute(string(text), "ice-ufrag"); ufrag != "" && ufrag != o.ufrag {
		w.WriteHeader(http.StatusUnprocessableEntity)
		return nil
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (s *Server) ownOutsider(r *http.Request) (*outsider, error) {
	id, err := pathID(r, "id")
	if err != nil {
		return nil, err
	}
	if o := s.outside.find(id); o != nil && o.who.user.Name == callerOf(r).user.Name {
		return o, nil
	}
	return nil, fusion.E(fusion.NotFound, "session_unknown", "there is no such session of yours")
}
