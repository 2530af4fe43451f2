package identity

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

// SessionConfig limits the duration and number of sessions. Defaults are in brackets.
type SessionConfig struct {
	Idle     time.Duration // maximum time without a request [30 min]
	Absolute time.Duration // maximum time since the last log-in or Extend [12 h: a shift]
	PerUser  int           // sessions of one user; the one unused for longest is ended [32]
	Total    int           // sessions in total [20000]
	Now      func() time.Time
	Jumps    func() clock.Jumps // of that clock; it may be nil
	Rand     io.Reader
}

func (c SessionConfig) withDefaults() SessionConfig {
	if c.Idle <= 0 {
		c.Idle = 30 * time.Minute
	}
	if c.Absolute <= 0 {
		c.Absolute = 12 * time.Hour
	}
	if c.PerUser <= 0 {
		c.PerUser = 32
	}
	if c.Total <= 0 {
		c.Total = 20000
	}
	return c
}

// Session is one log-in. Each user has an epoch: a counter that is raised, for example by a change of
// password, to end all their older sessions.
type Session struct {
	User    string
	Phone   fusion.ID // the enrolled smartphone that logged in; zero for a password
	Epoch   uint64    // the user's epoch at log-in: a higher one ends the session
	Created time.Time // when it began or was last extended; guarded by Sessions
	Expires time.Time // guarded by Sessions

	ProgramKey []byte // the hash of the lasting key that it stands for; see KeySessions

	active       time.Time // when a person last worked in it; guarded by Sessions
	pendingEpoch uint64    // epoch of its own password change in progress; guarded by Sessions, like Epoch
	lastUsed     time.Time // guarded by Sessions
	broadcastUse time.Time // the value of lastUsed that other nodes know
	key          [32]byte  // SHA-256 of the token
	life         lifetime
	reason       string // why it ended
}

// Done returns a channel that is closed when the session ends.
func (s *Session) Done() <-chan struct{} {
	if s.life.ctx == nil {
		return nil
	}
	return s.life.ctx.Done()
}

// AfterEnd calls f in a goroutine of its own when the session ends, unless stop was called.
func (s *Session) AfterEnd(f func()) (stop func() bool) { return context.AfterFunc(s.life.ctx, f) }

// lifetime lets thousands wait for their sessions' ends without a goroutine each.
type lifetime struct {
	ctx context.Context
	end context.CancelFunc
}

func newLifetime() lifetime {
	ctx, end := context.WithCancel(context.Background())
	return lifetime{ctx, end}
}

// Why returns, after Done, why the session ended: logged_out, revoked or expired.
func (s *Session) Why() string {
	select {
	case <-s.Done():
		return s.reason
	default:
		return ""
	}
}

// Sessions holds the site's sessions in memory, as far as this node knows them. Save and Merge keep them over
// a restart and exchange them between nodes; Share sends changes.
type Sessions struct {
	cfg        SessionConfig
	mu         sync.Mutex
	byKey      map[[32]byte]*Session
	byUser     map[string][]*Session  // a slice is replaced, never changed, when a session ends
	tombstones map[[32]byte]tombstone // ended on purpose; kept so that old data can't restore them

	broadcast func([]Saved) // sends changes to the other nodes
	changes   uint64
	saveSoon  atomic.Bool // a change must not wait for the pause of a crowd: see Keep
}

// NewSessions makes an empty Sessions.
func NewSessions(cfg SessionConfig) *Sessions {
	return &Sessions{cfg: cfg.withDefaults(), byKey: make(map[[32]byte]*Session), byUser: make(map[string][]*Session),
		tombstones: make(map[[32]byte]tombstone), broadcast: func([]Saved) {}}
}

// Open begins a session and returns its token: 256 random bits, of which only the hash is kept.
func (x *Sessions) Open(user string, epoch uint64) (token string, s *Session, err error) {
	return x.OpenPhone(user, epoch, fusion.ID{})
}

// OpenPhone does the same for an enrolled smartphone.
func (x *Sessions) OpenPhone(user string, epoch uint64, phone fusion.ID) (token string, s *Session, err error) {
	var raw [32]byte
	if _, err := io.ReadFull(x.cfg.Rand, raw[:]); err != nil {
		return "", nil, fmt.Errorf("open session: %w", err)
	}
	token = base64.RawURLEncoding.EncodeToString(raw[:])
	now := x.cfg.Now()
	s = &Session{User: user, Phone: phone, Epoch: epoch, Created: now, Expires: now.Add(x.cfg.Absolute), lastUsed: now, broadcastUse: now,
		key: sha256.Sum256([]byte(token)), life: newLifetime()}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.makeRoom(user)
	if len(x.byKey) >= x.cfg.Total {
		return "", nil, fusion.E(fusion.Busy, "too_many_sessions", "this node has %d sessions", len(x.byKey))
	}
	x.add(s)
	x.changed(s)
	return token, s, nil
}

func (x *Sessions) add(s *Session) {
	x.noteLogIn(s)
	x.byKey[s.key], x.byUser[s.User] = s, append(x.byUser[s.User], s)
}

// makeRoom ends the user's session that was unused for longest, if the user has too many.
func (x *Sessions) makeRoom(user string) {
	if all := x.byUser[user]; len(all) >= x.cfg.PerUser {
		oldest := slices.MinFunc(all, func(a, b *Session) int { return a.lastUsed.Compare(b.lastUsed) })
		x.endBelowEpoch(oldest, anyEpoch, "expired")
	}
}

// Find returns the session of a token, and records its use. The lookup is by the token's hash, so its
// duration reveals nothing about other tokens.
func (x *Sessions) Find(token string) (*Session, bool) { return x.find(token, true) }

// Peek is like Find, for requests that a page makes by itself: they don't keep an idle session alive.
func (x *Sessions) Peek(token string) (*Session, bool) { return x.find(token, false) }

func (x *Sessions) find(token string, used bool) (*Session, bool) {
	if len(token) == 0 || len(token) > 64 {
		return nil, false
	}
	key := sha256.Sum256([]byte(token))
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	s := x.byKey[key]
	if s == nil {
		return nil, false
	}
	if x.expired(s, now) {
		x.forget(s, "expired")
		return nil, false
	}
	if used {
		x.use(s, now)
	}
	return s, true
}

// Touch records that a session is in use, for example by an open WebSocket.
func (x *Sessions) Touch(s *Session) {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.expired(s, now) {
		x.forget(s, "expired")
		return
	}
	x.use(s, now)
}

// useBroadcastInterval is how old other nodes' information about the last use may be.
const useBroadcastInterval = time.Minute

func (x *Sessions) use(s *Session, now time.Time) {
	s.lastUsed = now
	if x.byKey[s.key] == s && now.Sub(s.broadcastUse) >= useBroadcastInterval {
		s.broadcastUse = now
		x.broadcast([]Saved{s.saved()})
	}
}

// changed records that a session has begun or was renewed, and tells the other nodes.
func (x *Sessions) changed(s *Session) {
	x.noteLogIn(s)
	x.changes++
	s.broadcastUse = s.lastUsed
	x.broadcast([]Saved{s.saved()})
}

func (x *Sessions) expired(s *Session, now time.Time) bool {
	return !now.Before(x.endOf(s)) || now.Sub(x.start(s.lastUsed)) >= x.cfg.Idle
}

// End ends a session for good, at every node.
func (x *Sessions) End(s *Session, reason string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.endBelowEpoch(s, anyEpoch, reason)
}

// Forget ends a session at this node only, for a reason that only this node may know. If another node still
// has the session, it sends it again.
func (x *Sessions) Forget(s *Session, reason string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.forget(s, reason)
}

// forget ends a session without telling other nodes. Each node checks for itself whether a session has
// expired: a node with a wrong clock must not end everybody's sessions.
func (x *Sessions) forget(s *Session, reason string) {
	if x.byKey[s.key] != s {
		return
	}
	delete(x.byKey, s.key)
	x.byUser[s.User] = slices.DeleteFunc(slices.Clone(x.byUser[s.User]), func(o *Session) bool { return o == s })
	if len(x.byUser[s.User]) == 0 {
		delete(x.byUser, s.User)
	}
	x.changes++
	s.reason = reason
	s.life.end()
}

// EndUser ends the sessions of a user that began before an epoch, at every node. It returns their number. For
// a disabled user the caller passes the highest epoch.
func (x *Sessions) EndUser(user string, epoch uint64, reason string) int {
	x.mu.Lock()
	defer x.mu.Unlock()
	n := 0
	for _, s := range x.byUser[user] {
		if s.epoch() < epoch {
			x.endBelowEpoch(s, epoch, reason)
			n++
		}
	}
	return n
}

// EndPhone ends the sessions of a smartphone for good, at every node.
func (x *Sessions) EndPhone(phone fusion.ID, reason string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, s := range x.byKey {
		if s.Phone == phone && !phone.IsZero() {
			x.endBelowEpoch(s, anyEpoch, reason)
		}
	}
}

// ForgetUser ends the sessions of a user whom this node doesn't know, at this node only.
func (x *Sessions) ForgetUser(user, reason string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, s := range x.byUser[user] {
		x.forget(s, reason)
	}
}

// Renew keeps a session valid while its user changes the password, which begins a new epoch for the user. The
// record may show the new epoch before change returns, so the session counts as renewed from the start. It
// stays so, also at other nodes, only if change succeeds.
func (x *Sessions) Renew(s *Session, epoch uint64, change func() error) error {
	x.mu.Lock()
	s.pendingEpoch = epoch
	x.mu.Unlock()
	err := change()
	x.mu.Lock()
	defer x.mu.Unlock()
	s.pendingEpoch = 0
	if err != nil {
		return err
	}
	s.Epoch = max(s.Epoch, epoch)
	if x.byKey[s.key] == s {
		x.changed(s)
	}
	return nil
}

// Extend restarts a session's term after its user has given the password again. It returns the new end, or
// false if the session is over.
func (x *Sessions) Extend(s *Session) (expires time.Time, ok bool) {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byKey[s.key] != s || x.expired(s, now) {
		return time.Time{}, false
	}
	s.Created, s.Expires, s.lastUsed = now, now.Add(x.cfg.Absolute), now
	x.changed(s)
	return s.Expires, true
}

// ExpiresOf returns when a session expires, even if it is in use.
func (x *Sessions) ExpiresOf(s *Session) time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.endOf(s)
}

func (s *Session) epoch() uint64 { return max(s.Epoch, s.pendingEpoch) }

// EpochOf returns the current epoch of a session.
func (x *Sessions) EpochOf(s *Session) uint64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return s.epoch()
}

// LoggedOut returns the users who have logged out of their last session, until that would have expired.
func (x *Sessions) LoggedOut() map[string]bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	out := make(map[string]bool)
	for _, e := range x.tombstones {
		if e.reason == "logged_out" {
			out[e.user] = true
		}
	}
	for _, s := range x.byKey {
		delete(out, s.User)
	}
	return out
}

// Users lists the users who have a session.
func (x *Sessions) Users() []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Collect(maps.Keys(x.byUser))
}

// Phones lists the smartphones that have a session.
func (x *Sessions) Phones() []fusion.ID {
	x.mu.Lock()
	defer x.mu.Unlock()
	phones := make(map[fusion.ID]bool)
	for _, s := range x.byKey {
		if !s.Phone.IsZero() {
			phones[s.Phone] = true
		}
	}
	return slices.Collect(maps.Keys(phones))
}

// Sweep ends all expired sessions.
func (x *Sessions) Sweep() {
	now := x.cfg.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, s := range x.byKey {
		if x.expired(s, now) {
			x.forget(s, "expired")
		}
	}
	x.sweepTombstones(now)
}

// Len returns the number of sessions.
func (x *Sessions) Len() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.byKey)
}
