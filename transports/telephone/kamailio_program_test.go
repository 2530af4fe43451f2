package telephone

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed testdata/kamailio.cfg
var kamailioConfig string

// kamailio is a real exchange: a registrar, and a proxy that stays in the path of its calls. kamailio.cfg
// explains its numbers and passwords.
type kamailio struct {
	*peer.Process
	Trunks string // host:port for other exchanges
	Phones string // host:port for its telephones
	dir    string
}

// kamailioProgram has a full path, because its folder is often not in PATH.
const kamailioProgram = "/usr/sbin/kamailio"

// startKamailio starts an exchange with its files in dir. It has its own address, so that its calls can be
// told from those of telephones. ctx limits the start; the process runs until lifetime ends.
func startKamailio(ctx, lifetime context.Context, dir string) (*kamailio, error) {
	ports, err := peer.FreePorts(2)
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "kamailio.cfg"), []byte(kamailioConfig), 0o600); err != nil {
		return nil, fmt.Errorf("kamailio: %w", err)
	}
	k := &kamailio{Trunks: fmt.Sprintf("127.0.0.2:%d", ports[0]), Phones: fmt.Sprintf("127.0.0.2:%d", ports[1]), dir: dir}
	return k, k.Start(ctx, lifetime)
}

// Start starts it again at the same ports. It has lost all registrations.
func (k *kamailio) Start(ctx, lifetime context.Context) (err error) {
	// On SIGTERM it also ends its child processes, if this process dies.
	k.Process, err = peer.StartProcess(lifetime, k.dir, nil, "setpriv", "--pdeathsig", "TERM", kamailioProgram, "-DD", "-E",
		"-f", filepath.Join(k.dir, "kamailio.cfg"), "-w", k.dir, "-Y", k.dir, "-m", "16", "-M", "4",
		"-l", "udp:"+k.Trunks, "-l", "udp:"+k.Phones)
	if err != nil {
		return err
	}
	return k.Log().Wait(ctx, func(s string) bool { return strings.Contains(s, "Listening on") })
}
