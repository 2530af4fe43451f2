package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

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

func callPolicyKey() kv.Key { return tRoster.Named("c") }

// keptPolicyKey holds the policy with which a notice began, once the site's has changed.
func keptPolicyKey(notice fusion.ID) kv.Key { return listKey(notice, "Policy") }

func (p CallPolicy) check() error {
	rules, callsForRed := []CallRule{p.Lists}, false
	for _, r := range p.Rules {
		if len(r.Colours) == 0 || len(r.Colours) > int(warning.Blue)+1 || slices.Max(r.Colours) > warning.Blue {
			return bad("rule_colours", "each rule names one to five colours")
		}
		if err := (Audience{Duties: r.Duties}).check(); err != nil {
			return err
		}
		rules, callsForRed = append(rules, r.CallRule), callsForRed || slices.Contains(r.Colours, warning.Red)
	}
	if !callsForRed {
		return bad("rule_for_red", "at least one rule must be for red warnings")
	}
	return CheckCallRules(rules)
}

// String describes the rules for the audit.
func (p CallPolicy) String() string {
	if !p.Edited {
		return "默认规则"
	}
	var lines []string
	for _, r := range append(slices.Clone(p.Rules), WarningRule{CallRule: p.Lists}) {
		words := []string{r.Name}
		for _, colour := range r.Colours {
			words = append(words, cmp.Or(colour.Name(), "未分级"))
		}
		if words = append(words, r.Duties...); r.Confirm {
			words = append(words, "须确认")
		}
		lines = append(lines, fmt.Sprintf("%s %d/%d/%d/%d秒 %d轮",
			strings.Join(words, " "), r.Unread, r.Read, r.Again, r.Overdue, r.Rounds))
	}
	return fusion.Shorten(strings.Join(lines, "；"), MaxText/4)
}

// setCallPolicy changes the rules of later notices. Open ones keep theirs, since recipients name a rule by its place.
func (c *change) setCallPolicy(p CallPolicy) error {
	old, there := kv.Get[CallPolicy](c, callPolicyKey())
	if err := c.checkRevision(there, old.Revision, p.Revision, "set of rules"); err != nil {
		return err
	}
	if !p.Edited {
		p = CallPolicy{}
	} else if err := p.check(); err != nil {
		return err
	}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		if !kv.Has(c, keptPolicyKey(k.LastID())) {
			c.Save(keptPolicyKey(k.LastID()), old)
		}
	}
	p.Revision, c.detail = old.Revision+1, p.String()
	c.Save(callPolicyKey(), p)
	return nil
}

// CallPolicy returns the rules of a notice, or for the zero ID those that a new one would get.
func (v *View) CallPolicy(notice fusion.ID) (CallPolicy, error) {
	p, kept, err := kv.Find[CallPolicy](v.r, keptPolicyKey(notice))
	if !kept && err == nil {
		p, _, err = kv.Find[CallPolicy](v.r, callPolicyKey())
	}
	return p, err
}
