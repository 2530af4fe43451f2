package store

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// mappedFiles returns how many octets of mapped files this process has in memory (proc(5), statm: shared).
func mappedFiles() (int64, error) {
	data, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(data))
	if len(fields) < 3 {
		return 0, fmt.Errorf("statm reads %q", data)
	}
	pages, err := strconv.ParseInt(fields[2], 10, 64)
	return pages * int64(os.Getpagesize()), err
}

// pageOut pages out the mapped tables of a directory. MADV_PAGEOUT (madvise(2)) loses nothing, even if an
// address range has been reused meanwhile: a page that is needed is read again.
func pageOut(dir string) error {
	maps, err := os.Open("/proc/self/maps")
	if err != nil {
		return err
	}
	defer maps.Close()
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	lines := bufio.NewScanner(maps)
	for lines.Scan() {
		at, name, _ := strings.Cut(lines.Text(), " ")
		if !strings.HasSuffix(name, ".sst") || !strings.Contains(name, " "+dir+string(filepath.Separator)) {
			continue
		}
		low, high, _ := strings.Cut(at, "-")
		from, err1 := strconv.ParseUint(low, 16, 64)
		to, err2 := strconv.ParseUint(high, 16, 64)
		if err1 != nil || err2 != nil || to <= from {
			continue
		}
		_, _, errno := unix.Syscall(unix.SYS_MADVISE, uintptr(from), uintptr(to-from), unix.MADV_PAGEOUT)
		if errno != 0 && errno != unix.ENOMEM { // ENOMEM: a compaction has unmapped the table meanwhile
			return errno // a kernel before 5.4
		}
	}
	return lines.Err()
}
