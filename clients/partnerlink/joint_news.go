package partnerlink

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	nameOfNotes = "系统提示"
	textJoined  = "已接通联合通话组，我方能听到本组的讲话和消息。" // "We have joined, and hear this group."
	textLeft    = "我方已退出联合通话组，听不到本组的讲话和消息。" // "We have left, and don't hear this group."
)

// followJoints tells our groups when the other side joins or leaves. After it has left, it withdraws our disclosure:
// the group believes that it is alone, and what it writes then must not cross later.
//
// A note's ID comes from the disclosure, so the record knows what was said, also after a cut or a restart.
func (k *link) followJoints(ctx context.Context) {
	ours, theirs := k.ours.Load(), k.theirs.Load()
	if ours == nil || theirs == nil {
		return
	}
	joined := map[fusion.ID]bool{}
	for _, p := range pairs(ours, theirs) {
		joined[p.ours] = true
	}
	for group, disclosure := range ours.Speech {
		note := partner.Text{ID: disclosure.Derive("joined"), Group: group, Name: nameOfNotes, Text: textJoined}
		var err error
		if joined[group] {
			err = k.deps.Gate.Post(ctx, *ours, note)
		} else if k.deps.Gate.Has(*ours, note.ID) {
			note.ID, note.Text = disclosure.Derive("left"), textLeft
			if err = k.deps.Gate.Post(ctx, *ours, note); err == nil {
				err = k.deps.Record.Write(ctx, command.DisclosureWithdraw, note.ID, state.IDKey{ID: disclosure})
			}
		}
		if err != nil && ctx.Err() == nil {
			k.deps.Log.DebugContext(ctx, "a joint group's change isn't recorded yet", "partner", k.partner.Name, "error", err)
		}
	}
}
