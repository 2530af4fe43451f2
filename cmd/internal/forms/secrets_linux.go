package forms

import (
	"errors"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// memoryFile returns a file that only this process has, and whose name opens it again.
func memoryFile(text string) (*os.File, error) {
	fd, err := unix.MemfdCreate("secret", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(fd), "/proc/self/fd/"+strconv.Itoa(fd))
	if _, err := file.WriteString(text); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}
