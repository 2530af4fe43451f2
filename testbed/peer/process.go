package peer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Process is a program that this package started.
type Process struct {
	cmd  *exec.Cmd
	log  *Log
	done chan struct{}
	err  error
}

// StartProcess starts a program in its own process group and logs its output. It ends with ctx.
func StartProcess(ctx context.Context, dir string, env []string, name string, args ...string) (*Process, error) {
	return StartProcessWith(ctx, dir, env, nil, name, args...)
}

// StartProcessWith is StartProcess with an input, which may be nil.
func StartProcessWith(ctx context.Context, dir string, env []string, input *os.File, name string, args ...string) (*Process, error) {
	p := &Process{cmd: exec.Command(name, args...), log: &Log{}, done: make(chan struct{})}
	p.cmd.Dir, p.cmd.Env = dir, append(os.Environ(), env...)
	p.cmd.Stdout, p.cmd.Stderr = p.log, p.log
	if input != nil {
		p.cmd.Stdin = input
	}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("peer: start %s: %w", name, err)
	}
	stop := context.AfterFunc(ctx, p.Kill)
	go func() {
		p.err = p.cmd.Wait()
		stop()
		close(p.done)
	}()
	return p, nil
}

// PID returns the process's ID, which is also its group's.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Log returns the process's output.
func (p *Process) Log() *Log { return p.log }

// Done is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// Running reports whether the process exists. It may be stopped.
func (p *Process) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Kill ends the whole group by kill -9, as a power cut would, and waits until the process is gone.
func (p *Process) Kill() {
	_ = syscall.Kill(-p.PID(), syscall.SIGKILL) // an error means that it has already ended
	<-p.done
}

// Stop sends SIGTERM, and kills the process after the grace period.
func (p *Process) Stop(grace time.Duration) error {
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-p.done:
		return nil
	case <-time.After(grace):
		p.Kill()
		return fmt.Errorf("peer: %s (%d) did not end within %v of SIGTERM", p.cmd.Path, p.PID(), grace)
	}
}

// Signal sends a signal to the process alone: SIGSTOP freezes it, SIGCONT lets it continue. For a process
// that has ended it does nothing.
func (p *Process) Signal(s syscall.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("peer: signal %v to %d: %w", s, p.PID(), err)
	}
	return nil
}

// Usage is the CPU time and the memory of a process.
type Usage struct {
	CPU time.Duration // user and system time of all threads; resolution 10 ms
	RSS int64         // resident octets
}

// clockTick is USER_HZ, which is 100 on every Linux architecture that Go runs on.
const clockTick = 10 * time.Millisecond

// Usage returns the process's usage from /proc (proc(5): utime and stime are fields 14 and 15 of stat,
// resident pages field 2 of statm).
func (p *Process) Usage() (Usage, error) { return UsageOf(p.PID()) }

// UsageOf is Usage for any process.
func UsageOf(pid int) (Usage, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return Usage{}, fmt.Errorf("peer: usage: %w", err)
	}
	f := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])) // f[0] is field 3
	statm, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	m := strings.Fields(string(statm))
	if err != nil || len(f) < 13 || len(m) < 2 {
		return Usage{}, fmt.Errorf("peer: usage of %d: /proc is not as expected: %w", pid, err)
	}
	user, err1 := strconv.ParseInt(f[11], 10, 64)
	system, err2 := strconv.ParseInt(f[12], 10, 64)
	pages, err3 := strconv.ParseInt(m[1], 10, 64)
	return Usage{time.Duration(user+system) * clockTick, pages * int64(os.Getpagesize())}, errors.Join(err1, err2, err3)
}

// Log keeps the last 4 MiB of a process's output.
type Log struct {
	mu      sync.Mutex
	text    []byte
	dropped int           // octets before text
	grown   chan struct{} // closed by the next Write; nil if nobody waits
}

const maxLog = 4 << 20

// Write implements io.Writer.
func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, b...)
	if over := len(l.text) - maxLog; over > 0 {
		l.text, l.dropped = l.text[over:], l.dropped+over
	}
	if l.grown != nil {
		close(l.grown)
		l.grown = nil
	}
	return len(b), nil
}

// String returns the log.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return string(l.text)
}

// Lines returns the whole lines from an offset of the output on, and the offset for the next call.
func (l *Log) Lines(offset int) (lines string, next int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	offset = max(offset, l.dropped)
	rest := l.text[offset-l.dropped:]
	rest = rest[:bytes.LastIndexByte(rest, '\n')+1]
	return string(rest), offset + len(rest)
}

// Tail returns the last n octets.
func (l *Log) Tail(n int) string {
	s := l.String()
	return s[max(0, len(s)-n):]
}

// Wait waits until found returns true for the log.
func (l *Log) Wait(ctx context.Context, found func(text string) bool) error {
	for {
		l.mu.Lock()
		if l.grown == nil {
			l.grown = make(chan struct{})
		}
		text, grown := string(l.text), l.grown
		l.mu.Unlock()
		if found(text) {
			return nil
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return fmt.Errorf("peer: not in the log: %w; it ends: %q", ctx.Err(), l.Tail(400))
		}
	}
}

// await polls ok, which must not block for long.
func await(ctx context.Context, what string, ok func() bool) error {
	for range jobs.NowAndEvery(ctx, 5*time.Millisecond) {
		if ok() {
			return nil
		}
	}
	return fmt.Errorf("peer: waiting for %s: %w", what, ctx.Err())
}

// awaitListener waits until a program accepts connections.
func awaitListener(ctx context.Context, program, network, address string) error {
	return await(ctx, program, func() bool {
		c, err := net.Dial(network, address)
		return err == nil && c.Close() == nil
	})
}
