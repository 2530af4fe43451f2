package powercut

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// Disk is an ext4 file system whose power can be cut.
type Disk struct {
	image   string
	mount   string
	mounted bool
}

// From include/uapi/linux/ext4.h: _IOR('X', 125, __u32), and the flag for not writing the journal.
const (
	ext4Shutdown   = 0x8004587D
	ext4NoLogFlush = 2
)

// New creates a file system of size octets in an image in dir, and mounts it there. It needs root and the
// Debian package e2fsprogs.
func New(ctx context.Context, dir string, size int64) (*Disk, error) {
	if os.Geteuid() != 0 {
		return nil, errors.New("powercut: a loop device can only be mounted by root")
	}
	d := &Disk{image: filepath.Join(dir, "disk.ext4"), mount: filepath.Join(dir, "disk")}
	f, err := os.OpenFile(d.image, os.O_CREATE|os.O_RDWR|os.O_EXCL, 0o600)
	if err != nil {
		return nil, fmt.Errorf("powercut: image: %w", err)
	}
	if err := errors.Join(f.Truncate(size), f.Close(), os.Mkdir(d.mount, 0o700)); err != nil {
		return nil, fmt.Errorf("powercut: image: %w", err)
	}
	if out, err := exec.CommandContext(ctx, "mkfs.ext4", "-q", "-F", d.image).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("powercut: mkfs.ext4 (needs Debian package e2fsprogs): %w: %s", err, out)
	}
	return d, d.Mount()
}

// Path returns the folder in which the file system is mounted.
func (d *Disk) Path() string { return d.mount }

// Mount attaches the image and mounts it. Only ext4's journal repairs the file system.
func (d *Disk) Mount() error {
	if d.mounted {
		return nil
	}
	loop, err := attach(d.image)
	if err != nil {
		return err
	}
	defer loop.Close() // the mount keeps the device; without a mount the device is released
	if err := unix.Mount(loop.Name(), d.mount, "ext4", unix.MS_NOATIME, ""); err != nil {
		return fmt.Errorf("powercut: mount: %w", err)
	}
	d.mounted = true
	return nil
}

// attach binds the image to a free loop device. If another process has taken that in the meantime, it tries
// the next one.
func attach(image string) (*os.File, error) {
	control, err := os.OpenFile("/dev/loop-control", os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("powercut: %w", err)
	}
	defer control.Close()
	backing, err := os.OpenFile(image, os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("powercut: %w", err)
	}
	defer backing.Close()
	for range 16 {
		n, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return nil, fmt.Errorf("powercut: no free loop device: %w", err)
		}
		loop, err := os.OpenFile(fmt.Sprintf("/dev/loop%d", n), os.O_RDWR, 0)
		if err != nil {
			return nil, fmt.Errorf("powercut: %w", err)
		}
		config := unix.LoopConfig{Fd: uint32(backing.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
		if err = unix.IoctlLoopConfigure(int(loop.Fd()), &config); err == nil {
			return loop, nil
		}
		_ = loop.Close()
		if !errors.Is(err, unix.EBUSY) {
			return nil, fmt.Errorf("powercut: bind loop device: %w", err)
		}
	}
	return nil, errors.New("powercut: each free loop device was taken by another process")
}

// Cut kills the process groups that use the file system, and shuts it down as a power cut does: unsynced data
// is lost. The processes must die first, because a sync during the shutdown of ext4 may report success
// without having written its data (seen on Linux 6.18).
func (d *Disk) Cut(groups ...int) error {
	for _, g := range groups {
		if err := unix.Kill(-g, unix.SIGKILL); err != nil && !errors.Is(err, unix.ESRCH) {
			return fmt.Errorf("powercut: kill %d: %w", g, err)
		}
	}
	return d.ioctl(ext4Shutdown, ext4NoLogFlush, "EXT4_IOC_SHUTDOWN")
}

// From include/uapi/linux/fs.h: _IOWR('X', 119, int) and _IOWR('X', 120, int).
const (
	freeze = 0xC0045877
	thaw   = 0xC0045878
)

// Freeze makes the file system hang (fsfreeze(8)). Processes that write or sync wait until Thaw, and can't
// even be killed until then.
func (d *Disk) Freeze() error { return d.ioctl(freeze, 0, "freeze") }

// Thaw ends Freeze.
func (d *Disk) Thaw() error { return d.ioctl(thaw, 0, "thaw") }

func (d *Disk) ioctl(request uint, value int, what string) error {
	f, err := os.Open(d.mount)
	if err != nil {
		return fmt.Errorf("powercut: %s: %w", what, err)
	}
	defer f.Close()
	if err := unix.IoctlSetPointerInt(int(f.Fd()), request, value); err != nil {
		return fmt.Errorf("powercut: %s: %w", what, err)
	}
	return nil
}

// Unmount unmounts the file system. It waits for processes that have just been killed.
func (d *Disk) Unmount(ctx context.Context) error {
	for d.mounted {
		err := unix.Unmount(d.mount, 0)
		switch {
		case err == nil:
			d.mounted = false
		case !errors.Is(err, unix.EBUSY):
			return fmt.Errorf("powercut: unmount: %w", err)
		}
		if !jobs.Pause(ctx, 10*time.Millisecond) {
			return fmt.Errorf("powercut: unmount: busy: %w", ctx.Err())
		}
	}
	return nil
}

// Forget drops the image from the page cache. After the next Mount everything is read from the disk, as after
// a power cut.
func (d *Disk) Forget() error {
	f, err := os.OpenFile(d.image, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("powercut: forget: %w", err)
	}
	defer f.Close()
	// Only data that has been written can be dropped.
	if err := errors.Join(f.Sync(), unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)); err != nil {
		return fmt.Errorf("powercut: forget: %w", err)
	}
	return nil
}

// Close unmounts the file system at once, even if it is in use. Then it disappears with its last user. The
// image stays.
func (d *Disk) Close() error {
	if !d.mounted {
		return nil
	}
	d.mounted = false
	if err := unix.Unmount(d.mount, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("powercut: close: %w", err)
	}
	return nil
}
