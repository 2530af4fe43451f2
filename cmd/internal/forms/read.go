package forms

import (
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports/kind"
)

const (
	maxText  = 2000 // octets of one value
	maxItems = 1000 // of a list or a table
)

// Settings are the values of a form by its keys. Read leaves texts, true, and lists and maps of those.
type Settings = map[string]any

// Surroundings say what a value may name.
type Surroundings struct {
	Site     fusion.Site
	HasPort  func(path string) bool
	HasSound func(card string) bool
	// Has reports whether there is a unit, a group or a position.
	Has func(what string, n fusion.Number) bool
}

// mistake begins its detail with the field's key, where the page finds it.
func mistake(key, reason, format string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, key+": "+format, args...)
}

// read checks what was filled in, and returns it without the empty values.
func read(fields []field, given Settings, around Surroundings, within string) (Settings, error) {
	for _, key := range slices.Sorted(maps.Keys(given)) {
		if !slices.ContainsFunc(fields, func(f field) bool { return f.Key == key && !f.isSecret() }) {
			return nil, fusion.E(fusion.BadRequest, "setting_unknown", "%s%.60s: it can't be set here", within, key)
		}
	}
	clean := make(Settings)
	for _, f := range fields {
		value, err := f.read(given[f.Key], around, within+f.Key)
		switch {
		case err != nil:
			return nil, err
		case value != nil:
			clean[f.Key] = value
		case f.Required && !f.isSecret():
			return nil, mistake(within+f.Key, "setting_missing", "it must be filled in")
		}
	}
	return clean, nil
}

// read returns nil for an empty value.
func (f field) read(given any, around Surroundings, key string) (any, error) {
	items, isList := given.([]any)
	if !f.list || given == nil {
		return f.readOne(given, around, key)
	} else if !isList || len(items) > maxItems {
		return nil, mistake(key, "setting_wrong", "it is a list of up to %d values", maxItems)
	}
	var list []any
	for _, item := range items {
		if value, err := f.readOne(item, around, key); err != nil {
			return nil, err
		} else if value != nil {
			list = append(list, value)
		}
	}
	if list == nil {
		return nil, nil
	}
	return list, nil
}

func (f field) readOne(given any, around Surroundings, key string) (any, error) {
	switch given := given.(type) {
	case nil:
		return nil, nil
	case bool:
		if f.holds == "switch" && !given {
			return nil, nil
		} else if f.holds == "switch" {
			return true, nil
		}
	case float64:
		return f.readOne(strconv.FormatFloat(given, 'f', -1, 64), around, key)
	case string:
		if text := strings.TrimSpace(given); text == "" {
			return nil, nil
		} else if len(text) <= maxText && !slices.Contains([]string{"switch", "pairs", "table"}, f.holds) {
			return f.readText(text, around, key)
		}
	case Settings:
		if len(given) == 0 {
			return nil, nil
		} else if f.holds == "table" {
			return read(f.columns, given, around, key+".")
		} else if f.holds == "pairs" && arePairs(given) {
			return given, nil
		}
	}
	return nil, mistake(key, "setting_wrong", "it is no %s, or is too long", f.holds)
}

func arePairs(given Settings) bool {
	for name, value := range given {
		if text, isText := value.(string); !isText || len(name)+len(text) > maxText {
			return false
		}
	}
	return len(given) <= maxItems
}

func (f field) readText(text string, around Surroundings, key string) (any, error) {
	switch {
	case f.holds == "unit" || f.holds == "group" || f.holds == "position":
		return f.readNumber(text, around, key)
	case f.holds == "sound" && !around.HasSound(text):
		return nil, mistake(key, "setting_unplugged", "this node has no such sound card")
	case len(f.Choices) > 0:
		return f.readChoice(text, around, key)
	}
	return input.Visible(text), nil
}

// readNumber returns the short form of one of this site's.
func (f field) readNumber(text string, around Surroundings, key string) (any, error) {
	digits, err := strconv.ParseUint(input.Plain(text), 10, 32)
	n := fusion.Number(digits)
	if err == nil && n == 0 {
		return nil, nil
	} else if n < fusion.LocalNumbers {
		n = fusion.NewNumber(around.Site, uint16(n))
	}
	if err != nil || !around.Has(f.holds, n) {
		return nil, mistake(key, "setting_nobody", "there is no %s %.20q", f.holds, text)
	}
	if short := uint16(n % fusion.LocalNumbers); short != 0 && n == fusion.NewNumber(around.Site, short) {
		return strconv.Itoa(int(short)), nil
	}
	return n.String(), nil
}

func (f field) readChoice(text string, around Surroundings, key string) (any, error) {
	reason := "setting_wrong"
	for _, c := range f.Choices {
		rest, begins := strings.CutPrefix(text, c.Value)
		switch {
		case !begins:
		case c.Then == "" && rest == "", c.Then == kind.SerialPort && around.HasPort(rest):
			return text, nil
		case c.Then == kind.HostPort && isHostPort(input.Plain(rest)):
			return c.Value + input.Plain(rest), nil
		case c.Then == kind.SerialPort && strings.HasPrefix(rest, "/"):
			reason = "setting_unplugged"
		}
	}
	return nil, mistake(key, reason, "%.80q is none of its choices at this node", text)
}

func isHostPort(text string) bool {
	host, port, err := net.SplitHostPort(text)
	_, badPort := strconv.ParseUint(port, 10, 16)
	return err == nil && badPort == nil && host != "" && !strings.ContainsAny(host, "/ ") && host[0] != '-'
}
