package notify

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// stillWarned returns a sentence to go with a warning's end, such as 山洪红色预警仍有效 (the red flood warning still
// applies). It names the person's two latest red warnings in force, or else orange ones. Without it, "the rain warning
// is lifted" could be the last thing they hear during a flood.
func stillWarned(v *state.View, ending state.Notice, unit fusion.Number) string {
	if ending.Kind != state.WarningCancelled && ending.Kind != state.WarningExpired {
		return ""
	}
	open, _ := v.OpenNotices() // the ending goes out even if the others can't be read
	rows, _ := writerRows(v, []fusion.Number{unit}, open)
	for _, colour := range []warning.Colour{warning.Red, warning.Orange} {
		var hazards []string
		for _, row := range rows {
			p := row.notice.Part(row.Part)
			applies := row.Why != state.GotEarlier && row.notice.Exercise == ending.Exercise && !p.AllClear
			if name := p.HazardName(); applies && p.Colour == colour && name != "" && !slices.Contains(hazards, name) {
				hazards = append(hazards, name)
			}
		}
		if len(hazards) > 2 {
			hazards = []string{hazards[0], hazards[1] + "等"}
		}
		if len(hazards) > 0 {
			return strings.Join(hazards, "、") + colour.Name() + "预警仍有效。"
		}
	}
	return ""
}
