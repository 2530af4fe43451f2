package yamlfile

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// ReadFile is Decode for a configuration file. It refuses an empty one, since a site must not start with
// default settings after a full disk or a power cut has emptied its file. One with only comments is accepted.
func ReadFile(path string, into any) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	if path != os.DevNull && emptyOrZeroed(b) {
		err = errors.New("the file is empty or damaged, as after a power cut or on a full disk: restore it from a copy, or write it again (a line with # stands for default settings)")
	} else {
		err = Decode(b, into)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// emptyOrZeroed reports whether a file has no text, or has a run of zero octets, which file systems leave where data
// was not written in time.
func emptyOrZeroed(file []byte) bool {
	text, _ := input.Text(file)
	return strings.TrimSpace(text) == "" || strings.Contains(text, "\x00\x00")
}
