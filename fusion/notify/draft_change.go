package notify

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// headed returns a new part's text with a heading in each wording, so that outlets and older sites have it too.
// The title of an update says what has changed.
func headed(w warning.Warning, p warning.Part, earlier state.Notice) warning.Text {
	t, h := p.Text(), headingOf(w, p)
	old := h
	if earlier.Warning != nil {
		old, h.change = headingOf(earlier.Warning.Warning, earlier.Part(0)), changeBetween(earlier, p)
		t.Headline = withoutChange(t.Title()) + h.change
	}
	for i, x := range t.Wordings {
		t.Wordings[i].Text = h.before(old.strip(h.strip(x.Text))) // the dispatcher may have kept the earlier text
	}
	// The template's speech only repeats its full text, and would cost minutes on Beidou.
	if full := t.For(); h.before(full) == full && h.strip(full) == h.strip(t.For(warning.Speaker)) {
		t.Wordings = slices.DeleteFunc(t.Wordings, func(x warning.Wording) bool { return x.Means == warning.Speaker })
	}
	return t
}

// changeBetween says how an update differs from the earlier message, the weightiest change first: hazard or colour,
// then area, then end. （由橙色升级，范围扩大） is "raised from orange, area enlarged". If none of them has changed,
// it returns （内容有变）, "content changed".
func changeBetween(earlier state.Notice, p warning.Part) string {
	var changes []string
	switch old := earlier.Part(0); {
	case len(earlier.Warning.Parts) > 1: // its readers had different hazards or colours
	case old.HazardName() != "" && old.HazardName() != p.HazardName():
		changes = append(changes, "原为"+strings.NewReplacer("（", "", "）", "").Replace(old.Name()))
	case old.Colour.Above(p.Colour):
		changes = append(changes, "由"+old.Colour.Name()+"降级")
	case old.Colour != warning.NoColour && old.Colour != p.Colour:
		changes = append(changes, "由"+old.Colour.Name()+"升级")
	}
	var area warning.Area
	for _, old := range earlier.Warning.Parts {
		area = append(area, old.Area...)
	}
	switch keepsAll, addsNone := includes(p.Area, area), includes(area, p.Area); {
	case keepsAll && addsNone:
	case keepsAll:
		changes = append(changes, "范围扩大")
	case addsNone:
		changes = append(changes, "范围缩小")
	default:
		changes = append(changes, "范围调整")
	}
	switch was, end := earlier.Warning.End(), p.Period.End(); {
	case was.IsZero() || end.Sub(was).Abs() < time.Minute: // the form has no seconds
	case end.After(was):
		changes = append(changes, "延长至"+warning.TimeInWords(end))
	default:
		changes = append(changes, "提前至"+warning.TimeInWords(end)+"结束")
	}
	return "（" + cmp.Or(strings.Join(changes, "，"), "内容有变") + "）"
}

// includes reports whether an area surely has all of another. The empty area is everywhere.
func includes(outer, inner warning.Area) bool {
	if len(outer) == 0 || len(inner) == 0 {
		return len(outer) == 0
	}
	divisions := outer.Divisions()
	lacks := func(d warning.Division) bool {
		return !slices.ContainsFunc(divisions, func(o warning.Division) bool { return d.At(o.Level()) == o })
	}
	return !slices.ContainsFunc(inner, func(z warning.Zone) bool {
		if len(z.Divisions) > 0 {
			return slices.ContainsFunc(z.Divisions, lacks)
		}
		return !slices.ContainsFunc(outer, func(o warning.Zone) bool {
			return slices.Equal(o.Circles, z.Circles) && reflect.DeepEqual(o.Lines, z.Lines) &&
				slices.EqualFunc(o.Polygons, z.Polygons, slices.Equal[warning.Polygon])
		})
	})
}

// extended puts a part's new end into one of its texts. The words stay, since some people haven't got the
// warning itself. by is this site's name if it extends another issuer's warning, and otherwise empty.
func extended(w warning.Warning, p warning.Part, t warning.Text, by string) warning.Text {
	p.Texts = []warning.Text{t}
	old := headingOf(w, p)
	h := old
	h.issuer, h.change = cmp.Or(by, t.Issuer), state.ExtendedMark+warning.TimeInWords(p.Period.Expires)+"）"
	title := withoutChange(t.Title())
	var wordings []warning.Wording
	for _, means := range []warning.Means{warning.SMS, warning.Speaker} {
		words := old.strip(t.For(means))
		if h.name == "" && !strings.Contains(words, "预警") && !strings.Contains(words, title) {
			words = title + "：" + words // nothing else says what it is about
		}
		wordings = append(wordings, warning.Wording{Means: means, Text: h.before(words)})
	}
	t.Issuer, t.Headline, t.Wordings = h.issuer, title+h.change, wordings
	return t
}
