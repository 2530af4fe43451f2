package county

import (
	"crypto/rand"
	_ "embed"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/ipcamera"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed media/river.h264
var riverClip []byte

type cameraSettings struct {
	Port  int
	User  string
	Group fusion.Number
}

// newCamera returns a township's camera, which the county may watch too.
func newCamera(s *site) (ipcamera.Camera, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return ipcamera.Camera{}, err
	}
	c := ipcamera.Camera{Port: ports[0], User: "viewer", Password: rand.Text(), Clip: riverClip, Rate: 10}
	n := s.deviceNode()
	n.settings.Camera = &cameraSettings{c.Port, c.User, s.liaisonGroup()}
	return c, os.WriteFile(filepath.Join(n.dir, "camera.secret"), []byte(c.Password), 0o600)
}
