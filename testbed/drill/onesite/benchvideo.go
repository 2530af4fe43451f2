package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// Each camera of the bench sends 2 Mbit/s.
const (
	pictureOctets = 10_000
	pictureRate   = 25
)

// ScreensCommand is the child process that runs cameras and viewers.
func ScreensCommand(ctx context.Context, in io.Reader, out io.Writer) error {
	return serve(in, out, func(c load.PicturesConfig) (func(childRequest) (answer, error), func(), error) {
		p, err := load.NewPictures(ctx, c)
		if err != nil {
			return nil, nil, err
		}
		return func(o childRequest) (a answer, err error) {
			switch o.Do {
			case "watch":
				err = p.Watch(ctx)
			case "film":
				a.Sent, err = p.Film(ctx, time.Duration(o.Seconds*float64(time.Second)))
			case "reset":
				p.Reset()
			case "count":
				a.Seen = p.Count()
			}
			return a, err
		}, func() { _ = p.Close() }, nil // the drill ends here
	})
}

// BenchVideo measures what it costs the server to show a few cameras to many consoles: CPU for a million
// packets, memory for each viewer, and lost pictures. The CPU is compared with that of a bare sender, a
// process that only sends as many packets.
func BenchVideo(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	b := &bench{drill: d}
	fs.IntVar(&b.sources, "sources", 4, "cameras of 2 Mbit/s")
	fs.IntVar(&b.listeners, "viewers", 25, "consoles that watch them all")
	fs.IntVar(&b.seconds, "seconds", 20, "of silence, and of pictures")
	fs.StringVar(&b.profile, "profile", "", "file for a CPU profile of the server while it forwards (costs some CPU itself)")
	return func(ctx context.Context) error {
		if b.sources < 1 || b.sources > 16 || b.listeners < 1 || b.seconds < 1 {
			return errors.New("bench video: 1 to 16 sources, and at least 1 viewer and second")
		}
		return harness.InTurn(ctx, b.start, b.prepareScreens, b.measureViewerJoin, b.measureVideo)
	}
}

// prepareScreens logs cameras and viewers in. Eight of them share a session, since each login deliberately
// costs 50 ms.
func (b *bench) prepareScreens(ctx context.Context) (err error) {
	tokens, token := make([]string, b.sources+b.listeners), ""
	for i := range tokens {
		if i%8 == 0 {
			if token, err = harness.AddSession(ctx, b.server, b.admin, fmt.Sprintf("wall%d", i/8),
				harness.Local(uint16(200+i/8)), fusion.Dispatcher); err != nil {
				return err
			}
		}
		tokens[i] = token
	}
	return b.startLoad("screens", load.PicturesConfig{HTTP: b.server.HTTP, Certificate: b.server.Trust.Raw, Octets: pictureOctets, Rate: pictureRate,
		Cameras: tokens[:b.sources], Viewers: tokens[b.sources:]})
}

// measureViewerJoin measures the CPU time and memory that viewers take up to their first pictures.
func (b *bench) measureViewerJoin(ctx context.Context) error {
	before, err := b.memory(ctx)
	if err != nil {
		return err
	}
	cpu, _, err := cpuDuring(b.server, func() error { _, err := b.loadProcess.do(childRequest{Do: "watch"}); return err })
	if err != nil {
		return err
	}
	b.drill.Figure("join_cpu_ms", cpu.Seconds()*1000/float64(b.listeners))
	if _, err := b.loadProcess.do(childRequest{Do: "film", Seconds: 3}); err != nil {
		return err
	}
	after, err := b.memory(ctx)
	const limitKiB = 400
	b.memoryEach("viewer", before, after, limitKiB)
	return err
}

// measureVideo measures the server while every viewer watches every camera, then a bare sender with the same
// packets.
func (b *bench) measureVideo(ctx context.Context) error {
	d := b.drill
	if _, err := b.loadProcess.do(childRequest{Do: "film", Seconds: 1}); err != nil {
		return err
	}
	f, err := b.forward(ctx, "film")
	if err != nil {
		return err
	}
	seen, sent, cpu, took := f.Seen, f.Sent, f.cpu, f.took
	d.Say("sent %d; %+v", sent, seen)
	cpuPerMillion := cpu.Seconds() / float64(max(1, seen.Packets)) * 1e6
	d.AtMost("cpu_s_per_mpkt", cpuPerMillion, 15)
	d.Figure("packets_forwarded", float64(seen.Packets))
	d.Figure("packets_a_second", float64(seen.Packets)/took.Seconds())
	d.Figure("pictures_seen", float64(seen.Pictures))
	d.Figure("packets_again", float64(seen.Again))
	d.AtMost("pictures_lost", float64(seen.Lost), 0)
	d.AtLeast("filmed_share", filmedShare(seen, b.sources, b.seconds), minFilmedShare)
	d.Check("all see all", fmt.Sprint(b.sources*b.listeners), fmt.Sprint(seen.Streams),
		seen.Streams == b.sources*b.listeners)
	packetsPerTick := max(1, seen.Packets/(b.seconds*ticksPerSecond)/b.listeners) // to each viewer
	bare, batched, err := b.measureBare(ctx, packetsPerTick, seen.Octets)
	d.Figure("bare_cpu_s_per_mpkt", bare)
	d.Figure("bare_mmsg_cpu_s_per_mpkt", batched)
	d.Figure("cpu_ratio_to_bare", cpuPerMillion/bare)
	return err
}

// minFilmedShare is the share of pictures that the cameras must have sent. On a machine that is too slow, the
// figures would be for a smaller load than they claim.
const minFilmedShare = 0.95

func filmedShare(seen load.Seen, sources, seconds int) float64 {
	return float64(seen.Filmed) / float64(sources*seconds*pictureRate)
}
