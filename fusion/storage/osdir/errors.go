package osdir

import (
	"errors"
	"io/fs"
	"syscall"
)

// IsEnvironmental tells whether an error of reading a file says nothing about its content, like a lack of rights,
// memory or file descriptors.
func IsEnvironmental(err error) bool {
	errno, ok := errors.AsType[syscall.Errno](err)
	const badSum = syscall.EBADMSG // of the file system's own checksums
	return ok && errno != syscall.EIO && errno != badSum && !errors.Is(errno, fs.ErrNotExist)
}
