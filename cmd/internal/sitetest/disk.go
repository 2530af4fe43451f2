package sitetest

import (
	"os"
	"syscall"
	"testing"
)

// OtherDisk returns a new directory on another file system than t.TempDir.
func OtherDisk(t *testing.T) string {
	t.Helper()
	var own, other syscall.Stat_t
	if err := syscall.Stat(t.TempDir(), &own); err != nil {
		t.Fatal(err)
	}
	for _, parent := range []string{"/dev/shm", "/var/tmp"} {
		if syscall.Stat(parent, &other) != nil || other.Dev == own.Dev {
			continue
		}
		if dir, err := os.MkdirTemp(parent, "guantong-test-"); err == nil {
			t.Cleanup(func() { _ = os.RemoveAll(dir) })
			return dir
		}
	}
	t.Fatal("this test needs a second file system: mount a tmpfs at /dev/shm")
	return ""
}
