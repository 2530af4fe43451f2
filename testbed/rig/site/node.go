package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/fault/skew"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Node is one process of a site.
type Node struct {
	*peer.Server
	ID string

	site     *Site
	index    int
	port     string // host:port of the node port
	disk     *powercut.Disk
	diskHung bool
	stopped  bool        // by SIGSTOP
	clock    *skew.Clock // of the process; nil if it was never changed
	admin    atomic.Pointer[peer.API]
}

// makeDisk returns the folder for a node's data. If size isn't 0, the folder is on a file system of its own.
func (n *Node) makeDisk(ctx context.Context, dir string, size int64) (data string, err error) {
	if size == 0 {
		return filepath.Join(dir, "data"), nil
	}
	if n.disk, err = powercut.New(ctx, dir, size); err != nil {
		return "", err
	}
	return filepath.Join(n.disk.Path(), "data"), nil
}

// Port returns host:port of the node port, which other sites use too.
func (n *Node) Port() string { return n.port }

// Site returns the node's site.
func (n *Node) Site() *Site { return n.site }

// Admin returns the administrator's session at this node.
func (n *Node) Admin() *peer.API { return n.admin.Load() }

// LogIn opens a new session for Admin.
func (n *Node) LogIn(ctx context.Context) error {
	var err error
	waitErr := n.site.Await(ctx, "a log-in at "+n.ID, func() bool {
		var api *peer.API
		if api, _, err = n.API().Login(ctx, n.User, n.Pass); err == nil {
			n.admin.Store(api)
		}
		return err == nil
	})
	if waitErr != nil {
		return errors.Join(waitErr, err)
	}
	return nil
}

// Up starts the node if it has ended, and continues it if it was stopped.
func (n *Node) Up(ctx context.Context) error {
	if err := n.Wake(); err != nil {
		return err
	}
	if n.Running() {
		return nil
	}
	n.closeClock()
	if err := n.Server.Start(ctx, n.site.life); err != nil {
		return fmt.Errorf("site: %s: %w", n.ID, err)
	}
	return n.LogIn(ctx)
}

// Kill is kill -9.
func (n *Node) Kill() {
	_ = n.Thaw() // a process that waits for a hung disk can't be killed
	n.Process.Kill()
	n.stopped = false
	n.closeClock()
}

// closeClock closes the clock of a process that has ended.
func (n *Node) closeClock() {
	if n.clock != nil {
		_ = n.clock.Close()
		n.clock = nil
	}
}

// Jump makes the process's wall clock wrong by this duration. Zero makes it right again.
func (n *Node) Jump(by time.Duration) error {
	if !n.Running() {
		return nil
	}
	if n.clock == nil {
		clock, err := skew.New(n.PID())
		if err != nil {
			return fmt.Errorf("site: %s: %w", n.ID, err)
		}
		n.clock = clock
	}
	if err := n.clock.Set(by); err != nil && n.Running() {
		return fmt.Errorf("site: %s: %w", n.ID, err)
	}
	return nil // a process that has just ended has no clock
}

// Freeze stops the process (SIGSTOP). Its sockets stay open, but it doesn't answer any more.
func (n *Node) Freeze() error {
	n.stopped = true
	return n.Signal(syscall.SIGSTOP)
}

// Wake continues a stopped process.
func (n *Node) Wake() error {
	if !n.stopped {
		return nil
	}
	n.stopped = false
	return n.Signal(syscall.SIGCONT)
}

var errNoDisk = errors.New("site: the node has no file system of its own")

// Hang makes the node's disk hang: writes and syncs don't return until Thaw.
func (n *Node) Hang() error {
	if n.disk == nil {
		return errNoDisk
	}
	if n.diskHung {
		return nil
	}
	n.diskHung = true
	return n.disk.Freeze()
}

// Thaw ends Hang.
func (n *Node) Thaw() error {
	if !n.diskHung {
		return nil
	}
	n.diskHung = false
	return n.disk.Thaw()
}

// fillerPath is the file that fills a node's disk.
func (n *Node) fillerPath() string { return filepath.Join(n.disk.Path(), "filling") }

// Starve fills the node's disk until only this many octets are free.
func (n *Node) Starve(left int64) error {
	if n.disk == nil {
		return errNoDisk
	}
	var fs syscall.Statfs_t
	if err := syscall.Statfs(n.disk.Path(), &fs); err != nil {
		return fmt.Errorf("site: starve %s: %w", n.ID, err)
	}
	f, err := os.OpenFile(n.fillerPath(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("site: starve %s: %w", n.ID, err)
	}
	defer f.Close()
	size := int64(fs.Bavail)*fs.Bsize - left
	if size <= 0 {
		return nil
	}
	if err := syscall.Fallocate(int(f.Fd()), 0, 0, size); err != nil {
		return fmt.Errorf("site: starve %s: %w", n.ID, err)
	}
	return nil
}

// Feed frees the disk's space again.
func (n *Node) Feed() error {
	if n.disk == nil {
		return nil
	}
	if err := os.Remove(n.fillerPath()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("site: feed %s: %w", n.ID, err)
	}
	return nil
}

func (n *Node) close() error {
	if n.Server != nil && n.Process != nil {
		n.Kill()
	}
	if n.disk != nil {
		return n.disk.Close()
	}
	return nil
}
