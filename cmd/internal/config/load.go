package config

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/transports/kind"
)

// defaultConfig is the commented configuration. The server takes its defaults from it, so the text is never
// wrong about them.
//
//go:embed guantong.yaml
var defaultConfig []byte

// Commented returns the default configuration, with an explanation of every key.
func Commented() []byte { return slices.Clone(defaultConfig) }

// Program holds what a program has before it reads a configuration, and no configuration can change.
type Program struct {
	Version string // the release's number and the build
	File    string // read if no other is named; only distribution packages have one
	Data    string // of the flag -data, which replaces the file's data directory

	Kinds []kind.Kind // of transports, besides the built-in ones
}

// Load reads a configuration as a program does that was built from source.
func Load(path string) (Config, error) { return Program{}.Load(path) }

// Load reads the defaults, then the settings that a code has given, and then the file, if there is one.
func (p Program) Load(path string) (Config, error) {
	c, err := p.read(path, Given{}) // only the file knows where the data directory is
	if err != nil {
		return c, err
	}
	given, err := readGiven(c.Data)
	if err != nil {
		return c, err
	}
	if given.Site != nil {
		return p.LoadWith(path, given)
	}
	return c, c.complete()
}

// LoadWith is Load with other given settings than those in the data directory.
func (p Program) LoadWith(path string, given Given) (Config, error) {
	c, err := p.read(path, given)
	if err != nil {
		return c, err
	}
	return c, c.complete()
}

func (p Program) read(path string, given Given) (Config, error) {
	c, err := p.Defaults()
	trial := c.Site
	if err == nil && given.Site != nil {
		err = given.applyTo(&c)
	}
	site := c.Site
	if path = cmp.Or(path, p.File); err == nil && path != "" {
		if err = yamlfile.ReadFile(path, &c); err == nil {
			c.Path = path
		}
	}
	// The packaged file names the trial site, which is nobody's choice.
	if c.Site.Number == trial.Number {
		c.Site.Number = site.Number
	}
	if c.Site.Name == trial.Name {
		c.Site.Name = site.Name
	}
	c.Data = cmp.Or(p.Data, c.Data)
	return c, err
}

func (c *Config) complete() error {
	c.completeNumbers()
	err := c.Check()
	if err != nil && c.Path != "" {
		err = fmt.Errorf("%s: %w", c.Path, err)
	}
	return err
}

// Defaults returns the configuration of an empty file.
func (p Program) Defaults() (c Config, err error) {
	c.Program = p
	if c.Sections, err = p.AllKinds().Sections(new(Config)); err != nil {
		return c, err
	}
	// Nine tenths of the text are comments, which the parser reads slowly.
	var settings []byte
	for line := range bytes.Lines(defaultConfig) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) {
			line = []byte("\n") // errors keep their line numbers
		}
		settings = append(settings, line...)
	}
	if err := yamlfile.Decode(settings, &c); err != nil {
		return c, fmt.Errorf("built-in configuration: %w", err)
	}
	return c, nil
}
