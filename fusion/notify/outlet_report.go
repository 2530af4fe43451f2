package notify

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// OutletFailed notes that an outlet has refused a publication after taking it. reference is one that Publish
// returned. A refusal of a notice that has ended changes nothing. After an error the outlet should report again.
func (s *Sender) OutletFailed(ctx context.Context, outlet, reference string, cause error) error {
	o, err := state.Look(s.deps.Record, func(v *state.View) (state.NoticeOutlet, error) {
		return findPublication(v, outlet, reference)
	})
	if err != nil || o.Outcome != state.AttemptSent {
		return err
	}
	o.Outcome = state.AttemptFailed
	o.Reason, o.Detail = s.storableReason(Label(fusion.ReasonOf(cause))), Label(fusion.DetailOf(cause))
	return s.write(ctx, command.NoticeOutlet, state.OutletStep{Notice: o.Notice, Attempt: o.Attempt})
}

// findPublication finds the publication of an open notice by one of its references.
func findPublication(v *state.View, outlet, reference string) (state.NoticeOutlet, error) {
	ids, err := v.OpenNotices()
	var errPending error
	for i := 0; i < len(ids) && err == nil; i++ {
		var outlets []state.NoticeOutlet
		outlets, err = v.NoticeOutlets(ids[i])
		for _, o := range outlets {
			switch {
			case o.Means != state.ByOutlet || o.Via != outlet:
			case slices.Contains(o.References, reference):
				return o, nil
			case o.UnderWay():
				errPending = fusion.E(fusion.Busy, "publication_under_way", "the publication isn't recorded yet")
			}
		}
	}
	if err == nil {
		err = errPending
	}
	return state.NoticeOutlet{}, err
}
