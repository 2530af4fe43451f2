package capxml

import (
	"regexp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
)

// reader reads one message.
type reader struct {
	file     *file
	notes    warning.Notes
	national bool           // it has the national layout
	chinese  bool           // it has the national layout or a national identifier
	zone     *time.Location // for times without an offset; nil if that would be a guess
}

// text returns a child's text, cut to the limit.
func (r *reader) text(e *xmlfile.Element, name string) string {
	s := e.Text(name)
	if len(s) > maxText {
		r.notes.Add("<%s> was cut to %d KB", name, maxText>>10)
	}
	return fusion.Shorten(s, maxText)
}

// enumValue returns the allowed value that a child element has, as the schema spells it, or "".
func (r *reader) enumValue(e *xmlfile.Element, name string, allowed []string) string {
	given := e.Text(name)
	word := canonical(given, allowed)
	switch {
	case given == "":
		r.notes.Add("<%s> is missing or empty; it was read as unknown", name)
	case word == "":
		r.notes.Add("<%s> %.40q is not defined; it was read as unknown", name, given)
	case word != given:
		r.notes.Add("<%s> %.40q was read as %s", name, given, word)
	}
	return word
}

// enumValues returns the allowed values of all children with a name, each once.
func (r *reader) enumValues(e *xmlfile.Element, name string, allowed []string) []string {
	var found []string
	for _, child := range e.All(name) {
		switch word := canonical(child.Text(), allowed); {
		case word == "" && child.Text() != "":
			r.notes.Add("<%s> %.40q is not defined; it was left out", name, child.Text())
		case word != "" && !slices.Contains(found, word):
			found = append(found, word)
		}
	}
	return found
}

// requiredEnumValue is enumValue for an element that must not be guessed.
func (r *reader) requiredEnumValue(e *xmlfile.Element, name string, allowed []string) (string, error) {
	if len(e.All(name)) > 1 {
		return "", refuse("bad_warning", "the message has more than one <%s>", name)
	}
	if canonical(e.Text(name), allowed) == "" {
		return "", refuse("bad_warning", "<%s> is %.40q, but must be one of %v", name, e.Text(name), allowed)
	}
	return r.enumValue(e, name, allowed), nil
}

// capTime matches the only form that CAP allows, such as 2026-12-01T08:30:00+08:00.
var capTime = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[-+]\d\d:\d\d$`)

const timeShown = "2006-01-02 15:04:05 -07:00"

// time reads a time, or returns zero.
func (r *reader) time(name, given string) time.Time {
	if given == "" {
		return time.Time{}
	}
	plain := input.Plain(fusion.Shorten(given, maxName))
	t, ok := warning.ParseTime(plain, r.zone)
	_, hasOffset := warning.ParseTime(plain, nil) // without a zone, only a time with an offset is accepted
	switch {
	case !ok:
		r.notes.Add("<%s> %.40q is not a time; it was left out", name, given)
	case !hasOffset:
		r.notes.Add("<%s> has no time zone; it was read as %s", name, t.Format(timeShown))
	case !r.national && !capTime.MatchString(given):
		r.notes.Add("<%s> %.40q is not in CAP's form; it was read as %s", name, given, t.Format(timeShown))
	}
	return t
}

// checkOrder notes children that the schema wants elsewhere. Their order doesn't matter to us.
func (r *reader) checkOrder(e *xmlfile.Element, order []string) {
	last := 0
	for _, child := range e.Children {
		at := slices.Index(order, child.Name)
		if at >= 0 && at < last && !r.national {
			r.notes.Add("the children of <%s> are out of order", e.Name)
			return
		}
		last = max(last, at)
	}
}
