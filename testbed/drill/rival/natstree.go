package rival

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
)

// TreeConfig describes a NATSTree. Nodes are named by their index, and node 0 is the root.
type TreeConfig struct {
	Program string
	Dir     string
	Parents []int         // of each node; a parent comes before its children
	Author  int           // the node that publishes
	Delay   time.Duration // of each link, one way
}

// NATSTree is a tree of leaf nodes, each with its own JetStream domain. The author writes to a local stream,
// so that it can go on during a cut. That is the source of the root's stream, which is mirrored level by level.
type NATSTree struct {
	cluster
	Uplinks map[int]*link.Stream // from each node to its parent

	cfg       TreeConfig
	conns     []*natsConn
	leafPorts []int
	deadEnd   *link.Stream // all nodes advertise it, or a child would find a way round its cut link
}

// outbox is the name and the subject of the author's stream.
const outbox = "OUTBOX"

// StartNATSTree starts all nodes. ctx limits the start, and they run until life ends.
func StartNATSTree(ctx, life context.Context, c TreeConfig) (*NATSTree, error) {
	binary, version, err := findProgram(ctx, c.Program, pinnedNATS)
	if err != nil {
		return nil, err
	}
	t := &NATSTree{cluster: cluster{version: withSyncing(version)}, Uplinks: make(map[int]*link.Stream), cfg: c}
	if t.deadEnd, err = link.NewStream(0, "", 0); err != nil {
		return nil, err
	}
	t.deadEnd.Cut()
	id, err := newIdentity(c.Dir)
	for i := 0; i < len(c.Parents) && err == nil; i++ {
		err = t.startNode(ctx, life, binary, i, id)
	}
	if err == nil {
		err = t.makeStreams(ctx)
	}
	if err != nil {
		t.Close()
		return nil, t.explain(err)
	}
	return t, nil
}

func (t *NATSTree) startNode(ctx, life context.Context, binary string, i int, id *identity) error {
	ports, err := peer.FreePorts(2)
	if err != nil {
		return err
	}
	t.leafPorts = append(t.leafPorts, ports[1])
	if i > 0 {
		up, err := link.NewStream(0, fmt.Sprint("127.0.0.1:", t.leafPorts[t.cfg.Parents[i]]), t.cfg.Delay)
		if err != nil {
			return err
		}
		t.Uplinks[i] = up
	}
	file, err := t.writeConfig(i, ports[0], id)
	if err != nil {
		return err
	}
	process, err := peer.StartProcess(life, t.cfg.Dir, nil, binary, "-c", file)
	if err != nil {
		return err
	}
	t.nodes = append(t.nodes, process)
	return retry(ctx, "connect", func(ctx context.Context) error {
		c, err := dialNATS(ctx, fmt.Sprint("127.0.0.1:", ports[0]), id.client())
		if err == nil {
			t.conns = append(t.conns, c)
		}
		return err
	})
}

const leafConfig = `server_name: node%[1]d
listen: 127.0.0.1:%[2]d
%[3]s
jetstream {
  domain: node%[1]d
  store_dir: %[4]q
  %[5]s
}
leafnodes {
  listen: 127.0.0.1:%[6]d
  advertise: %[8]q
  %[3]s
  %[7]s
}
`

func (t *NATSTree) writeConfig(i, port int, id *identity) (file string, err error) {
	data := filepath.Join(t.cfg.Dir, fmt.Sprint("node", i))
	secure := fmt.Sprintf("tls { cert_file: %q, key_file: %q, ca_file: %q }", id.cert, id.key, id.cert)
	var syncing, remotes string
	if supportsSyncAlways(t.version) {
		syncing = "sync_interval: always"
	}
	if up := t.Uplinks[i]; up != nil {
		remotes = fmt.Sprintf("remotes: [{ url: %q, %s }]", "nats-leaf://"+up.Address(), secure)
	}
	text := fmt.Appendf(nil, leafConfig, i, port, secure, data, syncing, t.leafPorts[i], remotes, t.deadEnd.Address())
	return data + ".conf", os.WriteFile(data+".conf", text, 0o600)
}

// Close ends all nodes and links.
func (t *NATSTree) Close() {
	for _, c := range t.conns {
		c.close()
	}
	t.kill()
	_ = t.deadEnd.Close() // it carries nothing
	for _, up := range t.Uplinks {
		_ = up.Close() // its ends are gone
	}
}
