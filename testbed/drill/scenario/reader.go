package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Problem is a mistake in a file.
type Problem struct {
	Line int
	What string
}

// Problems are all mistakes in a file, by line.
type Problems []Problem

func (p Problems) Error() string {
	var lines []string
	for _, x := range p {
		lines = append(lines, fmt.Sprintf("line %d: %s", x.Line, x.What))
	}
	return strings.Join(lines, "\n")
}

// reader reads a file, and collects its mistakes.
type reader struct{ problems Problems }

func (r *reader) errorf(n *yaml.Node, format string, args ...any) {
	r.problems = append(r.problems, Problem{n.Line, fmt.Sprintf(format, args...)})
}

// fields passes each value of a mapping to the function for its key.
func (r *reader) fields(n *yaml.Node, what string, known map[string]func(*yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.errorf(n, "%s is written as lines of \"key: value\"; it may have: %s", what, joinKeys(known))
		return
	}
	seen := make(map[string]bool)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		read := known[key.Value]
		switch {
		case read == nil:
			r.errorf(key, "%s has no %q; it may have: %s", what, key.Value, joinKeys(known))
		case seen[key.Value]:
			r.errorf(key, "%q stands twice in %s", key.Value, what)
		default:
			read(value)
		}
		seen[key.Value] = true
	}
}

func joinKeys[V any](m map[string]V) string { return strings.Join(slices.Sorted(maps.Keys(m)), ", ") }

// named calls read for each entry of a mapping whose keys are names.
func (r *reader) named(n *yaml.Node, what string, read func(name, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.errorf(n, "%s are written as lines of \"name: what it is\"", what)
		return
	}
	seen := make(map[string]bool)
	for i := 0; i+1 < len(n.Content); i += 2 {
		if name := n.Content[i]; seen[name.Value] {
			r.errorf(name, "there are two %s named %q", what, name.Value)
		} else {
			seen[name.Value] = true
			read(name, n.Content[i+1])
		}
	}
}

func (r *reader) text(to *string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode {
			r.errorf(n, "a single text belongs here")
			return
		}
		*to = strings.TrimSpace(n.Value)
	}
}

// texts reads one text or a list of them.
func (r *reader) texts(to *[]string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		list := []*yaml.Node{n}
		if n.Kind == yaml.SequenceNode {
			list = n.Content
		}
		for _, x := range list {
			var s string
			r.text(&s)(x)
			*to = append(*to, s)
		}
	}
}

// oneOf reads a text that must be one of several.
func (r *reader) oneOf(to *string, what string, choices []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.text(to)(n)
		r.checkChoice(n, what, *to, choices)
	}
}

// someOf reads a text or a list of texts, each of which must be among the choices.
func (r *reader) someOf(to *[]string, what string, choices []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.texts(to)(n)
		for _, x := range *to {
			r.checkChoice(n, what, x, choices)
		}
	}
}

func (r *reader) checkChoice(n *yaml.Node, what, got string, choices []string) {
	if !slices.Contains(choices, got) {
		r.errorf(n, "there is no %s %q; there are: %s", what, got, strings.Join(choices, ", "))
	}
}

func (r *reader) boolean(to *bool) func(*yaml.Node) {
	return func(n *yaml.Node) {
		switch n.Value {
		case "yes", "true":
			*to = true
		case "no", "false":
			*to = false
		default:
			r.errorf(n, "%q is neither yes nor no", n.Value)
		}
	}
}

func (r *reader) count(to *int, least, most int) func(*yaml.Node) {
	return func(n *yaml.Node) {
		v, err := strconv.Atoi(n.Value)
		if err != nil || v < least || v > most {
			r.errorf(n, "%q is no number from %d to %d", n.Value, least, most)
			return
		}
		*to = v
	}
}

// number reads a number with a unit, such as "512 kbit/s" or "200 kB".
func (r *reader) number(to *int64, units map[string]float64) func(*yaml.Node) {
	return func(n *yaml.Node) {
		digits := strings.TrimRight(strings.TrimSpace(n.Value), "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ/ ")
		v, err := strconv.ParseFloat(digits, 64)
		unit, known := units[strings.TrimSpace(strings.TrimPrefix(n.Value, digits))]
		if err != nil || !known || v < 0 || v*unit > 1e12 {
			r.errorf(n, "%q is no number with one of: %s", n.Value, joinKeys(units))
			return
		}
		*to = int64(v * unit)
	}
}

// duration reads a story time or a duration: "5h50m", "-40s", "0".
func (r *reader) duration(to *time.Duration, least, most time.Duration) func(*yaml.Node) {
	return func(n *yaml.Node) {
		v, err := time.ParseDuration(strings.ReplaceAll(strings.ReplaceAll(n.Value, " ", ""), "min", "m"))
		if err != nil || v < least || v > most {
			r.errorf(n, "%q is no time from %v to %v, such as 90s, 5m or 1h30m", n.Value, least, most)
			return
		}
		*to = v
	}
}
