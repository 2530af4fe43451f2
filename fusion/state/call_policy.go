package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The call policy says when the recipients of a warning or a call list are telephoned, and how often: see CallRule.

// CallPolicy has a site's rules for calls (叫应规则).
type CallPolicy struct {
	Edited   bool          `json:"edited"`   // false: the configuration's rules apply
	Rules    []WarningRule `json:"rules"`    // the first that fits a person applies
	Lists    CallRule      `json:"lists"`    // the times of call lists
	Revision uint64        `json:"revision"` // rises with each change
}

// WarningRule is a rule with the warnings and people that it is for.
type WarningRule struct {
	CallRule
	Colours []warning.Colour `json:"colours"`          // the levels of warnings that it is for
	Duties  []string         `json:"duties,omitempty"` // words in a person's duty; "*": any duty; empty: everybody
}

// String describes the rules for the audit.
func (p CallPolicy) String() string {
	if !p.Edited {
		return "默认规则" // "default rules"
	}
	var lines []string
	for _, r := range append(slices.Clone(p.Rules), WarningRule{CallRule: p.Lists}) {
		words := []string{r.Name}
		for _, colour := range r.Colours {
			words = append(words, cmp.Or(colour.Name(), "未分级")) // "no level"
		}
		words = append(words, r.Duties...)
		if r.Confirm {
			words = append(words, "须确认") // "must confirm"
		}
		lines = append(lines, fmt.Sprintf("%s %d/%d/%d/%d秒 %d轮", // seconds, rounds
			strings.Join(words, " "), r.Unread, r.Read, r.Again, r.Overdue, r.Rounds))
	}
	return fusion.Shorten(strings.Join(lines, "；"), MaxText/4)
}

// CallPolicy returns the rules of a notice, or for the zero ID those that a new one would get.
func (v *View) CallPolicy(notice fusion.ID) (CallPolicy, error) {
	p, kept, err := kv.Find[CallPolicy](v.r, KeptPolicyKey(notice))
	if !kept && err == nil {
		p, _, err = kv.Find[CallPolicy](v.r, CallPolicyKey())
	}
	return p, err
}

func CallPolicyKey() kv.Key { return table.Roster.Named("c") }

// KeptPolicyKey holds the policy with which a notice began. It is written only when the site's policy changes.
func KeptPolicyKey(notice fusion.ID) kv.Key { return ListKey(notice, "Policy") }
