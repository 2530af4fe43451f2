package api

import (
	"context"

	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// The client's messages about speech. Package participant carries them out; here are the caller's rights.

// Floor implements participant.Client.
func (c *conn) Floor(i talk.Indication) { c.send(floorFrame{T: "floor", Indication: i}) }

// Media implements participant.Client.
func (c *conn) Media(connected bool) { c.send(mediaFrame{T: "media", Connected: connected}) }

// Slot implements participant.Client.
func (c *conn) Slot(slot int, info *voice.Info) { c.send(slotOf(slot, info)) }

// rights gives what the caller may do in conversations now.
func (c *conn) rights() (participant.Rights, error) {
	vis, err := c.currentVisibility()
	return func(t fusion.Talk, monitor bool) (talk.JoinOptions, bool, error) {
		return c.joinOptions(vis, t, monitor)
	}, err
}

func (c *conn) joinOptions(
	vis *visibility, t fusion.Talk, monitor bool,
) (opt talk.JoinOptions, fullDuplex bool, err error) {
	opt = talk.JoinOptions{Name: vis.Unit.Label(), Via: "console", Terminal: c.id, Priority: identity.FloorPriority(vis.User.Roles),
		Dispatcher: vis.May(identity.BreakIn), Monitor: monitor}
	if monitor {
		if err := vis.Need(identity.Monitor); err != nil {
			return opt, false, err
		}
	}
	if t.Group == 0 { // the conversation is a call
		return c.hub.callOptions(vis, t, opt)
	}
	err = c.hub.record.View(func(v *state.View) error {
		if err := calls.GroupOptions(v, vis, t.Group, &opt); err != nil {
			return err
		}
		_, err := v.ConferenceOf(t.Group)
		inConference := err == nil
		fullDuplex = inConference && opt.MayTalk
		if inConference && c.caller.OnPhone() {
			opt.Via = presence.Mobile // only somebody at a console becomes the chair
		}
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			return err
		}
		return nil
	})
	return opt, fullDuplex, err
}

func (h *hub) callOptions(vis *visibility, t fusion.Talk, opt talk.JoinOptions) (talk.JoinOptions, bool, error) {
	unknown := fusion.E(fusion.NotFound, "call_unknown", "there is no such call")
	call, ok := h.desk.Call(t.Call)
	if !ok || !seesLiveCall(vis, call) {
		return opt, false, unknown
	}
	if !isParty(vis, call) && !opt.Monitor {
		return opt, false, fusion.E(fusion.NotAllowed, "not_yours", "you take no part in this call; you may monitor it")
	}
	opt.MayTalk, opt.Mark = !opt.Monitor, talk.CallMark(call.Exercise)
	fullDuplex := !call.Floor && !opt.Monitor // in a call with a floor, people press a key to talk
	return opt, fullDuplex, nil
}

func (c *conn) offer(ctx context.Context, f clientFrame) error {
	if f.SDP == "" {
		return bad("bad_message", "sdp holds the offer")
	}
	answer, err := c.speech.Offer(ctx, withPtime(f.SDP, f.Ptime))
	if err == nil {
		c.send(answerFrame{T: "answer", Re: f.ID, SDP: answer})
	}
	return err
}

// uplink tells a talker how much of their speech has arrived.
func (c *conn) uplink(_ context.Context, f clientFrame) error {
	c.send(uplinkFrame{T: "uplink", Re: f.ID, Packets: c.speech.Uplink()})
	return nil
}

// join takes part in a conversation. Joining again only gives its present state.
func (c *conn) join(ctx context.Context, f clientFrame, vis *visibility) error {
	if f.Talk.IsZero() {
		return bad("bad_message", "talk says which conversation")
	}
	opt, fullDuplex, err := c.joinOptions(vis, f.Talk, f.Monitor)
	if err != nil {
		return err
	}
	// A phone joins each new group at once, before it can know that the group is a conference's.
	if inConference := fullDuplex && f.Talk.Group != 0; inConference && c.isPhonePage && !f.On {
		return fusion.E(fusion.Conflict, "not_joined", "a phone joins a conference with `on`, once its user accepts")
	}
	newlyJoined, err := c.speech.Join(ctx, f.Talk, opt, fullDuplex)
	if err != nil {
		return err
	}
	if newlyJoined && f.Monitor {
		c.hub.audit.RightUsed(vis.Actor, identity.Monitor, f.Talk.String())
	}
	c.answerJoin(f.ID, f.Talk)
	return nil
}

// press asks for the floor in one conversation or in several at once (多选).
func (c *conn) press(ctx context.Context, f clientFrame, vis *visibility) error {
	c.paceForTalking()
	if f.Emergency {
		c.alertForPress(ctx, vis, f.Talks)
	}
	if f.BreakIn {
		if err := vis.Need(identity.BreakIn); err != nil {
			return err
		}
	}
	if len(f.Talks) == 0 {
		return bad("bad_message", "talks says where the floor is wanted")
	}
	if f.Request.IsZero() {
		f.Request = c.hub.newID()
	}
	var asked []fusion.Talk
	press := calls.Press{Request: f.Request, Resume: f.Resume, Emergency: f.Emergency, BreakIn: f.BreakIn,
		Precedence: f.Precedence}
	err := c.speech.Press(f.Request, f.Talks, func(t fusion.Talk) (talk.Request, error) {
		q, err := press.FloorRequest(c.hub.record, vis, t)
		if err == nil {
			asked = append(asked, t)
		}
		return q, err
	})
	if f.BreakIn {
		for _, t := range asked {
			c.hub.audit.RightUsed(vis.Actor, identity.BreakIn, t.String())
		}
	}
	return err
}
