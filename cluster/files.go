package cluster

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Files stores files, which commands name by their hash. Package filesync implements it.
type Files interface {
	// Spread returns nil once each file is synced on a majority of the voters. Errors: CutOff
	// files_not_spread if too few voters answer, NotFound file_nowhere if all answer and none has the file.
	Spread(ctx context.Context, names []string, voters []filesync.Peer) error
	// Has reports whether a file is on this node's disk.
	Has(name string) bool
}

// spreadFiles copies the files that a command names to a majority of the voters, so that the command's
// acknowledgement covers them. It runs before the command enters the log, since a large file takes long.
func (n *Node) spreadFiles(ctx context.Context, cmd command.Command) error {
	names, err := n.filesOf(cmd)
	if err != nil || len(names) == 0 {
		return err
	}
	voters, err := n.votingPeers()
	if err != nil {
		return err
	}
	if err := n.cfg.Files.Spread(ctx, names, voters); err != nil {
		return fmt.Errorf("spread files: %w", err)
	}
	return nil
}

func (n *Node) filesOf(cmd command.Command) ([]string, error) {
	if n.cfg.Files == nil {
		return nil, nil
	}
	names, err := rulebook.Current.FilesOf(cmd)
	if err != nil {
		return nil, fusion.E(fusion.BadRequest, "bad_command", "%v", err)
	}
	return names, nil
}

// votingPeers lists the voters, including this node if it votes.
func (n *Node) votingPeers() (list []filesync.Peer, err error) {
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return nil, n.typedError(err)
	}
	for _, s := range f.Configuration().Servers {
		if s.Suffrage == raft.Voter {
			_, address := addressOf(s.Address)
			list = append(list, filesync.Peer{Node: string(s.ID), Address: address})
		}
	}
	return list, nil
}

// OtherNodes lists the other nodes of the site with their addresses, voters or not.
func (n *Node) OtherNodes() (list []filesync.Peer) {
	f := n.raft.GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	for _, s := range f.Configuration().Servers {
		if string(s.ID) != n.cfg.NodeID {
			_, address := addressOf(s.Address)
			list = append(list, filesync.Peer{Node: string(s.ID), Address: address})
		}
	}
	return list
}

// checkFilesLocal fails if one of a command's files is not on this node's disk. The outbox must not hold such
// a command, which would be incomplete.
func (n *Node) checkFilesLocal(cmd command.Command) error {
	names, err := n.filesOf(cmd)
	for _, name := range names {
		if !n.cfg.Files.Has(name) {
			return fusion.E(fusion.CutOff, "files_not_here", "%s is on other nodes, and none of them can be reached", name)
		}
	}
	return err
}

// HeldFiles returns the files named by commands in this node's outbox. The state doesn't name them yet, so
// they must be kept for the outbox.
func (n *Node) HeldFiles() (map[string]bool, error) {
	if n.diskFullErr != nil {
		return nil, n.diskFullErr // the outbox isn't open
	}
	if n.outbox == nil || n.Held() == 0 {
		return map[string]bool{}, nil
	}
	return heldFiles(n.outbox.store.View)
}

func heldFiles(view func(func(*store.Tx) error) error) (map[string]bool, error) {
	held := make(map[string]bool)
	err := view(func(tx *store.Tx) error {
		return tx.Scan(nil, nil, false, func(_, data []byte) (bool, error) {
			cmd, err := command.Decode(data)
			if err != nil {
				return false, fmt.Errorf("read outbox: %w", err)
			}
			names, err := rulebook.Current.FilesOf(cmd)
			for _, name := range names {
				held[name] = true
			}
			return true, err
		})
	})
	return held, err
}
