package satphone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/transports/serial"
)

// Settings are a phone in the configuration file.
type Settings struct {
	serial.Device `yaml:",inline"`
	PINFile       string         `yaml:"pin_file"`
	Record        []string       `yaml:"record"`
	Play          []string       `yaml:"play"`
	Keys          bool           `yaml:"keys"`
	Reset         []string       `yaml:"reset"`
	Entry         fusion.Number  `yaml:"entry"`
	Peers         []Peer         `yaml:"peers"`
	Lowest        string         `yaml:"lowest"`
	Unencrypted   bool           `yaml:"unencrypted"` // see Config.Clear
	Handsets      handset.Config `yaml:",inline"`
}

// lowest returns the lowest precedence that may use the phone.
func (s Settings) lowest() (p fusion.Precedence, err error) {
	err = p.UnmarshalText([]byte(cmp.Or(s.Lowest, fusion.Routine.String())))
	return p, err
}

// Check reports invalid settings of a phone at a site.
func (s Settings) Check(here fusion.Site) error {
	_, err := s.lowest()
	for _, p := range s.Peers {
		if p.Site == 0 || p.Site == here || p.Site > fusion.MaxSite || !Dialable(p.Number) {
			err = errors.Join(err, fmt.Errorf("peer with number %q: a telephone number, and another site", p.Number))
		}
	}
	if (len(s.Record) == 0) != (len(s.Play) == 0) {
		err = errors.Join(err, errors.New("record and play belong together"))
	}
	return errors.Join(s.Handsets.Check(), err)
}

// Config returns the phone's configuration, with its PIN.
func (s Settings) Config() (c Config, err error) {
	c = Config{Name: s.Name, Port: s.Port, Open: s.Device.Config().Open, Keys: s.Keys, Peers: s.Peers,
		Clear: s.Unencrypted}
	if len(s.Record) > 0 {
		c.Sound = Commands(s.Record, s.Play)
	}
	if len(s.Reset) > 0 {
		c.Reset = func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
			defer cancel()
			return exec.CommandContext(ctx, s.Reset[0], s.Reset[1:]...).Run()
		}
	}
	if s.PINFile != "" {
		pin, err := os.ReadFile(s.PINFile)
		if err != nil {
			return c, fmt.Errorf("satellite phone %s: %w", s.Name, err)
		}
		c.PIN = strings.TrimSpace(input.Secret(pin))
	}
	c.Lowest, err = s.lowest()
	return c, err
}
