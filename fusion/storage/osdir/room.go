package osdir

import (
	"math"
	"syscall"
)

// MaxFileSize is the limit of FAT32, which most sticks have.
const MaxFileSize = math.MaxUint32

// Room returns how many octets a new file in a directory can take.
func Room(dir string) int64 {
	var disk syscall.Statfs_t
	if syscall.Statfs(dir, &disk) != nil || disk.Blocks == 0 { // it doesn't say
		return MaxFileSize
	}
	// The file system needs some blocks for the name, and to list the file's own.
	blocks := max(int64(disk.Bavail-disk.Bavail/256)-2, 0)
	return min(blocks*int64(disk.Bsize), MaxFileSize)
}
