package srt

import (
	"cmp"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// Settings configure the SRT server, to which drones and encoders publish pictures.
type Settings struct {
	Listen  string           `yaml:"listen" address:"host:port"`
	Latency time.Duration    `yaml:"latency"`
	Streams []StreamSettings `yaml:"streams"`
}

// StreamSettings are the configuration of one stream that may call us.
type StreamSettings struct {
	camera.Settings `yaml:",inline"`
	Stream          string   `yaml:"stream"`
	PassphraseFile  string   `yaml:"passphrase_file"`
	PassphraseFrom  string   `yaml:"passphrase_from"`
	From            []string `yaml:"from"`
}

// Check reports invalid settings, without reading the passphrases.
func (c Settings) Check() (errs []error) {
	const anySite = 0 // the site only goes into the source's ID, which isn't checked
	for i, s := range c.Streams {
		_, err := s.expected(anySite, "not read yet") // a placeholder passphrase of valid length
		if s.PassphraseFile == "" && s.PassphraseFrom == "" {
			_, err = s.expected(anySite, "") // a stream without a passphrase
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("cameras.srt.streams[%d]: %w", i, err))
		}
	}
	return errs
}

func (c StreamSettings) expected(site fusion.Site, passphrase string) (e Expected, err error) {
	e = Expected{Stream: c.Stream, Passphrase: passphrase, Info: c.Info(site, video.Drone)}
	if e.From, err = transports.Prefixes(c.From); err != nil {
		return e, err
	}
	if err := c.Check(); err != nil {
		return e, err
	}
	return e, e.Check()
}

// Config returns the configuration of a site's SRT listener (Door), with the passphrases.
func (c Settings) Config(site fusion.Site) (DoorConfig, error) {
	door := DoorConfig{Listen: c.Listen, Latency: c.Latency}
	for _, stream := range c.Streams {
		passphrase, err := transports.PasswordBy(stream.PassphraseFile, stream.PassphraseFrom)
		e, invalid := stream.expected(site, passphrase)
		if err := cmp.Or(err, invalid); err != nil {
			return door, fmt.Errorf("SRT stream %q: %w", stream.Name, err)
		}
		door.Streams = append(door.Streams, e)
	}
	return door, nil
}
