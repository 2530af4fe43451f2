package servers

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/rival"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// payloadSize is the length of a message or value, in octets.
const payloadSize = 256

// writeLimit is how long one write may take. A longer one ends the bench.
const writeLimit = 10 * time.Second

// contender is a program that replicates data on several nodes.
type contender struct {
	name    string
	nodes   []*peer.Process
	write   func(ctx context.Context, writer int, value []byte) error
	site    *site.Site       // nil for other programs than Guantong
	samples map[int][]sample // by number of writers
}

// sample is the result of one measurement. Latencies are in ms, CPU times in s per 10,000 writes.
type sample struct{ opsPerSecond, p50, p99, cpu, clientCPU float64 }

// BenchRecord measures writes through the client API of a Guantong site, and in turns through those of etcd
// and NATS on as many nodes.
func BenchRecord(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	r := &recordBench{Drill: d}
	fs.IntVar(&r.nodes, "nodes", 3, "of the site, and of each other program")
	fs.StringVar(&r.writers, "writers", "1,16,128", "how many write at once, one measurement after the other")
	fs.IntVar(&r.seconds, "seconds", 5, "of each measurement")
	fs.IntVar(&r.rounds, "rounds", 3, "of all measurements in turns; the medians count")
	fs.StringVar(&r.profile, "profile", "", "beginning of file names for CPU profiles of our nodes at the most writers (costs some CPU itself)")
	fs.StringVar(&r.etcd, "etcd", "", "program to compare with; default: the pinned release")
	fs.StringVar(&r.nats, "nats", "", "program to compare with; default: the pinned release")
	return r.run
}

// recordBench compares what several programs write in the same time.
type recordBench struct {
	*harness.Drill
	nodes, seconds, rounds       int
	writers, profile, etcd, nats string
}

func (d *recordBench) run(ctx context.Context) error {
	counts, err := parseIncreasing(d.writers)
	if err != nil {
		return fmt.Errorf("bench record: -writers: %w", err)
	}
	all, err := d.contenders(ctx, counts[len(counts)-1])
	if err != nil {
		return err
	}
	for round := range d.rounds {
		for _, writers := range counts {
			for _, c := range all {
				t, err := d.measure(ctx, c, writers)
				if err != nil {
					return fmt.Errorf("%s, %d writers: %w", c.name, writers, err)
				}
				d.Say("round %d: %s, %d writers: %.0f ops/s, p50 %.2f ms, p99 %.2f ms", round+1, c.name, writers,
					t.opsPerSecond, t.p50, t.p99)
				c.samples[writers] = append(c.samples[writers], t)
			}
		}
	}
	return d.compare(all, counts)
}

// parseIncreasing parses a list of increasing numbers, such as "1,16,128".
func parseIncreasing(list string) ([]int, error) {
	var out []int
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(word)
		increasing := len(out) == 0 || n > out[len(out)-1]
		inRange := n >= 1 && n <= 4096
		if err != nil || !inRange || !increasing {
			return nil, fmt.Errorf("%q is no list of growing numbers", list)
		}
		out = append(out, n)
	}
	return out, nil
}

// contenders starts all programs. Guantong is the first in the list.
func (d *recordBench) contenders(ctx context.Context, maxWriters int) (all []*contender, err error) {
	ours, err := d.startGuantong(ctx, maxWriters)
	if err != nil {
		return nil, err
	}
	all = append(all, ours)
	for _, r := range []struct {
		name  string
		start func(p rival.Places) (rival.Record, error)
	}{
		{"etcd", func(p rival.Places) (rival.Record, error) { return rival.StartEtcd(ctx, d.Life, d.etcd, p) }},
		{"nats", func(p rival.Places) (rival.Record, error) { return rival.StartNATS(ctx, d.Life, d.nats, p) }},
	} {
		p, err := d.places(r.name)
		if err != nil {
			return all, err
		}
		record, err := r.start(p)
		if errors.Is(err, rival.ErrNotInstalled) {
			d.Say("%s is not compared: %v", r.name, err)
			continue
		}
		if err != nil {
			return all, err
		}
		d.Say("%s: %s", r.name, record.Version())
		d.Report.Page.Notes = append(d.Report.Page.Notes, record.Version())
		d.AtEnd(record.Close)
		all = append(all, &contender{name: r.name, nodes: record.Nodes(), write: record.Write, samples: map[int][]sample{}})
	}
	return all, nil
}

// places creates a folder for each node of another program, on the same disk as Guantong's.
func (d *recordBench) places(name string) (rival.Places, error) {
	p := rival.Places{Dir: filepath.Join(d.Dir, name)}
	for i := range d.nodes {
		data := filepath.Join(p.Dir, strconv.Itoa(i))
		if err := os.MkdirAll(data, 0o700); err != nil {
			return p, fmt.Errorf("places: %w", err)
		}
		p.Data = append(p.Data, data)
	}
	return p, nil
}

// startGuantong starts a Guantong site. Each writer is a client with its own address. The first connects to
// the leader, the others are spread over all nodes. They share one user, whose limit of requests is lifted.
func (d *recordBench) startGuantong(ctx context.Context, maxWriters int) (*contender, error) {
	s, err := d.StartSite(ctx, site.Config{Nodes: d.nodes, RequestRate: 1_000_000})
	if err != nil {
		return nil, err
	}
	c := &contender{name: "guantong", site: s, samples: map[int][]sample{}}
	for _, n := range s.Nodes {
		c.nodes = append(c.nodes, n.Process)
	}
	leader := s.Leader()
	if leader == nil {
		return nil, errors.New("the site has no leader")
	}
	order := append([]*site.Node{leader}, s.Others(leader)...)
	var clients []*sdk.Client
	for i := range maxWriters {
		n := order[i%len(order)]
		dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: load.Address(1000 + i).AsSlice()}}
		t := &http.Transport{TLSClientConfig: peer.Pinned(n.Trust), DialContext: dialer.DialContext, ForceAttemptHTTP2: true}
		client := sdk.New("https://"+n.HTTP, sdk.Options{HTTP: &http.Client{Transport: t}})
		client.SetToken(n.Admin().Token())
		clients = append(clients, client)
	}
	to := []fusion.Number{harness.Local(1)}
	c.write = func(ctx context.Context, writer int, value []byte) error {
		id := sdk.NewID()
		m, err := clients[writer].Send(ctx, id, sdk.Message{To: to, Text: string(value)})
		if err == nil && m.ID != id {
			err = fmt.Errorf("message %s was answered with %s", id, m.ID)
		}
		return err
	}
	return c, nil
}

// measure has this many writers write, and measures them after a second of warming up.
func (d *recordBench) measure(ctx context.Context, c *contender, writers int) (sample, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var counting atomic.Bool
	latencies := make([][]float64, writers)
	var writing errgroup.Group
	for i := range writers {
		writing.Go(func() (err error) {
			latencies[i], err = writeLoop(ctx, c, i, &counting)
			return err
		})
	}
	err := harness.Pause(ctx, time.Second)
	awaitProfiles := d.profiles(ctx, c, writers)
	before, err2 := c.cpu()
	clientBefore, begun := harness.CPUTime(), time.Now()
	counting.Store(true)
	err = errors.Join(err, err2, harness.Pause(ctx, time.Duration(d.seconds)*time.Second))
	counting.Store(false)
	lasted := time.Since(begun).Seconds()
	after, err2 := c.cpu()
	clientAfter := harness.CPUTime()
	err = errors.Join(err, awaitProfiles())
	stop()
	if err = errors.Join(err, err2, writing.Wait()); err != nil {
		return sample{}, err
	}
	took := slices.Concat(latencies...)
	n := float64(len(took))
	return sample{
		opsPerSecond: n / lasted,
		p50:          harness.P50(took),
		p99:          hearing.Percentile(took, 99),
		cpu:          (after - before).Seconds() / n * 10000,
		clientCPU:    (clientAfter - clientBefore).Seconds() / n * 10000,
	}, nil
}

// profiles takes a CPU profile of each Guantong node if -profile is given. The returned function waits for
// them.
func (d *recordBench) profiles(ctx context.Context, c *contender, writers int) func() error {
	var all errgroup.Group
	if d.profile != "" && c.site != nil {
		for _, n := range c.site.Nodes {
			all.Go(func() error {
				return harness.SaveProfile(ctx, n.Server, fmt.Sprintf("%s-%s-%d.pprof", d.profile, n.ID, writers),
					d.seconds)
			})
		}
	}
	return all.Wait
}

// writeLoop writes one value after the other until ctx ends. It returns the duration in ms of each write that
// ended while counting was true.
func writeLoop(ctx context.Context, c *contender, writer int, counting *atomic.Bool) ([]float64, error) {
	var took []float64
	// A value is a ten-digit counter and filler. Each writer's counter starts at another number.
	value := []byte(strings.Repeat("水位 0123456789 ", payloadSize))[:payloadSize-10]
	for n := writer << 32; ctx.Err() == nil; n++ {
		text := fmt.Appendf(nil, "%010d", n%10_000_000_000)
		writeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeLimit)
		begun := time.Now()
		err := c.write(writeCtx, writer, append(text, value...))
		cancel()
		if err != nil {
			return took, err
		}
		if counting.Load() {
			took = append(took, time.Since(begun).Seconds()*1000)
		}
	}
	return took, nil
}

// cpu returns the CPU time of all nodes.
func (c *contender) cpu() (time.Duration, error) {
	var sum time.Duration
	for _, p := range c.nodes {
		u, err := p.Usage()
		if err != nil {
			return 0, err
		}
		sum += u.CPU
	}
	return sum, nil
}

// median returns the median of one of the measured values.
func median(all []sample, field func(sample) float64) float64 {
	var v []float64
	for _, t := range all {
		v = append(v, field(t))
	}
	return harness.P50(v)
}

// minRatios has the least ratio of Guantong's rate to another program's, by number of writers. nats-server only
// appends, while Guantong checks rights and indexes.
var minRatios = map[string]map[int]float64{"etcd": {1: 1, 16: 1, 128: 1}, "nats": {1: 1, 16: 0.7, 128: 0.4}}

// compare reports the medians of all rounds.
func (d *recordBench) compare(all []*contender, counts []int) error {
	var idle []string
	for _, c := range all {
		for _, w := range counts {
			name, t := fmt.Sprintf("%s_%d_", c.name, w), c.samples[w]
			d.Figure(name+"ops_s", median(t, func(t sample) float64 { return t.opsPerSecond }))
			d.Figure(name+"p50_ms", median(t, func(t sample) float64 { return t.p50 }))
			d.Figure(name+"p99_ms", median(t, func(t sample) float64 { return t.p99 }))
			d.Figure(name+"cpu_s_per_10000", median(t, func(t sample) float64 { return t.cpu }))
			d.Figure(name+"client_cpu_s_per_10000", median(t, func(t sample) float64 { return t.clientCPU }))
			if slices.ContainsFunc(t, func(t sample) bool { return t.opsPerSecond == 0 }) {
				idle = append(idle, fmt.Sprintf("%s with %d writers", c.name, w))
			}
		}
	}
	rate := func(t sample) float64 { return t.opsPerSecond }
	d.Check("everybody wrote", "in every measurement", "nothing: "+harness.OrNone(idle), len(idle) == 0)
	for _, c := range all[1:] {
		for _, w := range counts {
			ratio := median(all[0].samples[w], rate) / median(c.samples[w], rate)
			name := fmt.Sprintf("ratio_to_%s_%d", c.name, w)
			if want, ok := minRatios[c.name][w]; ok {
				d.AtLeast(name, ratio, want)
				continue
			}
			d.Figure(name, ratio)
		}
	}
	return nil
}
