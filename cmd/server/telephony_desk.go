package server

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// siteCalls implements api.Desk with the switchboards of all nodes of the site.
type siteCalls struct {
	*switchboard.Site
	telephony *telephony
}

// Place implements api.Desk.
func (d siteCalls) Place(ctx context.Context, id fusion.ID, by api.Actor, p wire.Placing) (wire.CallInfo, error) {
	idAlreadyUsed, _ := state.Find(d.telephony.node, (*state.View).Used, id)
	call := switchboard.CallRequest{ID: id, Used: idAlreadyUsed, To: p.To, Digits: p.Digits, Trunk: p.Trunk,
		Group: p.Group, Floor: p.Floor, Real: p.Real, Video: p.Video}
	if n, found := state.Find(d.telephony.node, (*state.View).Notice, p.Notice); found {
		// A call about a notice belongs to the notice's exercise. If there is none, the call is real.
		call.Exercise = n.Exercise
		call.Real = n.Exercise == ""
	}
	if p.To == fusion.NewNumber(d.telephony.cfg.Site.Number, 0) { // the duty room: where outside calls arrive
		entry, found := d.telephony.people.directory.TrunkEntry("", "")
		if !found {
			return wire.CallInfo{}, fusion.E(fusion.NotFound, "no_position",
				"the site has no dispatch position to take the call")
		}
		call.To = entry
	}
	radios := d.telephony.equipment.fleet
	radio := state.Radio(input.Compact(call.Digits))
	if system, number := radio.Parts(); system != "" && radio.Check() == nil {
		return d.callRadio(ctx, by, call, cmp.Or(radios.Named(system), system), number)
	}
	if call.Digits != "" && call.Trunk == "" {
		call.Trunk = d.telephony.chooseTrunk(call)
	}
	c, err := d.Site.Place(by, call)
	if fusion.ReasonOf(err) == "not_reachable" && call.To != 0 && by.Name != "system" { // no page or telephone rings, but a radio may
		for _, r := range radios.Of(call.To) {
			if slices.Contains(r.Can, fleet.Call) && !r.Stunned && (r.Registered == nil || *r.Registered) {
				call.To, call.Owner = 0, call.To
				return d.callRadio(ctx, by, call, r.System, r.Number)
			}
		}
	}
	return callInfo(c), err
}

// callRadio makes a private call, at the node that has the radio's system.
func (d siteCalls) callRadio(ctx context.Context, by api.Actor, call switchboard.CallRequest, system, number string) (
	_ wire.CallInfo, err error) {
	radios := d.telephony.equipment.fleet
	if err := radios.Check(system, fleet.Call); err != nil {
		return wire.CallInfo{}, err
	}
	call.Trunk, call.Digits = system, string(state.RadioIn(system, number))
	var c switchboard.Call
	if node := radios.Node(system); node != "" {
		c, err = d.PlaceAt(ctx, node, by, call)
	} else {
		c, err = d.Site.Place(by, call)
	}
	return callInfo(c), err
}

// Call implements api.Desk.
func (d siteCalls) Call(id fusion.ID) (wire.CallInfo, bool) {
	c, ok := d.Site.Call(id)
	return callInfo(c), ok
}

// Calls implements api.Desk.
func (d siteCalls) Calls() []wire.CallInfo {
	calls := d.Site.Calls()
	list := make([]wire.CallInfo, len(calls))
	for i, c := range calls {
		list[i] = callInfo(c)
	}
	return list
}

// Subscribe implements api.Desk.
func (d siteCalls) Subscribe(f func(wire.CallInfo)) (cancel func()) {
	return d.Site.Subscribe(func(c switchboard.Call) { f(callInfo(c)) })
}

// callInfo converts a call for the API, which has one field for digits: those dialled, or else the caller's.
func callInfo(c switchboard.Call) wire.CallInfo {
	digits := cmp.Or(c.Digits, c.From.Digits)
	if c.Outside() && c.Digits != "" { // digits is the dialled number, so the caller's goes with the name
		c.From.Name = strings.TrimSpace(c.From.Name + " " + c.From.Digits)
	}
	return wire.CallInfo{
		ID: c.ID, State: string(c.Status), From: c.From.Unit, FromName: c.From.Name, Digits: digits,
		Outside: c.Outside(), To: c.To,
		Position: c.Position, Group: c.Group, By: c.By, ByUnit: c.ByUnit, Talk: c.Talk, Floor: c.Floor,
		Since: state.Millis(c.Since.UnixMilli()),
		Cause: string(c.Cause), Exercise: c.Exercise, Owner: c.Owner, Away: string(c.Away),
		Video: callVideo(c.Video), Answered: state.MillisOf(c.Answered), Trunk: c.From.Trunk,
		Keying: string(c.Keying), Returns: c.Returns,
	}
}

func callVideo(v switchboard.Video) *wire.CallVideo {
	if v.State == switchboard.NoVideo {
		return nil
	}
	return &wire.CallVideo{State: string(v.State), Source: v.Source, Shown: v.Shown, Sending: v.Sending, Exceeds: v.Exceeds}
}
