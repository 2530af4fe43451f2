package radios

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// redirect sends a radio's message to the dispatchers' positions if its group or its slot's unit is gone. The
// record would refuse it, and it may be a call for help.
func (r *Texts) redirect(v *state.View, m state.Message, t trunk370.Text) (state.Message, error) {
	_, groupErr := v.Group(m.To[0])
	writer, unitErr := v.Unit(m.From)
	if groupErr == nil && unitErr == nil && !writer.Revoked {
		return m, nil
	}
	positions, err := v.Positions()
	if err != nil || len(positions) == 0 {
		return m, err
	}
	m.To, m.Precedence = nil, fusion.Immediate
	if len(positions) > state.MaxRecipients {
		r.deps.Log.Warn("a radio's text names only some positions, and the others see it among the unread texts",
			"gateway", t.Gateway, "positions", len(positions), "named", state.MaxRecipients)
		positions = positions[:state.MaxRecipients]
	}
	for _, p := range positions {
		m.To = append(m.To, p.Number)
	}
	// Mark it as a text from outside, with the radio's number as its sender.
	m.Outside = &state.Outside{Number: strconv.FormatUint(uint64(t.Radio), 10)}
	site, err := v.Site()
	if site.Exercise != "" && r.deps.Admits(t.Gateway, site.Exercise) { // the gateway takes part in an exercise
		m.CameInExercise(site.Exercise)
	}
	return m, err
}
