package pictures

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// Media answers a client's offer with a media session.
type Media func(ctx context.Context, offer webrtc.VideoOffer, events webrtc.VideoEvents) (s Session, answer string, err error)

// Session is a client's media session for pictures: a webrtc.VideoSession.
type Session interface {
	Screens() int // the number of slots
	Screen(slot int, viewer webrtc.Viewer) *webrtc.Screen
	Tracks() []video.Codec
	Film(track int, to func(*video.Packet)) // passes on the packets of one of the client's tracks
	KeyFrame(track int, layer uint8)
	Hears() bool                       // whether the client can receive a source's sound
	Record(to func(*video.Sound)) bool // passes on the client's sound; false: it sends none
	Close()
}

// Deps is what the walls of a server need.
type Deps struct {
	Switch *video.Switch
	Media  Media
	Go     func(func()) bool // runs a function in the background; the server waits for it when it stops
}

// Client says what it may watch and show, and is told what happens. Only May and Groups may block.
type Client interface {
	// May gives a source that the client may watch, by its own rights or because a message has pushed it.
	May(source, message fusion.ID) (*video.Source, error)
	// Groups gives those of the groups to which the client may show its own pictures.
	Groups(all []fusion.Number) []fusion.Number
	Screen(now wire.VideoSlot)               // what a slot shows from now on
	Rate(track int, layer uint8, bps uint64) // what its encoder should send
}

// Wall holds the pictures that one client watches and films. Its subscriptions and publications stay until it
// withdraws them, even without a media session: they start when there is one.
//
// Lock order: changeMu, then mu. Don't call the switch or the media session with mu held, since they call back.
type Wall struct {
	deps     *Deps
	client   Client
	onLost   func()
	changeMu sync.Mutex // serialises the client's requests and changes of its media

	mu            sync.Mutex
	media         *media // or nil
	ended         bool
	subscriptions map[int]*subscription // by slot
	publications  map[int]*publication  // by track
}

// New makes the wall of a client. onLost is for programs, which make only one offer: it is called when that
// media session has ended, and must not block. Pages make a new offer, so they pass nil.
func New(d *Deps, client Client, onLost func()) *Wall {
	return &Wall{
		deps: d, client: client, onLost: onLost, subscriptions: make(map[int]*subscription),
		publications: make(map[int]*publication),
	}
}

// isProgram reports whether the client is a program (WHIP or WHEP) and not a page.
func (w *Wall) isProgram() bool { return w.onLost != nil }

// media is one media session for pictures.
type media struct {
	wall    *Wall
	session Session
	up      bool // guarded by Wall.mu
}

var errEnded = fusion.E(fusion.NotAllowed, "login", "log in first")

// Offer negotiates the session for pictures. A new one replaces the old.
func (w *Wall) Offer(ctx context.Context, offer webrtc.VideoOffer) (answer string, err error) {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	m := &media{wall: w}
	session, answer, err := w.deps.Media(ctx, offer, m)
	if err != nil {
		return "", err
	}
	w.mu.Lock()
	m.session = session
	old, ended := w.media, w.ended
	if !ended {
		w.media = m
	}
	w.mu.Unlock()
	if ended {
		session.Close()
		return "", errEnded
	}
	if old != nil {
		w.pauseAll()
		old.session.Close()
	}
	return answer, nil
}

// Connected implements webrtc.VideoEvents. The sources that the client wants can be shown now.
func (m *media) Connected() { m.wall.deps.Go(func() { m.setConnected(true) }) }

// Closed implements webrtc.VideoEvents.
func (m *media) Closed(string) { m.wall.deps.Go(func() { m.setConnected(false) }) }

func (m *media) setConnected(up bool) {
	w := m.wall
	w.changeMu.Lock() // waits until Offer has stored the session
	defer w.changeMu.Unlock()
	w.mu.Lock()
	current := w.media == m
	if current {
		m.up = up
		if !up {
			w.media = nil
		}
	}
	w.mu.Unlock()
	switch {
	case !current: // the wall has ended, or has a newer session
	case up:
		w.startAll()
	case w.isProgram():
		w.onLost()
	default:
		w.pauseAll()
	}
}

// session gives the media session if it is connected, or nil.
func (w *Wall) session() Session {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.media != nil && w.media.up {
		return w.media.session
	}
	return nil
}

func (w *Wall) snapshot() ([]*subscription, []*publication) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Collect(maps.Values(w.subscriptions)), slices.Collect(maps.Values(w.publications))
}

// startAll starts everything that the client wants to watch or film. changeMu is held.
func (w *Wall) startAll() {
	subs, publications := w.snapshot()
	for _, x := range publications {
		x.begin()
	}
	for _, x := range subs {
		if err := x.begin(); err != nil {
			w.reportFreeSlot(x.slot, fusion.ReasonOf(err))
		}
	}
}

// pauseAll stops all pictures because there is no session; startAll resumes them. changeMu is held.
func (w *Wall) pauseAll() {
	subs, publications := w.snapshot()
	for _, x := range subs {
		x.end()
	}
	for _, x := range publications {
		x.pause()
	}
}

// End ends everything for good, because the client has gone.
func (w *Wall) End() {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	w.mu.Lock()
	w.ended = true
	m := w.media
	w.media = nil
	w.mu.Unlock()
	subs, publications := w.snapshot()
	for _, x := range subs {
		w.forget(x)
		x.end()
	}
	for _, x := range publications {
		w.unpublish(x)
	}
	if m != nil {
		m.session.Close()
	}
}

// reportFreeSlot tells the client that a slot is free, and why.
func (w *Wall) reportFreeSlot(slot int, why string) {
	w.client.Screen(wire.VideoSlot{Slot: slot, Why: why})
}

// Revive shows sources that are back, and ends those that the client may no longer watch. It doesn't block.
func (w *Wall) Revive() {
	w.mu.Lock()
	idle := len(w.subscriptions) == 0 || w.media == nil
	w.mu.Unlock()
	if idle {
		return
	}
	w.deps.Go(func() {
		w.changeMu.Lock()
		defer w.changeMu.Unlock()
		w.reviveLocked()
	})
}

// reviveLocked does the work of Revive. changeMu is held.
func (w *Wall) reviveLocked() {
	subs, _ := w.snapshot()
	w.endForbidden(subs)
	subs, _ = w.snapshot()
	for _, x := range subs {
		if src := w.deps.Switch.Source(x.source); src != nil && src.Info().Online {
			_ = x.begin() // if it fails, the next change tries again
		}
	}
}

// Check ends what the client may no longer watch, and removes its own pictures from groups that it has left.
func (w *Wall) Check() {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	subs, publications := w.snapshot()
	w.endForbidden(subs)
	for _, x := range publications {
		info := x.source.Info()
		if allowed := w.client.Groups(info.Groups); len(allowed) != len(info.Groups) {
			info.Groups = allowed
			x.source.Change(info)
		}
	}
}

// endForbidden ends sources that the client may no longer watch. Missing sources are checked when they are
// back. changeMu is held.
func (w *Wall) endForbidden(subs []*subscription) {
	for _, x := range subs {
		if w.deps.Switch.Source(x.source) == nil {
			continue
		}
		// A fault of the server (Broken) isn't a refusal, so the picture stays.
		if _, err := w.client.May(x.source, x.pushedBy); err == nil || fusion.FaultOf(err) == fusion.Broken {
			continue
		}
		if removed := w.forget(x); removed {
			x.end()
			w.reportFreeSlot(x.slot, "not_allowed")
		}
	}
}
