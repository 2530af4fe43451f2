package notify

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Config says how people are reached.
type Config struct {
	PageWait time.Duration `yaml:"page_wait"` // how long a connected page has before a text is sent
	Lines    int           `yaml:"lines"`     // calls at once in the site; 0: nobody is called
	Ring     time.Duration `yaml:"ring"`      // how long a telephone rings
	Texts    int           `yaml:"texts"`     // texts at once for each gateway
	Rules    []Rule        `yaml:"rules"`     // the first that fits a person applies
	Lists    Times         `yaml:"lists"`     // for call lists
	// Announce are the groups in which red and orange warnings are spoken.
	Announce []fusion.Number `yaml:"announce"`
	// Unit writes the messages that field terminals get; 0: a unit 预警发布, which is made when needed.
	Unit fusion.Number `yaml:"unit"`
	// TextExpiry says that an expiry is also sent as a text, and not only shown on pages.
	TextExpiry bool `yaml:"text_expiry"`
}

// Rule says who is called for a warning, and when.
type Rule struct {
	Name    string           `yaml:"name"`
	Colours []warning.Colour `yaml:"colours"`
	Duties  []string         `yaml:"duties"`  // words in a person's duty; "*": any duty; empty: everybody
	Confirm bool             `yaml:"confirm"` // otherwise it is enough to reach the person
	Times   `yaml:",inline"`
}

// Times is the timing of a state.CallRule. Unread, Read and Overdue count from when the person was listed.
type Times struct {
	Unread  time.Duration `yaml:"unread"`  // until the first call
	Read    time.Duration `yaml:"read"`    // the same, if the person has read the notice; 0: as Unread
	Again   time.Duration `yaml:"again"`   // between two rounds of the person's telephones; default: 2 min
	Rounds  int           `yaml:"rounds"`  // then the person is left to the dispatchers; default: 10
	Overdue time.Duration `yaml:"overdue"` // until the level above is told; 0: never
}

const (
	defaultAgain   = 2 * time.Minute
	defaultRounds  = 10
	listRuleName   = "叫应"     // call list
	followUpName   = "只能电话通知" // can only be told by telephone
	followUpRounds = 3
	maxLines       = 500
	maxRing        = 3 * time.Minute
)

// Check reports what is wrong with the configuration.
func (c Config) Check() error {
	var errs []error
	if c.Lines < 0 || c.Lines > maxLines || c.Texts < 1 || c.Texts > state.MaxFindings {
		errs = append(errs, fmt.Errorf("lines is 0 to %d, and texts is 1 to %d", maxLines, state.MaxFindings))
	}
	if c.PageWait < 0 || c.Ring < time.Second || c.Ring > maxRing {
		errs = append(errs, fmt.Errorf("page_wait can't be negative, and ring is 1s to %v", maxRing))
	}
	for i, r := range c.Rules {
		if len(r.Colours) == 0 {
			errs = append(errs, fmt.Errorf("rule %d names no colours", i+1))
		}
	}
	for _, rules := range [][]state.CallRule{c.warningRules(), c.listRules()} {
		if err := state.CheckCallRules(rules); err != nil {
			errs = append(errs, errors.New(fusion.DetailOf(err)))
		}
	}
	return errors.Join(errs...)
}

func (c Config) warningRules() (rules []state.CallRule) {
	for _, r := range c.Rules {
		rules = append(rules, r.rule(r.Name, r.Confirm))
	}
	return rules
}

// followUp is the rule for people who got an earlier message only by telephone.
func (c Config) followUp() state.CallRule {
	return Times{Unread: c.PageWait, Rounds: followUpRounds}.rule(followUpName, false)
}

// rulesOf returns the rules for a kind of notice.
func (c Config) rulesOf(kind state.NoticeKind) []state.CallRule {
	switch kind {
	case state.CallList:
		return c.listRules()
	case state.WarningIssued:
		return c.warningRules()
	case state.WarningExpired:
		return nil
	case state.WarningCancelled:
		return []state.CallRule{c.followUp()}
	}
	// An update or an extension.
	rules := append(c.warningRules(), c.followUp())
	return rules[:min(len(rules), state.MaxCallRules)]
}

// followUpNumber returns the number of the follow-up among the rules for a kind of notice, or 0.
func (c Config) followUpNumber(kind state.NoticeKind) int {
	return 1 + slices.Index(c.rulesOf(kind), c.followUp())
}

func (c Config) listRules() []state.CallRule {
	return []state.CallRule{c.Lists.rule(listRuleName, true)}
}

func (t Times) rule(name string, confirm bool) state.CallRule {
	return state.CallRule{Name: name, Confirm: confirm, Unread: seconds(t.Unread), Read: seconds(cmp.Or(t.Read, t.Unread)),
		Again: seconds(cmp.Or(t.Again, defaultAgain)), Rounds: cmp.Or(t.Rounds, defaultRounds), Overdue: seconds(t.Overdue)}
}

func seconds(d time.Duration) int { return int(d.Round(time.Second) / time.Second) }

func duration(seconds int) time.Duration { return time.Duration(seconds) * time.Second }

// ruleFor returns the number of the rule for a colour and a duty, counted from 1, or 0.
func (c Config) ruleFor(colour warning.Colour, duty string) int {
	return 1 + slices.IndexFunc(c.Rules, func(r Rule) bool { return slices.Contains(r.Colours, colour) && hasDuty(duty, r.Duties) })
}

const anyDuty = "*"

// hasDuty reports whether duty contains one of the words. An empty list matches everybody.
func hasDuty(duty string, words []string) bool {
	if len(words) == 0 {
		return true
	}
	return duty != "" && slices.ContainsFunc(words, func(w string) bool { return w == anyDuty || strings.Contains(duty, w) })
}

// forNotice returns the configuration with the rules that were edited in the console, if the notice has such.
func (c Config) forNotice(v *state.View, id fusion.ID) (Config, error) {
	policy, err := v.CallPolicy(id)
	if !policy.Edited {
		return c, err
	}
	c.Rules, c.Lists = nil, timesOf(policy.Lists)
	for _, r := range policy.Rules {
		c.Rules = append(c.Rules,
			Rule{Name: r.Name, Colours: r.Colours, Duties: r.Duties, Confirm: r.Confirm, Times: timesOf(r.CallRule)})
	}
	return c, err
}

func timesOf(r state.CallRule) Times {
	return Times{Unread: duration(r.Unread), Read: duration(r.Read), Again: duration(r.Again), Rounds: r.Rounds,
		Overdue: duration(r.Overdue)}
}

// CallPolicy returns the rules that a new notice would get: the edited ones, or else the configuration's.
func (s *Sender) CallPolicy(v *state.View) (state.CallPolicy, error) {
	policy, err1 := v.CallPolicy(fusion.ID{})
	cfg, err2 := s.cfg.forNotice(v, fusion.ID{})
	policy.Rules, policy.Lists = []state.WarningRule{}, cfg.listRules()[0]
	for _, r := range cfg.Rules {
		policy.Rules = append(policy.Rules,
			state.WarningRule{CallRule: r.rule(r.Name, r.Confirm), Colours: r.Colours, Duties: r.Duties})
	}
	return policy, cmp.Or(err1, err2)
}
