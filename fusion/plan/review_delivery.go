package plan

import (
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// AddDeliveries adds whom each step has reached. A step isn't done in the review while somebody hasn't got it.
func (out *Review) AddDeliveries(v *state.View, reader *delivery.Reader) error {
	for _, run := range out.Runs {
		steps, err := v.RunSteps(run.ID)
		if err != nil {
			return err
		}
		summaries, err := reader.Steps(steps)
		if err != nil {
			return err
		}
		byStep := make(map[int]*delivery.Summary)
		for _, s := range summaries {
			byStep[s.Step] = &s
		}
		for i, l := range out.Lines {
			if l.Run == run.ID {
				out.Lines[i].Delivery = byStep[l.N]
			}
		}
	}
	return nil
}

// incomplete reports whether a step has acted, but not everybody has said that they have it.
func (l ReviewLine) incomplete() bool {
	return l.State == state.StepDone && l.Delivery != nil && !l.Delivery.Done
}
