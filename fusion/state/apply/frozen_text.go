package apply

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// FrozenPartnersOrderByText recognises a partner's order that another site has passed on.
func FrozenPartnersOrderByText(m state.Message) bool {
	return m.Precedence == fusion.Flash && m.CallsOff.IsZero() && strings.Contains(m.Text, "【撤离令：立即撤离】")
}

// The functions below decide nothing. They keep our wording from showing twice, or where it no longer holds, in a
// text that may come from a site of any release. So those words must stay as they are.

// frozenWithoutDoubt drops the note that a marked alert may be real.
func frozenWithoutDoubt(text string) string {
	return strings.ReplaceAll(text, state.MayBeRealNote, "")
}

// FrozenBareTitle also drops "(extended until …)".
func FrozenBareTitle(title string) string {
	bare, _, _ := strings.Cut(state.FrozenWithoutLifted(title), state.ExtendedMark)
	return bare
}
