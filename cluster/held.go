package cluster

import (
	"slices"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// HeldNews says that the outbox now holds a command, or that the site has refused a held one.
type HeldNews struct {
	Command command.Command
	Refused string // the reason; empty if the command is held
}

// WatchHeld calls f for each command that the outbox begins to hold, so that users of this node see it
// without a quorum. Once the site accepts the command, Watch delivers it under the same ID. f must not block.
func (n *Node) WatchHeld(f func(HeldNews)) (cancel func()) {
	o := n.outbox
	if o == nil {
		return func() {}
	}
	return o.watchers.Add(&o.mu, f)
}

func (o *outbox) notify(news HeldNews) {
	o.mu.Lock()
	watchers := slices.Collect(o.watchers.All)
	o.mu.Unlock()
	for _, f := range watchers {
		f(news)
	}
}

// EachHeld calls f for each held command, newest first, until f returns false.
func (n *Node) EachHeld(f func(command.Command) (more bool)) error {
	if n.Held() == 0 {
		return nil
	}
	return n.outbox.store.View(func(tx *store.Tx) error {
		const reverse = true
		return tx.Scan(nil, nil, reverse, func(_, data []byte) (bool, error) {
			cmd, err := command.Decode(data)
			if err != nil {
				return true, nil // skip the entry: drainOutbox reports it
			}
			return f(cmd), nil
		})
	})
}
