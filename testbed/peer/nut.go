package peer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// NUT is a real upsd, the server of Network UPS Tools, with one simulated UPS, named "rack".
type NUT struct {
	Address string // host:port
	dir     string
	driver  *Process
	upsd    *Process
	changed time.Time // the time of the UPS's file
}

// ErrNoNUT names the missing package.
var ErrNoNUT = errors.New("peer: upsd is missing: install the Debian package nut-server")

const (
	upsdProgram  = "/lib/nut/upsd"
	dummyProgram = "/lib/nut/dummy-ups"
)

// StartNUT starts upsd and its driver until ctx ends. Their files are in dir, separate from the machine's
// own.
func StartNUT(ctx context.Context, dir, status string) (*NUT, error) {
	for _, p := range []string{upsdProgram, dummyProgram} {
		if _, err := os.Stat(p); errors.Is(err, fs.ErrNotExist) {
			return nil, ErrNoNUT
		}
	}
	ports, err := FreePorts(1)
	if err != nil {
		return nil, err
	}
	n := &NUT{Address: fmt.Sprintf("127.0.0.1:%d", ports[0]), dir: dir}
	if err := n.Say(status, 100, time.Hour); err != nil {
		return nil, err
	}
	for name, text := range map[string]string{
		"ups.conf":  "pollinterval = 1\n[rack]\n  driver = dummy-ups\n  port = rack.dev\n  mode = dummy-once\n",
		"upsd.conf": fmt.Sprintf("LISTEN 127.0.0.1 %d\nMAXAGE 10\n", ports[0]), "upsd.users": "",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return nil, fmt.Errorf("peer: nut: %w", err)
		}
	}
	if n.driver, err = n.start(ctx, dummyProgram, "-a", "rack", "-F"); err != nil {
		return nil, err
	}
	if err := await(ctx, "the UPS driver's socket", func() bool { _, err := os.Stat(filepath.Join(dir, "dummy-ups-rack")); return err == nil }); err != nil {
		return nil, fmt.Errorf("%w: %s", err, n.driver.Log().Tail(400))
	}
	if n.upsd, err = n.start(ctx, upsdProgram, "-F"); err != nil {
		return nil, err
	}
	return n, awaitListener(ctx, "upsd", "tcp", n.Address)
}

// start starts one of the programs as the present user. As root they would otherwise change to a user that
// can't read dir.
func (n *NUT) start(ctx context.Context, program string, args ...string) (*Process, error) {
	if os.Getuid() == 0 {
		args = append(args, "-u", "root")
	}
	env := []string{"NUT_CONFPATH=" + n.dir, "NUT_STATEPATH=" + n.dir, "NUT_ALTPIDPATH=" + n.dir}
	return StartProcess(ctx, n.dir, env, program, args...)
}

// Say sets the UPS's status (OL, "OB DISCHRG", "OB LB"), its charge in %, and its remaining time. upsd
// reports it within about two seconds. OL is on line, OB on battery, and LB low battery.
func (n *NUT) Say(status string, charge int, lasts time.Duration) error {
	text := fmt.Sprintf("ups.status: %s\nbattery.charge: %d\nbattery.runtime: %d\n", status, charge, int(lasts.Seconds()))
	tmp := filepath.Join(n.dir, "rack.new")
	if err := os.WriteFile(tmp, []byte(text), 0o600); err != nil {
		return fmt.Errorf("peer: nut: %w", err)
	}
	// The driver compares whole seconds, and would miss a second change within one.
	n.changed = cmp.Or(n.changed, time.Now()).Add(time.Second)
	err := errors.Join(os.Chtimes(tmp, n.changed, n.changed), os.Rename(tmp, filepath.Join(n.dir, "rack.dev")))
	if err != nil {
		return fmt.Errorf("peer: nut: %w", err)
	}
	return nil
}

// UPS returns its name for a server's configuration.
func (n *NUT) UPS() string { return "rack@" + n.Address }

// Server returns the process of upsd, to stop or freeze it.
func (n *NUT) Server() *Process { return n.upsd }

// Driver returns the process that talks to the UPS. Without it, upsd reports stale data.
func (n *NUT) Driver() *Process { return n.driver }

// Log returns the output of both programs.
func (n *NUT) Log() string {
	return strings.TrimSpace(n.driver.Log().Tail(400) + "\n" + n.upsd.Log().Tail(400))
}

// Stop ends both programs.
func (n *NUT) Stop() {
	n.upsd.Kill()
	n.driver.Kill()
}
