package server

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
)

// After a lost quorum, "guantong recover" makes one node the whole site, as a new incarnation. A node of the
// old incarnation that meets the recovered one is fenced: it stops serving, so that the site doesn't run
// twice.

// askFormerFor is how long after its start a recovered node calls its former nodes. Networks start slowly.
const askFormerFor = time.Hour

// noteRecovery is called for a node of a later incarnation; pin is the hash of that node's key. A recovered
// node fences us, but a copy restored from a backup must not. Only a recovered node has a key that we know,
// because backups lack the nodes' keys.
func (p *nodePort) noteRecovery(name pki.NodeName, pin string) {
	var joined state.Node // two followers may never have connected, so the record is asked too
	if record := p.node.Load(); record != nil {
		joined, _ = state.Find(record, (*state.View).Node, name.Node)
	}
	// A copy's key gets into the record if it asks to rejoin, but never as a voter's.
	isVotersKey := joined.Key == pin && joined.Role == state.NodeVoter
	if isVotersKey || p.knownKeys.Has(pin) {
		select {
		case p.recoveredAs <- name.Incarnation:
		default:
		}
	}
}

// watchFence stops a node that a recovery has left behind, or it would take calls for help that no desk sees.
// Other sites follow a recovery at once, so every old node stops, even one with a quorum.
func (s *siteNodes) watchFence(ctx context.Context) error {
	if state.IsRecovery(s.port.self.Incarnation) {
		ctx, cancel := context.WithCancel(ctx)
		var asking sync.WaitGroup
		asking.Go(func() { s.askFormerNodes(ctx) })
		defer asking.Wait()
		defer cancel()
	}
	select {
	case newer := <-s.port.recoveredAs:
		fence := datadir.FenceError{Own: s.port.self.Incarnation, Newer: newer}
		return errors.Join(fence, s.data.SaveFence(fence))
	case <-s.port.removed: // it would take itself for the last server, and the site's links with that
		return datadir.FenceError{Own: s.port.self.Incarnation}
	case <-ctx.Done():
		return nil
	}
}

// askFormerNodes lets a recovered node learn whether another one was recovered while it was down. It has no
// other reason to call them. If one has a later incarnation, the node port calls noteRecovery.
func (s *siteNodes) askFormerNodes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askFormerFor)
	defer cancel()
	for range jobs.NowAndEvery(ctx, repair.ProbeTimeout) {
		nodes, _ := state.Look(s.node, (*state.View).Nodes)
		repair.CallNodes(ctx, s.port.mux,
			slices.DeleteFunc(nodes, func(n state.Node) bool { return n.Role != state.NodeRemoved }))
	}
}

// standAside tells operators why the node serves nobody, until ctx ends. The process stays, because a service
// manager would start it again.
func standAside(ctx context.Context, d *datadir.Dir, fence datadir.FenceError) (err error) {
	defer func() { err = errors.Join(err, d.Close()) }()
	if err := d.Open(); err != nil {
		return err
	}
	socket := &control{core: &core{cfg: d.Config}}
	if err := socket.open(ctx); err != nil {
		return err
	}
	status := controlapi.Status{Node: wire.Status{Node: d.Config.Node, Version: d.Config.Program.Version,
		Degraded: []string{"fenced"}},
		Port: &mux.Stats{Newer: fence.Newer}}
	status.Record.Fault = fence.Error()
	return jobs.Accept(ctx, socket.listener, "operators", func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		_ = conn.SetDeadline(time.Now().Add(answerGrace))
		var answer any = controlapi.Reply{Error: fence.Error()}
		if line, _ := bufio.NewReader(io.LimitReader(conn, maxLine)).ReadString('\n'); line == "status\n" {
			answer = status
		}
		_ = json.NewEncoder(conn).Encode(answer) // fails only if the operator's program has ended
	})
}
