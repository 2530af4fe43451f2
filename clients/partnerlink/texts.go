package partnerlink

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// copyTexts posts the partner's messages in the joint groups. It reads them from the picture, so those that were
// written during a cut come afterwards.
func (k *link) copyTexts(ctx context.Context) error {
	tick := time.NewTicker(interval / 4)
	defer tick.Stop()
	done := map[fusion.ID]bool{}
	for {
		select {
		case <-ctx.Done():
			return nil
		case note := <-k.notes:
			k.refuse(k.deps.Gate.Post(ctx, *k.ours.Load(), note))
		case <-tick.C:
			k.followJoints(ctx)
			k.storeAddresses(ctx)
			done = k.copyNewTexts(ctx, done)
		}
	}
}

// copyNewTexts returns the messages of the present picture that need no further try.
func (k *link) copyNewTexts(ctx context.Context, before map[fusion.ID]bool) map[fusion.ID]bool {
	ours, theirs, done := k.ours.Load(), k.theirs.Load(), map[fusion.ID]bool{}
	for _, p := range pairs(ours, theirs) {
		var stalled, flashStalled bool // later messages wait, to keep the sequence; only flash ones pass chatter
		for _, m := range theirs.Messages {
			switch {
			case m.Group != p.theirs || m.Guest || (m.Exercise && !p.exercises):
			case before[m.ID], !m.StandsFor.IsZero() && k.wasTold(partner.MessageID(k.partner, m.StandsFor)):
				done[m.ID] = true
			case !stalled || (m.Flash && !flashStalled):
				err := k.deps.Gate.Post(ctx, *ours, textOf(m, p.ours, k.deps.Now()))
				fault := fusion.FaultOf(err)
				done[m.ID] = err == nil || fault == fusion.BadRequest || fault == fusion.NotAllowed
				if !done[m.ID] {
					stalled, flashStalled = true, m.Flash
				}
				if backlog := m.At < k.State(k.partner.ID).Since; !backlog || !errors.Is(err, partner.ErrTooMuch) {
					k.refuse(err)
				}
			}
		}
	}
	return done
}

func textOf(m partner.DisclosedMessage, group fusion.ID, now time.Time) partner.Text {
	const roomForNotes = 40 // characters
	m.Text = partner.Dated(m.Text, m.At, state.MillisOf(now))
	if text := []rune(m.Text); len(text) > partner.MaxText-roomForNotes {
		m.Text = string(text[:partner.MaxText-roomForNotes]) + "……［过长，已截断］" // "too long, cut"
	}
	if m.Files > 0 {
		m.Text += fmt.Sprintf("［%d 个附件未共享］", min(m.Files, 99)) // "attachments not shared"
	}
	return partner.Text{ID: m.ID, Group: group, Name: m.Name, Text: m.Text, Exercise: m.Exercise,
		Flash: m.Order || m.Flash, Order: m.Order, CallsOff: m.CallsOff}
}
