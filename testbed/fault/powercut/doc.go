// Package powercut simulates a power cut for a file system: an ext4 on a loop device that is shut down
// without writing its journal. Everything that wasn't forced to the disk is lost. kill -9 alone is no power
// cut, because the kernel still has the page cache and writes it.
//
// Invariants:
//   - No process that used the file system survives, so none can report a sync that only seemed to succeed
//     during the cut.
//   - Only root can use it. New returns an error otherwise.
//   - The image is a plain file in a folder of the caller. No device is touched except a free loop device.
//   - The loop device is released with its last user. A Disk that was closed, or whose mount namespace has
//     ended, leaves nothing behind.
//   - Only ext4's own journal repairs the file system between a cut and the next mount. There is no fsck.
//
// Only tests and the drills may import it.
package powercut
