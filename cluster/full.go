package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// ErrRoomAgain means that a node that was opened on a full disk can now be opened for writing.
var ErrRoomAgain = errors.New("cluster: the disk has room again")

// openFull opens the node without writing anything, because the disk is full. It serves the state that it has
// and refuses every command. Raft gets an empty log in memory and no members, so it takes no part in elections.
func (n *Node) openFull(full error) (err error) {
	n.diskFullErr = full
	n.store, err = store.OpenReadOnly(store.Options{Dir: filepath.Join(n.cfg.Dir, stateDir), Key: n.cfg.Key, Logger: n.log})
	if err != nil {
		return errors.Join(full, err)
	}
	if err := n.readState(); err != nil {
		return err
	}
	if transport, ok := n.cfg.Transport.(io.Closer); ok {
		if err := transport.Close(); err != nil {
			return fmt.Errorf("close transport: %w", err)
		}
	}
	memory := raft.NewInmemStore()
	n.raftlog = raftlog.Wrap(memory, memory, n.cfg.WriteDeadline)
	_, unconnected := raft.NewInmemTransport(raft.ServerAddress(n.cfg.NodeID))
	const alone = true
	n.raft, err = raft.NewRaft(n.cfg.raft(alone), n.fsm, memory, memory, raft.NewDiscardSnapshotStore(), unconnected)
	if err != nil {
		return fmt.Errorf("open raft: %w", err)
	}
	n.log.Error("the disk is full: speech works, but nothing is recorded until there is room", "error", full)
	return nil
}

// runFull waits until half the reserve is free, which is enough to start with.
func (n *Node) runFull(ctx context.Context) error {
	for range jobs.Every(ctx, spaceCheckEvery) {
		select {
		case <-n.done:
			return nil
		default:
		}
		if free, err := n.guard.Free(); err == nil && free >= n.guard.Reserve()/2 {
			return ErrRoomAgain
		}
	}
	return nil
}
