package gb28181

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/guantong-net/guantong/fusion/video"
)

// Settings are the section "cameras.gb28181" of the configuration file.
type Settings struct {
	Config     `yaml:",inline"`
	Announce   string   `yaml:"announce" address:"IP"`
	SecretFile string   `yaml:"secret_file"`
	Ranges     []string `yaml:"from"`
}

// WithPasswords returns the gateway's configuration. Passwords come from read.
func (c Settings) WithPasswords(read func(file, variable string) (string, error)) (Config, error) {
	g := c.Config
	g.Name, g.Devices, g.Upwards = "gb28181", slices.Clone(c.Devices), slices.Clone(c.Upwards)
	var errs []error
	password := func(who any, file, variable string) string {
		p, err := read(file, variable)
		if err != nil {
			errs = append(errs, fmt.Errorf("%v: %w", who, err))
		}
		return p
	}
	g.Secret = password("secret_file", c.SecretFile, "")
	if c.Announce != "" {
		var err error
		if g.Advertise, err = netip.ParseAddr(c.Announce); err != nil {
			errs = append(errs, fmt.Errorf("announce: %w", err))
		}
	}
	for _, f := range c.Ranges {
		p, err := netip.ParsePrefix(f)
		if err != nil {
			errs = append(errs, fmt.Errorf("from: %w", err))
		}
		g.From = append(g.From, p)
	}
	for i, d := range c.Devices {
		if d.Kind != "" && !slices.Contains(video.CameraKinds(), d.Kind) {
			errs = append(errs, fmt.Errorf("%s: kind: %q is not one of %v", d.ID, d.Kind, video.CameraKinds()))
		}
		g.Devices[i].Password = password(d.ID, d.PasswordFile, d.PasswordFrom)
	}
	for i, u := range c.Upwards {
		g.Upwards[i].Password = password(u.Name, u.PasswordFile, u.PasswordFrom)
	}
	return g, errors.Join(errs...)
}

// Check reports invalid settings, without reading the passwords.
func (c Settings) Check() (errs []error) {
	if c.Listen == "" { // the gateway is off
		return nil
	}
	g, err := c.WithPasswords(func(string, string) (string, error) { return "not read yet", nil })
	if err = errors.Join(err, g.Check()); err != nil {
		errs = append(errs, fmt.Errorf("cameras.gb28181: %w", err))
	}
	return errs
}
