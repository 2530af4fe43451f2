package sipvideo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	maxFirstPicture = 2000 // in ms
	maxSwitch       = 2000 // in ms
	patience        = 30 * time.Second
)

// run is one run of the drill.
type run struct {
	*harness.Drill
	county, township *site.Node
	registrar        *site.Node    // the county's node for the telephones
	group            fusion.Number // both sites share it
	desk, deskBelow  *desk
	red, blue        drone
	phones           uint16 // how many telephones have been made

	firstPicture, switched time.Duration // the longest of each
}

// drone is a source that sends one colour.
type drone struct {
	id     fusion.ID
	colour colour
}

// Run plays the drill "sip-video".
func Run(ctx context.Context, d *harness.Drill) error {
	r := &run{Drill: d}
	err := harness.InTurn(ctx, r.startSites, r.startDrones, r.callTelephones, r.callWithoutH264, r.useConsole)
	if err == nil {
		r.AtMost("first_picture_ms", float64(r.firstPicture.Milliseconds()), maxFirstPicture)
		r.AtMost("switch_ms", float64(r.switched.Milliseconds()), maxSwitch)
	}
	return err
}

func (r *run) startSites(ctx context.Context) error {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return err
	}
	pair, err := r.StartSites(ctx, "sites", federation.Config{
		Places: []federation.Place{
			{Number: 1, Name: "县", Nodes: 3, First: fmt.Sprintf("cameras: {rtmp: {listen: '127.0.0.1:%d'}}\n", ports[0])},
			{Number: 2, Name: "乡", Nodes: 1, Under: 1},
		},
		Ties: []federation.Tie{{Name: harness.TieName, From: 2, To: 1, Bearer: "internet"}},
	})
	if err != nil {
		return err
	}
	r.county, r.township, r.group = pair.Sites[0].Nodes[0], pair.Sites[1].Nodes[0], pair.Group
	// The drones, the telephones and the dispatcher each use another node.
	r.registrar = pair.Sites[0].Nodes[1]
	if r.desk, err = r.openDesk(ctx, pair.Sites[0].Nodes[2], fusion.NewNumber(1, 201)); err != nil {
		return err
	}
	r.deskBelow, err = r.openDesk(ctx, r.township, fusion.NewNumber(2, 201))
	return err
}

func (r *run) startDrones(ctx context.Context) error {
	var errRed, errBlue error
	r.red, errRed = r.startDrone(ctx, "无人机一号", red)
	r.blue, errBlue = r.startDrone(ctx, "无人机二号", blue)
	return errors.Join(errRed, errBlue)
}

// startDrone lets ffmpeg send what a drone's app would, with a key frame every second.
func (r *run) startDrone(ctx context.Context, name string, c colour) (drone, error) {
	var key wire.StreamKeyReply
	if err := r.county.Admin().Call(ctx, http.MethodPost, "/video/keys", wire.StreamKeyRequest{Name: name}, &key); err != nil {
		return drone{}, err
	}
	ffmpeg, err := peer.StartProcess(r.Life, r.Dir, nil, "ffmpeg", "-v", "error", "-nostdin", "-re", "-f", "lavfi", "-i",
		c.pattern("640x360"), "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-pix_fmt", "yuv420p",
		"-g", fmt.Sprint(frameRate), "-f", "flv", key.Addresses[0])
	if err != nil {
		return drone{}, err
	}
	r.AtEnd(ffmpeg.Kill)
	id, err := r.desk.findSource(ctx, func(s wire.VideoSource) bool { return s.Name == name })
	return drone{id, c}, err
}

// await waits until a condition holds.
func await(ctx context.Context, what string, cond func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := harness.Poll(ctx, 50*time.Millisecond, cond); err != nil {
		return fmt.Errorf("wait for %s: %w", what, err)
	}
	return nil
}
