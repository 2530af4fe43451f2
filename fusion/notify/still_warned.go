package notify

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// stillWarned names a person's gravest red or orange warning that outlasts an ending. Otherwise "the rain warning is
// lifted" would be their last word during a flood.
func stillWarned(v *state.View, ending state.Notice, unit fusion.Number) (words string) {
	if ending.Kind != state.WarningCancelled && ending.Kind != state.WarningExpired {
		return ""
	}
	open, _ := v.OpenNotices() // the ending goes out even if the others can't be read
	rows, _ := writerRows(v, []fusion.Number{unit}, open)
	gravest := warning.Yellow
	for _, row := range rows {
		p := row.notice.Part(row.Part)
		applies := row.notice.Kind.Warns() && row.Why != state.GotEarlier && row.notice.Exercise == ending.Exercise
		if applies && !p.AllClear && p.Name() != "" && p.Colour.Above(gravest) {
			gravest, words = p.Colour, p.Name()+"仍有效。"
		}
	}
	return words
}
