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

const (
	writesTo = "GUANTONG_POWERCUT_WRITES_TO" // this test writes into that file until it is killed
	tellsIn  = "GUANTONG_POWERCUT_TELLS_IN"  // and reports into that one how far it has synced
	record   = 4096                          // octets
)

// TestReportedSyncsSurviveACut cuts the power of a process that syncs again and again,
// into blocks that are new to ext4. The last record whose sync was reported must be on the disk.
func TestReportedSyncsSurviveACut(t *testing.T) {
	if to := os.Getenv(writesTo); to != "" {
		t.Fatal(keepSyncing(to, os.Getenv(tellsIn)))
	}
	needs.Root(t)
	d, err := powercut.New(t.Context(), t.TempDir(), 64<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	log, told := filepath.Join(d.Path(), "log"), filepath.Join(t.TempDir(), "told")
	for round := range 20 {
		if err := errors.Join(os.WriteFile(told, make([]byte, 8), 0o600), os.RemoveAll(log)); err != nil {
			t.Fatal(err)
		}
		c := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		c.Env = append(os.Environ(), writesTo+"="+log, tellsIn+"="+told)
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		last := func() uint64 {
			b, err := os.ReadFile(told)
			if err != nil || len(b) != 8 {
				t.Fatalf("%x, %v", b, err)
			}
			return binary.BigEndian.Uint64(b)
		}
		for last() == 0 {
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
		have := uint64(0)
		for len(data) >= record && binary.BigEndian.Uint64(data) == have+1 {
			have, data = have+1, data[record:]
		}
		if have < last() {
			t.Errorf("round %d: %d was synced, %d is the last one on the disk", round, last(), have)
		}
	}
}

// keepSyncing writes records into new blocks, which ext4 has to enter in its journal, and reports each sync.
func keepSyncing(to, told string) error {
	f, err := os.OpenFile(to, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	tell, err := os.OpenFile(told, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	b := make([]byte, record)
	for n := uint64(1); ; n++ {
		// Like a log that allocates its space in advance.
		if err := unix.Fallocate(int(f.Fd()), 0, int64(n-1)*record, 1<<16); err != nil {
			return err
		}
		binary.BigEndian.PutUint64(b, n)
		if _, err := f.WriteAt(b, int64(n-1)*record); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		if _, err := tell.WriteAt(b[:8], 0); err != nil {
			return err
		}
	}
}
