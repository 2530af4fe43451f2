package powercut_test

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
)

// The test runs itself as a child process, with these two environment variables.
const (
	logFileEnv      = "GUANTONG_POWERCUT_WRITES_TO" // the child writes this file until it is killed
	progressFileEnv = "GUANTONG_POWERCUT_TELLS_IN"  // it reports here how far it has synced
	recordSize      = 4096                          // octets
)

// TestReportedSyncsSurviveACut cuts the power of a process that syncs again and again,
// into blocks that are new to ext4. The last record whose sync was reported must be on the disk.
func TestReportedSyncsSurviveACut(t *testing.T) {
	if logPath := os.Getenv(logFileEnv); logPath != "" {
		t.Fatal(keepSyncing(logPath, os.Getenv(progressFileEnv)))
	}
	needs.LoopDevice(t)
	d, err := powercut.New(t.Context(), t.TempDir(), 64<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	log, progressPath := filepath.Join(d.Path(), "log"), filepath.Join(t.TempDir(), "told")
	for round := range 20 {
		if err := errors.Join(os.WriteFile(progressPath, make([]byte, 8), 0o600), os.RemoveAll(log)); err != nil {
			t.Fatal(err)
		}
		c := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		c.Env = append(os.Environ(), logFileEnv+"="+log, progressFileEnv+"="+progressPath)
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		lastSynced := func() uint64 {
			b, err := os.ReadFile(progressPath)
			if err != nil || len(b) != 8 {
				t.Fatalf("%x, %v", b, err)
			}
			return binary.BigEndian.Uint64(b)
		}
		for lastSynced() == 0 {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(time.Duration(rand.IntN(3000)) * time.Microsecond)
		err := d.Cut(c.Process.Pid)
		_ = c.Wait() // killed
		if err := errors.Join(err, d.Unmount(t.Context()), d.Mount()); err != nil {
			t.Fatal(err)
		}
		data, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		onDisk := uint64(0)
		for len(data) >= recordSize && binary.BigEndian.Uint64(data) == onDisk+1 {
			onDisk, data = onDisk+1, data[recordSize:]
		}
		if onDisk < lastSynced() {
			t.Errorf("round %d: %d was synced, %d is the last one on the disk", round, lastSynced(), onDisk)
		}
	}
}

// keepSyncing writes records into new blocks, which ext4 has to enter in its journal, and reports each sync.
func keepSyncing(logPath, progressPath string) error {
	f, err := os.OpenFile(logPath, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	progress, err := os.OpenFile(progressPath, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	b := make([]byte, recordSize)
	for n := uint64(1); ; n++ {
		// Like a log that allocates its space in advance.
		if err := unix.Fallocate(int(f.Fd()), 0, int64(n-1)*recordSize, 1<<16); err != nil {
			return err
		}
		binary.BigEndian.PutUint64(b, n)
		if _, err := f.WriteAt(b, int64(n-1)*recordSize); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		if _, err := progress.WriteAt(b[:8], 0); err != nil {
			return err
		}
	}
}
