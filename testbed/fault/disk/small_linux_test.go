package disk_test

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/guantong-net/guantong/testbed/fault/disk"
)

func TestFillFillsADiskThatIsBeingWritten(t *testing.T) {
	dir := disk.Small(t, "64m")
	for range 20 {
		log, err := os.Create(filepath.Join(dir, "log"))
		if err != nil {
			t.Fatal(err)
		}
		writing, full := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(full)
			close(writing)
			for page := make([]byte, 4096); ; {
				if _, err := log.Write(page); err != nil {
					return
				}
			}
		}()
		<-writing
		filler := disk.Fill(t, dir, 0)
		<-full
		var st syscall.Statfs_t
		if err := syscall.Statfs(dir, &st); err != nil || st.Bavail != 0 {
			t.Fatalf("%d blocks are free: %v", st.Bavail, err)
		}
		if err := errors.Join(log.Close(), os.Remove(filler)); err != nil {
			t.Fatal(err)
		}
	}
}
