package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file checks warnings and call rules before they enter the record.

// Limits of a notice.
const (
	MaxWarningSize = 48 << 10 // octets of an encoded warning
	MaxReferences  = 16       // earlier messages that a warning names
	MaxNamed       = 2000     // units that an audience names
	MaxCallRules   = 16
	MaxNotes       = 48
	MaxNote        = 300       // octets
	MaxIdentifier  = 256       // octets
	MaxChosen      = 64        // groups or duties that an audience names
	maxRuleTime    = 24 * 3600 // seconds
	maxRounds      = 100
)

// CheckWarning returns the refusal that the record would give for a warning, whatever its size.
func CheckWarning(w warning.Warning) error {
	switch {
	case !slices.Contains([]warning.Kind{warning.Alert, warning.Update, warning.Cancel}, w.Kind),
		!slices.Contains([]warning.Status{warning.Actual, warning.Exercise, warning.Test}, w.Status):
		return refuse.Bad("bad_warning", "the warning's kind or status is unknown")
	case w.ID.Identifier == "" || w.ID.Sent.IsZero():
		return refuse.Bad("bad_warning", "a warning needs an identifier and a time")
	case len(w.Parts) == 0 && w.Kind != warning.Cancel:
		return refuse.Bad("warning_empty", "the warning says nothing")
	case len(w.Refers) > MaxReferences:
		return refuse.Bad("bad_warning", "a warning refers to at most %d others", MaxReferences)
	}
	for _, id := range append([]warning.ID{w.ID}, w.Refers...) {
		if !Printable(id.Sender, MaxIdentifier) || !Printable(id.Identifier, MaxIdentifier) || !validTimes(id.Sent) {
			return refuse.Bad("bad_warning", "a sender and an identifier are printable text of at most %d octets, with a possible time", MaxIdentifier)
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
		return refuse.Bad("bad_warning", "each part of a warning needs a text and a known colour")
	}
	if !validTimes(p.Period.Effective, p.Period.Onset, p.Period.Expires, p.Period.EventEnds) {
		return refuse.Bad("bad_period", "the warning's period lies outside the years 1970 to 9000")
	}
	for _, z := range p.Area {
		points := append(slices.Concat(z.Lines...), slices.Concat(z.Polygons...)...)
		for _, circle := range z.Circles {
			points = append(points, circle.Centre)
			if !(circle.Metres >= 0 && circle.Metres <= 4e7) { // negated, so that NaN fails too
				return refuse.Bad("bad_area", "a circle's radius is 0 to 40,000 km")
			}
		}
		if slices.ContainsFunc(points, func(p warning.Point) bool { return !p.Valid() }) ||
			slices.ContainsFunc(z.Polygons, func(g warning.Polygon) bool { return len(g) < 4 || g[0] != g[len(g)-1] }) {
			return refuse.Bad("bad_area", "points are WGS 84 degrees, and a polygon is a closed ring with at least three corners")
		}
		for _, d := range z.Divisions {
			if err := CheckDivision(cmp.Or(d, "?")); err != nil { // "?" makes an empty code fail too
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

// CheckDivision accepts a division's full code, or none.
func CheckDivision(d warning.Division) error {
	if DivisionOf(string(d)) != d {
		return refuse.Bad("bad_code", "%.16q is no division's code of 12 digits", string(d))
	}
	return nil
}

// CheckCallRules returns the refusal that the record would give for rules.
func CheckCallRules(rules []CallRule) error {
	if len(rules) > MaxCallRules {
		return refuse.Bad("bad_rule", "there are at most %d rules for calls", MaxCallRules)
	}
	for _, r := range rules {
		badTime := min(r.Unread, r.Read, r.Again, r.Overdue) < 0 ||
			max(r.Unread, r.Read, r.Again, r.Overdue) > maxRuleTime
		if badTime || r.Rounds < 1 || r.Rounds > maxRounds {
			return refuse.Bad("bad_rule", "rule %.40q: times are 0 to 24 hours, and there are 1 to %d rounds", r.Name, maxRounds)
		}
		if err := CheckLabel("rule's name", r.Name); err != nil {
			return err
		}
	}
	return nil
}
