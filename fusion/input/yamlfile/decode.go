package yamlfile

import (
	"cmp"
	"encoding"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input"
)

// plainStyle is the style of a value that is written without YAML's quotes, block marks or tags.
const plainStyle yaml.Style = 0

// Decode reads a file into a struct. Fields that the file doesn't mention keep their values. An unknown key
// is an error.
func Decode(file []byte, into any) error {
	doc, err := Parse(file)
	if err != nil || doc == nil {
		return err
	}
	r := reader{sections: sectionsOf(reflect.ValueOf(into).Elem())}
	r.read(doc, reflect.TypeOf(into).Elem())
	if len(r.errs) > 0 {
		return errors.Join(r.errs...)
	}
	if err := doc.Decode(into); err != nil {
		return err
	}
	return r.sections.decode(doc)
}

// reader adapts the values of a file to the types of the struct. YAML alone would read 0701 as an octal
// number, and “110” as a text that contains quotes.
type reader struct {
	sections Sections
	path     string // the keys above the value that is read, each followed by a dot
	errs     []error
}

func (r *reader) errorf(n *yaml.Node, format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf("line %d: "+format, append([]any{n.Line}, args...)...))
}

func (r *reader) read(n *yaml.Node, t reflect.Type) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	switch {
	case reflect.PointerTo(t).Implements(reflect.TypeFor[yaml.Unmarshaler]()): // the type reads its own value
	case t == reflect.TypeFor[time.Duration]():
		r.duration(n)
	case n.Kind == yaml.ScalarNode && isNumber(t):
		r.number(n)
	case n.Kind == yaml.ScalarNode && t.Kind() == reflect.Struct:
		r.reportMissingKeys(n)
	case n.Kind == yaml.ScalarNode:
		normaliseScalar(n)
	case n.Kind == yaml.MappingNode && t.Kind() == reflect.Struct:
		r.fields(n, r.sections.addKeys(keysOf(t), r.path))
	case n.Kind == yaml.MappingNode && t.Kind() == reflect.Map:
		for i := 0; i+1 < len(n.Content); i += 2 {
			r.read(n.Content[i], t.Key())
			r.read(n.Content[i+1], t.Elem())
		}
	case n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice:
		splitAtChineseCommas(n)
		for _, item := range n.Content {
			r.read(item, t.Elem())
		}
	}
}

func (r *reader) fields(n *yaml.Node, keys map[string]reflect.Type) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if err := checkColon(key, value); err != nil {
			r.errs = append(r.errs, err)
			continue
		}
		key.Value = input.Plain(key.Value)
		t, known := keys[key.Value]
		switch {
		case known && key.Value == "name" && value.Kind == yaml.ScalarNode:
			value.Value = unquoted(value) // people read it, so it keeps its punctuation
		case known:
			above := r.path
			r.path += key.Value + "."
			r.read(value, t)
			r.path = above
		case key.Value == "<<" && value.Kind == yaml.MappingNode: // a merge, whose keys may be meant for other sections
			merged := reader{sections: r.sections, path: r.path} // its errors are discarded
			merged.fields(value, keys)
		case key.Value != "<<":
			r.errorf(key, "there is no key %q here; there may be: %s", key.Value, strings.Join(slices.Sorted(maps.Keys(keys)), ", "))
		}
	}
}

// checkColon rejects an entry such as {card： 1}, which YAML reads as one long key.
func checkColon(key, value *yaml.Node) error {
	if value.ShortTag() == "!!null" {
		for _, mark := range "：\u3000\u00a0" {
			if strings.ContainsRune(key.Value, mark) {
				return punctuationError(key.Line, mark)
			}
		}
	}
	return nil
}

// reportMissingKeys explains why there is text where keys are expected.
func (r *reader) reportMissingKeys(n *yaml.Node) {
	switch marks := chineseMarks(n.Value); {
	case n.ShortTag() == "!!null": // an empty section is allowed
	case len(marks) > 0:
		r.errs = append(r.errs, punctuationError(n.Line, marks[0]))
	default:
		r.errorf(n, "%q: lines of \"key: value\" are wanted here", n.Value)
	}
}

// keysOf returns the types of a struct's fields by their keys.
func keysOf(t reflect.Type) map[string]reflect.Type {
	keys := make(map[string]reflect.Type)
	for f := range t.Fields() {
		key, option, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		switch {
		case option == "inline":
			maps.Copy(keys, keysOf(f.Type))
		case key != "-" && f.IsExported():
			keys[cmp.Or(key, strings.ToLower(f.Name))] = f.Type
		}
	}
	return keys
}

// isNumber reports whether a type is written as a number. Some are written as words, such as a colour.
func isNumber(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Float64 && !reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// number reads 0701 as 701, since numbers on cards and lists have leading zeros.
func (r *reader) number(n *yaml.Node) {
	text := input.Plain(unquoted(n))
	if n.ShortTag() == "!!null" || text == "" {
		return
	}
	if strings.Trim(text, "0123456789") == "" {
		text = cmp.Or(strings.TrimLeft(text, "0"), "0")
	}
	if _, err := strconv.ParseFloat(text, 64); err != nil {
		if _, err := strconv.ParseInt(text, 0, 64); err != nil {
			r.errorf(n, "%q is no number", n.Value)
			return
		}
	}
	n.Value, n.Tag, n.Style = text, "", plainStyle // without a tag, YAML finds the type from the new text
}

// normaliseScalar replaces Chinese punctuation in addresses and codes. A text with Chinese characters keeps
// its punctuation.
func normaliseScalar(n *yaml.Node) {
	text := unquoted(n)
	plain := input.Plain(text) // full-width characters become ASCII
	onlyPunctuation := strings.Trim(plain, ",;:.'\"()-° ") == ""
	if !isASCII(text) && isASCII(plain) && !onlyPunctuation {
		text = plain
	}
	n.Value = text
}

// unquoted removes curly quotes around a text, which YAML reads as a part of it.
func unquoted(n *yaml.Node) string {
	const quotes = "“”‘’＂＇\"'"
	inner := strings.Trim(n.Value, quotes)
	quoted := strings.TrimLeft(n.Value, quotes) != n.Value && strings.TrimRight(n.Value, quotes) != n.Value
	if n.Style != plainStyle || !quoted || strings.ContainsAny(inner, quotes) {
		return n.Value
	}
	return inner
}

func isASCII(text string) bool {
	return strings.IndexFunc(text, func(r rune) bool { return r > '~' }) < 0
}

// partsItems reports whether a Chinese keyboard's mark stands between the items of a list.
func partsItems(r rune) bool { return strings.ContainsRune("，、；､﹐﹑﹔｜", r) }

// joinedItems matches addresses or numbers with a Chinese mark between them, such as 110、119.
var joinedItems = regexp.MustCompile(`^[!-~]+( *[，、；､\x{3000}] *[!-~]+)+$`)

// splitAtChineseCommas turns [a，b] or [a；b] into a list of two. An item on its own line may be a sentence, so
// it is split only between addresses or numbers.
func splitAtChineseCommas(n *yaml.Node) {
	var items []*yaml.Node
	for _, item := range n.Content {
		joined := joinedItems.MatchString(item.Value)
		several := joined || (n.Style&yaml.FlowStyle != 0 && strings.ContainsFunc(item.Value, partsItems))
		if item.Kind != yaml.ScalarNode || item.Style != plainStyle || !several {
			items = append(items, item)
			continue
		}
		parts := func(r rune) bool { return partsItems(r) || (joined && r == '\u3000') }
		for _, part := range strings.FieldsFunc(item.Value, parts) {
			one := *item
			one.Value, one.Tag = strings.TrimSpace(part), ""
			items = append(items, &one)
		}
	}
	n.Content = items
}
