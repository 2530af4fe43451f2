package rival

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/guantong-net/guantong/testbed/peer"
)

// Etcd is a cluster of etcd-server.
type Etcd struct {
	cluster
	clients []*grpc // in order of node
	keys    atomic.Uint64
}

// StartEtcd starts a node for each folder of p.Data. The program is a path, a name in $PATH, or empty for the
// pinned release. ctx limits the start, and the nodes run until life ends.
func StartEtcd(ctx, life context.Context, program string, p Places) (*Etcd, error) {
	binary, version, err := findProgram(ctx, program, pinnedEtcd)
	if err != nil {
		return nil, err
	}
	e := &Etcd{cluster: cluster{version: strings.ToLower(version) + ", which always syncs"}}
	if err := e.start(ctx, life, binary, p); err != nil {
		e.Close()
		return nil, e.explain(err)
	}
	return e, nil
}

func (e *Etcd) start(ctx, life context.Context, binary string, p Places) error {
	id, err := newIdentity(p.Dir)
	if err != nil {
		return err
	}
	ports, err := peer.FreePorts(2 * len(p.Data)) // the nodes' client ports, then their peer ports
	if err != nil {
		return err
	}
	url := func(k int) string { return fmt.Sprintf("https://127.0.0.1:%d", ports[k]) }
	var all []string
	for i := range p.Data {
		all = append(all, fmt.Sprintf("node%d=%s", i, url(len(p.Data)+i)))
	}
	for i, data := range p.Data {
		peers := url(len(p.Data) + i)
		process, err := peer.StartProcess(life, p.Dir, nil, binary, "--name", fmt.Sprintf("node%d", i), "--data-dir", data+"/etcd",
			"--listen-client-urls", url(i), "--advertise-client-urls", url(i), "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
			"--initial-cluster", strings.Join(all, ","), "--initial-cluster-state", "new", "--log-level", "error", "--logger", "zap",
			"--cert-file", id.cert, "--key-file", id.key, "--peer-cert-file", id.cert, "--peer-key-file", id.key, "--peer-trusted-ca-file", id.cert, "--peer-client-cert-auth")
		if err != nil {
			return err
		}
		e.nodes = append(e.nodes, process)
		t := &http.Transport{TLSClientConfig: id.client(), ForceAttemptHTTP2: true}
		e.clients = append(e.clients, &grpc{base: url(i), http: &http.Client{Transport: t}})
	}
	for i := range p.Data {
		if err := retry(ctx, "write", func(ctx context.Context) error { return e.put(ctx, i, []byte("ready")) }); err != nil {
			return err
		}
	}
	return e.findLeader(ctx)
}

// findLeader asks every node for its ID and the leader's.
func (e *Etcd) findLeader(ctx context.Context) error {
	const headerField, leaderField = 1, 4 // protobuf fields of StatusResponse
	const memberIDField = 2               // of its header
	for i, c := range e.clients {
		raw, err := c.call(ctx, "/etcdserverpb.Maintenance/Status", nil)
		if err != nil {
			return err
		}
		header, _ := protoField(raw, headerField)
		_, self := protoField(header, memberIDField)
		if _, leader := protoField(raw, leaderField); leader != 0 && leader == self {
			e.leader = i
			return nil
		}
	}
	return fmt.Errorf("no node says that it leads")
}

// put writes a value, each time with a new key.
func (e *Etcd) put(ctx context.Context, node int, value []byte) error {
	key := binary.BigEndian.AppendUint64([]byte("bench/"), e.keys.Add(1))
	const keyField, valueField = 1, 2 // protobuf fields of PutRequest
	request := protoBytes(make([]byte, 0, len(key)+len(value)+8), keyField, key)
	request = protoBytes(request, valueField, value)
	_, err := e.clients[node].call(ctx, "/etcdserverpb.KV/Put", request)
	return err
}

// Write implements Record. Node 0 is the leader.
func (e *Etcd) Write(ctx context.Context, node int, value []byte) error {
	return e.put(ctx, e.index(node), value)
}

// Close implements Record.
func (e *Etcd) Close() {
	for _, c := range e.clients {
		c.http.CloseIdleConnections()
	}
	e.kill()
}
