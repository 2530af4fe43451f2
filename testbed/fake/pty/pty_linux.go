package pty

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// Port is the device's end. A program that opens Name has the other end.
type Port struct {
	Name string // stays the same when the device is connected again

	mu     sync.Mutex
	device *os.File
	host   *os.File // keeps the terminal up while nobody has it open
}

// New connects a device. Its name is a path in a directory of the caller.
func New(name string) (*Port, error) {
	p := &Port{Name: name}
	return p, p.Plug()
}

// Plug connects the device again.
func (p *Port) Plug() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.device != nil {
		return errors.New("pty: the device is there")
	}
	device, host, err := Open()
	if err != nil {
		return err
	}
	if err := os.Symlink(host.Name(), p.Name); err != nil {
		return errors.Join(fmt.Errorf("make a pseudo terminal: %w", err), host.Close(), device.Close())
	}
	p.device, p.host = device, host
	return nil
}

// Pull disconnects the device. Programs that have the port open get an error.
func (p *Port) Pull() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.device == nil {
		return nil
	}
	err := errors.Join(os.Remove(p.Name), p.host.Close(), p.device.Close())
	p.device, p.host = nil, nil
	return err
}

func (p *Port) currentDevice() (*os.File, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.device == nil {
		return nil, os.ErrClosed
	}
	return p.device, nil
}

// Read returns what a program has written to the port.
func (p *Port) Read(b []byte) (int, error) {
	d, err := p.currentDevice()
	if err != nil {
		return 0, err
	}
	return d.Read(b)
}

// Write sends data from the device.
func (p *Port) Write(b []byte) (int, error) {
	d, err := p.currentDevice()
	if err != nil {
		return 0, err
	}
	return d.Write(b)
}

// Close disconnects the device.
func (p *Port) Close() error { return p.Pull() }

// Open makes a pseudo terminal in raw mode: without echo, line editing and signals. Programs open the host's
// end by its name. It stays open here too, so that programs may come and go.
func Open() (device, host *os.File, err error) {
	device, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("make a pseudo terminal: %w", err)
	}
	number, err := unlock(device)
	if err == nil {
		host, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("make a pseudo terminal: %w", err), device.Close())
	}
	mode, err := unix.IoctlGetTermios(int(host.Fd()), unix.TCGETS)
	if err == nil {
		mode.Iflag, mode.Oflag, mode.Lflag = 0, 0, 0
		err = unix.IoctlSetTermios(int(host.Fd()), unix.TCSETS, mode)
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("make a pseudo terminal: %w", err), host.Close(), device.Close())
	}
	return device, host, nil
}

// unlock lets the host's end be opened, and returns its number.
func unlock(device *os.File) (number int, err error) {
	raw, err := device.SyscallConn() // Fd would make reads block for ever
	if err != nil {
		return 0, err
	}
	controlErr := raw.Control(func(fd uintptr) {
		if err = unix.IoctlSetPointerInt(int(fd), unix.TIOCSPTLCK, 0); err == nil {
			number, err = unix.IoctlGetInt(int(fd), unix.TIOCGPTN)
		}
	})
	return number, errors.Join(controlErr, err)
}
