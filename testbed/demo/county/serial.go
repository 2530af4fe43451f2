package county

import (
	"io"
	"path/filepath"
	"sync"

	"github.com/guantong-net/guantong/testbed/fake/pty"
)

// serialDevice is an emulator at serial ports of a machine. It works while it has power and isn't broken. The ports
// are pseudo terminals, since any program or web page could write to a TCP port.
type serialDevice struct {
	ports []*pty.Port
	serve func(ports []io.ReadWriter) // returns when the ports are closed

	mu                       sync.Mutex
	powered, broken, working bool
	serving                  sync.WaitGroup
}

// attach adds a device whose ports have these names in the machine's folder.
func attach(m *machine, serve func([]io.ReadWriter), names ...string) *serialDevice {
	d := &serialDevice{serve: serve}
	for _, name := range names {
		d.ports = append(d.ports, &pty.Port{Name: filepath.Join(m.dir, name)})
	}
	m.devices = append(m.devices, d)
	return d
}

func (d *serialDevice) setPower(on bool) error   { return d.set(&d.powered, on) }
func (d *serialDevice) setBroken(yes bool) error { return d.set(&d.broken, yes) }

func (d *serialDevice) works() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.working
}

func (d *serialDevice) set(condition *bool, value bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	*condition = value
	if d.working == (d.powered && !d.broken) {
		return nil
	}
	if d.working = !d.working; d.working {
		return d.plug()
	}
	for _, p := range d.ports {
		_ = p.Pull() // the port is closed even if its name is gone
	}
	d.serving.Wait()
	return nil
}

func (d *serialDevice) plug() error {
	var ends []io.ReadWriter
	for _, p := range d.ports {
		if err := p.Plug(); err != nil {
			return err
		}
		ends = append(ends, p)
	}
	d.serving.Go(func() { d.serve(ends) })
	return nil
}
