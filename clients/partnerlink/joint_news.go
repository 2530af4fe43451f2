package partnerlink

import (
	"cmp"
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A group is told when its joint group begins and ends. A note's ID comes from the disclosure, so the record knows
// what was said, also after a cut or a restart.
const (
	nameOfNotes = "系统提示"
	textJoined  = "已接通联合通话组，我方能听到本组的讲话和消息。" // "We have joined, and hear this group."
	textEnded   = "联合通话组已结束，双方互相听不到讲话和消息。"  // "It has ended: neither side hears the other."

	endTellTime = state.Millis(24 * 3600e3) // for how long an end is news
)

func joinedNote(disclosure fusion.ID) fusion.ID { return disclosure.Derive("joined") }

func (l *Links) wasTold(note fusion.ID) bool {
	_, told := state.Find(l.deps.Record, (*state.View).Message, note)
	return told
}

// tellOnce is called again and again, so a failure is only logged.
func (l *Links) tellOnce(ctx context.Context, note fusion.ID, from state.Partner, group fusion.Number, text string) {
	if _, exists := state.Find(l.deps.Record, (*state.View).Group, group); !exists || l.wasTold(note) {
		return
	}
	m := state.Message{From: from.Unit, To: []fusion.Number{group}, Text: nameOfNotes + "：" + text,
		Precedence: fusion.Routine, Real: true}
	if err := l.deps.Record.Write(ctx, command.MessagePost, note, m); err != nil {
		l.deps.Log.DebugContext(ctx, "a group isn't told of its partner yet", "partner", from.Name, "error", err)
	}
}

// followJoints tells our groups when the other side joins. After that has left, it withdraws our disclosure: the group
// believes that it is alone, and what it writes then must not cross later. A stand-in's picture doesn't show
// that its site has left, since it lacks what the majority has joined meanwhile.
func (k *link) followJoints(ctx context.Context) {
	ours, theirs := k.ours.Load(), k.theirs.Load()
	if ours == nil || theirs == nil {
		return
	}
	joined := map[fusion.ID]bool{}
	for _, p := range pairs(ours, theirs) {
		joined[p.ours] = true
	}
	for group, d := range ours.Speech {
		if joined[group] {
			k.tellOnce(ctx, joinedNote(d), k.partner, ours.Groups[group], textJoined)
		} else if !k.standIn.there && k.wasTold(joinedNote(d)) {
			if err := k.deps.Record.Write(ctx, command.DisclosureWithdraw, d.Derive("left"), state.IDKey{ID: d}); err != nil {
				k.deps.Log.DebugContext(ctx, "a joint group isn't ended yet", "partner", k.partner.Name, "error", err)
			}
		}
	}
}

// tellEnds tells our groups of the joint groups that have ended, for whatever reason. It needs no link.
func (l *Links) tellEnds(ctx context.Context, p state.Partner, disclosures []state.Disclosure) {
	for _, d := range disclosures {
		isNews := d.Partner == p.ID && d.Has(state.DisclosedSpeech) && l.hasJustEnded(d)
		if isNews && len(d.Groups) == 1 && l.wasTold(joinedNote(d.ID)) {
			l.tellOnce(ctx, d.ID.Derive("ended"), p, d.Groups[0], textEnded)
		}
	}
}

func (l *Links) hasJustEnded(d state.Disclosure) bool {
	return d.Over(l.now()) && l.now()-min(d.Until, cmp.Or(d.Ended, d.Until)) < endTellTime
}
