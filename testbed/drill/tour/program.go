package tour

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// program is a running guantong-demo.
type program struct {
	*peer.Process
	url, dir string // dir is its folder for all files
	startup  time.Duration
}

func start(ctx context.Context, d *harness.Drill) (*program, error) {
	server, err1 := d.Binary(ctx)
	terminal, err2 := peer.Build(ctx, d.Dir, "guantong-field")
	demo, err3 := peer.Build(ctx, d.Dir, "guantong-demo")
	p := &program{dir: filepath.Join(d.Dir, "tmp")}
	err := errors.Join(err1, err2, err3, os.MkdirAll(p.dir, 0o700))
	if err != nil {
		return nil, err
	}
	began := time.Now()
	env := []string{"TMPDIR=" + p.dir, "HOME=" + p.dir, "PATH="} // it must need no other program
	if p.Process, err = peer.StartProcess(d.Life, p.dir, env, demo, "-server", server, "-terminal", terminal); err != nil {
		return nil, err
	}
	address := regexp.MustCompile(`(?m)^ +(http://\S+)\n`)
	return p, harness.Poll(ctx, 50*time.Millisecond, func() (bool, error) {
		if !p.Running() {
			return false, fmt.Errorf("the demonstration has ended: %s", p.Log())
		}
		found := address.FindStringSubmatch(p.Log().String())
		if found != nil {
			p.url, p.startup = found[1], time.Since(began)
		}
		return found != nil, nil
	})
}

// processes returns the IDs of all processes that work in the program's folder.
func (p *program) processes() (ids []int) {
	links, _ := filepath.Glob("/proc/[0-9]*/cwd") // the pattern is valid
	for _, link := range links {
		if dir, _ := os.Readlink(link); strings.HasPrefix(dir, p.dir) {
			id, _ := strconv.Atoi(filepath.Base(filepath.Dir(link)))
			ids = append(ids, id)
		}
	}
	return ids
}

func (p *program) usage() (sum peer.Usage, err error) {
	for _, id := range p.processes() {
		u, usageErr := peer.UsageOf(id)
		sum.CPU, sum.RSS, err = sum.CPU+u.CPU, sum.RSS+u.RSS, errors.Join(err, usageErr)
	}
	return sum, err
}

// measureIdle takes long enough for one of the radio's reports.
func (p *program) measureIdle(ctx context.Context, d *harness.Drill) error {
	const span = 45 * time.Second
	before, err1 := p.usage()
	harness.Sleep(ctx, span)
	after, err2 := p.usage()
	d.AtMost("idle_cores", float64(after.CPU-before.CPU)/float64(span), 1.0/3)
	d.AtMost("idle_mb", float64(after.RSS)/1e6, 1500)
	return errors.Join(err1, err2)
}

// interrupt is Ctrl-C.
func (p *program) interrupt(ctx context.Context, d *harness.Drill) error {
	d.AtLeast("processes", float64(len(p.processes())), 2) // so that none left means something
	if err := p.Signal(syscall.SIGINT); err != nil {
		return err
	}
	if err := harness.Poll(ctx, 50*time.Millisecond, func() (bool, error) { return !p.Running(), nil }); err != nil {
		return fmt.Errorf("the demonstration doesn't end: %w", err)
	}
	files, err := os.ReadDir(p.dir)
	d.AtMost("processes_left", float64(len(p.processes())), 0)
	d.AtMost("files_left", float64(len(files)), 0)
	return err
}
