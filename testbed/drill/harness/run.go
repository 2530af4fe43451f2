package harness

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/site"
)

// options holds the flags that all scenarios have.
type options struct {
	Seed   uint64
	json   string
	html   string
	server string // the server's program; empty: built from this module
	// Folder for everything that the run writes; empty: a temporary folder, removed at the end.
	keep string
}

// Run plays a scenario.
type Run func(ctx context.Context) error

// Scenario is a drill or a benchmark.
type Scenario struct {
	Kind, Name, What string
	Needs            Needs
	// Defines the scenario's own flags, and returns what to run after they were read.
	Prepare func(d *Drill, fs *flag.FlagSet) Run
}

// Needs names the Linux namespaces that a scenario gets when root runs it. Its mounts and networks then
// vanish with the process, even after kill -9.
type Needs int

const (
	NoNamespace Needs = iota
	OwnMounts         // file systems
	OwnNetwork        // networks too
)

// Plain prepares a scenario without flags of its own.
func Plain(f func(ctx context.Context, d *Drill) error) func(*Drill, *flag.FlagSet) Run {
	return func(d *Drill, _ *flag.FlagSet) Run {
		return func(ctx context.Context) error { return f(ctx, d) }
	}
}

var ErrUsage = errors.New("usage: guantong-drill list | run NAME | bench NAME [flags] | visit HOST:PORT USER; see " +
	"guantong-drill run NAME -h")

// RunScenario plays a scenario with its flags, writes the reports, and returns whether all checks passed.
func RunScenario(ctx context.Context, s Scenario, args []string, out, errOut io.Writer) (bool, error) {
	d := NewDrill(errOut)
	play, err := parse(s, d, args)
	if err != nil {
		return false, err
	}
	// As root, start again inside the namespaces that the scenario needs, unless this process has them.
	if os.Geteuid() == 0 && lacksNamespaces(s.Needs) {
		return rerun(ctx, s.Needs == OwnNetwork, out, errOut)
	}
	fmt.Fprintln(errOut, machine())
	if err := d.open(ctx, s); err != nil {
		return false, err
	}
	defer d.close()
	if failed := cmp.Or(play(ctx), ctx.Err()); failed != nil {
		d.Check("the drill ran to its end", "no error", failed.Error(), false)
	}
	if err := errors.Join(d.Report.write(d.json, out), d.writePage(d.html)); err != nil {
		return false, err
	}
	d.Report.summary(errOut)
	return d.Report.Passed, nil
}

func lacksNamespaces(needs Needs) bool {
	switch needs {
	case OwnMounts:
		return os.Getenv(HasMounts) == ""
	case OwnNetwork:
		return !site.Unshared()
	}
	return false
}

// parse reads the flags into d, and returns what to run.
func parse(s Scenario, d *Drill, args []string) (Run, error) {
	fs := flag.NewFlagSet("guantong-drill "+s.Kind+" "+s.Name, flag.ContinueOnError)
	fs.SetOutput(d.out)
	fs.Uint64Var(&d.Seed, "seed", 1, "of everything random")
	fs.StringVar(&d.json, "json", "", "where the report goes: a file, or - for standard output")
	fs.StringVar(&d.html, "html", "", "file for a report that people read, in one page")
	fs.StringVar(&d.server, "server", "", "guantong binary; default: built from this module")
	fs.StringVar(&d.keep, "keep", "", "folder to leave recordings, logs and data in")
	play := s.Prepare(d, fs)
	err := fs.Parse(args)
	if err == nil && fs.NArg() > 0 {
		err = fmt.Errorf("what is %q? %w", fs.Arg(0), ErrUsage)
	}
	return play, err
}

// HasMounts is set in the environment of a drill that has its own mount namespace.
const HasMounts = "GUANTONG_DRILL_OWN_MOUNTS"

// rerun runs this command again in its own mount namespace. If asked, it also gets its own network namespace.
func rerun(ctx context.Context, network bool, out, errOut io.Writer) (bool, error) {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = out, errOut, append(os.Environ(), HasMounts+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGTERM}
	if network {
		site.Unshare(cmd)
	}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	err := cmd.Run()
	if _, ok := errors.AsType[*exec.ExitError](err); ok {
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
