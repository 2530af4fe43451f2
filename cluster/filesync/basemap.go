package filesync

import (
	"bytes"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// FetchMap returns a range of a base map from a node, at most MaxRange octets. After an error it returns what has
// arrived. Nobody waits for a map, so it shares the rate of background transfers.
func (k *Keeper) FetchMap(ctx context.Context, node string, id fusion.ID, offset, length int64) ([]byte, error) {
	peers := k.cfg.Peers()
	i := slices.IndexFunc(peers, func(p Peer) bool { return p.Node == node })
	if i < 0 {
		return nil, fusion.E(fusion.NotFound, "node_unknown", "there is no node %q", node)
	}
	if !k.Alive(node) { // a ping gives up on a dead node much sooner than a fetch
		if err := k.client.ping(ctx, peers[i]); err != nil {
			return nil, err
		}
	}
	r := request{Kind: askFetchMap, Names: []string{id.String()}, Offset: offset, Length: min(length, MaxRange),
		Background: true}
	var data bytes.Buffer
	_, err := k.client.fetchRange(ctx, peers[i], r, &data)
	return data.Bytes(), err
}

func (s *Server) openMap(name string) (*sealed.File, error) {
	id, err := fusion.ParseID(name)
	if err != nil || s.mapPath == nil {
		return nil, fusion.E(fusion.NotFound, "file_unknown", "this node has no such base map")
	}
	var plain sealed.Vault
	return plain.OpenFile(s.mapPath(id))
}
