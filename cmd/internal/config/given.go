package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"syscall"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// A server that joins by a code is given its settings. They lie in the data directory, since a container can write
// nowhere else. They replace the defaults, and the configuration file replaces them.

// The files with given settings, within the data directory.
const (
	GivenToSite = "keys/site-settings.yaml" // backups have it
	GivenToNode = "keys/node-settings.yaml"
)

// Shared has the settings that all nodes of a site have alike. They come from another machine, so none of them may name
// a file or a program.
type Shared struct {
	Site      Site               `yaml:"site"`
	Clock     Clock              `yaml:"clock"`
	Security  identity.Rules     `yaml:"security"`
	Desk      Desk               `yaml:"desk"`
	Alerts    Alerts             `yaml:"alerts"`
	Checkup   checkup.Settings   `yaml:"checkup"`
	Warnings  notify.Config      `yaml:"warnings"`
	Signoff   plan.SignoffConfig `yaml:"signoff"`
	Push      Push               `yaml:"push"`
	Upgrade   Upgrade            `yaml:"upgrade"`
	Retention cluster.Retention  `yaml:"retention"`
	Console   struct {
		Names          []string      `yaml:"names"`
		Phones         time.Duration `yaml:"phones"`
		TeamPlaces     bool          `yaml:"team_places"`
		UndialledTeams bool          `yaml:"undialled_teams"`
	} `yaml:"console"`
	Telephone struct {
		Emergency emergency.DigitsList `yaml:"emergency"`
		PickUp    emergency.Digits     `yaml:"pick_up"`
	} `yaml:"telephone"`
	Problems struct {
		Mobiles  []string      `yaml:"mobiles"`
		Language string        `yaml:"language"`
		After    time.Duration `yaml:"after"`
	} `yaml:"problems"`
}

// Shared returns the settings that a further node takes.
func (c Config) Shared() Shared {
	s := Shared{Site: c.Site, Clock: c.Clock, Security: c.Security.Rules, Desk: c.Desk, Alerts: c.Alerts,
		Checkup: c.Checkup, Warnings: c.Warnings, Signoff: c.Signoff, Push: c.Push, Upgrade: c.Upgrade,
		Retention: c.Retention}
	s.Console.Names, s.Console.Phones = c.Console.Names, c.Console.Phones
	s.Console.TeamPlaces, s.Console.UndialledTeams = c.Console.TeamPlaces, c.Console.UndialledTeams
	s.Telephone.Emergency, s.Telephone.PickUp = c.Telephone.Emergency, c.Telephone.PickUp
	s.Problems.Mobiles, s.Problems.Language, s.Problems.After = c.Problems.Mobiles, c.Problems.Language, c.Problems.After
	return s
}

// Encode returns the settings as another node reads them with yamlfile.Decode.
func (s Shared) Encode() ([]byte, error) { return yaml.Marshal(s) }

// Given has the texts of GivenToSite and GivenToNode.
type Given struct{ Site, Node []byte }

// Give returns the texts for a new server. node and announce may be empty. Defaults are left out, so that they follow
// later releases as at the site's first node.
func (p Program) Give(s Shared, node, announce string) (g Given, _ error) {
	defaults, err := p.Defaults()
	site, siteErr := keysOf(s)
	usual, usualErr := keysOf(defaults.Shared())
	if err := errors.Join(err, siteErr, usualErr); err != nil {
		return g, err
	}
	dropEqual(site, usual)
	site["nodes"] = map[string]string{"listen": "[::]:7400"}
	own := map[string]any{"nodes": map[string]string{"announce": announce}}
	if node != "" {
		own["node"] = node
	}
	g.Site, siteErr = yaml.Marshal(site)
	g.Node, err = yaml.Marshal(own)
	return g, errors.Join(err, siteErr)
}

func keysOf(s Shared) (keys map[string]any, _ error) {
	text, err := s.Encode()
	if err == nil {
		err = yaml.Unmarshal(text, &keys)
	}
	return keys, err
}

func dropEqual(keys, usual map[string]any) {
	for key, value := range keys {
		section, isSection := value.(map[string]any)
		usualSection, _ := usual[key].(map[string]any)
		if reflect.DeepEqual(value, usual[key]) {
			delete(keys, key)
		} else if isSection {
			dropEqual(section, usualSection)
		}
	}
}

// readGiven finds nothing if the user may not enter the directory, since anybody may check a configuration.
func readGiven(data string) (g Given, _ error) {
	for name, text := range map[string]*[]byte{GivenToSite: &g.Site, GivenToNode: &g.Node} {
		var err error
		*text, err = os.ReadFile(filepath.Join(data, name))
		isAbsent := errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOTDIR)
		if err != nil && !isAbsent {
			return g, err
		}
	}
	return g, nil
}

// applyTo puts the given settings over those of c.
func (g Given) applyTo(c *Config) error {
	if err := errors.Join(yamlfile.Decode(g.Site, c), yamlfile.Decode(g.Node, c)); err != nil {
		return fmt.Errorf("%s or %s in the data directory: %w", GivenToSite, GivenToNode, err)
	}
	return nil
}
