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

func (r *reader) wrong(n *yaml.Node, format string, args ...any) {
	r.problems = append(r.problems, Problem{n.Line, fmt.Sprintf(format, args...)})
}

// fields passes each value of a mapping to the function for its key.
func (r *reader) fields(n *yaml.Node, what string, known map[string]func(*yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.wrong(n, "%s is written as lines of \"key: value\"; it may have: %s", what, keys(known))
		return
	}
	seen := make(map[string]bool)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		take := known[key.Value]
		switch {
		case take == nil:
			r.wrong(key, "%s has no %q; it may have: %s", what, key.Value, keys(known))
		case seen[key.Value]:
			r.wrong(key, "%q stands twice in %s", key.Value, what)
		default:
			take(value)
		}
		seen[key.Value] = true
	}
}

func keys[V any](m map[string]V) string { return strings.Join(slices.Sorted(maps.Keys(m)), ", ") }

// named passes each entry of a mapping with names as its keys to take.
func (r *reader) named(n *yaml.Node, what string, take func(name, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.wrong(n, "%s are written as lines of \"name: what it is\"", what)
		return
	}
	seen := make(map[string]bool)
	for i := 0; i+1 < len(n.Content); i += 2 {
		if name := n.Content[i]; seen[name.Value] {
			r.wrong(name, "there are two %s named %q", what, name.Value)
		} else {
			seen[name.Value] = true
			take(name, n.Content[i+1])
		}
	}
}

func (r *reader) text(to *string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode {
			r.wrong(n, "a single text belongs here")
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

// one reads a text that must be one of several.
func (r *reader) one(to *string, what string, of []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.text(to)(n)
		r.among(n, what, *to, of)
	}
}

// some reads one or several of them.
func (r *reader) some(to *[]string, what string, of []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.texts(to)(n)
		for _, x := range *to {
			r.among(n, what, x, of)
		}
	}
}

func (r *reader) among(n *yaml.Node, what, got string, of []string) {
	if !slices.Contains(of, got) {
		r.wrong(n, "there is no %s %q; there are: %s", what, got, strings.Join(of, ", "))
	}
}

func (r *reader) yes(to *bool) func(*yaml.Node) {
	return func(n *yaml.Node) {
		switch n.Value {
		case "yes", "true":
			*to = true
		case "no", "false":
			*to = false
		default:
			r.wrong(n, "%q is neither yes nor no", n.Value)
		}
	}
}

func (r *reader) count(to *int, least, most int) func(*yaml.Node) {
	return func(n *yaml.Node) {
		v, err := strconv.Atoi(n.Value)
		if err != nil || v < least || v > most {
			r.wrong(n, "%q is no number from %d to %d", n.Value, least, most)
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
			r.wrong(n, "%q is no number with one of: %s", n.Value, keys(units))
			return
		}
		*to = int64(v * unit)
	}
}

// moment reads a story time or a duration: "5h50m", "-40s", "0".
func (r *reader) moment(to *time.Duration, least, most time.Duration) func(*yaml.Node) {
	return func(n *yaml.Node) {
		v, err := time.ParseDuration(strings.ReplaceAll(strings.ReplaceAll(n.Value, " ", ""), "min", "m"))
		if err != nil || v < least || v > most {
			r.wrong(n, "%q is no time from %v to %v, such as 90s, 5m or 1h30m", n.Value, least, most)
			return
		}
		*to = v
	}
}
