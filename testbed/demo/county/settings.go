package county

import (
	"bytes"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"text/template"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed guantong.yaml.tmpl
var settingsTemplate string

// configFile is the name of the configuration in each machine's folder.
const configFile = "guantong.yaml"

// settings are the values of a node's configuration. Each device fills in its part before the node starts.
type settings struct {
	Site                  fusion.Site
	Name, Node            string
	Nodes, Console, Proxy string // addresses

	Satellite *satelliteSettings
	Shortwave *shortwaveSettings
	Beidou    *beidouSettings
	Radio     *radioSettings
	Camera    *cameraSettings
}

func (s settings) write(dir string) error {
	var text bytes.Buffer
	if err := template.Must(template.New("").Parse(settingsTemplate)).Execute(&text, s); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, configFile), text.Bytes(), 0o600)
}

// freeAddress returns host:port with a port that is free on loopback.
func freeAddress(host string) (string, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(host, ":", ports[0]), nil
}

const loopback = "127.0.0.1"
