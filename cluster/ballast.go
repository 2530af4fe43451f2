package cluster

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// ballastFile takes up half as much disk space as Config.Reserve. If other programs fill the disk, reserve
// included, the node deletes this file to make room for urgent writes.
const ballastFile = "ballast"

func (n *Node) ballastPath() string { return filepath.Join(n.cfg.Dir, ballastFile) }

// ballastSize returns the octets of the ballast file, or 0 if there is none.
func (n *Node) ballastSize() int64 {
	info, err := os.Stat(n.ballastPath())
	if err != nil {
		return 0
	}
	return info.Size()
}

// createBallast creates the ballast file if it is missing and twice the reserve is free.
func (n *Node) createBallast() {
	size := int64(n.guard.Reserve() / 2)
	if !n.cfg.Serves || n.ballastSize() == size { // a node that a tool has opened needs no ballast
		return
	}
	if n.guard.Check(int(n.guard.Reserve())) != nil { // Check asks for this much room on top of the reserve
		return
	}
	f, err := os.OpenFile(n.ballastPath(), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err == nil {
		err = errors.Join(allocate(f, size), f.Close())
	}
	n.guard.Forget() // the free space that the guard has cached is outdated now
	if err != nil {
		n.ballastWarning.Do(func() { n.log.Warn("the ballast file can't be created", "error", err) })
	}
}

// dropBallast deletes the ballast file, and reports whether there was one.
func (n *Node) dropBallast() bool {
	err := os.Remove(n.ballastPath())
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}
	if err != nil {
		n.log.Error("the disk is full, and the ballast file can't be deleted", "error", err)
		return false
	}
	n.guard.Forget()
	n.log.Error("the disk is full: the ballast file was deleted to make room for alerts and warnings")
	return true
}
