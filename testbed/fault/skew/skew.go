package skew

import (
	"bufio"
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A process reads the time through code that the kernel maps into it (the vDSO). To make one process's clock
// wrong, New overwrites that code through /proc/PID/mem with a version that adds an offset.

// These are the errors of New.
var (
	ErrMachine = errors.New("skew: not on this kind of machine")
	ErrBusy    = errors.New("skew: the process does not stand still outside of the code to be replaced")
)

// Able reports whether the clocks of processes can be changed here. It tries that on its own process, because
// some kernels don't allow writing into code.
func Able() bool {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return false
	}
	mem, err := os.OpenFile("/proc/self/mem", os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer mem.Close()
	at, _, err := findCode(os.Getpid(), mem)
	if err != nil {
		return false
	}
	octet := make([]byte, 1)
	_, readErr := mem.ReadAt(octet, at)
	_, writeErr := mem.WriteAt(octet, at)
	return readErr == nil && writeErr == nil
}

// Clock is the wall clock of one process.
type Clock struct {
	mem        *os.File
	offsetAddr int64 // address of the offset in its memory
}

// readTime is machine code for clock_gettime(2). To CLOCK_REALTIME it adds the offset in seconds that is
// stored right after the code:
//
//	mov  eax, 228
//	syscall
//	test edi, edi
//	jnz  out
//	mov  rcx, [rip+6]
//	add  [rsi], rcx
//	out: ret
var readTime = [...]byte{0xb8, 0xe4, 0, 0, 0, 0x0f, 0x05, 0x85, 0xff, 0x75, 0x0a, 0x48, 0x8b, 0x0d, 6, 0, 0, 0, 0x48, 0x01, 0x0e, 0xc3, 0xcc, 0xcc}

// symbol is the function by which Go's runtime and every libc read the time.
const symbol = "__vdso_clock_gettime"

// New takes over the clock of a process. The clock stays right until Set.
func New(pid int) (c *Clock, err error) {
	if !Able() {
		return nil, ErrMachine
	}
	mem, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("skew: %w", err)
	}
	defer func() {
		if err != nil {
			mem.Close()
		}
	}()
	from, size, err := findCode(pid, mem)
	if err != nil {
		return nil, err
	}
	code := binary.LittleEndian.AppendUint64(readTime[:], 0)
	if size < int64(len(code)) {
		return nil, fmt.Errorf("%w: %s has %d octets", ErrMachine, symbol, size)
	}
	err = whileStopped(pid, from, size, func() error {
		_, err := mem.WriteAt(code, from)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("skew: process %d: %w", pid, err)
	}
	return &Clock{mem: mem, offsetAddr: from + int64(len(readTime))}, nil
}

// Set makes the clock wrong by whole seconds; a negative number makes it slow. The offset is aligned, so a
// reader sees the old or the new one.
func (c *Clock) Set(offset time.Duration) error {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], uint64(int64(offset/time.Second)))
	if _, err := c.mem.WriteAt(b[:], c.offsetAddr); err != nil {
		return fmt.Errorf("skew: %w", err)
	}
	return nil
}

// Close releases the process. Its clock stays as it is.
func (c *Clock) Close() error { return c.mem.Close() }

// findCode returns the address and the length of the code that reads the time.
func findCode(pid int, mem *os.File) (at, size int64, err error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return 0, 0, fmt.Errorf("skew: %w", err)
	}
	lines := bufio.NewScanner(bytes.NewReader(maps))
	for lines.Scan() {
		var from, to int64
		if !strings.HasSuffix(lines.Text(), "[vdso]") {
			continue
		}
		if _, err := fmt.Sscanf(lines.Text(), "%x-%x", &from, &to); err != nil {
			return 0, 0, fmt.Errorf("skew: %q: %w", lines.Text(), err)
		}
		image := make([]byte, to-from)
		if _, err := mem.ReadAt(image, from); err != nil {
			return 0, 0, fmt.Errorf("skew: %w", err)
		}
		object, err := elf.NewFile(bytes.NewReader(image))
		if err != nil {
			return 0, 0, fmt.Errorf("skew: %w", err)
		}
		names, err := object.DynamicSymbols()
		if err != nil {
			return 0, 0, fmt.Errorf("skew: %w", err)
		}
		for _, s := range names {
			if s.Name == symbol {
				return from + int64(s.Value), int64(s.Size), nil
			}
		}
	}
	return 0, 0, fmt.Errorf("%w: no %s", ErrMachine, symbol)
}

// whileStopped calls action while the process is stopped, and no thread is inside the given code.
func whileStopped(pid int, from, size int64, action func() error) error {
	for range 50 {
		if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
			return err
		}
		ok, err := threadsOutside(pid, from, size)
		if ok && err == nil {
			err = action()
		}
		if err := errors.Join(err, syscall.Kill(pid, syscall.SIGCONT)); ok || err != nil {
			return err
		}
		time.Sleep(2 * time.Millisecond)
	}
	return ErrBusy
}

// threadsOutside reports whether all threads are stopped outside the given code.
func threadsOutside(pid int, from, size int64) (bool, error) {
	tasks, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", pid))
	if err != nil || len(tasks) == 0 {
		return false, fmt.Errorf("no threads: %w", errors.Join(err, os.ErrNotExist))
	}
	for _, task := range tasks {
		text, err := os.ReadFile(task)
		if err != nil {
			return false, err
		}
		fields := strings.Fields(string(text))
		if len(fields) < 2 { // "running"
			return false, nil
		}
		// The last field is the thread's program counter.
		pc, err := strconv.ParseInt(strings.TrimPrefix(fields[len(fields)-1], "0x"), 16, 64)
		if err != nil {
			return false, fmt.Errorf("%s: %w", task, err)
		}
		if pc >= from && pc < from+size {
			return false, nil
		}
	}
	return true, nil
}
