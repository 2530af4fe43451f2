package incarnation

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// A copy restored from a backup has a site's keys, and can speak for the site while that still lives.
// So the record accepts ("follows") only one incarnation of each site; state.Lineage says which, and what the
// others count as. A caller is an incarnation that opens a connection to us.

// The other end reads these texts, so they must not change.
var (
	errNotFollowed = errors.New("another incarnation of your site is followed here")
	errUndecided   = errors.New("another incarnation of your site still has a link here")
)

const (
	sweepEvery   = time.Second
	writeTimeout = 3 * time.Second
	// A link ends after 15 s of silence, so one that another node has kept for this long is alive.
	elsewhereLimit = time.Minute
	// A refused site calls again within seconds, so it has gone when it was silent for this long.
	forgetAfter = time.Minute
)

// Config configures a Guard.
type Config struct {
	Record interface {
		View(func(*state.View) error) error
	}
	// Hear records that an incarnation of another site is alive.
	Hear func(context.Context, state.IncarnationHearing) error
	// Elsewhere reports whether another node of this site has a link to a site. It is nil without other nodes.
	Elsewhere func(fusion.Site) bool
	Now       func() time.Time
	Log       *slog.Logger
}

// Guard admits the connections of one incarnation of each site. Safe for concurrent use.
type Guard struct {
	cfg Config

	mu          sync.Mutex
	connections []*connection
	callers     map[caller]*waitingCaller
	refusedBy   map[fusion.Site]time.Time // the sites that follow another incarnation of ours, and when they said so
}

type connection struct {
	bearer.Connection
	admittedAt time.Time // zero: it was refused
	// suspect is set once the record follows another incarnation. packetsWhenSuspected was the count then.
	suspect              bool
	packetsWhenSuspected uint64
}

type caller struct {
	site        fusion.Site
	incarnation uint64
}

// waitingCaller is a caller that was refused while the followed incarnation may be alive.
type waitingCaller struct {
	first, last   time.Time              // its first and its latest attempt
	packetsBefore map[*connection]uint64 // packet counts of the followed incarnation's links when first compared
}

// NewGuard returns a Guard. Run must run beside it.
func NewGuard(cfg Config) *Guard {
	return &Guard{cfg: cfg, callers: make(map[caller]*waitingCaller), refusedBy: make(map[fusion.Site]time.Time)}
}

// Admit implements bearer.Admit.
func (g *Guard) Admit(c bearer.Connection) error {
	if c.Site.Terminal() {
		return nil
	}
	err := g.judge(c)
	x := &connection{Connection: c}
	if err == nil {
		x.admittedAt = g.cfg.Now()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.connections = append(g.connections, x)
	return err
}

// judge returns nil if a connection may stay. Contest means that the caller competes with the followed
// incarnation; it is recorded as a rival only once the followed one has proved to be alive.
func (g *Guard) judge(c bearer.Connection) error {
	lineage, _ := state.Find(g.cfg.Record, (*state.View).Lineage, c.Site)
	if c.Incarnation == lineage.Followed {
		return nil
	}
	linked, alive := g.othersHeard(c)
	verdict := lineage.Judge(c.Incarnation, linked, state.MillisOf(g.cfg.Now()))
	switch {
	case verdict == state.Refuse:
		return errNotFollowed
	case verdict == state.Contest && !alive:
		return errUndecided
	}
	g.recordAlive(c, linked)
	if verdict == state.Contest {
		return errNotFollowed
	}
	g.closeOthers(c)
	return nil
}

// othersHeard reports whether another incarnation than the caller's has a link, and whether it has been heard since
// the caller came. A link outlasts a dead server for some seconds.
func (g *Guard) othersHeard(c bearer.Connection) (linked, alive bool) {
	elsewhere, now := g.linkedElsewhere(c.Site), g.cfg.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	w := g.callers[caller{c.Site, c.Incarnation}]
	if w == nil {
		w = &waitingCaller{first: now, packetsBefore: make(map[*connection]uint64)}
		g.callers[caller{c.Site, c.Incarnation}] = w
	}
	w.last = now
	for _, x := range g.connections {
		// Two servers can't have one address, so the earlier one there has gone.
		if !x.isRivalOf(c) || x.Address == c.Address {
			continue
		}
		if _, met := w.packetsBefore[x]; !met {
			w.packetsBefore[x] = x.Received()
		}
		linked = true
		alive = alive || x.Received() > w.packetsBefore[x]
	}
	aliveElsewhere := elsewhere && now.Sub(w.first) >= elsewhereLimit
	return linked || elsewhere, alive || aliveElsewhere
}

// isRivalOf reports whether this is a link of another incarnation of the same site.
func (x *connection) isRivalOf(c bearer.Connection) bool {
	return x.Site == c.Site && x.Incarnation != c.Incarnation && x.wasAdmitted() && !x.ended()
}

func (x *connection) wasAdmitted() bool { return !x.admittedAt.IsZero() }

func (x *connection) ended() bool {
	select {
	case <-x.Done:
		return true
	default:
		return false
	}
}

func (g *Guard) closeOthers(c bearer.Connection) {
	for _, x := range g.all() {
		if x.isRivalOf(c) {
			x.Close(errNotFollowed.Error())
		}
	}
}

func (g *Guard) all() []*connection {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.connections)
}

// recordAlive tells the record of a living incarnation. After a failure the next call or sweep does so again.
// alsoFollowed says that the followed incarnation is heard too.
func (g *Guard) recordAlive(c bearer.Connection, alsoFollowed bool) {
	ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
	defer cancel()
	h := state.IncarnationHearing{Site: c.Site, Incarnation: c.Incarnation, AlsoFollowed: alsoFollowed, Address: c.Address}
	if err := g.cfg.Hear(ctx, h); err != nil {
		g.cfg.Log.Warn("another site's incarnation could not be recorded", "site", c.Site, "error", err)
	}
}

// Run keeps the links in line with the record until ctx ends. Letters, other nodes and administrators can
// change which incarnation is followed.
func (g *Guard) Run(ctx context.Context) {
	for range jobs.Every(ctx, sweepEvery) {
		g.Sweep()
	}
}

// Sweep does Run's work once. It must not run concurrently with itself.
func (g *Guard) Sweep() {
	g.forgetEnded()
	g.forgetRefusals()
	for _, x := range g.all() {
		lineage, found := state.Find(g.cfg.Record, (*state.View).Lineage, x.Site)
		switch standing := lineage.Standing(x.Incarnation); {
		case !found || !x.wasAdmitted() || x.Incarnation == lineage.Followed:
			x.suspect = false
		case standing == state.Rival || standing == state.Dismissed:
			x.Close(errNotFollowed.Error())
		case !x.suspect: // it isn't followed: watch whether it still sends
			x.suspect, x.packetsWhenSuspected = true, x.Received()
		case x.Received() > x.packetsWhenSuspected: // it still sends, so it is alive
			x.suspect = false
			alsoFollowed := standing == state.Replaced
			g.recordAlive(x.Connection, alsoFollowed)
		}
	}
}

// forgetEnded drops ended connections and silent callers, and notes which sites have refused us.
func (g *Guard) forgetEnded() {
	now := g.cfg.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.connections = slices.DeleteFunc(g.connections, func(x *connection) bool {
		if !x.ended() {
			// A newer link has lasted longer than the other end needs to refuse it, so the refusal is over.
			if x.wasAdmitted() && now.Sub(x.admittedAt) > 2*writeTimeout && x.admittedAt.After(g.refusedBy[x.Site]) {
				delete(g.refusedBy, x.Site)
			}
			return false
		}
		if strings.HasSuffix(x.Reason(), bearer.OtherEnd+errNotFollowed.Error()) {
			// Date the refusal to this link's beginning, so that a link that has come up since counts as newer.
			g.refusedBy[x.Site] = cmp.Or(x.admittedAt, now)
		}
		return true
	})
	for who, w := range g.callers {
		if now.Sub(w.last) > forgetAfter {
			delete(g.callers, who)
		}
	}
}

// forgetRefusals removes from RefusedBy the sites that were cut out, or have a link with another of our nodes.
func (g *Guard) forgetRefusals() {
	for _, s := range g.RefusedBy() {
		if p, _ := state.Find(g.cfg.Record, (*state.View).Peer, s); p.Cut != 0 || g.linkedElsewhere(s) {
			g.mu.Lock()
			delete(g.refusedBy, s)
			g.mu.Unlock()
		}
	}
}

func (g *Guard) linkedElsewhere(s fusion.Site) bool {
	return g.cfg.Elsewhere != nil && g.cfg.Elsewhere(s)
}

// RefusedBy lists the sites that have refused this node because they follow another incarnation of our site. A site
// stays on the list until it has kept a link.
func (g *Guard) RefusedBy() []fusion.Site {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Sorted(maps.Keys(g.refusedBy))
}
