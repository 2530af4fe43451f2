package apply

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// These functions look for our own wording in a text that a site of any release may have written. So that wording is
// frozen: it must never change. Package state has more of them, in a file of the same name.

// ReadsAsPartnersOrder recognises a partner's order that another site has passed on, by "evacuate at once".
func ReadsAsPartnersOrder(m state.Message) bool {
	return m.Precedence == fusion.Flash && m.CallsOff.IsZero() && strings.Contains(m.Text, "【撤离令：立即撤离】")
}

// withoutMayBeRealNote drops the note that an alert which came during an exercise may be real.
func withoutMayBeRealNote(text string) string {
	return strings.ReplaceAll(text, state.MayBeRealNote, "")
}

// TitleWithoutNotes returns a warning's title without the notes that it was lifted or extended.
func TitleWithoutNotes(title string) string {
	bare, _, _ := strings.Cut(state.FrozenWithoutLifted(title), state.ExtendedMark)
	return bare
}
