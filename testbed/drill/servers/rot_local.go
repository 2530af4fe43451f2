package servers

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/demo/terrain"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/ipcamera"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// localFile is a kind of file of which a lone server has no second copy. Its damage needn't heal, but must be noticed.
type localFile struct {
	storedKind
	// make has the node write such a file, and returns how to read it.
	make func(context.Context, *site.Node) (reading, error)
	// copied says that other nodes have it too, so that it must heal there.
	copied bool
}

// reading returns a file's content as users get it. It fails if the server says that the file is damaged.
type reading func(context.Context) ([]byte, error)

// playLocalFiles damages video, the floor log and a base map, each once for ten of the other damages.
func (d *rotDrill) playLocalFiles(ctx context.Context) error {
	n := d.site.Nodes[0]
	for _, kind := range []localFile{
		{storedKind{[]string{"video/*/*.mp4"}, anyTime}, d.recordVideo, false},
		// It is never synced, so its end may be missing after any power cut.
		{storedKind{[]string{"journal/floor-*"}, []moment{running}}, d.takeFloor, false},
		{storedKind{[]string{"maps/*"}, anyTime}, d.uploadMap, true},
	} {
		read, err := kind.make(ctx, n)
		for i := 0; i < max(d.damages/10, 1) && err == nil; i++ {
			err = d.localRound(ctx, kind, n, read)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", kind.patterns[0], err)
		}
	}
	return nil
}

// localRound does one damage, and puts the good files back.
func (d *rotDrill) localRound(ctx context.Context, kind localFile, n *site.Node, read reading) error {
	want, err := read(ctx)
	if err != nil || len(want) == 0 {
		return errors.Join(errors.New("it can't be read without damage"), err)
	}
	good := kind.contents(n)
	isWhole := func() (bool, error) { return maps.EqualFunc(good, kind.contents(n), bytes.Equal), nil }
	what, err := d.damage(kind.storedKind, n)
	if err := errors.Join(err, n.Up(ctx)); err != nil {
		return err
	}
	got, refusal := read(ctx)
	switch reported := strings.Contains(n.Log().String(), "stored data is damaged"); {
	case refusal != nil:
		d.refusals++
	case !bytes.Equal(got, want) && !reported:
		d.silent = append(d.silent, what+": a wrong answer")
	}
	if kind.copied && len(d.site.Nodes) > 1 {
		if err := d.Soon(ctx, what+" heals", healLimit, isWhole); err != nil {
			return err
		}
	}
	d.Say("%s: %v", what, refusal)
	err = n.Stop(harness.StopGrace)
	for path, content := range good {
		err = errors.Join(err, os.WriteFile(path, content, 0o600))
	}
	return errors.Join(err, n.Up(ctx))
}

// contents returns a node's files of this kind, by their paths.
func (k storedKind) contents(n *site.Node) map[string][]byte {
	all := make(map[string][]byte)
	for _, path := range k.files(n) {
		all[path], _ = os.ReadFile(path) // an unreadable one differs from any other
	}
	return all
}

// configureCamera returns the lines with which a node records a camera. The camera runs only in recordVideo.
func (d *rotDrill) configureCamera() (string, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return "", err
	}
	const (
		start      = "\x00\x00\x00\x01"
		parameters = start + "\x67\x42\xc0\x0a\xda\x79" + start + "\x68\xce\x38\x80" // H.264, 16 by 16 pixels
		keyFrame   = start + "\x65\x88"                                              // nobody decodes what follows
	)
	clip := parameters + keyFrame + strings.Repeat(rand.Text(), 40)
	d.camera = ipcamera.Camera{Port: ports[0], User: "viewer", Password: rand.Text(), Clip: []byte(clip), Rate: 10}
	secret := filepath.Join(d.Dir, "camera.secret")
	lines := fmt.Sprintf(`cameras:
  called: [{name: river, address: "rtsp://127.0.0.1:%d/river", transport: tcp, user: viewer, password_file: %q}]
  recording: {always: ["*"]}
`, d.camera.Port, secret)
	return lines, os.WriteFile(secret, []byte(d.camera.Password), 0o600)
}

func (d *rotDrill) recordVideo(ctx context.Context, n *site.Node) (reading, error) {
	filming, stop := context.WithCancel(ctx)
	var camera sync.WaitGroup
	camera.Go(func() { _ = d.camera.Run(filming) })          // without it, no recording comes
	err := errors.Join(n.Stop(harness.StopGrace), n.Up(ctx)) // the node calls the camera at once
	var r wire.VideoRecording
	if err == nil {
		err = d.Soon(ctx, "a recording", healLimit, func() (found bool, err error) {
			r, found, err = harness.FindItem(ctx, n.Admin(), "/video/recordings",
				func(r wire.VideoRecording) bool { return r.To-r.From >= 4000 })
			return found, err
		})
	}
	err = errors.Join(err, n.Stop(harness.StopGrace)) // it finishes the file
	stop()
	camera.Wait()
	path := fmt.Sprintf("/api/v1/video/recordings/%s/file?from=%d&to=%d", r.Source, r.From, time.Now().UnixMilli())
	read := func(ctx context.Context) ([]byte, error) { return n.Admin().Raw(ctx, http.MethodGet, path, nil, nil) }
	return read, errors.Join(err, n.Up(ctx))
}

func (d *rotDrill) takeFloor(ctx context.Context, n *site.Node) (reading, error) {
	group, unit, from := harness.Local(10), harness.Local(101), time.Now()
	account, err := harness.AddUser(ctx, n.Server, n.Admin(), "talker", unit, fusion.Dispatcher)
	if err := errors.Join(err, harness.AddGroup(ctx, n.Admin(), group, "抢险"),
		harness.AddMember(ctx, n.Admin(), group, unit)); err != nil {
		return nil, err
	}
	console, err := d.OpenConsoleAt(ctx, n, group, account)
	if err != nil {
		return nil, err
	}
	_, _, err = console.Ask(ctx, sdk.Press{}, healLimit, talk.Granted)
	console.Close()
	err = errors.Join(err, n.Stop(harness.StopGrace), n.Up(ctx)) // it writes the log out
	query := fmt.Sprintf("from=%d&to=%d", from.UnixMilli(), time.Now().UnixMilli())
	return func(ctx context.Context) ([]byte, error) { return exportedFloorLog(ctx, n.Admin(), query) }, err
}

func exportedFloorLog(ctx context.Context, api *peer.API, query string) ([]byte, error) {
	export, err := harness.Export(ctx, api, query)
	if err != nil {
		return nil, err
	}
	var manifest struct{ Missing []string }
	text, err := fs.ReadFile(export, "manifest.json")
	if err := errors.Join(err, json.Unmarshal(text, &manifest)); err != nil || len(manifest.Missing) > 0 {
		return nil, errors.Join(err, fmt.Errorf("the export lacks %v", manifest.Missing))
	}
	return fs.ReadFile(export, "floor.jsonl")
}

func (d *rotDrill) uploadMap(ctx context.Context, n *site.Node) (reading, error) {
	tiles, err := terrain.BaseMap()
	if err != nil {
		return nil, err
	}
	var job basemap.Job
	upload := basemap.Upload{Label: state.MapLabel{Name: "本县", Role: "street", Datum: "wgs84"}, Size: int64(len(tiles))}
	if err := n.Admin().Call(ctx, http.MethodPost, "/maps/uploads", upload, &job); err != nil {
		return nil, err
	}
	path := fmt.Sprint("/api/v1/maps/uploads/", job.ID)
	if _, err := n.Admin().Raw(ctx, http.MethodPatch, path, nil, bytes.NewReader(tiles)); err != nil {
		return nil, err
	}
	err = d.Soon(ctx, "the map at all nodes", healLimit, func() (bool, error) {
		var status basemap.Status
		err := n.Admin().Call(ctx, http.MethodGet, "/maps/status", nil, &status)
		lacks := func(s basemap.NodeStatus) bool { return len(s.Copies) == 0 || s.Copies[0].State != "here" }
		return err == nil && !slices.ContainsFunc(status.Nodes, lacks), err
	})
	// A map is too large to be verified for each tile, so this hurries the daily check.
	return func(ctx context.Context) ([]byte, error) {
		if _, err := n.Command(ctx, "state verify"); err != nil {
			return nil, err
		}
		return os.ReadFile(filepath.Join(n.Data(), "maps", job.ID.String()))
	}, err
}
