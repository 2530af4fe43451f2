package warningfile

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
)

// The limits of a JSON file.
const (
	maxSize    = 8 << 20
	maxEntries = 5000
)

const leading = "\ufeff \t\r\n"

// IsJSON reports whether a file begins like JSON.
func IsJSON(data []byte) bool {
	data = bytes.TrimLeft(data, leading)
	return len(data) > 0 && (data[0] == '{' || data[0] == '[')
}

// Read returns the messages of a file. A JSON list may be empty, and has its newest message first.
func Read(data []byte) ([]capxml.Result, error) {
	if !IsJSON(data) {
		return capxml.Read(data)
	}
	root, err := parse(data)
	if err != nil {
		return nil, err
	}
	if words := refusalIn(root); words != "" {
		return nil, fusion.E(fusion.BadRequest, "peer_refused", "the service refused: %s", words)
	}
	list, read := formOf(root)
	switch {
	case read == nil:
		return nil, wrongForm("the JSON has no list of warnings of nmc.cn, QWeather or Caiyun; has its form changed?")
	case len(list) > maxEntries:
		return nil, tooLarge()
	}
	var results []capxml.Result
	for _, item := range list {
		results = append(results, read(value{item}).result(item))
	}
	slices.SortStableFunc(results, func(a, b capxml.Result) int { return b.Warning.ID.Sent.Compare(a.Warning.ID.Sent) })
	return results, nil
}

// Refusal returns a service's own words if a file is its refusal, or "".
func Refusal(data []byte) string {
	root, _ := parse(data) // other files have no such words
	return refusalIn(root)
}

// Credit returns what a service wants shown with its data, or "".
func Credit(data []byte) string {
	root, _ := parse(data)
	var lines []string
	for _, line := range root.list("metadata.attributions") {
		if text, ok := line.(string); ok {
			lines = append(lines, text)
		}
	}
	return strings.Join(lines, " ")
}

// Pages returns how many pages a list of nmc.cn has, or 0 for any other file.
func Pages(data []byte) int {
	root, _ := parse(data)
	pages, _ := strconv.Atoi(root.text("data.page.totalPage"))
	return pages
}

func refusalIn(root value) string {
	fine := func(path string) bool { return slices.Contains([]string{"", "0", "200", "ok"}, root.text(path)) }
	if fine("code") && fine("status") && fine("error.status") && fine("result.alert.status") {
		return ""
	}
	var words []string
	for path := range strings.FieldsSeq("code status result.alert.status msg message error error.title error.detail") {
		words = append(words, strings.Fields(root.text(path))...)
	}
	return fusion.Label(strings.Join(words, " "), 200)
}

func wrongForm(detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, warning.ErrFormat.Reason, detail, args...)
}

func tooLarge() error {
	return fusion.E(fusion.BadRequest, "warning_too_large",
		"JSON may have %d MB and %d entries", maxSize>>20, maxEntries)
}

func parse(data []byte) (root value, err error) {
	if len(data) > maxSize {
		return root, tooLarge()
	}
	text, _ := input.Text(data) // a warning with an unreadable character is still a warning
	d := json.NewDecoder(strings.NewReader(strings.TrimLeft(text, leading)))
	d.UseNumber()
	if err := d.Decode(&root.content); err != nil {
		return root, wrongForm("the JSON is broken or cut off: %v", err)
	}
	return root, nil
}

// value is a piece of JSON. The services write the same field now as a number, and now as a string.
type value struct{ content any }

// at follows a path of names with dots between them. It returns nil if there is no such field.
func (v value) at(path string) any {
	for name := range strings.SplitSeq(path, ".") {
		fields, _ := v.content.(map[string]any)
		v.content = fields[name]
	}
	return v.content
}

func (v value) text(path string) string {
	const maxText = 64 << 10
	switch x := v.at(path).(type) {
	case string:
		return capxml.WithoutMarkup(fusion.Shorten(x, maxText))
	case json.Number:
		return x.String()
	}
	return ""
}

// list returns nil unless there is a list at the path.
func (v value) list(path string) []any {
	list, _ := v.at(path).([]any)
	return list
}

// time reads a written time or Unix seconds, or returns zero.
func (v value) time(path string) time.Time {
	if seconds, err := strconv.ParseFloat(v.text(path), 64); err == nil && seconds > 0 && seconds < 1e11 {
		return time.Unix(int64(seconds), 0).In(warning.Beijing())
	}
	t, _ := warning.ParseTime(v.text(path), warning.Beijing())
	return t
}
