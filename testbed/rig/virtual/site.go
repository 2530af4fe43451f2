package virtual

import (
	"cmp"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/envelope"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// A server looks at its record each second. Here a site does that only while it is busy, so that hours pass quickly.
const (
	busyTick      = time.Second
	busyFor       = 4 * time.Second
	idleTick      = time.Minute
	leisurelyLook = 5 * time.Minute // see Network.Leisurely
)

// Site is one site of a Network.
type Site struct {
	Number fusion.Site
	Key    op.Key
	Record *kv.Memory
	Sent   int // octets of frames
	// ClockAhead is added to the times of its commands.
	ClockAhead time.Duration
	// HandInPause passes after each command of a hand-in, so that its ops leave before the next one.
	HandInPause time.Duration

	net            *Network
	box            *ecdh.PrivateKey
	letters        *queue.Letters
	herald         *queue.Herald
	links          map[queue.LinkID]*Site
	uplink         *Uplink // nil: none
	cards          []*Card
	commands       uint64
	stamp          uint64
	busyAt         time.Time
	tickedAt       time.Time
	wakeAt         time.Time // zero: no wake-up is planned
	appliedAt      time.Time
	lookedAt       time.Time
	linksSeen      tree.Links
	linksChangedAt time.Time
	noQuorum       bool
	outbox         *outbox // nil unless the record is provisional
	changed        bool    // the record has changed since the queues read it
}

// Add makes a site. It gets a new key, even under a number that was used before.
func (n *Network) Add(number fusion.Site, name string) *Site {
	seed := sha256.Sum256(fmt.Append(nil, number, n.planned))
	s := &Site{Number: number, Key: op.Key(ed25519.NewKeyFromSeed(seed[:])), net: n,
		Record: memstate.MemoryAt(cmp.Or(n.Version, state.ClusterVersion)), links: make(map[queue.LinkID]*Site)}
	n.Sites[number] = s
	s.Do(command.SiteSet, state.Site{Number: number, Name: name, Realm: "guantong", Incarnation: 1<<32 | n.planned})
	s.start()
	return s
}

func (s *Site) openQueues() {
	s.letters = queue.NewLetters(queue.LettersConfig{Self: s.Number, Key: s.Key, Record: s,
		OpenEnvelope: envelope.Opener(s.Box())})
	s.herald = queue.NewHerald(s.Number, s.Key)
}

func (s *Site) start() {
	s.openQueues()
	s.Do(command.ReleaseSet, state.ReleaseName{Name: "virtual"})
	s.Do(command.ReachSet, state.Reach{Node: "node-1", Box: s.Box().PublicKey().Bytes()})
}

// Box returns the key that decrypts sticks.
func (s *Site) Box() *ecdh.PrivateKey {
	if s.box == nil {
		s.box, _ = ecdh.X25519().NewPrivateKey(s.Key[:ed25519.SeedSize]) // any 32 octets will do
	}
	return s.box
}

// State returns a view of the record.
func (s *Site) State() *state.View { return rulebook.Current.View(s.Record) }

// View implements state.Record.
func (s *Site) View(f func(*state.View) error) error { return f(s.State()) }

// Do applies a command, and returns its ID. Network.Run reports a refusal.
func (s *Site) Do(t command.Type, payload any) fusion.ID {
	id, err := s.Try(t, payload)
	if err != nil {
		s.net.fail(fmt.Errorf("site %d, command %d: %w", s.Number, t, err))
	}
	return id
}

// Try applies a command that may be refused.
func (s *Site) Try(t command.Type, payload any) (fusion.ID, error) {
	return s.TryAs(dispatcher, fusion.ID{}, t, payload)
}

// dispatcher is the user who gives the commands, unless a test names another.
const dispatcher = "zhiban"

// TryAs is Try for a given user, and with a given ID unless that is zero.
func (s *Site) TryAs(user string, id fusion.ID, t command.Type, payload any) (fusion.ID, error) {
	if id.IsZero() {
		id = s.NewID()
	}
	return id, s.apply(user, id, t, payload)
}

// NewID returns the ID for the site's next command, which is like a server's.
func (s *Site) NewID() fusion.ID {
	var random [8]byte
	copy(random[:], s.Key[ed25519.SeedSize:])
	binary.BigEndian.PutUint32(random[4:], uint32(s.commands+1))
	return fusion.DatedID(random, s.net.Now.Unix())
}

// DoAs is Do with a given ID.
func (s *Site) DoAs(id fusion.ID, t command.Type, payload any) {
	s.net.fail(s.apply(dispatcher, id, t, payload))
}

func (s *Site) apply(user string, id fusion.ID, t command.Type, payload any) error {
	at := s.net.Now.Add(s.ClockAhead).UnixMilli()
	s.commands, s.stamp = s.commands+1, max(s.stamp+1, uint64(at)<<16)
	cmd, err := command.New(t, id, s.stamp, at, user, payload)
	if err != nil {
		return err
	}
	if s.outbox != nil && rulebook.Current.ClassOf(cmd).NeedsQuorum() {
		return fusion.E(fusion.CutOff, "no_leader", "there is no quorum")
	}
	return s.applyCommand(apply.WithVerdicts(cmd))
}

func (s *Site) applyCommand(cmd command.Command) error {
	res, _, err := rulebook.Current.Apply(s.Record, cmd, s.commands)
	if res.Err() == nil {
		s.outbox.hold(cmd)
	}
	s.changed, s.busyAt, s.appliedAt = true, s.net.Now, s.net.Now
	s.wake(0)
	return errors.Join(err, res.Err())
}

// Enrol enrols two sites with each other, and links them.
func (s *Site) Enrol(other *Site) {
	s.admit(other)
	other.admit(s)
	s.Connect(other)
}

func (s *Site) admit(other *Site) {
	site, err1 := other.State().Site()
	place, err2 := other.State().Place()
	s.net.fail(errors.Join(err1, err2))
	old, _ := s.State().Peer(other.Number) // an unknown site has revision 0
	s.Do(command.PeerSet, state.Peer{Site: other.Number, Name: site.Name, CA: []byte{1}, Key: other.Key[ed25519.SeedSize:],
		Box: other.Box().PublicKey().Bytes(), Code: place.Code, Parent: place.Parent, Revision: old.Revision})
}

// Join does what "guantong site join" does.
func (s *Site) Join(parent *Site, code string) {
	s.Enrol(parent)
	s.Do(command.SitePlaceSet, state.SitePlace{Code: code, Parent: parent.Number})
}

// LoseQuorum stops the site's record while its links stay up. It returns a function that lets the record go on.
func (s *Site) LoseQuorum() (regain func()) {
	s.noQuorum = true
	return func() {
		s.noQuorum = false
		s.work()
	}
}

// Backup returns a function that restores the site to its present state, as a new incarnation.
func (s *Site) Backup() (restore func()) {
	backup, made := s.Record.Clone(), s.net.Now
	return func() {
		neighbours := s.Isolate()
		s.Record = backup
		site, err := s.State().Site()
		s.net.fail(err)
		s.Do(command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(site.Incarnation, 1),
			Before: site.Incarnation, Kind: state.Restored, Node: "node-1", Backup: state.MillisOf(made)})
		s.start()
		for _, other := range neighbours {
			s.Connect(other)
		}
	}
}

// Letters returns the site's queues. Callers may only read them.
func (s *Site) Letters() *queue.Letters { return s.letters }
