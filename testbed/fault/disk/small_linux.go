package disk

import (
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
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		t.Fatal(err)
	}
	f, err := os.CreateTemp(dir, "filler")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if n := st.Bavail*uint64(st.Bsize) - keepFree; n > 0 && n < 1<<40 { // n wraps around if less is free already
		if err := syscall.Fallocate(int(f.Fd()), 0, 0, int64(n)); err != nil {
			t.Fatal(err)
		}
	}
	return f.Name()
}
