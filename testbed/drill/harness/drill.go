package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	page "github.com/guantong-net/guantong/testbed/drill/report"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Drill is one run of one scenario.
type Drill struct {
	options
	Report Report
	Dir    string // for everything that this run writes
	Rand   *rand.Rand
	out    io.Writer
	begun  time.Time
	Life   context.Context // context of the processes

	outMu        sync.Mutex // guards out and the page's events
	cancelLife   context.CancelFunc
	cleanups     []func() // see AtEnd
	fieldProgram string   // path of the field terminal's program; empty until it is built
}

// NewDrill returns a drill that prints its progress to out. It takes checks and figures at once, but starts
// processes only within RunScenario.
func NewDrill(out io.Writer) *Drill {
	return &Drill{out: out, begun: time.Now(), Report: Report{Figures: map[string]float64{}}}
}

// open prepares a run after the flags were read.
func (d *Drill) open(ctx context.Context, s Scenario) error {
	d.Rand = rand.New(rand.NewPCG(d.Seed, 2))
	d.begun = time.Now()
	d.Dir = d.keep // the folder of the flag -keep; if it is empty, a temporary one is used
	d.Report = Report{Name: s.Name, Seed: d.Seed, Figures: map[string]float64{},
		Page: page.Page{Began: d.begun, Ran: strings.TrimPrefix(machine(), "on ")}}
	var err error
	if d.Dir == "" {
		d.Dir, err = os.MkdirTemp("", "guantong-drill-")
	} else if d.Dir, err = filepath.Abs(d.Dir); err == nil {
		err = os.MkdirAll(d.Dir, 0o700)
	}
	if err != nil {
		return fmt.Errorf("folder: %w", err)
	}
	d.Life, d.cancelLife = context.WithCancel(ctx)
	return nil
}

// AtEnd adds functions that run when the present part of the drill ends, the last one first. Only the drill's
// main goroutine may call it.
func (d *Drill) AtEnd(f ...func()) { d.cleanups = append(d.cleanups, f...) }

// CloseAtEnd is AtEnd for a Close. Its error doesn't matter, since all checks are done by then.
func (d *Drill) CloseAtEnd(c io.Closer) { d.AtEnd(func() { _ = c.Close() }) }

// Part begins a part of the drill. The returned function ends all that was started since.
func (d *Drill) Part() (end func()) {
	n := len(d.cleanups)
	return func() { d.cleanUp(n) }
}

// cleanUp runs and removes all but the first n functions of AtEnd.
func (d *Drill) cleanUp(n int) {
	for _, f := range slices.Backward(d.cleanups[n:]) {
		f()
	}
	d.cleanups = d.cleanups[:n]
}

// close ends all processes, and removes the folder unless it should be kept.
func (d *Drill) close() {
	d.cleanUp(0)
	d.cancelLife()
	if d.keep == "" {
		// A killed process may still be writing, so removal is tried again. The rest is left in the system's
		// temporary folder.
		for range 5 {
			if os.RemoveAll(d.Dir) == nil {
				return
			}
		}
	}
}

func (d *Drill) Say(format string, args ...any) {
	d.Note(page.Event{What: fmt.Sprintf(format, args...)})
}

// Note prints an event and adds it to the HTML page. Safe for concurrent use.
func (d *Drill) Note(e page.Event) {
	d.outMu.Lock()
	defer d.outMu.Unlock()
	e.At = time.Since(d.begun)
	fmt.Fprintf(d.out, "%7.1f s  %s\n", e.At.Seconds(), e.What)
	d.Report.Page.Events = append(d.Report.Page.Events, e)
}

// Binary returns the server program's path, and builds it at the first call.
func (d *Drill) Binary(ctx context.Context) (string, error) {
	if d.server != "" {
		return filepath.Abs(d.server)
	}
	d.Say("building the server")
	var err error
	d.server, err = peer.BuildServer(ctx, d.Dir)
	return d.server, err
}

// StartServer starts a server and logs its administrator in. Its folders are in the run's folder unless the
// configuration names others.
func (d *Drill) StartServer(ctx context.Context, c peer.ServerConfig) (s *peer.Server, admin *peer.API, err error) {
	if s, err = d.NewServer(ctx, c); err != nil {
		return nil, nil, err
	}
	if err := d.Launch(ctx, s); err != nil {
		return nil, nil, err
	}
	d.Say("server %d is ready after %.0f ms at https://%s", s.PID(), s.StartMS, s.HTTP)
	admin, err = s.FirstLogin(ctx)
	return s, admin, err
}

// NewServer prepares a server of the present program.
func (d *Drill) NewServer(ctx context.Context, c peer.ServerConfig) (s *peer.Server, err error) {
	if c.Binary, err = d.Binary(ctx); err != nil {
		return nil, err
	}
	c.Dir, c.Data = cmp.Or(c.Dir, filepath.Join(d.Dir, "server")), cmp.Or(c.Data, filepath.Join(d.Dir, "data"))
	return peer.NewServerAt(c)
}

// Launch starts a server's process with these further arguments, and waits until it is ready.
func (d *Drill) Launch(ctx context.Context, s *peer.Server, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := s.Start(ctx, d.Life, args...); err != nil {
		return err
	}
	d.AtEnd(func() { _ = s.Stop(10 * time.Second) }) // other drills check how a server stops
	return nil
}

// StartSite starts a site in the run's folder. It uses the present program unless the
// configuration names an earlier one.
func (d *Drill) StartSite(ctx context.Context, c site.Config) (*site.Site, error) {
	binary, err := d.Binary(ctx)
	if err == nil {
		c.Binary, err = filepath.Abs(cmp.Or(c.Binary, binary))
	}
	if err != nil {
		return nil, err
	}
	c.Dir = filepath.Join(d.Dir, cmp.Or(c.Dir, "site"))
	s, err := site.Start(ctx, d.Life, c)
	if err == nil {
		d.Say("a site of %d nodes; %s leads", len(s.Nodes), s.Leader().ID)
		d.CloseAtEnd(s)
		d.KeepLogs(filepath.Base(c.Dir), s)
	}
	return s, err
}

// KeepLogs has the output of a site's nodes saved at the end, if the run's folder is kept.
func (d *Drill) KeepLogs(name string, s *site.Site) {
	d.AtEnd(func() {
		for _, n := range s.Nodes {
			if d.keep != "" && n.Process != nil {
				// Only a help for debugging.
				_ = os.WriteFile(fmt.Sprintf("%s/%s-%s.log", d.Dir, name, n.ID), []byte(n.Earlier()+n.Log().String()),
					0o600)
			}
		}
	})
}

// NewDisk mounts a file system in dir whose power can be cut. It needs root.
func (d *Drill) NewDisk(ctx context.Context, dir string, size int64) (*powercut.Disk, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	disk, err := powercut.New(ctx, dir, size)
	if err == nil {
		d.CloseAtEnd(disk)
	}
	return disk, err
}

// CutPower cuts the power of a process and its disk, and mounts the disk again. The steps run while the disk
// is not mounted.
func CutPower(ctx context.Context, disk *powercut.Disk, p *peer.Process, steps ...func() error) error {
	err := disk.Cut(p.PID())
	p.Kill()
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	err = errors.Join(err, disk.Unmount(ctx))
	for _, step := range steps {
		err = errors.Join(err, step())
	}
	return errors.Join(err, disk.Mount())
}

// siteDisk is the size of each node's own file system, if it has one.
const siteDisk = 1 << 30

// SiteConfig chooses how a drill's site runs. As root, each node has its own network namespace and disk. Otherwise
// all run on loopback, where links and disks can't be harmed.
func SiteConfig() site.Config {
	if !site.Unshared() {
		return site.Config{}
	}
	return site.Config{Apart: true, Disk: siteDisk}
}

// LocalTo returns the address from which client n reaches a server: its own one in 127/8, or that of the
// link to a node in a separate network namespace.
func LocalTo(server string, n int) netip.Addr {
	at, err := netip.ParseAddrPort(server)
	if err != nil || at.Addr().IsLoopback() {
		return load.Address(n)
	}
	return site.Outside(at.Addr())
}

// StopGrace is how long a server may take to stop.
const StopGrace = 15 * time.Second
