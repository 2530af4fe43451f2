package cluster

import (
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const (
	// The reserve is the last free disk space (Config.Reserve), which only urgent commands may use. One author's
	// commands of one type may use 1/reserveShares of it, and at least minShare octets.
	reserveShares = 64
	minShare      = 256 << 10
	// commandOverhead is about what a command takes on the disk besides its payload, in octets.
	commandOverhead = 1 << 10
)

// mayUseReserve reports whether an encoded command may use the reserve now, and charges its author's share.
func (n *Node) mayUseReserve(data []byte) bool {
	cmd, err := command.Decode(data)
	if err != nil {
		return false
	}
	use := rulebook.Current.ReserveUseOf(cmd)
	if use == apply.NoReserve || n.checkCritical() != nil {
		return false
	}
	share := max(n.guard.Reserve()/reserveShares, minShare)
	octets := uint64(2*len(data) + commandOverhead) // it is stored twice: in the log and in the state
	return use == apply.WholeReserve || n.shares.take(cmd, octets, share)
}

// mayProposeWithoutFiles reports whether a command is proposed although its files are on too few disks. Nodes
// store no files in their reserve, and a warning matters more than its file. They fetch it when they have room.
func (n *Node) mayProposeWithoutFiles(cmd command.Command, cause error) bool {
	return cmd.Type == command.NoticeAdd && fusion.ReasonOf(cause) == "files_not_spread" && n.downToReserve()
}

// downToReserve reports whether the disk has no room left above the reserve.
func (n *Node) downToReserve() bool { return n.guard.Check(0) != nil }

// shares counts what each author has written since the disk came down to its reserve.
type shares struct {
	mu   sync.Mutex
	used map[shareKey]uint64
}

// shareKey includes the type, so that a phone's receipts leave room for its alerts.
type shareKey struct {
	by      string
	command command.Type
}

// take charges a command to its author, unless that would exceed the share.
func (s *shares) take(cmd command.Command, octets, share uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := shareKey{cmd.By, cmd.Type}
	if s.used[key]+octets > share {
		return false
	}
	if s.used == nil {
		s.used = make(map[shareKey]uint64)
	}
	s.used[key] += octets
	return true
}

func (s *shares) reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used = nil
}

// checkCritical returns an error if the disk is so full that the database (badger) could crash. It first
// deletes the ballast file, which only takes up space for this case.
func (n *Node) checkCritical() error {
	full := n.guard.Critical()
	if full == nil || !n.dropBallast() {
		return full
	}
	return n.guard.Critical()
}

// resetReserve makes the node ready for the next full disk, once there is room.
func (n *Node) resetReserve() {
	if !n.downToReserve() {
		n.shares.reset()
	}
	n.createBallast()
}
