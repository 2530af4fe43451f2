package emergency

import (
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Plan maps the digits that reach an emergency number to that number, with and without a prefix for an
// outside line.
type Plan map[string]string

// National returns the emergency numbers of China: police, fire, ambulance, traffic accidents.
func National() []string { return []string{"110", "119", "120", "122"} }

const (
	minPrefixedDigits = 3 // shorter emergency numbers work only without a prefix
	localDigits       = 4 // of a number within a site
)

// NewPlan makes the plan of a site from its additional emergency numbers and its prefixes for an outside
// line.
func NewPlan(site fusion.Site, numbers, prefixes []string) Plan {
	p := make(Plan)
	for _, n := range append(National(), numbers...) {
		for _, prefix := range prefixes {
			if len(n) < minPrefixedDigits {
				continue // with the prefix 9, the number 12 would hide extension 912
			}
			full, err := fusion.ParseNumber(prefix+n, site)
			isFullNumberOfSite := err == nil && len(prefix+n) > localDigits && full.Site() == site
			if isFullNumberOfSite {
				continue // at site 1, the prefix 10 and the number 110 would hide unit 10110
			}
			p[prefix+n] = n
		}
	}
	for _, n := range append(National(), numbers...) {
		p[n] = n
	}
	return p
}

// Emergency returns the emergency number that somebody has dialled or typed, or "". It ignores a final #,
// which some telephones send, and commas, which stand for a pause after the prefix.
func (p Plan) Emergency(dialled string) string {
	text := input.Telephone(strings.ReplaceAll(input.Plain(dialled), ",", ""))
	if n := p[text]; n != "" {
		return n
	}
	return p[strings.TrimRight(text, "#")]
}

// Hidden reports whether dialling a unit, group or position would reach an emergency number instead. It
// returns these digits, and the digits to dial instead. Both are empty if there is no conflict.
func (p Plan) Hidden(n fusion.Number) (digits, instead string) {
	short := strconv.Itoa(int(n.Local()))
	switch {
	case p[short] != "":
		return short, n.String()
	case p[n.String()] != "":
		return n.String(), short
	}
	return "", ""
}
