package schedule

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
)

var (
	errUnmounted = errors.New("its disk is unplugged or not mounted")
	errGone      = errors.New("the directory is gone: mount its disk, or create it again")
	errInData    = errors.New("a backup within the data directory would be lost with it")
)

// place says where a directory is, or would be if it were created.
type place struct {
	path, mount string // absolute, and without links
	device      uint64
}

func placeOf(dir string) (p place, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return p, err
	}
	if p.path, err = filepath.EvalSymlinks(dir); errors.Is(err, fs.ErrNotExist) {
		p, err = placeOf(filepath.Dir(dir))
		p.path = filepath.Join(p.path, filepath.Base(dir))
		return p, err
	} else if err != nil {
		return p, fmt.Errorf("%s: %w", dir, err)
	}
	p.mount, p.device = p.path, deviceOf(p.path)
	for p.mount != "/" && deviceOf(filepath.Dir(p.mount)) == p.device {
		p.mount = filepath.Dir(p.mount)
	}
	return p, nil
}

// deviceOf returns 0 for a path that can't be read.
func deviceOf(path string) uint64 {
	var info syscall.Stat_t
	_ = syscall.Stat(path, &info)
	return uint64(info.Dev)
}

func within(path, dir string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

// unmounted reports whether a directory should be on a disk of its own, and isn't. lastMount is the mount point of
// its last backup.
func (p place) unmounted(lastMount string) bool {
	for _, mounts := range []string{"/mnt", "/media", "/run/media", lastMount} {
		if within(p.path, mounts) && !within(p.mount, mounts) {
			return true
		}
	}
	return false
}

// listed reports whether Linux lists the disk. A stick that was pulled out may stay mounted, but isn't listed.
func (p place) listed() bool {
	_, err := os.Lstat(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(p.device), unix.Minor(p.device)))
	return err == nil
}

// locate returns the place of a directory, or why nothing may be written there.
func (k *Keeper) locate(t *target) (place, error) {
	p, err := placeOf(t.Dir)
	data, dataErr := placeOf(k.cfg.Data)
	if err = errors.Join(err, dataErr); err != nil {
		return p, err
	}
	last := k.statusOf(t)
	if p.listed() {
		t.listedDevice = p.device
	}
	switch {
	case within(p.path, data.path):
		return p, errInData
	case len(k.cfg.To) == 0: // the default directory is never on a stick
	case p.unmounted(last.Mount), t.Mounted && k.isVital(p), t.listedDevice == p.device && !p.listed():
		return p, errUnmounted
	case last.Generation != "" && deviceOf(p.path) == 0:
		return p, errGone
	}
	return p, nil
}

// isOnDataDisk is false for the zero place, which a bucket has.
func (k *Keeper) isOnDataDisk(p place) bool { return p.device != 0 && p.device == deviceOf(k.cfg.Data) }

// isVital reports whether a place is on the disk of the system or of the data.
func (k *Keeper) isVital(p place) bool {
	return p.mount == "/" || p.mount == "/var" || k.isOnDataDisk(p)
}

// roomAt is room for a place. Only a vital disk keeps its reserve, so a small stick takes a backup.
func (k *Keeper) roomAt(dir string, p place, reserve uint64) func(int64) error {
	if k.isVital(p) {
		return room(dir, reserve)
	}
	return room(dir, otherSpare)
}

// RoomForManual returns the check of free space for a backup that an operator writes into a directory.
func (k *Keeper) RoomForManual(dir string, reserve uint64) (func(int64) error, error) {
	where, err := placeOf(dir)
	return k.roomAt(where.mount, where, reserve), err
}

// room returns a check that fails if a write would leave fewer than spare octets free.
func room(dir string, spare uint64) func(int64) error {
	return func(octets int64) error {
		free, err := store.FreeAt(dir)()
		if err == nil && free < spare+uint64(octets) {
			err = fusion.E(fusion.Full, "disk_reserve", "no room in %s: %d MB must stay free", dir, spare>>20)
		}
		return err
	}
}
