package peer

import (
	"context"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/testbed/fake/pty"
)

// servePTY serves the device's side of a pseudo terminal until ctx ends. path is the host's side.
func servePTY(ctx context.Context, serve func(io.ReadWriter)) (path string, err error) {
	device, host, err := pty.Open()
	if err != nil {
		return "", fmt.Errorf("peer: %w", err)
	}
	go func() {
		defer func() { _, _ = host.Close(), device.Close() }()
		go serve(device)
		<-ctx.Done()
	}()
	return host.Name(), nil
}
