package cluster

import (
	"io"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
)

// gatedTransport wraps Raft's transport to the other nodes. A leader sends entries while it is still writing
// them, but Raft counts them as stored. So the transport withholds a follower's acknowledgement until the
// entry is on the leader's disk, too. On a follower it tells Raft early of commits (commitment.go).
type gatedTransport struct {
	raft.Transport
	log        *raftlog.Log
	checkSpace func(octets int) error
	commits    chan commitment               // commits that Raft is yet to be told of
	out        chan raft.RPC                 // requests for the local Raft
	lastIndex  atomic.Pointer[func() uint64] // index of this node's last entry
	closeOnce  sync.Once
	done       chan struct{}
}

func newGatedTransport(t raft.Transport, log *raftlog.Log, checkSpace func(octets int) error) *gatedTransport {
	l := &gatedTransport{Transport: t, log: log, checkSpace: checkSpace, commits: make(chan commitment, 64),
		out: make(chan raft.RPC), done: make(chan struct{})}
	go l.forwardRPCs()
	return l
}

// rejectIfNoSpace rejects a snapshot unless the disk has room for both its file and the state loaded from it.
// Raft itself would write the file first, fail, and receive it again and again.
func (l *gatedTransport) rejectIfNoSpace(rpc raft.RPC, size int64) bool {
	err := l.checkSpace(2 * int(size))
	if err == nil {
		return false
	}
	go func() {
		// The leader reads the answer only after it has sent everything.
		_, _ = io.Copy(io.Discard, rpc.Reader)
		rpc.Respond(new(raft.InstallSnapshotResponse), err)
	}()
	return true
}

// maxAppendOctets limits the entries of one call, which must end within transportTimeout. Raft limits only their number.
const maxAppendOctets = 512 << 10

// firstThatFit returns the entries that fit into one call, and at least one.
func firstThatFit(entries []*raft.Log) []*raft.Log {
	octets := 0
	for i, e := range entries {
		if octets += len(e.Data); octets > maxAppendOctets && i > 0 {
			return entries[:i]
		}
	}
	return entries
}

// AppendEntries implements raft.Transport. Raft goes on after the last entry that args holds afterwards.
func (l *gatedTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if fit := firstThatFit(args.Entries); len(fit) < len(args.Entries) { // heartbeats share their args with a reader
		args.Entries = fit
	}
	if err := l.Transport.AppendEntries(id, target, args, resp); err != nil || len(args.Entries) == 0 || !resp.Success {
		return err
	}
	return l.log.WaitStored(args.Entries[len(args.Entries)-1].Index)
}

// AppendEntriesPipeline implements raft.Transport.
func (l *gatedTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := l.Transport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &gatedPipeline{AppendPipeline: inner, out: make(chan raft.AppendFuture), done: make(chan struct{})}
	go p.run(l.log)
	return p, nil
}

// gatedPipeline passes answers on in order, each after its entry is on this node's disk.
type gatedPipeline struct {
	raft.AppendPipeline
	out       chan raft.AppendFuture
	closeOnce sync.Once
	done      chan struct{}
}

// run keeps reading after the log has failed, though it passes nothing on any more: Raft would block on a
// full pipeline.
func (p *gatedPipeline) run(log *raftlog.Log) {
	for {
		select {
		case f := <-p.AppendPipeline.Consumer():
			if sent := f.Request().Entries; len(sent) > 0 && log.WaitStored(sent[len(sent)-1].Index) != nil {
				continue
			}
			select {
			case p.out <- f:
			case <-p.done:
				return
			}
		case <-p.done:
			return
		}
	}
}

// Consumer implements raft.AppendPipeline.
func (p *gatedPipeline) Consumer() <-chan raft.AppendFuture { return p.out }

// Close implements raft.AppendPipeline.
func (p *gatedPipeline) Close() error {
	p.closeOnce.Do(func() { close(p.done) })
	return p.AppendPipeline.Close()
}

// RequestPreVote implements raft.WithPreVote. openRaft disables pre-votes if the transport below doesn't
// support them.
func (l *gatedTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return l.Transport.(raft.WithPreVote).RequestPreVote(id, target, args, resp)
}

// Close implements raft.WithClose.
func (l *gatedTransport) Close() error {
	l.closeOnce.Do(func() { close(l.done) })
	if c, ok := l.Transport.(raft.WithClose); ok {
		return c.Close()
	}
	return nil
}

// enableAsyncWrites lets the log run ahead of the disk while this node leads several voters.
func (n *Node) enableAsyncWrites() {
	n.raftlog.GoAhead(func() bool {
		if n.raft.State() != raft.Leader {
			return false
		}
		voters := 0
		for _, s := range n.raft.GetConfiguration().Configuration().Servers {
			if s.Suffrage == raft.Voter {
				voters++
			}
		}
		return voters > 1
	})
}

// stepDownOnLogFailure ends this node's leadership when its log has failed. With writes in the background
// Raft would notice that only at the next entry.
func (n *Node) stepDownOnLogFailure() {
	select {
	case <-n.raftlog.Failed():
		if n.Leads() { // otherwise Raft may be blocked by a term that can't be stored, and never answers
			_ = n.raft.Barrier(enqueueTimeout).Error() // it fails, which ends the leadership
		}
	case <-n.done:
	}
}
