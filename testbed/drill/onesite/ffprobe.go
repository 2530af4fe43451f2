package onesite

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// probed is what ffprobe finds in a recording of a camera.
type probed struct {
	Streams []struct {
		Codec   string  `json:"codec_name"`
		Frames  float64 `json:"nb_read_frames,string"`
		Packets int     `json:"nb_read_packets,string"`
	}
	Format struct {
		Seconds float64 `json:"duration,string"`
		Octets  float64 `json:"size,string"`
	}
}

// recordingFile returns the path under which a server offers a camera's recording as MP4.
func recordingFile(r wire.VideoRecording) string {
	return fmt.Sprintf("/api/v1/video/recordings/%s/file?from=%d&to=%d", r.Source, r.From, r.To)
}

// probe downloads a recording and has ffprobe count its "packets", or decode and count its "frames". The
// result has at least one stream.
func probe(ctx context.Context, d *harness.Drill, api *peer.API, path, count string) (p probed, err error) {
	raw, err := api.Raw(ctx, http.MethodGet, path, nil, nil)
	if err != nil {
		return p, err
	}
	name := filepath.Join(d.Dir, "probed.mp4")
	if err := os.WriteFile(name, raw, 0o600); err != nil {
		return p, err
	}
	out, err := exec.CommandContext(ctx, "ffprobe", "-v", "error", "-count_"+count, "-show_entries", "stream=codec_name,nb_read_"+count+":format=duration,size", "-of", "json", name).CombinedOutput()
	if err = cmp.Or(err, json.Unmarshal(out, &p)); err != nil || len(p.Streams) == 0 {
		return p, fmt.Errorf("ffprobe: %v: %s", err, out)
	}
	return p, nil
}
