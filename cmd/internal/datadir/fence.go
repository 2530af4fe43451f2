package datadir

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// fenceFile keeps a fence across restarts. It holds until rejoin or recover gives the node another incarnation.
const fenceFile = "fenced.json"

// FenceError says that the site has left a node behind.
type FenceError struct {
	Own   uint64 `json:"own"`   // the node's incarnation
	Newer uint64 `json:"newer"` // the site's; 0 if the node was only removed
}

func (e FenceError) Error() string {
	if e.Newer == 0 {
		return "fenced: this node was removed from its site: switch it off, or run guantong rejoin"
	}
	return fmt.Sprintf("fenced: the site went on without this node, as incarnation %s: guantong rejoin",
		state.IncarnationText(e.Newer))
}

// AppliesTo reports whether a node of the given incarnation would still be fenced.
func (e FenceError) AppliesTo(incarnation uint64) bool {
	return IncarnationCount(incarnation) <= IncarnationCount(e.Newer)
}

// CheckFence fails if the node was fenced before. After a power cut it may start sooner than the recovered one.
func (d *Dir) CheckFence() error {
	if fence := d.LastFence(); fence.Newer != 0 {
		if own, err := d.Incarnation(); err == nil && own == fence.Own {
			return fence
		}
	}
	return nil
}

// SaveFence keeps a fence across restarts.
func (d *Dir) SaveFence(fence FenceError) error {
	data, err := json.Marshal(fence)
	if err != nil {
		return err
	}
	return osdir.WriteFile(filepath.Join(d.Config.Data, fenceFile), data)
}

// LastFence returns the zero value if the node was never fenced.
func (d *Dir) LastFence() (fence FenceError) {
	data, _ := os.ReadFile(filepath.Join(d.Config.Data, fenceFile))
	_ = json.Unmarshal(data, &fence)
	return fence
}
