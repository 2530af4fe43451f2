package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/site"
)

// options holds the flags that all scenarios have.
type options struct {
	seed   uint64
	json   string
	html   string
	server string // the server's program; empty: built from this module
	// Folder for everything that the run writes; empty: a temporary folder, removed at the end.
	keep string
}

// run plays a scenario.
type run func(ctx context.Context) error

// scenario is a drill or a benchmark.
type scenario struct {
	kind, name, what string
	needs            needs
	// Defines the scenario's own flags, and returns what to run after they were read.
	prepare func(d *drill, fs *flag.FlagSet) run
}

// needs is what root makes for a scenario, so that it vanishes with the process, even after kill -9.
type needs int

const (
	nothing   needs = iota
	ownMounts       // file systems
	ownPlace        // networks too
)

// plain prepares a scenario without flags of its own.
func plain(f func(ctx context.Context, d *drill) error) func(*drill, *flag.FlagSet) run {
	return func(d *drill, _ *flag.FlagSet) run {
		return func(ctx context.Context) error { return f(ctx, d) }
	}
}

func scenarios() []scenario {
	return []scenario{
		{"run", "one-site", "consoles in Chromium and Firefox and two telephones, in a group and in a patch: everybody hears everybody, and nobody else does", nothing, oneSite},
		{"run", "firefox", "the Firefox that -browser names: it logs in, enrols as a phone, talks, hears and shows " +
			"a picture", nothing, runFirefox},
		{"run", "power-cut", "kill -9 and power cuts under a load of messages, uploads and bursts: nothing acknowledged is lost", ownMounts, powerCut},
		{"bench", "voice", "one talker to many listeners: CPU and memory of the server, by -legs browser or phone", nothing, benchVoice},
		{"bench", "video", "some cameras to many consoles that watch them all: CPU and memory of the server, pictures lost", nothing, benchVideo},
		{"run", "dead-server", "servers die, stop, lose a link and a disk while people talk and write: what they notice of it", ownPlace, deadServer},
		{"bench", "start", "a node that has nothing, and one with many messages: memory while idle, time to start", ownMounts, benchStart},
		{"bench", "bundle", "bundles of 100 octets: what is around them, CPU time and allocations to write and read them; how many a second by TCPCLv4, acknowledged from memory and from the disk", nothing, benchBundle},
		{"bench", "geo", "as much as our vsat bearer, QUIC and the kernel's TCP can bring over a satellite link of 10 Mbit/s, 600 ms and some loss; speech beside it", ownPlace, benchGeo},
		{"run", "waves", "a thousand telephones whose cells go dark in waves, forty shelters that are warned, and a command node whose battery ends: all come back, and each shelter is known of", nothing, runWaves},
		{"run", "chaos", "random faults on a site of three nodes, whose clients' histories must be linearizable", ownPlace, runChaos},
		{"run", "rolling", "three nodes restarted one by one under load, all three without power at once, then recovered from a lost quorum: nothing is lost", ownPlace, rolling},
		{"run", "snapshot-cut", "a node that was off for long is killed, and loses its power, while a snapshot brings it up to date: it starts unattended, nothing is lost, nobody is logged out", ownPlace, snapshotCut},
		{"run", "kill-transfer", "two sites over a thin link, either of which is killed in the middle of a transfer, again and again: all arrives, once", nothing, killTransfer},
		{"run", "field", "a field terminal that is killed at random moments, also while it is written to: nothing is lost, nothing comes twice, and it stays small", ownMounts, fieldDeath},
		{"run", "village", "one day of a village that is cut off: a first report by Beidou in real time, 2 kB behind it in scaled time, a call from a satellite phone; then a satellite vehicle, and the fibre with its photos", nothing, runVillage},
		{"run", "shortwave", "two real servers that only two modems tie which hear each other's sound: flash messages, and speech coded low", nothing, overShortwave},
		{"run", "vehicle", "the end of the village's day alone: a satellite vehicle locks and is heard, the fibre returns, photos drain while people talk", nothing, plain(runVehicle)},
		{"run", "field-talk", "two field terminals talk by their site, one goes on talking while the site is away, and sends a photo", ownMounts, plain(fieldTalk)},
		{"run", "link-returns", "two sites whose link is away for a while: each goes on alone, and when it is back the urgent comes first", ownMounts, builtinScenario("link-returns")},
		{"run", "two-sites", "a group of two sites, over a wire and over a satellite: both hear both, one talker stays, the link is cut and comes back", nothing, twoSites},
		{"run", "towns-dark", "two townships cut off for six hours of a story, each alone with wrong clocks: they go on, and are one again within 30 s of the link's return", ownMounts, profiledScenario("towns-dark")},
		{"run", "county-alone", "a county that loses its backbone for 26 hours of a story, with 50 000 entries: all goes on, and is caught up within 60 s", ownMounts, profiledScenario("county-alone")},
		{"run", "drone-hours", "a township without a network for 29 hours of a story, then five hours of it from a drone, which leaves and comes back: what was stored arrives, once", ownMounts, profiledScenario("drone-hours")},
		{"run", "scenario", "what a scenario file of your own says (-file)", ownMounts, playFile},
		{"run", "video-ladder", "a camera watched at its own site and at the next one, while rain takes the satellite link and gives it back: pictures give way, speech does not notice", nothing, videoLadder},
		{"run", "cameras", "cameras of every kind: seen, steered, heard; some that lie", nothing, plain(cameras)},
		{"run", "six-radios", "two DMR systems, an MMDVM modem, an analogue radio, a telephone and consoles, patched: who hears whom, one talker, emergencies, no loop; an order to evacuate, and who has confirmed it", nothing, plain(sixRadios)},
		{"run", "evacuation", "30 people at consoles, telephones and radios are ordered to evacuate: each sees or hears it until it has confirmed, and the record names who did, how and when, and who never did", nothing, plain(runEvacuation)},
		{"run", "plan", "one click starts a typhoon plan; its level is raised while the leader dies, and it is ended: every step happens, and once", nothing, plain(runPlan)},
		{"run", "exercise", "an exercise at a server with every kind of gateway: nothing leaves through those that take no part, though real traffic does", nothing, plain(runExercise)},
		{"run", "warning", "a province's red warning reaches 2000 people of a county by page, text, call, radio and broadcast while a node dies: nobody is called twice, and both sites have the same evidence", nothing, runWarning},
		{"run", "night", "a night of calls for help, messages, orders, warnings, reports and plans at three levels " +
			"of sites: witnesses at the devices say whether the API and the pages told the truth", ownMounts, runNight},
		{"run", "first-contact", "30 telephones of different makes register, call, hold, transfer and talk in a group: which is refused, or deaf, and where", nothing, plain(firstContact)},
		{"run", "pocket", "smartphones enrolled by a QR code: they talk with a console, a telephone and a radio, lose the network for 10 minutes and their server; nothing that was written is lost", ownPlace, runPocket},
		{"run", "conference", "a conference of consoles and telephones, then one of two sites: several speak at once, the chair has its powers, the satellite fades and breaks, the recording is whole", nothing, runConference},
		{"run", "restored", "a site that is restored from a backup gets again what it had acknowledged and lost, and nothing twice", ownMounts, builtinScenario("restored")},
		{"run", "courier", "two sites that never have a link: a file each way, and again; everything arrives, receipts too, once", ownMounts, builtinScenario("courier")},
		{"run", "flash", "flash texts over a thin link that is busy with routine: how long they take, what it costs routine, and what an idle link says", nothing, plain(runFlash)},
		{"run", "typhoon", "an island county has shortwave and Beidou left for a night: flash texts, a bulletin that breaks off, and silence; in virtual time", nothing, plain(runTyphoon)},
		{"bench", "thin", "what is around a message on a thin bearer, and all that text, broadcast and an idle link give", nothing, plain(benchThin)},
		{"bench", "text", "thirty emergency messages on a thin bearer: how many octets they take", nothing, plain(benchText)},
		{"bench", "broadcast", "an object to many silent receivers that lose frames: how many symbols are sent until 99 of 100 have it", nothing, plain(benchBroadcast)},
		{"bench", "recordings", "16 cameras of 2 Mbit/s recorded at once: CPU of the server, pictures missing", nothing, benchRecordings},
		{"bench", "record", "messages through the client API of three nodes, beside etcd-server and nats-server where they are installed", nothing, benchRecord},
	}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	passed, err := command(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "guantong-drill:", err)
	}
	if err != nil || !passed {
		os.Exit(1)
	}
}

var errUsage = errors.New("usage: guantong-drill list | run NAME | bench NAME [flags] | visit HOST:PORT USER; see guantong-drill run NAME -h")

func command(ctx context.Context, args []string, in io.Reader, out, errOut io.Writer) (passed bool, err error) {
	if len(args) == 0 {
		return false, errUsage
	}
	switch args[0] {
	case "list":
		for _, s := range scenarios() {
			if _, err := fmt.Fprintf(out, "%-5s %-13s %s\n", s.kind, s.name, s.what); err != nil {
				return false, err
			}
		}
		return true, nil
	case "legs":
		return true, legsCommand(ctx, in, out)
	case "screens":
		return true, screensCommand(ctx, in, out)
	case "bare":
		return true, bareCommand(ctx, in, out)
	case "visit":
		return true, visitCommand(ctx, args[1:], in, out)
	case "run", "bench":
		if len(args) < 2 {
			return false, errUsage
		}
		for _, s := range scenarios() {
			if s.kind == args[0] && s.name == args[1] {
				return runScenario(ctx, s, args[2:], out, errOut)
			}
		}
	}
	return false, fmt.Errorf("no %q: %w", strings.Join(args[:min(2, len(args))], " "), errUsage)
}

func runScenario(ctx context.Context, s scenario, args []string, out, errOut io.Writer) (bool, error) {
	d := &drill{out: errOut}
	play, err := parse(s, d, args)
	if err != nil {
		return false, err
	}
	if os.Geteuid() == 0 && (s.needs == ownMounts && os.Getenv(hasMounts) == "" || s.needs == ownPlace && !site.Unshared()) {
		return rerun(ctx, s.needs == ownPlace, out, errOut)
	}
	fmt.Fprintln(errOut, machine())
	if err := d.open(ctx, s); err != nil {
		return false, err
	}
	defer d.close()
	if failed := cmp.Or(play(ctx), ctx.Err()); failed != nil {
		d.check("the drill ran to its end", "no error", failed.Error(), false)
	}
	if err := errors.Join(d.report.write(d.json, out), d.writePage(d.html)); err != nil {
		return false, err
	}
	d.report.summary(errOut)
	return d.report.Passed, nil
}

// parse reads the flags into d, and returns what to run.
func parse(s scenario, d *drill, args []string) (run, error) {
	fs := flag.NewFlagSet("guantong-drill "+s.kind+" "+s.name, flag.ContinueOnError)
	fs.SetOutput(d.out)
	fs.Uint64Var(&d.seed, "seed", 1, "of everything random")
	fs.StringVar(&d.json, "json", "", "where the report goes: a file, or - for standard output")
	fs.StringVar(&d.html, "html", "", "file for a report that people read, in one page")
	fs.StringVar(&d.server, "server", "", "guantong binary; default: built from this module")
	fs.StringVar(&d.keep, "keep", "", "folder to leave recordings, logs and data in")
	play := s.prepare(d, fs)
	err := fs.Parse(args)
	if err == nil && fs.NArg() > 0 {
		err = fmt.Errorf("what is %q? %w", fs.Arg(0), errUsage)
	}
	return play, err
}

// hasMounts is set in the environment of a drill that has its own mount namespace.
const hasMounts = "GUANTONG_DRILL_OWN_MOUNTS"

// rerun runs this command again in its own mount namespace. If asked, it also gets its own network namespace.
func rerun(ctx context.Context, network bool, out, errOut io.Writer) (bool, error) {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = out, errOut, append(os.Environ(), hasMounts+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGTERM}
	if network {
		site.Unshare(cmd)
	}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	err := cmd.Run()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return false, nil // the child has printed the reason
	}
	return err == nil, err
}

// machine describes the machine, since figures mean little without it.
func machine() string {
	read := func(name string) string {
		raw, _ := os.ReadFile(name) // empty after an error
		return cmp.Or(strings.TrimSpace(string(raw)), "unknown")
	}
	cpu := "unknown CPU"
	if m := regexp.MustCompile(`(?m)^model name\s*: *(.*)`).FindStringSubmatch(read("/proc/cpuinfo")); m != nil {
		cpu = m[1]
	}
	return fmt.Sprintf("on %s, %d cores; Linux %s; %s %s; load %s; %s", cpu, runtime.NumCPU(), read("/proc/sys/kernel/osrelease"), runtime.Version(), runtime.GOARCH,
		read("/proc/loadavg"), time.Now().UTC().Format(time.RFC3339))
}
