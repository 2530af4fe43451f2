package spoken

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
)

// CheckupName is the caller and talker of a test, on consoles and in the record.
const CheckupName = "汛前检查"

// TestCall calls one target, says that this is a test, and asks for the key. It needs no speech program.
func (c *Caller) TestCall(ctx context.Context, id fusion.ID, to switchboard.Target,
	ring time.Duration) (notify.Outcome, error) {
	defer c.forget(id)
	prompts := c.deps.Voice.prompts
	to.From = c.cfg.From
	return c.dial(ctx, notify.Call{ID: id, Ring: ring}, to,
		callSounds{speech: prompts.testCall(), closing: prompts.confirmed(), talker: CheckupName})
}

// RadioCheck asks a group's listeners to answer. It has the lowest rank, so it interrupts nobody.
func (a Announcer) RadioCheck(ctx context.Context, group fusion.Number) (err error) {
	if a.Conference(group) {
		return fusion.E(fusion.NotAllowed, "conference", "%s is a conference, which gets no announcements", group)
	}
	x := announcement{Announcer: a, talk: fusion.GroupTalk(group), level: fusion.Routine,
		leg: &floorLeg{indications: make(chan talk.Indication, 64)}}
	options := talk.JoinOptions{Name: CheckupName, Via: "console", MayTalk: true}
	if x.seat, err = a.Talks.Join(ctx, x.talk, x.leg, options); err != nil {
		return err
	}
	defer x.seat.Leave()
	_, err = x.speak(ctx, slices.Concat(chime(), a.Voice.prompts.testRadio()))
	return err
}
