package county

import (
	"context"
	"crypto/rand"
	_ "embed"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/ipcamera"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed media/river.h264
var riverClip []byte

type cameraSettings struct {
	Port   int
	User   string
	Groups [2]fusion.Number
}

// sceneGroup is the city's group for video from the township. The county only passes it on.
func sceneGroup() fusion.Number { return fusion.NewNumber(cityNumber, 20) }

// shareScene waits until the city knows of the township, which it does through the tree.
func shareScene(ctx context.Context, city, township *site) error {
	if err := city.put(ctx, sdk.NewGroup(sceneGroup(), "现场视频"), "/groups/", sceneGroup()); err != nil {
		return err
	}
	return until(ctx, func() error { return errorOf(city.operate(ctx, "site share", sceneGroup().Local(), township.number)) })
}

// newCamera returns a township's camera, which the county and the city may watch too.
func newCamera(s *site) (ipcamera.Camera, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return ipcamera.Camera{}, err
	}
	c := ipcamera.Camera{Port: ports[0], User: "viewer", Password: rand.Text(), Clip: riverClip, Rate: 10}
	n := s.deviceNode()
	n.settings.Camera = &cameraSettings{c.Port, c.User, [2]fusion.Number{s.liaisonGroup(), sceneGroup()}}
	return c, os.WriteFile(filepath.Join(n.dir, "camera.secret"), []byte(c.Password), 0o600)
}
