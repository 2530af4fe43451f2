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

// Program holds what is built into a program, and no configuration can change.
type Program struct {
	Version string // the release's number and the build
	File    string // read if no other is named; only distribution packages have one

	Kinds []kind.Kind // of transports, besides the built-in ones
}

// Load reads a configuration as a program does that was built from source.
func Load(path string) (Config, error) { return Program{}.Load(path) }

// Load reads the defaults, then the file, if there is one, over them.
func (p Program) Load(path string) (Config, error) {
	path = cmp.Or(path, p.File)
	c, err := p.Defaults()
	if err != nil {
		return c, err
	}
	if path == "" {
		return c, c.Check()
	}
	if err := yamlfile.ReadFile(path, &c); err != nil {
		return c, err
	}
	c.Path = path
	c.completeNumbers()
	if err := c.Check(); err != nil {
		return c, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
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
