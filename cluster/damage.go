package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// ErrReopen means that a server's node has found damage, which it repairs when it is opened again.
var ErrReopen = errors.New("cluster: the node repairs its data at its next start")

// ErrMustRecover means that a site's only node has lost its log. It needs Refound and a new incarnation, because other
// sites may have seen entries that it no longer has.
var ErrMustRecover = errors.New("cluster: the log is damaged, and the site must go on as a new incarnation")

// errBeyondRepair means that the node's snapshot and log can't replace its damaged state.
var errBeyondRepair = errors.New("this node has no good copy of its state: stop it, move its data directory away, " +
	"and run guantong restore -from BACKUP (see restore.md)")

// The files that keep an Incident across restarts.
const (
	foundNote = "damage-found"
	lostNote  = "damage-lost"
)

// Incident is something that happened to stored data. The zero Incident never happened.
type Incident struct {
	At    time.Time
	Cause string
}

// Damage is what a node knows about damage to its stored data. See "Damaged data" in DESIGN.md.
type Damage struct {
	State        error    // the state is damaged now
	BeyondRepair bool     // this node's own files can't rebuild it
	Refilling    bool     // the node has discarded its log, and has no vote until it has the leader's
	Disputed     bool     // the nodes' states differ, and no majority agrees
	Found        Incident // the latest damage, repaired or not
	Lost         Incident // the latest damage to the only copy of accepted commands
}

// upkeep is the state of the jobs that check and repair a server's stored data.
type upkeep struct {
	damaged   chan struct{} // wakes repairState
	reopen    chan error    // ends Run
	snapshots snapshots
	applied   appliedNote
	hopeless  bool // the state was damaged at the start, and its snapshot or log too

	repairing  atomic.Bool // repairState runs
	refilling  atomic.Bool
	rebuilding sync.Mutex // held while the spare store is open
	scrubbing  sync.Mutex
	migrating  chan struct{} // holds a token while a leader migrates

	found, lost atomic.Pointer[Incident]
	comparison  comparison
}

func (u *upkeep) open(cfg Config) {
	u.applied = openAppliedNote(cfg)
	u.damaged, u.reopen, u.comparison.due = make(chan struct{}, 1), make(chan error, 1), make(chan struct{}, 1)
	u.migrating = make(chan struct{}, 1)
	u.found.Store(readIncident(filepath.Join(cfg.Dir, foundNote)))
	u.lost.Store(readIncident(filepath.Join(cfg.Dir, lostNote)))
}

func readIncident(path string) *Incident {
	info, err := os.Stat(path)
	if err != nil {
		return new(Incident)
	}
	cause, _ := os.ReadFile(path) // the time alone tells of it
	return &Incident{info.ModTime(), fusion.Shorten(string(cause), maxCause)}
}

const maxCause = 200 // octets

// Damage reports damage to this node's stored data.
func (n *Node) Damage() Damage {
	u := &n.upkeep
	return Damage{State: n.store.Damage(), BeyondRepair: n.fsm.beyondRepair(), Refilling: u.refilling.Load(),
		Disputed: u.comparison.disputed.Load(), Found: *u.found.Load(), Lost: *u.lost.Load()}
}

// NoteDamage records that this node's disk has returned other data than was written.
func (n *Node) NoteDamage(cause error) {
	n.log.Error("stored data is damaged", "error", cause)
	n.note(&n.upkeep.found, foundNote, cause.Error())
}

func (n *Node) noteLoss(cause string) {
	n.log.Error("accepted commands may be lost", "error", cause)
	n.note(&n.upkeep.lost, lostNote, cause)
}

func (n *Node) note(latest *atomic.Pointer[Incident], file, cause string) {
	incident := &Incident{n.cfg.Now(), fusion.Shorten(cause, maxCause)}
	latest.Store(incident)
	if err := osdir.WriteFile(filepath.Join(n.cfg.Dir, file), []byte(incident.Cause)); err != nil {
		n.log.Warn("the damage is reported only until the next start", "error", err)
	}
}

// stateDamaged is called by the store.
func (n *Node) stateDamaged() {
	if x := n.island.current.Load(); x != nil {
		x.damaged.Store(true)
	}
	jobs.Poke(n.upkeep.damaged)
}

// outboxDamaged is called by the outbox's store, which repairs itself when it is opened again.
func (n *Node) outboxDamaged() { n.mustReopen(errors.New("the outbox is damaged")) }

func (n *Node) outboxRepaired(cause error) { n.NoteDamage(fmt.Errorf("outbox: %w", cause)) }

func (n *Node) outboxLost(cause error) {
	cause = fmt.Errorf("outbox: %w", cause)
	n.NoteDamage(cause)
	n.noteLoss(cause.Error())
}

func (n *Node) mustReopen(cause error) {
	select {
	case n.upkeep.reopen <- fmt.Errorf("%w: %w", ErrReopen, cause):
	default:
	}
}

// beyondRepair reports whether the fsm stopped because its state is damaged, and can't be rebuilt.
func (f *fsm) beyondRepair() bool { return errors.Is(f.failed(), errBeyondRepair) }
