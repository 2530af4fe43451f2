package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Limits of a notice.
const (
	MaxWarningSize = 48 << 10 // octets of an encoded warning
	MaxReferences  = 16       // earlier messages that a warning names
	MaxNamed       = 2000     // units that an audience names
	MaxCallRules   = 16
	MaxNotes       = 48
	MaxNote        = 300       // octets
	maxIdentifier  = 256       // octets
	MaxChosen      = 64        // groups or duties that an audience names
	maxRuleTime    = 24 * 3600 // seconds
	maxRounds      = 100
)

// checkNotice checks a notice from a command or from another site, and sets what follows from its warning.
func (c *change) checkNotice(n *Notice) error {
	if n.Warning != nil {
		if err := CheckWarning(n.Warning.Warning); err != nil {
			return err
		}
		if size := len(c.Encode(n.Warning)); size > MaxWarningSize {
			return bad("warning_too_large", "the warning has %d octets, and may have %d", size, MaxWarningSize)
		}
		n.fillFromWarning()
	} else if err := cmp.Or(checkText(n.Title), checkText(n.Text)); err != nil {
		return err
	} else if blank(n.Title) || n.Kind.Warns() {
		return bad("title_missing", "a call list needs a title")
	}
	for _, a := range n.Files() {
		if err := c.checkAttachment(a); err != nil {
			return err
		}
	}
	if len(n.Notes) > MaxNotes || slices.ContainsFunc(n.Notes, func(s string) bool { return len(s) > MaxNote }) {
		return bad("bad_notice", "a notice has at most %d notes of %d octets", MaxNotes, MaxNote)
	}
	return cmp.Or(checkLabel("exercise", n.Exercise), checkLabel("source", n.Source), n.Audience.check(), CheckCallRules(n.Rules))
}

// CheckWarning returns the refusal that the record would give for a warning, whatever its size.
func CheckWarning(w warning.Warning) error {
	switch {
	case !slices.Contains([]warning.Kind{warning.Alert, warning.Update, warning.Cancel}, w.Kind),
		!slices.Contains([]warning.Status{warning.Actual, warning.Exercise, warning.Test}, w.Status):
		return bad("bad_warning", "the warning's kind or status is unknown")
	case w.ID.Identifier == "" || w.ID.Sent.IsZero():
		return bad("bad_warning", "a warning needs an identifier and a time")
	case len(w.Parts) == 0 && w.Kind != warning.Cancel:
		return bad("warning_empty", "the warning says nothing")
	case len(w.Refers) > MaxReferences:
		return bad("bad_warning", "a warning refers to at most %d others", MaxReferences)
	}
	for _, id := range append([]warning.ID{w.ID}, w.Refers...) {
		if !printable(id.Sender, maxIdentifier) || !printable(id.Identifier, maxIdentifier) || !validTimes(id.Sent) {
			return bad("bad_warning", "a sender and an identifier are printable text of at most %d octets, with a possible time", maxIdentifier)
		}
	}
	for _, p := range w.Parts {
		if err := checkPart(p); err != nil {
			return err
		}
	}
	return nil
}

func checkPart(p warning.Part) error {
	if len(p.Texts) == 0 || p.Colour > warning.Blue {
		return bad("bad_warning", "each part of a warning needs a text and a known colour")
	}
	if !validTimes(p.Period.Effective, p.Period.Onset, p.Period.Expires, p.Period.EventEnds) {
		return bad("bad_period", "the warning's period lies outside the years 1970 to 9000")
	}
	for _, z := range p.Area {
		points := append(slices.Concat(z.Lines...), slices.Concat(z.Polygons...)...)
		for _, circle := range z.Circles {
			points = append(points, circle.Centre)
			if !(circle.Metres >= 0 && circle.Metres <= 4e7) { // negated, so that NaN fails too
				return bad("bad_area", "a circle's radius is 0 to 40,000 km")
			}
		}
		if slices.ContainsFunc(points, func(p warning.Point) bool { return !p.Valid() }) ||
			slices.ContainsFunc(z.Polygons, func(g warning.Polygon) bool { return len(g) < 4 || g[0] != g[len(g)-1] }) {
			return bad("bad_area", "points are WGS 84 degrees, and a polygon is a closed ring with at least three corners")
		}
		for _, d := range z.Divisions {
			if err := checkDivision(cmp.Or(d, "?")); err != nil { // "?" makes an empty code fail too
				return err
			}
		}
	}
	return nil
}

// validTimes reports whether times are zero, or such that JSON can show them in any time zone.
func validTimes(times ...time.Time) bool {
	const year9000 = 221_845_392_000
	return !slices.ContainsFunc(times, func(t time.Time) bool { return !t.IsZero() && (t.Unix() < 0 || t.Unix() > year9000) })
}

// checkDivision accepts a division's full code, or none.
func checkDivision(d warning.Division) error {
	if DivisionOf(string(d)) != d {
		return bad("bad_code", "%.16q is no division's code of 12 digits", string(d))
	}
	return nil
}

func (a Audience) check() error {
	if len(a.Units) > MaxNamed || len(a.Groups) > MaxChosen || len(a.Duties) > MaxChosen || len(a.Announce) > MaxChosen {
		return bad("audience_too_large",
			"an audience names at most %d units, and %d groups or duties", MaxNamed, MaxChosen)
	}
	for _, duty := range a.Duties {
		if err := checkName("duty", duty); err != nil {
			return err
		}
	}
	return nil
}

// checkNamed refuses an audience with a mistyped number, which would silently warn nobody.
func (c *change) checkNamed(a Audience) error {
	for _, n := range a.Units {
		if !kv.Has(c, tUnit.Of(n)) || !c.warnsHere(n) {
			return missing("unit_unknown", "this site has no unit %s", n)
		}
	}
	for _, n := range slices.Concat(a.Groups, a.Announce) {
		if !kv.Has(c, tGroup.Of(n)) {
			return missing("group_unknown", "no group %s", n)
		}
	}
	return nil
}

// warnsHere reports whether a unit gets its notices from this site.
func (c *change) warnsHere(n fusion.Number) bool { return !kv.Has(c, tCopy.Of(n)) }

// CheckCallRules returns the refusal that the record would give for rules.
func CheckCallRules(rules []CallRule) error {
	if len(rules) > MaxCallRules {
		return bad("bad_rule", "there are at most %d rules for calls", MaxCallRules)
	}
	for _, r := range rules {
		badTime := min(r.Unread, r.Read, r.Again, r.Overdue) < 0 ||
			max(r.Unread, r.Read, r.Again, r.Overdue) > maxRuleTime
		if badTime || r.Rounds < 1 || r.Rounds > maxRounds {
			return bad("bad_rule", "rule %.40q: times are 0 to 24 hours, and there are 1 to %d rounds", r.Name, maxRounds)
		}
		if err := checkLabel("rule's name", r.Name); err != nil {
			return err
		}
	}
	return nil
}
