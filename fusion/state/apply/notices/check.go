package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// checkNotice checks a notice from a command or from another site, and sets what follows from its warning.
func checkNotice(c *apply.Change, n *state.Notice) error {
	if n.Warning != nil {
		if err := state.CheckWarning(n.Warning.Warning); err != nil {
			return err
		}
		if size := len(c.Encode(n.Warning)); size > state.MaxWarningSize {
			return refuse.Bad("warning_too_large", "the warning has %d octets, and may have %d", size, state.MaxWarningSize)
		}
		fillFromWarning(n)
	} else if err := cmp.Or(state.CheckText(n.Title), state.CheckText(n.Text)); err != nil {
		return err
	} else if state.Blank(n.Title) || n.Kind.Warns() {
		return refuse.Bad("title_missing", "a call list needs a title")
	}
	for _, a := range n.Files() {
		if err := c.CheckAttachment(a); err != nil {
			return err
		}
	}
	if len(n.Notes) > state.MaxNotes || slices.ContainsFunc(n.Notes, func(s string) bool { return len(s) > state.MaxNote }) {
		return refuse.Bad("bad_notice", "a notice has at most %d notes of %d octets", state.MaxNotes, state.MaxNote)
	}
	return cmp.Or(state.CheckLabel("exercise", n.Exercise), state.CheckLabel("source", n.Source),
		checkAudience(n.Audience), state.CheckCallRules(n.Rules))
}

func checkAudience(a state.Audience) error {
	if len(a.Units) > state.MaxNamed || len(a.Groups) > state.MaxChosen || len(a.Duties) > state.MaxChosen ||
		len(a.Announce) > state.MaxChosen {
		return refuse.Bad("audience_too_large",
			"an audience names at most %d units, and %d groups or duties", state.MaxNamed, state.MaxChosen)
	}
	for _, duty := range a.Duties {
		if err := state.CheckName("duty", duty); err != nil {
			return err
		}
	}
	return nil
}

// checkNamed refuses an audience with an unknown unit or group: a mistyped number would silently warn nobody.
func checkNamed(c *apply.Change, a state.Audience) error {
	for _, n := range a.Units {
		if !kv.Has(c, table.Unit.Of(n)) || !warnsHere(c, n) {
			return refuse.Missing("unit_unknown", "this site has no unit %s", n)
		}
	}
	for _, n := range slices.Concat(a.Groups, a.Announce) {
		if !kv.Has(c, table.Group.Of(n)) {
			return refuse.Missing("group_unknown", "no group %s", n)
		}
	}
	return nil
}

// warnsHere reports whether a unit gets its notices from this site. table.Copy marks the units of other sites.
func warnsHere(c *apply.Change, n fusion.Number) bool { return !kv.Has(c, table.Copy.Of(n)) }
