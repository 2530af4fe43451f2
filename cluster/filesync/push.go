package filesync

import "context"

// Push copies a file of this node to another one, without a Keeper. It is for a node that returns to its
// site. After nil the other node has the file on its disk.
func Push(ctx context.Context, dial Dial, to Peer, store Store, name string) error {
	c := &client{dial: dial, pace: newPace(DefaultRate)}
	defer c.close()
	return c.push(ctx, to, store, name)
}
