package field

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/nodes/incarnation"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/transports"
)

// Config configures a Terminal.
type Config struct {
	Credential  pki.Credential
	Incarnation uint64
	Store       Store
	Files       *files.Store  // attachments; nil: none are sent or received
	Largest     int64         // octets; a larger attachment comes only when somebody asks for it
	Room        func() error  // returns an error if the disk has no room for what the user writes; may be nil
	DutyNumber  string        // the telephone number that the user is given when no alert gets through
	Keep        time.Duration // how long messages, recordings and the audit log are kept; 0: DefaultKeep
	Now         func() time.Time
	Jumps       JumpFile // of that clock; nil: it never jumps
	Random      io.Reader
	Log         *slog.Logger
}

// How much a terminal keeps by default.
const (
	DefaultKeep = 180 * 24 * time.Hour
	keepEvents  = 5000
	tidyEvery   = 30 * time.Second
)

// Terminal is a field terminal. In its record and its relay it is a small site of its own, with the number
// unit.Terminal() and its home site as its neighbour. It is safe for concurrent use.
type Terminal struct {
	cfg     Config
	unit    fusion.Number
	home    pki.Card // the home site's name, public keys and addresses
	record  *Record
	files   *attachments // nil: none
	guard   *incarnation.Guard
	relay   *relay.Relay
	refusal homeRefusal
	inbox   inboxReader

	writeMu sync.Mutex // held from choosing a message's ID until it is used
}

// New opens a terminal, which continues where it stopped. At the first start it sets up the record.
func New(ctx context.Context, cfg Config) (*Terminal, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Random == nil {
		cfg.Random = rand.Reader
	}
	cfg.Log, cfg.Keep = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)), cmp.Or(cfg.Keep, DefaultKeep)
	t := &Terminal{cfg: cfg, unit: cfg.Credential.Unit}
	var err error
	if t.home, err = pki.ReadCard(cfg.Credential.Home); err != nil {
		return nil, err
	}
	if t.record, err = OpenRecord(cfg.Store, cfg.Now, cfg.Credential.Made, cfg.Random); err != nil {
		return nil, err
	}
	if cfg.Jumps != nil {
		t.watchClock()
	}
	if err := t.initRecord(ctx); err != nil {
		return nil, fmt.Errorf("set the terminal up: %w", err)
	}
	a, err := cfg.Credential.Authority()
	if err != nil {
		return nil, err
	}
	key, err := a.LetterKey()
	if err != nil {
		return nil, err
	}
	box, err := a.BoxKey()
	if err != nil {
		return nil, err
	}
	c := relay.Config{Self: t.unit.Terminal(), Key: op.Key(key), Box: box, Record: t.record, Now: t.record.Now, Log: cfg.Log}
	if cfg.Files != nil {
		t.files = &attachments{Store: cfg.Files, maxUnrequested: cfg.Largest, wanted: make(map[string]bool)}
		c.Files = t.files
	}
	t.relay = relay.New(c)
	t.guard = incarnation.NewGuard(incarnation.Config{Record: t.record, Hear: t.recordHomeIncarnation, Now: time.Now, Log: cfg.Log})
	return t, nil
}

// initRecord records this terminal and its home site in one command, so a crash leaves all or nothing.
func (t *Terminal) initRecord(ctx context.Context) error {
	site, err := state.Look(t.record, (*state.View).Site)
	if err == nil {
		if site.Number != t.unit.Terminal() || site.Incarnation != t.cfg.Incarnation {
			return fmt.Errorf("the record is that of terminal %d, incarnation %s: a credential goes with an empty directory", site.Number, state.IncarnationText(site.Incarnation))
		}
		return t.upgrade(ctx)
	}
	if fusion.FaultOf(err) != fusion.NotFound {
		return err
	}
	if err := t.upgrade(ctx); err != nil {
		return err
	}
	c := t.cfg.Credential
	var batch state.BatchChange
	for _, x := range []struct {
		typ     command.Type
		payload any
	}{
		{command.SiteSet, state.Site{Number: t.unit.Terminal(), Name: c.Name, Realm: "guantong", Incarnation: t.cfg.Incarnation}},
		{command.UnitSet, state.Unit{Number: t.unit, Name: c.Name, Kind: state.TerminalUnit}},
		{command.PeerSet, state.Peer{Site: t.home.Site, Name: t.home.Name, CA: t.home.CA, Key: t.home.Key, Box: t.home.Box,
			Addresses: t.home.Addresses, ReadsRecords: c.ReadsRecords()}},
	} {
		cmd, err := t.record.Command(x.typ, fusion.ID{}, "system", x.payload)
		if err != nil {
			return err
		}
		batch.Commands = append(batch.Commands, cmd)
	}
	_, err = t.record.Do(ctx, command.Batch, fusion.ID{}, "system", batch)
	return err
}

// upgrade migrates the record to this program's version. It then applies what an older program couldn't read.
func (t *Terminal) upgrade(ctx context.Context) error {
	for {
		version, err1 := state.Look(t.record, (*state.View).ClusterVersion)
		migrated, err2 := state.Look(t.record, (*state.View).Migrated)
		if err := cmp.Or(err1, err2); err != nil || (migrated && version >= state.ClusterVersion) {
			return err
		}
		raise := state.VersionChange{Version: state.ClusterVersion}
		if _, err := t.record.Do(ctx, command.VersionRaise, fusion.ID{}, "system", raise); err != nil {
			return err
		}
	}
}

// Unit returns the terminal's number.
func (t *Terminal) Unit() fusion.Number { return t.unit }

// Home returns the card of the home site.
func (t *Terminal) Home() pki.Card { return t.home }

// Record returns the terminal's record.
func (t *Terminal) Record() *Record { return t.record }

// Groups returns the terminal's groups, as far as the home site has sent them.
func (t *Terminal) Groups() ([]state.Group, error) { return state.Look(t.record, (*state.View).Groups) }

// Export calls each for every bundle that the home site is owed, to be carried there by hand.
func (t *Terminal) Export(ctx context.Context, each func(bundle []byte) error) error {
	return t.relay.Export(ctx, t.home.Site, each)
}

// Calls returns the bundles for the home site that may be calls for help, and that it hasn't acknowledged.
func (t *Terminal) Calls() ([][]byte, error) { return t.relay.OwedCalls(t.home.Site) }

// Import reads bundles of the home site that were carried here by hand. Those that are here already are
// skipped.
func (t *Terminal) Import(ctx context.Context, bundles [][]byte) (relay.Imported, error) {
	return t.relay.Import(ctx, t.home.Site, bundles)
}

// Run exchanges bundles over the given bearers until ctx ends.
func (t *Terminal) Run(ctx context.Context, bearers []transports.Bearer, thin []transports.ThinBearer) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { t.tidy(ctx) })
	running.Go(func() { t.guard.Run(ctx) })
	logFailure := func(name string, err error) {
		if err != nil {
			t.cfg.Log.ErrorContext(ctx, "a bearer does not carry any more", "bearer", name, "error", err)
		}
	}
	return t.relay.Run(ctx, func(ctx context.Context) {
		for _, b := range bearers {
			running.Go(func() { logFailure(b.Name(), b.Run(ctx, func(l transports.Link) { t.relay.Up(l) })) })
		}
		for _, b := range thin {
			running.Go(func() { logFailure(b.Name(), b.Run(ctx, func(l transports.ThinLink) { t.relay.UpThin(l) })) })
		}
	})
}

// Admit implements bearer.Admit, which sees each new connection. The terminal learns from it whether the site
// refuses it, and which incarnation it has reached: the real site, or a copy restored from a backup.
func (t *Terminal) Admit(c bearer.Connection) error {
	if c.Site == t.home.Site {
		t.refusal.connected(c)
	}
	return t.guard.Admit(c)
}

func (t *Terminal) recordHomeIncarnation(ctx context.Context, h state.IncarnationHearing) error {
	_, err := t.record.Do(ctx, command.PeerHeard, fusion.ID{}, "system", h)
	return err
}

// tidy expires messages, and removes old data.
func (t *Terminal) tidy(ctx context.Context) {
	ticker, pruneTicker := time.NewTicker(tidyEvery), time.NewTicker(pruneEvery)
	defer ticker.Stop()
	defer pruneTicker.Stop()
	for {
		job := t.tidyOnce
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-pruneTicker.C:
			job = t.pruneFiles
		}
		if err := job(ctx); err != nil && ctx.Err() == nil {
			t.cfg.Log.WarnContext(ctx, "what is old is not forgotten", "error", err)
		}
	}
}

func (t *Terminal) tidyOnce(ctx context.Context) error {
	now := t.record.Now()
	expiry := state.ExpireChange{Now: state.Millis(now.UnixMilli())}
	expiry.Messages = state.Millis(t.record.jumps().Ago(now.UnixMilli(), t.cfg.Keep.Milliseconds()))
	expiry.Recordings, expiry.Audit = expiry.Messages, expiry.Messages
	var due bool
	var last, trimmed uint64 // the numbers of the newest event, and of the newest one that was removed
	err := t.record.View(func(v *state.View) (err error) {
		var err1, err2, err3 error
		due, err1 = v.ExpireDue(expiry)
		last, err2 = v.LastEvent()
		trimmed, err3 = v.Trimmed()
		return errors.Join(err1, err2, err3)
	})
	if err == nil && due {
		_, err = t.record.Do(ctx, command.Expire, fusion.ID{}, "system", expiry)
	}
	if err == nil && last > trimmed+keepEvents+keepEvents/10 { // the extra tenth makes it trim in batches
		_, err = t.record.Do(ctx, command.EventsTrim, fusion.ID{}, "system", state.SeqKey{Seq: last - keepEvents})
	}
	return err
}
