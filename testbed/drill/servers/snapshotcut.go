package servers

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	// logReach is a little more than the number of entries that Raft's log keeps. A node that
	// lacks more of them needs a snapshot.
	logReach    = 10_240 + 500
	fillWriters = 64 // write while the node is off
	// largeEntries is the number of 60 kB entries that fill the first file of the write-ahead log, since that
	// is only removed as a whole.
	largeEntries     = 300
	maxKillsPerCycle = 5
	requestInterval  = 200 * time.Millisecond
	pollInterval     = 20 * time.Millisecond
	startWait        = 2 * time.Minute
)

// installation is the drill of installing a Raft snapshot. It has a site with one node that was off for long,
// and a copy of the data that the node had when it was switched off.
type installation struct {
	drill       *harness.Drill
	site        *site.Site
	stale       *site.Node    // the node that was off
	copyDir     string        // folder with the copy
	oldMessage  fusion.ID     // a message that the node has
	installTime time.Duration // duration of an uninterrupted installation

	rounds               int // the drill ends after so many kills
	kills                int // including the power cuts
	powerCuts            int
	killsWhileInstalling int
	refusedStarts        int             // starts of the node that failed
	loggedOut            int             // reads that were answered 401 or 404
	lost                 map[string]bool // IDs of acknowledged messages that the node lacks
	startMS              []float64
	acked                int // acknowledged messages
	reads                int64
}

// RunSnapshotCut kills a node, and as root cuts its power, while a snapshot brings it up to date. Each cycle
// starts from the node's data at the time when it was switched off.
func RunSnapshotCut(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rounds := fs.Int("rounds", 100, "kill -9, in turns with power cuts as root, at random moments of installations")
	return func(ctx context.Context) error {
		c := harness.SiteConfig()
		c.Nodes = 3
		if c.Disk == 0 { // the nodes have no disks of their own
			d.Check("the disk loses its cache", "run as root", "not root: kill -9 only", false)
		}
		s, err := d.StartSite(ctx, c)
		if err != nil {
			return err
		}
		i := &installation{drill: d, site: s, stale: s.Nodes[2], copyDir: filepath.Join(d.Dir, "before"),
			lost: map[string]bool{}, rounds: *rounds}
		if err := i.prepare(ctx); err != nil {
			return err
		}
		defer i.report()
		for i.kills < i.rounds {
			if err := i.cycle(ctx); err != nil {
				return err
			}
			d.Say("ended %d times: %d starts refused, %d messages lost, %d times logged out", i.kills, i.refusedStarts,
				len(i.lost), i.loggedOut)
		}
		return nil
	}
}

// report reports the figures.
func (i *installation) report() {
	d := i.drill
	d.AtMost("refused_starts", float64(i.refusedStarts), 0)
	d.AtMost("acknowledged_lost", float64(len(i.lost)), 0)
	d.AtMost("logged_out", float64(i.loggedOut), 0)
	// At least half of the kills must hit an installation, or the drill proves little.
	d.AtLeast("ended_while_installing", float64(i.killsWhileInstalling), float64(i.kills)/2)
	d.AtLeast("messages", float64(i.acked), 1) // the limits above mean nothing without messages
	d.AtLeast("reads", float64(i.reads), 1)
	d.Figure("power_cuts", float64(i.powerCuts))
	d.Figure("start_ms_p95", harness.P95(i.startMS))
	d.Figure("installation_ms", float64(i.installTime.Milliseconds()))
}

// prepare logs a console in and switches the node off. The others go on until their logs no longer reach back
// to it.
func (i *installation) prepare(ctx context.Context) error {
	m, err := delivery.New().Send(ctx, wire.MessageRequest{To: []fusion.Number{harness.Local(2)}}, i.stale.Admin)
	if err != nil {
		return err
	}
	i.oldMessage = m.ID
	if err := i.site.Even(ctx, 0); err != nil { // waits until no node lags behind
		return err
	}
	// A regular stop: if this node is the leader, it hands over.
	if err := i.stale.Stop(harness.StopGrace); err != nil {
		return err
	}
	if err := powercut.Copy(i.stale.Data(), i.copyDir); err != nil {
		return err
	}
	i.drill.Say("%s is off; the others go on until their logs do not reach back to it", i.stale.ID)
	others := i.site.Others(i.stale)
	for range largeEntries {
		// A console's saved arrangement serves only to make a large log entry.
		a := state.Arrangement{Name: "drill", Text: strings.Repeat("x", 60_000)}
		if err := others[0].Admin().Call(ctx, http.MethodPut, "/me/arrangements/drill", a, nil); err != nil {
			return err
		}
	}
	w := startWriters(ctx, i.drill, &site.Site{Nodes: others}, fillWriters)
	defer w.stopAndWait()
	wait, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	truncated := func() bool { return min(lastSnapshot(others[0]), lastSnapshot(others[1])) > logReach }
	if err := i.site.Await(wait, "the logs to be cut", truncated); err != nil {
		return err
	}
	w.stopAndWait()
	i.drill.Say("it has missed %d messages", w.ledger.Count(delivery.Message))
	return i.timeInstallation(ctx)
}

// lastSnapshot returns the last log index in a node's snapshots. Raft names them TERM-INDEX-TIME.
func lastSnapshot(n *site.Node) (last int) {
	found, _ := os.ReadDir(filepath.Join(n.Data(), "record", "snapshots")) // there may be none yet
	for _, f := range found {
		var term, index, at int
		if _, err := fmt.Sscanf(f.Name(), "%d-%d-%d", &term, &index, &at); err == nil && !strings.HasSuffix(f.Name(), ".tmp") {
			last = max(last, index)
		}
	}
	return last
}

// timeInstallation lets one installation complete, so that random moments within it can be chosen.
func (i *installation) timeInstallation(ctx context.Context) error {
	defer i.stale.Kill()
	if err := i.restoreData(); err != nil {
		return err
	}
	if err := i.stale.Launch(i.drill.Life); err != nil {
		return err
	}
	if err := i.awaitSnapshot(ctx); err != nil {
		return err
	}
	begun := time.Now()
	err := i.await(ctx, "the snapshot to be installed", i.installed)
	i.installTime = time.Since(begun)
	i.drill.Say("to install the snapshot takes %v", i.installTime.Round(time.Millisecond))
	return err
}

// restoreData kills the node and restores its data from the copy.
func (i *installation) restoreData() error {
	i.stale.Kill()
	if err := errors.Join(os.RemoveAll(i.stale.Data()), powercut.Copy(i.copyDir, i.stale.Data())); err != nil {
		return err
	}
	f, err := os.Open(i.stale.Data())
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(f.Fd())), f.Close())
}

// cycle starts the node, kills it several times while it is brought up to date, and then lets it recover.
func (i *installation) cycle(ctx context.Context) error {
	if err := i.restoreData(); err != nil {
		return err
	}
	using, stop := context.WithCancel(ctx)
	u := i.startUser(using)
	err := i.killRepeatedly(ctx)
	if err == nil {
		err = i.awaitRecovery(ctx, u)
	}
	stop()
	u.done.Wait()
	if err != nil {
		return err
	}
	i.loggedOut += len(u.refusals)
	for _, r := range u.refusals {
		i.drill.Say("a session is refused: %s", r)
	}
	return i.audit(ctx, u)
}

// killRepeatedly kills the node at random moments, first during the installation, then during the starts that
// complete it. It leaves the node starting.
func (i *installation) killRepeatedly(ctx context.Context) error {
	if err := i.stale.Launch(i.drill.Life); err != nil {
		return err
	}
	for range maxKillsPerCycle {
		if err := i.awaitSnapshot(ctx); err != nil { // returns at once from the second time on
			return err
		}
		harness.Sleep(ctx, time.Duration(i.drill.Rand.Int64N(int64(i.installTime))))
		installed := i.installed()
		if !installed {
			i.killsWhileInstalling++
		}
		if err := i.killOrCutPower(ctx); err != nil {
			return err
		}
		if err := i.stale.Launch(i.drill.Life); err != nil {
			return err
		}
		if installed || i.kills == i.rounds {
			return nil
		}
	}
	return nil
}

// awaitRecovery waits until the node is ready and has caught up, and a console has read and written there.
func (i *installation) awaitRecovery(ctx context.Context, u *user) error {
	ready, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	if err := i.stale.Ready(ready); err != nil {
		i.refusedStarts++
		return err
	}
	i.startMS = append(i.startMS, i.stale.StartMS)
	if err := harness.InTurn(ctx, i.speedUpCatchUp, i.awaitCatchUp); err != nil {
		return err
	}
	return i.await(ctx, "the console to go on", func() bool { return u.reads.Load() > 0 && u.writes.Load() > 0 })
}

// speedUpCatchUp waits until the node answers, then has another node take over the lead. A leader tries a
// node that was away only every ten seconds, but a new leader tries at once.
func (i *installation) speedUpCatchUp(ctx context.Context) error {
	if err := i.await(ctx, "the node to answer", func() bool { return i.stale.Status().Record.Applied > 0 }); err != nil {
		return err
	}
	leader := i.site.Leader()
	for _, n := range i.site.Others(i.stale) {
		if leader != nil && leader != i.stale && n != leader {
			_, _ = leader.Command(ctx, "handover "+n.ID) // without it, catching up only takes longer
		}
	}
	return nil
}

// killOrCutPower alternately kills the node and cuts its power.
func (i *installation) killOrCutPower(ctx context.Context) error {
	if !i.stale.Running() {
		return i.refusedStart()
	}
	i.kills++
	if i.kills%2 == 1 || !site.Unshared() { // a power cut needs the namespaces of a run as root
		i.stale.Kill()
		return nil
	}
	i.powerCuts++
	wait, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	return errors.Join(i.stale.CutPower(), i.stale.Remount(wait))
}

// awaitSnapshot waits until a snapshot arrives or is loaded. The node has none before.
func (i *installation) awaitSnapshot(ctx context.Context) error {
	return i.await(ctx, "a snapshot to arrive", func() bool {
		found, err := os.ReadDir(filepath.Join(i.stale.Data(), "record", "snapshots"))
		return err == nil && slices.ContainsFunc(found, fs.DirEntry.IsDir)
	})
}

// installed reports whether the snapshot's state has replaced the old one. state.1 exists only from then on.
func (i *installation) installed() bool {
	_, err := os.Stat(filepath.Join(i.stale.Data(), "record", "state.1"))
	return err == nil
}

// await polls a condition. If the node ends meanwhile, that is a refused start.
func (i *installation) await(ctx context.Context, what string, ok func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	for !ok() {
		if !i.stale.Running() {
			return i.refusedStart()
		}
		if err := harness.Pause(ctx, pollInterval); err != nil {
			return fmt.Errorf("waiting for %s: %w: %s", what, err, i.stale.Log().Tail(2000))
		}
	}
	return nil
}

// refusedStart counts a refused start.
func (i *installation) refusedStart() error {
	i.refusedStarts++
	return fmt.Errorf("%s has ended by itself: %s", i.stale.ID, i.stale.Log().Tail(2000))
}

// awaitCatchUp waits until the node has all that the leader has, and holds no messages that only it has.
func (i *installation) awaitCatchUp(ctx context.Context) error {
	return i.await(ctx, "the node to catch up", func() bool {
		leader, status := i.site.Leader(), i.stale.Status().Record
		hasSnapshot := status.Applied > logReach
		caughtUp := leader != nil && hasSnapshot && status.Applied >= leader.Status().Record.Applied
		return caughtUp && status.Held == 0
	})
}

// user is a console that reads and writes at the node while that dies and returns. It logged in before the
// node was switched off.
type user struct {
	done          sync.WaitGroup
	reads, writes atomic.Int64
	ledger        *delivery.Ledger
	refusals      []string
}

// startUser has a console work until ctx ends.
func (i *installation) startUser(ctx context.Context) *user {
	u := &user{ledger: delivery.New()}
	u.done.Go(func() {
		for ctx.Err() == nil {
			for _, path := range []string{"/me", "/messages/" + i.oldMessage.String() + "/receipts"} {
				var r *peer.Refusal
				err := i.stale.Admin().Call(ctx, http.MethodGet, path, nil, nil)
				if errors.As(err, &r) && (r.Status == http.StatusUnauthorized || r.Status == http.StatusNotFound) {
					u.refusals = append(u.refusals, err.Error())
				}
				if err == nil {
					u.reads.Add(1)
				}
			}
			harness.Sleep(ctx, requestInterval)
		}
	})
	u.done.Go(func() {
		for ctx.Err() == nil {
			if _, err := u.ledger.Send(ctx, wire.MessageRequest{To: []fusion.Number{harness.Local(2)}},
				i.stale.Admin); err == nil {
				u.writes.Add(1)
			}
			harness.Sleep(ctx, requestInterval)
		}
	})
	return u
}

// audit checks that the node has every message that it acknowledged in this cycle, and that its state
// equals the leader's.
func (i *installation) audit(ctx context.Context, u *user) error {
	if err := i.awaitCatchUp(ctx); err != nil {
		return err
	}
	found, err := u.ledger.Audit(ctx, i.stale.Admin(), delivery.Scope{To: harness.Local(2)})
	if err != nil {
		return err
	}
	for _, x := range found.Lost {
		i.lost[x.ID] = true
	}
	i.acked += u.ledger.Count(delivery.Message)
	i.reads += u.reads.Load()
	return i.await(ctx, "the node's state to be the leader's", func() bool {
		leader := i.site.Leader()
		if leader == nil {
			return false
		}
		if leader == i.stale {
			return true
		}
		if leader.Status().Record.Applied != i.stale.Status().Record.Applied {
			return false
		}
		theirs, err1 := leader.Command(ctx, "state hash")
		ours, err2 := i.stale.Command(ctx, "state hash")
		return err1 == nil && err2 == nil && theirs == ours
	})
}
