package yamlfile

import (
	"errors"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input"
)

// Tidy corrects every text in a tree, for programs that read the tree themselves. Decode does the same, and
// also knows the types.
func Tidy(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		normaliseScalar(n)
		return nil
	}
	if n.Kind == yaml.SequenceNode {
		splitAtChineseCommas(n)
	}
	var errs []error
	for i, item := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if err := checkColon(item, n.Content[i+1]); err != nil {
				errs = append(errs, err)
			}
			item.Value = input.Visible(item.Value)
		}
		errs = append(errs, Tidy(item))
	}
	return errors.Join(errs...)
}
