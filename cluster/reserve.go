package cluster

import (
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// One author's commands of one type may use this part of the reserve, and at least leastShare octets.
	reserveShares = 64
	leastShare    = 256 << 10
	// aroundCommand is about what a command takes on the disk besides its payload, in octets.
	aroundCommand = 1 << 10
)

// presses reports whether an encoded command may use the reserve now.
func (n *Node) presses(data []byte) bool {
	cmd, err := command.Decode(data)
	if err != nil {
		return false
	}
	use := state.ReserveUseOf(cmd)
	if use == state.NoReserve || n.critical() != nil {
		return false
	}
	share := max(n.guard.Reserve()/reserveShares, leastShare)
	return use == state.WholeReserve || n.shares.take(cmd, uint64(2*len(data)+aroundCommand), share)
}

// goesWithoutFiles reports whether a command is proposed although its files are on too few disks. Nodes take
// no files into their reserve, and a warning matters more than its file. They fetch it when they have room.
func (n *Node) goesWithoutFiles(cmd command.Command, cause error) bool {
	return cmd.Type == command.NoticeAdd && fusion.ReasonOf(cause) == "files_not_spread" && n.guard.Check(0) != nil
}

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

// critical returns an error if the disk is so full that badger could crash, even without the ballast.
func (n *Node) critical() error {
	full := n.guard.Critical()
	if full == nil || !n.dropBallast() {
		return full
	}
	return n.guard.Critical()
}

// mindReserve makes the node ready for the next full disk, once there is room.
func (n *Node) mindReserve() {
	if n.guard.Check(0) == nil {
		n.shares.reset()
	}
	n.layBallast()
}
