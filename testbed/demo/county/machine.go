package county

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"

	"github.com/guantong-net/guantong/testbed/peer"
)

// machine is a computer that runs one program, with the devices on its power supply.
type machine struct {
	id      string
	dir     string
	program string
	command string // that runs the service
	devices []*serialDevice
	process atomic.Pointer[peer.Process]
}

func (m *machine) running() bool {
	p := m.process.Load()
	return p != nil && p.Running()
}

// powerOn starts the program, which runs until ctx ends. It doesn't wait until that is ready.
func (m *machine) powerOn(ctx context.Context, args ...string) error {
	if m.running() {
		return nil
	}
	if err := m.powerDevices(true); err != nil {
		return err
	}
	args = append([]string{m.command, "-config", configFile}, args...)
	// With one core each, the idle programs spend a third less on waking their other threads.
	p, err := peer.StartProcess(ctx, m.dir, []string{"GOMAXPROCS=1"}, m.program, args...)
	if err == nil {
		m.process.Store(p)
	}
	return err
}

// powerOff is kill -9.
func (m *machine) powerOff() error {
	if m.running() {
		m.process.Load().Kill()
	}
	return m.powerDevices(false)
}

func (m *machine) powerDevices(on bool) (err error) {
	for _, d := range m.devices {
		err = errors.Join(err, d.setPower(on))
	}
	return err
}

// operate runs an operator's command, such as "site card", and returns what it prints.
func (m *machine) operate(ctx context.Context, command string, args ...any) (string, error) {
	words := append(strings.Fields(command), "-config", configFile)
	for _, a := range args {
		words = append(words, fmt.Sprint(a))
	}
	var complaint strings.Builder
	cmd := exec.CommandContext(ctx, m.program, words...)
	cmd.Dir, cmd.Stderr = m.dir, &complaint
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %s: %w: %s", m.id, command, err, strings.TrimSpace(complaint.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// await waits until the program that was just started passes a check.
func (m *machine) await(ctx context.Context, check func() error) error {
	err := until(ctx, func() error {
		if !m.running() {
			return nil
		}
		return check()
	})
	if ctx.Err() == nil && !m.running() {
		return fmt.Errorf("%s has ended: %s", m.id, m.process.Load().Log().Tail(1000))
	}
	return err
}

func (m *machine) makeFolder() error { return os.Mkdir(m.dir, 0o700) }
