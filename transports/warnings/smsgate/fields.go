package smsgate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// parseJSON keeps the digits of numbers, because IDs have more of them than a float holds.
func parseJSON(data []byte) (value any, err error) {
	text, err := input.Phrase(data) // a reply of two characters may be all the Chinese there is
	if err != nil {
		return nil, err
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	err = d.Decode(&value)
	return value, err
}

// field returns the text, number or truth value at a path such as "data.0.id", or "". Of several paths, as in
// "error.code|code", the first with a value counts.
func field(value any, paths string) (found string) {
	for path := range strings.SplitSeq(paths, "|") {
		found = cmp.Or(found, fieldAt(value, path))
	}
	return found
}

func fieldAt(value any, path string) string {
	for name := range strings.SplitSeq(path, ".") {
		switch within := value.(type) {
		case map[string]any:
			value = within[name]
		case []any:
			i, err := strconv.Atoi(name)
			if err != nil || i < 0 || i >= len(within) {
				return ""
			}
			value = within[i]
		default:
			return ""
		}
	}
	switch value.(type) {
	case string, json.Number, bool:
		return fmt.Sprint(value)
	}
	return ""
}
