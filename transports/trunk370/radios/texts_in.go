package radios

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// spooledVia has a text's slot and group.
const spooledVia = "slot %d group %d"

// Hear is trunk370.Deps.Text. The text stays on the disk until the record has it.
func (r *Texts) Hear(t trunk370.Text, kept func()) {
	r.deps.Spool.Add(inbox.Spooled{Gateway: t.Gateway, From: fmt.Sprint(t.Radio),
		Via: fmt.Sprintf(spooledVia, t.Slot, uint32(t.Group)), Text: t.Body, At: time.Now()}, kept)
}

// take hands a text to the inbox of the radio's carrier, or else to that of its slot.
func (r *Texts) take(ctx context.Context, x inbox.Spooled) error {
	t, reports := trunk370.Text{Gateway: x.Gateway, Body: x.Text}, r.reports[x.Gateway]
	_, _ = fmt.Sscanf(x.From+" "+x.Via, "%d "+spooledVia, &t.Radio, &t.Slot, &t.Group) // otherwise it has no route
	id := fusion.ID{}.Derive(fmt.Sprint("radio's text ", t, x.At.UnixNano()))
	routes := r.routesOf(t)
	if len(routes) == 0 {
		r.deps.Log.Warn("a radio's text becomes no message: its slot has no unit", "gateway", t.Gateway, "radio", t.Radio)
		if help.MayBe(t.Body) {
			reports.typedSOS(id, t, 0)
		}
		return nil
	}
	rt := routes[0] // a text to our own number goes to the first group of the slot
	r.noteAuthor(rt, t.Radio, x.At)
	carrier, _ := state.Find(r.deps.Record, (*state.View).Unit, reports.unitCarrying(t.Radio))
	if carrier.Revoked {
		carrier = state.Unit{}
	}
	var groups []fusion.Number
	addressees := []string{rt.addressee(rt.unit)}
	for _, other := range routes {
		groups, addressees = append(groups, other.group), append(addressees, other.addressee(other.group))
	}
	d := rt.device()
	d.Net = rt.unit
	box := r.deps.Inboxes().Attach(inbox.Listener(cmp.Or(carrier.Number, rt.unit), groups...), d)
	in := inbox.Incoming{ID: id, Text: t.Body, To: []fusion.Number{rt.group},
		Alert: func(id fusion.ID) { reports.typedSOS(id, t, rt.unit) },
		Post: func(ctx context.Context, verdict state.TextVerdict) (bool, error) {
			shown := t
			shown.Body = inbox.LateMark(x.At) + t.Body
			return false, r.post(ctx, id, t, messageOf(shown, rt, carrier), verdict)
		}}
	_, answer, err := r.outbox.Say(ctx, box, in, x.At, addressees...)
	if answer != "" { // without it, the order's list still shows the radio as unconfirmed
		_ = rt.gateway.Write(trunk370.Outgoing{Slot: rt.slot, Group: rt.group, Radio: t.Radio, Body: answer})
	}
	return err
}

// routesOf returns the route of a text's group, or all of its slot if it went to our own number.
func (r *Texts) routesOf(t trunk370.Text) []route {
	return dispatch.Filter(r.routes, func(rt route) bool {
		return rt.gateway.Name() == t.Gateway && rt.slot == t.Slot && (t.Group == 0 || rt.group == t.Group)
	})
}

func (r *Texts) noteAuthor(rt route, radio uint32, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastAuthor[rt.unit] = author{rt, radio, cmp.Or(r.lastAuthor[rt.unit].since, state.MillisOf(at))}
}

// messageOf names the carrier, but isn't from them: the answers would then be private messages on the open air.
func messageOf(t trunk370.Text, rt route, carrier state.Unit) state.Message {
	label := fmt.Sprint("电台 ", t.Radio) // "Radio N"
	if carrier.Number != 0 {
		label += "（" + carrier.Label() + "）"
	}
	return state.Message{From: rt.unit, To: []fusion.Number{rt.group}, Text: label + "：" + t.Body,
		Precedence: fusion.Routine}
}

// post stores a message with the verdict on the radio's own words.
func (r *Texts) post(
	ctx context.Context, id fusion.ID, t trunk370.Text, m state.Message, verdict state.TextVerdict,
) error {
	m.Verdict = verdict
	// If the group or the unit is gone, the message goes to the dispatchers instead.
	m, err := state.Look(r.deps.Record, func(v *state.View) (state.Message, error) { return r.redirect(v, m, t) })
	if err != nil {
		return err
	}
	if m.Precedence != fusion.Routine { // the record may have refused the first ID, and would repeat that
		id = id.Derive("redirected")
	}
	return r.deps.Record.WriteOrHold(ctx, command.MessagePost, id, m)
}
