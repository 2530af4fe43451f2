package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	commands "github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/peer"
)

// idleFor is how long a server is left idle before its memory is measured, without a forced garbage
// collection.
const idleFor = 15 * time.Second

// BenchStart measures the idle memory and start time of an empty node, and of the same node with many
// messages. It starts after a regular stop, after kill -9, and after a power cut with empty file caches.
func BenchStart(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	messages := fs.Int("messages", 1_000_000, "that the node has")
	return func(ctx context.Context) error {
		data := filepath.Join(d.Dir, "data")
		var disk *powercut.Disk
		if os.Geteuid() == 0 {
			var err error
			if disk, err = d.NewDisk(ctx, d.Dir, startDisk+int64(*messages)*startDiskEach); err != nil {
				return err
			}
			data = filepath.Join(disk.Path(), "data")
		}
		s, admin, err := d.StartServer(ctx, peer.ServerConfig{Data: data})
		if err != nil {
			return err
		}
		if _, err := harness.AddUser(ctx, s, admin, "chief", harness.Local(101), fusion.Dispatcher); err != nil {
			return err
		}
		d.Figure("empty_start_ms", s.StartMS)
		if err := errors.Join(s.Stop(harness.StopGrace), d.Launch(ctx, s)); err != nil {
			return err
		}
		empty, err := resident(ctx, s)
		if err != nil {
			return err
		}
		d.AtMost("empty_rss_mb", empty, 100)
		if err := s.Stop(harness.StopGrace); err != nil {
			return err
		}
		if err := loadMessages(ctx, d, data, *messages); err != nil {
			return err
		}
		return startFull(ctx, d, s, disk, startLimitsFor(*messages))
	}
}

// The disk of bench start is a sparse image.
const (
	startDisk     = 4 << 30
	startDiskEach = 16 << 10 // octets for each message
)

// startLimits are the goals for a node with many messages.
type startLimits struct{ startMS, residentMB float64 }

func startLimitsFor(messages int) startLimits {
	if messages >= 10_000_000 {
		return startLimits{startMS: 5000, residentMB: 400}
	}
	return startLimits{startMS: 3000, residentMB: 300}
}

// startFull starts a node with many messages after each kind of end. Without a disk whose power can be cut,
// the most important start is missing, which fails a check.
func startFull(ctx context.Context, d *harness.Drill, s *peer.Server, disk *powercut.Disk, limits startLimits) error {
	if err := measureStart(ctx, d, s, limits, ""); err != nil {
		return err
	}
	s.Kill()
	if err := measureStart(ctx, d, s, limits, "_after_kill"); err != nil {
		return err
	}
	if disk == nil {
		d.Check("a start after a power cut", "run as root", "not root: not run", false)
		return nil
	}
	if err := harness.CutPower(ctx, disk, s.Process, disk.Forget); err != nil {
		return err
	}
	return measureStart(ctx, d, s, limits, "_after_power_cut")
}

// measureStart starts a server again, and reports its start time and memory under names with a suffix.
func measureStart(ctx context.Context, d *harness.Drill, s *peer.Server, limits startLimits, suffix string) error {
	if err := d.Launch(ctx, s); err != nil {
		return err
	}
	d.AtMost("start_ms"+suffix, s.StartMS, limits.startMS)
	full, err := resident(ctx, s)
	d.AtMost("rss_mb"+suffix, full, limits.residentMB)
	return err
}

// resident returns the resident memory of an idle server, in MB (10^6 octets).
func resident(ctx context.Context, s *peer.Server) (float64, error) {
	harness.Sleep(ctx, idleFor)
	u, err := s.Usage()
	return float64(u.RSS) / 1e6, err
}

// loaders is the number of parallel writers, so that a whole batch shares an fsync.
const loaders = 512

// checkpointWithin is how long a lone node may take to write its next checkpoint. Without the wait, chance would decide
// how much of the load the next start reads from the log.
const checkpointWithin = 11 * time.Second

// loadMessages writes messages into the record of a stopped server. They take the same way as in the server,
// through the log with every fsync, snapshot and Apply, only without HTTP.
func loadMessages(ctx context.Context, d *harness.Drill, data string, messages int) error {
	n, err := cluster.Open(ctx, cluster.Config{Dir: filepath.Join(data, "record"), NodeID: "node-1",
		WriteDeadline: time.Minute, Serves: true})
	if err != nil {
		return fmt.Errorf("load: %w", err)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // millions of messages take long enough
	begun := time.Now()
	var left atomic.Int64
	left.Store(int64(messages))
	writing, writeCtx := errgroup.WithContext(ctx)
	for i := range loaders {
		writing.Go(func() (err error) {
			r := rand.New(rand.NewPCG(d.Seed, uint64(1000+i)))
			for rest := left.Add(-1); err == nil && rest >= 0; rest = left.Add(-1) {
				if rest%250_000 == 0 {
					d.Say("%d messages are still to be written", rest)
				}
				err = loadOne(writeCtx, n, r)
			}
			return err
		})
	}
	err = writing.Wait()
	took := time.Since(begun).Seconds()
	d.Figure("loaded_messages", float64(messages))
	d.Figure("load_commits_s", float64(messages)/took)
	d.Figure("state_mb", float64(n.Status().StateSize)/1e6)
	harness.Sleep(ctx, checkpointWithin)
	return errors.Join(err, n.Close())
}

func loadOne(ctx context.Context, n *cluster.Node, r *rand.Rand) error {
	m := state.Message{From: harness.Local(101), To: []fusion.Number{harness.Local(1)}, Text: typicalMessage(r),
		Precedence: fusion.Routine}
	cmd, err := n.Command(commands.MessagePost, fusion.ID{}, "chief", m)
	if err != nil {
		return err
	}
	res, err := n.Propose(ctx, cmd)
	if err != nil {
		return err
	}
	return res.Err()
}

// typicalMessage returns the text of a short situation report.
func typicalMessage(r *rand.Rand) string {
	places := []string{"永和镇", "青石桥", "三号水库", "东坡村", "县医院", "高速出口", "老城区", "滨河路"}
	things := []string{"道路塌方", "水位上涨", "需要担架", "电力恢复", "人员已转移", "请求增援", "物资到位", "通信中断"}
	return fmt.Sprintf("%s%s，%d时%d分，约%d人，请%s处置。", places[r.IntN(len(places))], things[r.IntN(len(things))], r.IntN(24), r.IntN(60), r.IntN(500), places[r.IntN(len(places))])
}
