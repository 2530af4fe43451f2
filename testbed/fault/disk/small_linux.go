package disk

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// Small mounts a tmpfs for a test. The mount namespace contains only the test's thread and the processes
// that it starts, so the test must not run in parallel or start them in subtests.
func Small(t testing.TB, size string) string {
	t.Helper()
	needs.Root(t)
	runtime.LockOSThread() // never unlocked: the thread ends with the test, and its namespace with it
	if err := syscall.Unshare(syscall.CLONE_NEWNS); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("none", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "disk")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	return dir
}

// Fill fills the disk with a file until only keepFree octets are left. It returns the file's path.
func Fill(t testing.TB, dir string, keepFree uint64) string {
	t.Helper()
	f, err := os.CreateTemp(dir, "filler")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for {
		var st syscall.Statfs_t
		if err := syscall.Statfs(dir, &st); err != nil {
			t.Fatal(err)
		}
		spare := int64(st.Bavail)*int64(st.Bsize) - int64(keepFree)
		if spare <= 0 {
			return f.Name()
		}
		err := syscall.Fallocate(int(f.Fd()), 0, 0, spare)
		if errors.Is(err, syscall.ENOSPC) {
			continue // a server on this disk has taken some of the room since it was measured
		}
		if err != nil {
			t.Fatal(err)
		}
		return f.Name()
	}
}
