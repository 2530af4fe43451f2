package emergency

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input"
)

// Digits is a telephone number in the configuration, or the beginning of one. Chinese keyboards may add curly
// quotes and full-width digits, which YAML takes for a part of the text.
type Digits string

// UnmarshalYAML implements yaml.Unmarshaler. An empty text is valid: as a prefix it matches every number.
func (d *Digits) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode && strings.TrimSpace(n.Value) == "" {
		*d = ""
		return nil
	}
	list, err := readDigits(n)
	if err != nil {
		return err
	}
	switch len(list) {
	case 0:
		*d = "" // as a prefix it matches every number
	case 1:
		*d = list[0]
	default:
		return fmt.Errorf("line %d: %q: one number is wanted here", n.Line, n.Value)
	}
	return nil
}

// DigitsList is a list of numbers. Chinese commas may separate them, too.
type DigitsList []Digits

// UnmarshalYAML implements yaml.Unmarshaler.
func (l *DigitsList) UnmarshalYAML(n *yaml.Node) error {
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		items = n.Content
	}
	all := DigitsList{}
	for _, i := range items {
		list, err := readDigits(i)
		if err != nil {
			return err
		}
		all = append(all, list...)
	}
	*l = all
	return nil
}

func readDigits(n *yaml.Node) (list []Digits, err error) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if n.Kind != yaml.ScalarNode {
		return nil, fmt.Errorf("line %d: a telephone number is wanted here, such as \"110\"", n.Line)
	}
	if n.Tag == "!!null" {
		return nil, nil
	}
	for _, word := range strings.FieldsFunc(input.Plain(n.Value), func(r rune) bool { return strings.ContainsRune(`,; "'[]()`, r) }) {
		number := input.Telephone(word)
		if number == "" {
			return nil, fmt.Errorf("line %d: %q is no telephone number: digits are wanted, such as \"110\"", n.Line, n.Value)
		}
		list = append(list, Digits(number))
	}
	return list, nil
}
