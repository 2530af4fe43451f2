package scenario

import (
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Values returns the values of a file that the command line can change. What they mean is in the comments
// beside them.
func Values(file []byte) ([]Value, error) {
	doc, err := document(file)
	if err != nil {
		return nil, err
	}
	var all []Value
	new(parser).values(doc, func(name, value *yaml.Node) {
		all = append(all, Value{name.Value, value.Value, strings.TrimLeft(value.LineComment, "# ")})
	})
	return all, nil
}

func (p *parser) values(doc *yaml.Node, visit func(name, value *yaml.Node)) {
	for i := 0; i+1 < len(doc.Content); i += 2 {
		if doc.Kind == yaml.MappingNode && doc.Content[i].Value == "values" {
			p.named(doc.Content[i+1], "values", visit)
		}
	}
}

var placeholder = regexp.MustCompile(`\$([a-z]+)(/2)?`)

// substituteValues replaces $name everywhere by a value, and $name/2 by half of it.
func (p *parser) substituteValues(doc *yaml.Node, set map[string]string) {
	all := make(map[string]string)
	p.values(doc, func(name, value *yaml.Node) {
		all[name.Value] = value.Value
		if v, given := set[name.Value]; given {
			all[name.Value] = v
		}
	})
	if len(all) > 0 {
		p.replace(doc, all)
	}
}

func (p *parser) replace(n *yaml.Node, all map[string]string) {
	for _, x := range n.Content {
		p.replace(x, all)
	}
	if n.Kind != yaml.ScalarNode {
		return
	}
	n.Value = placeholder.ReplaceAllStringFunc(n.Value, func(use string) string {
		name, half := strings.CutSuffix(use[1:], "/2")
		v, known := all[name]
		if !known {
			p.errorf(n, "there is no value %q; there are: %s", name, joinKeys(all))
		}
		if number, err := strconv.Atoi(v); half && err == nil {
			return strconv.Itoa(number / 2)
		}
		return v
	})
}
