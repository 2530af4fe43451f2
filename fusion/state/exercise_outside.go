package state

import "github.com/guantong-net/guantong/fusion"

// mayBeReal ends a text that a gateway of an exercise has brought.
const mayBeReal = "（演练期间收到，可能是真实险情，请核实）"

// CameInExercise notes that a text from outside came by a gateway that takes part in an exercise. Only a bare
// "received" gets the mark. Any other text may be a call for help, so it stays real, and gets a note in its words,
// where no page, export or other site can lose it.
func (m *Message) CameInExercise(name string) {
	if m.Precedence == fusion.Routine {
		m.Exercise = name
	} else {
		m.Text += mayBeReal
	}
}
