package filesync

import "context"

// Push copies a file of this node to another one, without a Keeper. It is for a node that rejoins its site.
// If it returns nil, the other node has the file on its disk.
func Push(ctx context.Context, dial Dial, to Peer, store Store, name string) error {
	c := &client{dial: dial, limiter: newSendLimiter(DefaultRate)}
	defer c.close()
	return c.push(ctx, to, store, name)
}
