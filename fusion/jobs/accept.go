package jobs

import (
	"context"
	"fmt"
	"net"
)

// Accept calls handle with each connection of l. When ctx ends, it closes l and returns nil. The argument
// peers names the kind of client in error messages.
func Accept(ctx context.Context, l net.Listener, peers string, handle func(net.Conn)) error {
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	for {
		conn, err := l.Accept()
		if ctx.Err() != nil {
			if err == nil {
				_ = conn.Close()
			}
			return nil
		}
		if err != nil {
			return fmt.Errorf("accept %s: %w", peers, err)
		}
		handle(conn)
	}
}
