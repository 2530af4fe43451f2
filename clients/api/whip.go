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
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/video"
)

// Other programs send pictures by WHIP (RFC 9725) and get them by WHEP (draft-ietf-wish-whep). They post an
// offer with a session's token and get the answer at once. No candidates follow, since the server has a fixed
// address.

const (
	mediaSDP        = "application/sdp"
	mediaCandidates = "application/trickle-ice-sdpfrag"
	maxWHIPSessions = 16 // sessions of one user
	whipCheckEvery  = 10 * time.Second
	offerLimit      = 160 << 10
)

// whipSessions holds the WHIP and WHEP sessions.
type whipSessions struct {
	mu     sync.Mutex
	closed bool // no new session may begin
	all    map[fusion.ID]*whipSession
}

func newWHIPSessions() *whipSessions { return &whipSessions{all: make(map[fusion.ID]*whipSession)} }

// whipSession is one program's WHIP or WHEP session. It is a pictures.Client.
type whipSession struct {
	routes *videoRoutes
	id     fusion.ID // the session's ID in its URL
	caller *caller
	ufrag  string // the ICE user name in its offer
	wall   *pictures.Wall
	done   chan struct{}
	end    func() // calls leave once
}

// whip receives a program's pictures. They are a source until the program ends.
func (s *videoRoutes) whip(w http.ResponseWriter, r *http.Request) error {
	sess, offer, err := s.newWHIPSession(r)
	if err != nil {
		return err
	}
	info, err := s.whipSource(r, sess.caller)
	if err != nil {
		return err
	}
	sess.id = info.ID
	if old := s.whipSessions.find(info.ID); old != nil { // an earlier session of the same program
		old.end()
	}
	const onlyTrack = 0
	if _, err = sess.wall.Film(onlyTrack, info); err != nil { // makes the track a source
		return err
	}
	return s.startWHIPSession(w, r, sess, webrtc.VideoOffer{SDP: offer, Tracks: 1, Microphone: true}, "whip")
}

// whipKinds are the kinds of sources that may come by WHIP.
var whipKinds = map[string]video.Kind{"": video.Mobile, "mobile": video.Mobile, "body": video.Body, "drone": video.Drone,
	"fixed": video.Fixed, "screen": video.Screen, "console": video.Console}

// whipSource describes the source from the query. The same unit and name give the same source, so that
// viewers continue after the program has restarted.
func (s *videoRoutes) whipSource(r *http.Request, c *caller) (info video.Info, err error) {
	q := query{r: r}
	name, kind := cmp.Or(q.text("name"), c.Unit.Label()), q.text("kind")
	if _, known := whipKinds[kind]; !known || len(name) > 64 {
		return info, bad("bad_query", "kind is mobile, body, drone, fixed, screen or console, and a name has at most 64 bytes")
	}
	vis, err := s.viewer.Now(&c.Actor)
	if err != nil {
		return info, err
	}
	info = video.Info{Name: name, Kind: whipKinds[kind], Unit: c.Unit.Number}
	for text := range strings.SplitSeq(q.text("groups"), ",") {
		if text == "" {
			continue
		}
		g, err := fusion.ParseNumber(text, c.Unit.Number.Site())
		if err != nil || len(info.Groups) >= maxTalks {
			return info, bad("bad_query", "groups are numbers with commas between them, %d at the most", maxTalks)
		}
		if !vis.MayJoin(g) {
			return info, fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", g)
		}
		info.Groups = append(info.Groups, g)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "whip %d %s", c.Unit.Number, name))
	copy(info.ID[:], sum[:])
	return info, nil
}

// whep shows a source to a program.
func (s *videoRoutes) whep(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	sess, offer, err := s.newWHIPSession(r)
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
	sess.id = s.newID()
	const onlySlot, withSound = 0, true
	watchErr := sess.wall.Watch(onlySlot, id, uint8(layer), fusion.ID{})
	if err := errors.Join(watchErr, sess.wall.Listen(onlySlot, withSound)); err != nil {
		return err
	}
	return s.startWHIPSession(w, r, sess, webrtc.VideoOffer{SDP: offer, Screens: 1}, "whep")
}

// newWHIPSession reads a program's offer, and returns a session that hasn't started yet.
func (s *videoRoutes) newWHIPSession(r *http.Request) (*whipSession, string, error) {
	offer, err := readOffer(r)
	if err != nil {
		return nil, "", err
	}
	sess := &whipSession{routes: s, caller: callerOf(r), ufrag: sdpAttribute(offer, "ice-ufrag"),
		done: make(chan struct{})}
	sess.end = sync.OnceFunc(sess.leave)
	sess.wall = pictures.New(s.pictures, sess, func() { s.tasks.Go(sess.end) })
	return sess, offer, nil
}

func readOffer(r *http.Request) (string, error) {
	if kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";"); kind != mediaSDP {
		return "", bad("bad_offer", "the body is an offer, of the type %s", mediaSDP)
	}
	offer, err := io.ReadAll(r.Body)
	if err != nil {
		return "", bad("bad_offer", "%v", err)
	}
	return string(offer), nil
}

// sdpAttribute gives the first value of an SDP attribute.
func sdpAttribute(text, name string) string {
	_, rest, _ := strings.Cut(text, "a="+name+":")
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}

// startWHIPSession opens the media session and sends its answer.
func (s *videoRoutes) startWHIPSession(
	w http.ResponseWriter, r *http.Request, sess *whipSession, q webrtc.VideoOffer, kind string,
) error {
	var answer string
	err := s.whipSessions.enter(sess)
	if err == nil {
		q.Near = localAddr(r)
		answer, err = sess.wall.Offer(r.Context(), q)
	}
	if err != nil {
		sess.end()
		return err
	}
	s.tasks.Go(sess.supervise)
	w.Header().Set("Content-Type", mediaSDP)
	w.Header().Set("Location", "/api/v1/"+kind+"/sessions/"+sess.id.String())
	w.WriteHeader(http.StatusCreated)
	// A program that doesn't get the answer never connects, and its session ends by itself.
	_, _ = io.WriteString(w, answer)
	return nil
}

// localAddr gives our address on which a request arrived, or the zero value if that is unknown.
func localAddr(r *http.Request) netip.Addr {
	if a, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr); ok {
		if at, err := netip.ParseAddrPort(a.String()); err == nil {
			return at.Addr().Unmap()
		}
	}
	return netip.Addr{}
}

func (a *whipSessions) enter(sess *whipSession) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return fusion.E(fusion.CutOff, "shutting_down", "this node stops")
	}
	n := 0
	for _, x := range a.all {
		if x.caller.User.Name == sess.caller.User.Name {
			n++
		}
	}
	if n >= maxWHIPSessions {
		return fusion.E(fusion.Busy, "too_many_sessions", "you have %d of them", n)
	}
	a.all[sess.id] = sess
	return nil
}

func (a *whipSessions) find(id fusion.ID) *whipSession {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.all[id]
}

// closeAll ends all sessions and allows no new ones.
func (a *whipSessions) closeAll() {
	a.mu.Lock()
	a.closed = true
	list := slices.Collect(maps.Values(a.all))
	a.mu.Unlock()
	for _, sess := range list {
		sess.end()
	}
}

// leave ends a session. Call it only through end, which runs it once.
func (sess *whipSession) leave() {
	close(sess.done)
	sessions := sess.routes.whipSessions
	sessions.mu.Lock()
	if sessions.all[sess.id] == sess {
		delete(sessions.all, sess.id)
	}
	sessions.mu.Unlock()
	sess.wall.End()
}

// supervise keeps the log-in alive while there are pictures. It ends them when the log-in or the right to
// them ends.
func (sess *whipSession) supervise() {
	tick := time.NewTicker(whipCheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-sess.done:
			return
		case <-sess.caller.session.Done():
			sess.end()
			return
		case <-tick.C:
		}
		sess.routes.sessions.Touch(sess.caller.session)
		// An internal error (Broken) says nothing about the user's rights, so the session goes on.
		if _, err := sess.visibility(); err != nil && fusion.FaultOf(err) != fusion.Broken {
			sess.end()
			return
		}
		sess.wall.Check()
	}
}

// visibility gives what the program's user may see now.
func (sess *whipSession) visibility() (*visibility, error) {
	fresh := sess.caller.again()
	if err := sess.routes.callers.refresh(fresh); err != nil {
		return nil, err
	}
	return sess.routes.viewer.Now(&fresh.Actor)
}

// May implements pictures.Client.
func (sess *whipSession) May(source, _ fusion.ID) (*video.Source, error) {
	vis, err := sess.visibility()
	if err != nil {
		return nil, err
	}
	return sess.routes.cameras.Source(vis, source)
}

// Groups implements pictures.Client.
func (sess *whipSession) Groups(all []fusion.Number) []fusion.Number {
	vis, err := sess.visibility()
	if err != nil {
		return all
	}
	return dispatch.Filter(all, vis.MayJoin)
}

// Screen implements pictures.Client. WHEP can't say that the source is gone, so the session ends instead.
func (sess *whipSession) Screen(now wire.VideoSlot) {
	if now.Source.IsZero() {
		sess.routes.tasks.Go(sess.end)
	}
}

// Rate implements pictures.Client. The program's encoder follows the reports on its own link instead.
func (sess *whipSession) Rate(int, uint8, uint64) {}

// endWHIPSession ends a session by its URL (RFC 9725 §4.2).
func (s *videoRoutes) endWHIPSession(w http.ResponseWriter, r *http.Request) error {
	sess, err := s.ownWHIPSession(r)
	if err != nil {
		return err
	}
	sess.end()
	w.WriteHeader(http.StatusOK)
	return nil
}

// trickle accepts candidates and ignores them, since the server has a fixed address. An ICE restart needs a
// new session (RFC 9725 §4.3).
func (s *videoRoutes) trickle(w http.ResponseWriter, r *http.Request) error {
	sess, err := s.ownWHIPSession(r)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(r.Body)
	if err != nil {
		return bad("bad_offer", "%v", err)
	}
	if ufrag := sdpAttribute(string(text), "ice-ufrag"); ufrag != "" && ufrag != sess.ufrag {
		w.WriteHeader(http.StatusUnprocessableEntity)
		return nil
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (s *videoRoutes) ownWHIPSession(r *http.Request) (*whipSession, error) {
	id, err := pathID(r, "id")
	if err != nil {
		return nil, err
	}
	if sess := s.whipSessions.find(id); sess != nil && sess.caller.User.Name == callerOf(r).User.Name {
		return sess, nil
	}
	return nil, fusion.E(fusion.NotFound, "session_unknown", "there is no such session of yours")
}
