package datadir

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// LockFile is locked by the process that has the directory open.
const LockFile = "lock"

// Dir is a node's data directory. Its user opens as much of it as it needs.
type Dir struct {
	Config config.Config
	Log    *slog.Logger

	Key       []byte         // seals the directory; nil: it isn't sealed. Open sets it, and Vault
	Vault     sealed.Vault   // reads and writes sealed files
	Authority *pki.Authority // the site's CA
	Record    *cluster.Node  // Close closes it

	lock        *os.File
	unsavedCert pemPair // while the disk is full

	spareMu sync.Mutex
	mended  error // see CheckSmallFiles
}

// New returns the directory that a configuration names, and touches nothing. A nil log is silent.
func New(c config.Config, log *slog.Logger) *Dir {
	return &Dir{Config: c, Log: cmp.Or(log, slog.New(slog.DiscardHandler))}
}

// Open creates the directory, locks it against other servers, and unseals it. It refuses an unfinished repair.
func (d *Dir) Open() error {
	if err := d.OpenForRepair(); err != nil {
		return err
	}
	return d.RefuseUnfinished()
}

// OpenForRepair is Open for a restore, a recovery or a rejoin, which may continue an unfinished one.
func (d *Dir) OpenForRepair() error {
	if err := d.Lock(); err != nil {
		return err
	}
	_, _ = d.mendSmallFiles() // if it fails, the reader of the damaged file reports it
	return d.openSeal()
}

// Lock creates the directory, and locks it against other processes.
func (d *Dir) Lock() error {
	if err := os.MkdirAll(d.Config.Data, 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(d.Config.Data, LockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		inUse := language.Errorf("%s 正被另一个 guantong 使用", "%s is in use by another guantong", d.Config.Data)
		return errors.Join(inUse, f.Close())
	}
	d.lock = f
	return nil
}

// Close closes the record, and unlocks the directory.
func (d *Dir) Close() error { return errors.Join(d.CloseRecord(), d.Unlock()) }

// CloseRecord closes the record, if it is open.
func (d *Dir) CloseRecord() error {
	if d.Record == nil {
		return nil
	}
	return d.Record.Close()
}

// Unlock leaves the directory to other processes.
func (d *Dir) Unlock() error {
	if d.lock == nil {
		return nil
	}
	d.renewSparesIfKept()
	return errors.Join(d.restoreOwner(), d.lock.Close())
}
