package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The call policy is a site's rules for telephoning a warning's recipients, by the warning's colour and their duty.

// setCallPolicy changes the rules for future notices. Open notices keep the old ones, since a recipient refers to
// its rule by index.
func setCallPolicy(c *apply.Change, p state.CallPolicy) error {
	old, there := kv.Get[state.CallPolicy](c, state.CallPolicyKey())
	if err := c.CheckRevision(there, old.Revision, p.Revision, "set of rules"); err != nil {
		return err
	}
	if !p.Edited {
		p = state.CallPolicy{}
	} else if err := checkCallPolicy(p); err != nil {
		return err
	}
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		if !kv.Has(c, state.KeptPolicyKey(k.LastID())) {
			c.Save(state.KeptPolicyKey(k.LastID()), old)
		}
	}
	p.Revision, c.Detail = old.Revision+1, p.String()
	c.Save(state.CallPolicyKey(), p)
	return nil
}

func checkCallPolicy(p state.CallPolicy) error {
	rules, callsForRed := []state.CallRule{p.Lists}, false
	for _, r := range p.Rules {
		if len(r.Colours) == 0 || len(r.Colours) > int(warning.Blue)+1 || slices.Max(r.Colours) > warning.Blue {
			return refuse.Bad("rule_colours", "each rule names one to five colours")
		}
		if err := checkAudience((state.Audience{Duties: r.Duties})); err != nil {
			return err
		}
		rules, callsForRed = append(rules, r.CallRule), callsForRed || slices.Contains(r.Colours, warning.Red)
	}
	if !callsForRed {
		return refuse.Bad("rule_for_red", "at least one rule must be for red warnings")
	}
	return state.CheckCallRules(rules)
}
