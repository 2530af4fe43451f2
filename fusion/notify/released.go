package notify

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// released reports whether somebody who got an earlier message is surely outside a warning's area now. Somebody
// whom only a narrower audience leaves out may still be in danger, and a deputy acts for people who are.
func released(n state.Notice, r state.Recipient) bool {
	deputy := r.StandIn.For != "" || r.StandIn.Open
	if !n.Kind.Warns() || r.Why != state.GotEarlier || deputy || n.Part(r.Part).AllClear {
		return false
	}
	if (resident{Contact: state.Contact{Duty: r.Duty}}).inAudienceOf(n) {
		return true // so the area has left them out
	}
	// The audience leaves them out, so the area must show it: it has only division codes, and theirs isn't touched.
	drawn := func(z warning.Zone) bool { return len(z.Polygons)+len(z.Circles)+len(z.Lines) > 0 }
	hasShapes := slices.ContainsFunc(n.Warning.Parts, func(p warning.Part) bool {
		return slices.ContainsFunc(p.Area, drawn)
	})
	return !hasShapes && !n.Warning.Touches(r.Division)
}

// ForReader returns a notice with the words for one recipient. People who are no longer in the area are told
// so, instead of what to do there.
func ForReader(n state.Notice, r state.Recipient) state.Notice {
	if !released(n, r) {
		return n
	}
	const words = "您已不在本条预警范围内，请勿前往预警区域。" // "You are no longer in this warning's area. Don't go there."
	w := n.Warning.Warning
	w.Parts = slices.Clone(w.Parts)
	for i, p := range w.Parts {
		old := p.Text()
		t := warning.Text{Language: "zh-CN", Event: old.Event, Issuer: old.Issuer, Instruction: words,
			Headline: "您已不在" + p.HazardName() + p.Colour.Name() + "预警范围内",
			Wordings: []warning.Wording{{Means: warning.SMS, Text: words}, {Means: warning.Speaker, Text: words}}}
		if place := old.Place(); place != "" && !frozenUnnamedPlace(place) {
			t.Places, t.Description = old.Places, "预警范围现为："+place+"。"
		}
		w.Parts[i].Texts = []warning.Text{t}
	}
	n.Warning = &state.StoredWarning{Warning: w}
	return n
}

// frozenUnnamedPlace recognises "your area", which older releases write for an area without a name.
func frozenUnnamedPlace(place string) bool { return place == "您所在区域" }
