package api

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// playerRoutes serves simple players. They use a session, or a ticket if they can send neither cookie nor header.
type playerRoutes struct {
	base
	cameras *calls.Cameras
	player  Player
	random  io.Reader
	callers *callers

	tickets tickets
}

func (s *playerRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /video/sources/{id}/hls/{file}",
				handler: download("application/vnd.apple.mpegurl", s.playSource), timeout: playTimeout,
				summary: "Watch a source by low-latency HLS. Begin with the file index.m3u8."},
			{pattern: "POST /video/sources/{id}/ticket", handler: withID(s.giveTicket), limit: 1 << 10,
				summary: "Create a path at which a simple player can watch this source without logging in. It works " +
					"as long as you may watch the source."},
			{pattern: "DELETE /video/sources/{id}/ticket", handler: withID(s.endTickets),
				summary: "Revoke your tickets for a source at this node. With the right `talk_anywhere` or " +
					"`admin_users`, it revokes everybody's."},
			{pattern: "GET /hls/{ticket}/{file}", handler: download("application/vnd.apple.mpegurl", s.playTicket),
				root: true, guard: anybody, timeout: playTimeout,
				summary: "Watch a source by HLS with a ticket."},
		},
	}
}

// Player serves sources of pictures to players without WebRTC (package hls).
type Player interface {
	// Serve answers a request for a source's playlist index.m3u8, or for a file that it names.
	Serve(w http.ResponseWriter, r *http.Request, source fusion.ID) error
}

// playTimeout limits one request of a player. A request for a playlist waits for new pictures.
const playTimeout = time.Minute

func (s *playerRoutes) playSource(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	if _, err := s.cameras.Info(actorOf(r), id); err != nil {
		return err
	}
	return s.player.Serve(w, r, id)
}

// ticket lets a player watch one source on behalf of the user who asked for it, as long as that user may
// watch it.
type ticket struct {
	source fusion.ID
	caller *caller
	until  time.Time
}

const (
	ticketLife     = 7 * 24 * time.Hour // video walls run for days
	maxTickets     = 4096
	maxUserTickets = 256 // tickets of one user: enough for a large wall, and others still get some
)

// tickets holds this node's tickets. After a restart players need new ones. A ticket outlives the session
// that made it, since a video wall keeps running after its dispatcher has logged out.
type tickets struct {
	mu  sync.Mutex
	all map[string]ticket
}

func (t *tickets) add(key string, tkt ticket, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	own := 0
	for k, old := range t.all {
		if now.After(old.until) {
			delete(t.all, k)
		} else if old.caller.session.User == tkt.caller.session.User {
			own++
		}
	}
	if len(t.all) >= maxTickets || own >= maxUserTickets {
		return false
	}
	if t.all == nil {
		t.all = make(map[string]ticket)
	}
	t.all[key] = tkt
	return true
}

func (t *tickets) find(key string, now time.Time) (ticket, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tkt, ok := t.all[key]
	return tkt, ok && now.Before(tkt.until)
}

// end revokes a source's tickets: those of one user, or all if user is empty.
func (t *tickets) end(source fusion.ID, user string) (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, tkt := range t.all {
		if tkt.source == source && (user == "" || tkt.caller.session.User == user) {
			delete(t.all, key)
			n++
		}
	}
	return n
}

// endTickets revokes the caller's tickets for a source. Callers who may see everything or administer users
// revoke everybody's. The source itself may be gone.
func (s *playerRoutes) endTickets(r *http.Request, id fusion.ID) (empty, error) {
	c := callerOf(r)
	user := c.session.User
	if c.May(identity.TalkAnywhere) || c.May(identity.AdminUsers) {
		user = ""
	}
	if n := s.tickets.end(id, user); n > 0 {
		s.audit.Action(&c.Actor, "player_ticket_end", id.String(), strconv.Itoa(n))
	}
	return empty{}, nil
}

func (s *playerRoutes) giveTicket(r *http.Request, id fusion.ID) (wire.VideoTicket, error) {
	c := callerOf(r)
	info, err := s.cameras.Info(&c.Actor, id)
	if err != nil {
		return wire.VideoTicket{}, err
	}
	var key [16]byte
	if _, err := io.ReadFull(s.random, key[:]); err != nil {
		return wire.VideoTicket{}, fmt.Errorf("ticket: %w", err)
	}
	tkt := ticket{source: id, caller: c.again(),
		until: s.now().Add(ticketLife)}
	if !s.tickets.add(hex.EncodeToString(key[:]), tkt, s.now()) {
		return wire.VideoTicket{}, fusion.E(fusion.Busy, "too_many_tickets", "")
	}
	s.audit.Action(&c.Actor, "player_ticket", info.Name, "")
	return wire.VideoTicket{Path: "/hls/" + hex.EncodeToString(key[:]) + "/index.m3u8",
		Until: state.Millis(tkt.until.UnixMilli())}, nil
}

func (s *playerRoutes) playTicket(w http.ResponseWriter, r *http.Request) error {
	tkt, ok := s.tickets.find(r.PathValue("ticket"), s.now())
	if !ok {
		return errLogin
	}
	c := *tkt.caller
	if err := s.callers.refresh(&c); err != nil {
		return err
	}
	if _, err := s.cameras.Info(&c.Actor, tkt.source); err != nil {
		return err
	}
	return s.player.Serve(w, r, tkt.source)
}
