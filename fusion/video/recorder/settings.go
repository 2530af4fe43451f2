package recorder

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/video"
)

// Settings say which pictures are recorded, and how long the recordings are kept.
type Settings struct {
	Always []string      `yaml:"always"` // sources that are recorded all the time; see Records
	Film   time.Duration `yaml:"film"`   // length of one file
	Age    time.Duration `yaml:"age"`    // how long recordings are kept
	Space  yamlfile.Size `yaml:"space"`  // limit for all recordings
	Kept   yamlfile.Size `yaml:"kept"`   // limit for recordings that are protected from deletion
}

// Check reports invalid settings.
func (c Settings) Check() (errs []error) {
	if c.Kept > c.Space {
		errs = append(errs, errors.New("cameras.recording: kept is a part of space"))
	}
	if film := c.Film; film < 5*time.Second || film > time.Hour {
		errs = append(errs, errors.New("cameras.recording: film is from 5s to 1h"))
	}
	return errs
}

// Records reports whether a source is recorded all the time. Any source may be listed by name; this node's own
// also by kind, or by a folder that contains them.
func (c Settings) Records(i video.Info, own bool) bool {
	return slices.ContainsFunc(c.Always, func(s string) bool {
		if s == i.Name {
			return true
		}
		if !own {
			return false
		}
		inFolder := s == i.Folder || strings.HasPrefix(i.Folder, s+"/")
		return s == "*" || s == string(i.Kind) || inFolder
	})
}
