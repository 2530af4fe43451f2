package forms

import (
	"errors"
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/kind"
)

var (
	// place matches how the configuration's errors say which entry they mean.
	place = regexp.MustCompile(`^(?:[\w.]+\[\d+\](?: [^:]*)?[:.] ?|[\w ]+ "[^"]*": )+`)
	// quoted matches what was typed, which may look like a key.
	quoted = regexp.MustCompile(`"[^"]*"`)
)

// Blame turns an error of the configuration into the mistake of the field that it names first.
func (f Form) Blame(err error, files *SecretFiles) error {
	if e, isOurs := err.(*fusion.Error); isOurs {
		return e
	} else if errors.Is(err, kind.ErrNeedsNodePort) {
		return fusion.E(fusion.Conflict, "equipment_needs_node_port", "%v", kind.ErrNeedsNodePort)
	} else if errors.Is(err, kind.ErrNeedsName) || strings.Contains(err.Error(), "two gateways are called") {
		return mistake("name", "equipment_name_taken", "another device has it")
	}
	text, _, _ := strings.Cut(files.Explain(err), "\n")
	text = strings.TrimLeft(strings.TrimPrefix(place.ReplaceAllString(text, ""), f.Key), ".: ")
	key, words, first := "", quoted.ReplaceAllString(text, `""`), len(text)+1
	for _, x := range f.fields {
		section, _, _ := strings.Cut(x.Key, ".")
		for _, word := range []string{x.Key, strings.TrimSuffix(x.Key, "s"), section + ":"} {
			at := regexp.MustCompile(`(?:^|\W)` + regexp.QuoteMeta(word) + `(?:$|[^\w.])`).FindStringIndex(words)
			if at != nil && at[0] < first {
				key, first = x.Key, at[0]
			}
		}
	}
	if said, _, _ := find(refusals, text, true); strings.HasPrefix(said.Zh, "[") { // it begins with its field
		named := namedField.FindStringSubmatch(said.Zh)[1]
		if _, isField := f.label(named); isField {
			key = named
		}
	}
	if key == "" {
		return fusion.E(fusion.BadRequest, "equipment_wrong", "%s", text)
	}
	return mistake(key, "setting_wrong", "%s", strings.TrimPrefix(text, key+": "))
}
