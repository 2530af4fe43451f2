package forms

import (
	"fmt"
	"os"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// SecretFiles are files in memory, since every kind reads its secrets from files. The zero value has none. It is not
// safe for concurrent use.
type SecretFiles struct{ files map[secret]*os.File }

type secret struct{ key, text string }

// path is the same for the same secret, so that a device that hasn't changed keeps running.
func (s *SecretFiles) path(key, text string) (string, error) {
	file := s.files[secret{key, text}]
	if file == nil {
		var err error
		if file, err = memoryFile(text); err != nil {
			return "", fmt.Errorf("keep a secret in memory: %w", err)
		}
		if s.files == nil {
			s.files = make(map[secret]*os.File)
		}
		s.files[secret{key, text}] = file
	}
	return file.Name(), nil
}

// KeepOnly closes the files that none of the devices needs.
func (s *SecretFiles) KeepOnly(list []state.Equipment) {
	for x, file := range s.files {
		if !slices.ContainsFunc(list, func(e state.Equipment) bool { return e.Secrets[x.key] == x.text }) {
			_ = file.Close() // nothing was to be kept
			delete(s.files, x)
		}
	}
}

var memoryPath = regexp.MustCompile(`/proc/self/fd/\d+`)

// Explain returns an error's text with the fields' keys in place of the files' names.
func (s *SecretFiles) Explain(err error) string {
	return memoryPath.ReplaceAllStringFunc(err.Error(), func(path string) string {
		for x, file := range s.files {
			if file.Name() == path {
				return x.key
			}
		}
		return path
	})
}
