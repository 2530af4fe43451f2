package yamlfile

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Size is a number of octets.
type Size uint64

// UnmarshalYAML implements yaml.Unmarshaler.
func (s *Size) UnmarshalYAML(n *yaml.Node) error {
	units := []struct {
		name string
		size uint64
	}{{"TB", 1 << 40}, {"GB", 1 << 30}, {"MB", 1 << 20}, {"KB", 1 << 10}, {"", 1}}
	for _, u := range units {
		digits, ok := strings.CutSuffix(n.Value, u.name)
		if v, err := strconv.ParseUint(strings.TrimSpace(digits), 10, 40); ok && err == nil {
			*s = Size(v * u.size)
			return nil
		}
	}
	return fmt.Errorf("line %d: %q is no size (512MB, 2GB)", n.Line, n.Value)
}

// duration reads a time.Duration. Unlike YAML alone it also takes days, and 0 without a unit.
func (r *reader) duration(n *yaml.Node) {
	if n.ShortTag() == "!!null" {
		return
	}
	normaliseScalar(n)
	d, err := time.ParseDuration(n.Value)
	if days, ok := strings.CutSuffix(n.Value, "d"); ok {
		v, err := strconv.ParseFloat(days, 64)
		if err != nil {
			r.errorf(n, "%q is no duration", n.Value)
			return
		}
		d = time.Duration(v * 24 * float64(time.Hour))
	} else if err != nil {
		r.errorf(n, "%q is no duration (500ms, 30s, 10m, 12h, 180d)", n.Value)
		return
	}
	n.Value, n.Tag = d.String(), "!!str"
}
