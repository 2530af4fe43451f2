package cluster

import (
	"github.com/hashicorp/raft"
)

// A follower normally learns of a commit only with the leader's next request. When it has forwarded a
// command, the leader's answer tells it earlier. gatedTransport, our wrapper of Raft's transport, turns that
// answer into a request to the local Raft, so that the command is applied here at once.

// commitment says that the leader of a term has committed the entry with this index and term.
type commitment struct {
	leader      raft.ServerID
	address     raft.ServerAddress
	index, term uint64
}

// request builds the AppendEntries request that the leader would send for this commitment: no entries, and
// the committed one as the previous entry. Raft refuses it if its log differs there or if it knows a later
// leader.
func (c commitment) request(t raft.Transport) *raft.AppendEntriesRequest {
	address := t.EncodePeer(c.leader, c.address)
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(c.leader), Addr: address},
		Term:      c.term, PrevLogEntry: c.index, PrevLogTerm: c.term, LeaderCommitIndex: c.index,
	}
}

// setLastIndexFunc sets the function that returns the index of the last entry in Raft's log.
func (l *gatedTransport) setLastIndexFunc(last func() uint64) { l.lastIndex.Store(&last) }

// learnCommit passes a commitment to Raft once Raft has the entry. If too many are waiting it is dropped: Raft
// learns the commit index from the leader anyway.
func (l *gatedTransport) learnCommit(c commitment) {
	select {
	case l.commits <- c:
	default:
	}
}

// Consumer implements raft.Transport.
func (l *gatedTransport) Consumer() <-chan raft.RPC { return l.out }

// forwardRPCs passes Raft the requests of other nodes, and the commitments from learnCommit in between.
func (l *gatedTransport) forwardRPCs() {
	var pending commitment // the latest one that Raft wasn't told yet
	lastIndex := uint64(0) // the last entry that Raft has, or is being given now
	in := l.Transport.Consumer()
	for {
		select {
		case rpc := <-in:
			if s, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok && l.rejectIfNoSpace(rpc, s.Size) {
				continue
			}
			lastInRequest := uint64(0) // read before the request is handed on, because Raft owns it afterwards
			if a, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && len(a.Entries) > 0 {
				lastInRequest = a.Entries[len(a.Entries)-1].Index
			}
			if !l.deliver(rpc) {
				return
			}
			if lastInRequest > 0 {
				lastIndex = lastInRequest
			}
		case c := <-l.commits:
			if c.term > pending.term || (c.term == pending.term && c.index > pending.index) {
				pending = c
			}
			if last := l.lastIndex.Load(); last != nil {
				lastIndex = max(lastIndex, (*last)())
			}
		case <-l.done:
			return
		}
		// Wait if no commitment is pending, if Raft lacks its entry, or if another one is queued.
		if pending.index == 0 || lastIndex < pending.index || len(l.commits) > 0 {
			continue
		}
		if !l.deliver(raft.RPC{Command: pending.request(l.Transport), RespChan: make(chan raft.RPCResponse, 1)}) {
			return
		}
		pending = commitment{}
	}
}

// deliver passes a request to Raft. It returns false if the transport is closed.
func (l *gatedTransport) deliver(rpc raft.RPC) bool {
	select {
	case l.out <- rpc:
		return true
	case <-l.done:
		return false
	}
}
