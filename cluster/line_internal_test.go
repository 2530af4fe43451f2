package cluster

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// refusingTransport notes how many entries a call has carried.
type refusingTransport struct {
	raft.Transport
	sent int
}

func (r *refusingTransport) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, args *raft.AppendEntriesRequest,
	_ *raft.AppendEntriesResponse) error {
	r.sent = len(args.Entries)
	return nil
}

func TestACallCarriesNoMoreThanASlowLinkSendsInTime(t *testing.T) {
	for octets, want := range map[int]int{100: 256, 25_000: 20, 1 << 20: 1} {
		below := new(refusingTransport)
		args := &raft.AppendEntriesRequest{Entries: slices.Repeat([]*raft.Log{{Data: make([]byte, octets)}}, 256)}
		err := (&gatedTransport{Transport: below}).AppendEntries("", "", args, new(raft.AppendEntriesResponse))
		if err != nil || below.sent != want || len(args.Entries) != want {
			t.Errorf("entries of %d octets: %d are sent, Raft counts %d, %v", octets, below.sent, len(args.Entries), err)
		}
	}
}
