package onesite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// cameraDrill is a server with cameras of every kind.
type cameraDrill struct {
	drill  *harness.Drill
	server *peer.Server
	admin  *peer.API
	dir    string // where the parts keep their files
}

// RunCameras checks that cameras of every kind can be watched, steered and heard.
func RunCameras(ctx context.Context, d *harness.Drill) error {
	c := &cameraDrill{drill: d, dir: filepath.Join(d.Dir, "cameras")}
	gb, rtsp, web := &gbCameras{}, &streams{}, &webCamera{}
	ports, err := peer.FreePorts(1)
	if err := errors.Join(err, os.MkdirAll(c.dir, 0o700)); err != nil {
		return err
	}
	config := fmt.Sprintf("node: node-1\nnodes: {listen: \"127.0.0.1:%d\"}\ncameras:\n", ports[0])
	// Each of these prepares what the configuration refers to, and returns its lines for the block "cameras".
	for _, prepare := range []func(context.Context, *cameraDrill) (string, error){gb.config, rtsp.config} {
		lines, err := prepare(ctx, c)
		if err != nil {
			return err
		}
		config += lines
	}
	if c.server, c.admin, err = d.StartServer(ctx, peer.ServerConfig{More: config}); err != nil {
		return err
	}
	return harness.InTurnWith(ctx, c, gb.run, rtsp.run, web.run)
}

// gateway returns the state of the gateway with this name.
func (c *cameraDrill) gateway(ctx context.Context, name string) (wire.GatewayState, error) {
	g, found, err := harness.FindItem(ctx, c.admin, "/gateways", func(g wire.GatewayState) bool {
		return g.Name == name
	})
	if err == nil && !found {
		err = fmt.Errorf("no gateway %q", name)
	}
	return g, err
}
