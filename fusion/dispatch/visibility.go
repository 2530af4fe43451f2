package dispatch

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// Visibility tells what an actor may see. A unit sees the groups that it may join, and what is addressed to
// it, its position or those groups. Dispatchers see everything. Administrators see definitions, but nothing
// that was said.
type Visibility struct {
	*Actor
	Groups map[fusion.Number]bool // groups that it may join
	Former []state.FormerMember   // groups whose urgent messages it still gets
	Helped []fusion.Number        // people whom it was sent to help
	// Formerly are the actor's earlier numbers as a self-named person, which were merged into its unit. It sees their
	// messages, but not those of other merged entries.
	Formerly []fusion.Number

	// These are zero unless the actor is self-named.
	Arrival  state.Arrival   // when it enrolled; it sees little from before
	WarnedBy []fusion.Number // open groups that it may not join, but whose orders and flash messages it gets
}

// MayJoin reports whether the actor may join a group.
func (vis *Visibility) MayJoin(n fusion.Number) bool {
	return vis.Groups[n] || vis.May(identity.TalkAnywhere)
}

// HearsAny reports whether the actor may see what is said in any of these groups.
func (vis *Visibility) HearsAny(ns []fusion.Number) bool {
	return vis.SeesAll() || slices.ContainsFunc(ns, func(n fusion.Number) bool { return vis.Groups[n] })
}

// IsOwn reports whether a number is the actor's unit or position.
func (vis *Visibility) IsOwn(n fusion.Number) bool {
	if n == 0 {
		return false
	}
	isPosition := vis.Position != nil && n == vis.Position.Number
	return n == vis.Unit.Number || isPosition || slices.Contains(vis.Formerly, n)
}

// SeesGroup reports whether the actor may see a group's definition.
func (vis *Visibility) SeesGroup(n fusion.Number) bool {
	return vis.Groups[n] || vis.SeesAll() || vis.May(identity.AdminObjects)
}

// SharesGroup reports whether a unit shares a group with the actor.
func (vis *Visibility) SharesGroup(v *state.View, unit fusion.Number) (bool, error) {
	members, err := v.MembershipsOf(unit)
	for _, m := range members {
		if vis.Groups[m.Group] {
			return true, err
		}
	}
	return unit == vis.Unit.Number, err
}

// SeesAlert reports whether the actor may see an alert.
func (vis *Visibility) SeesAlert(a state.Alert) bool {
	overBefore := a.State == state.AlertCleared && a.ClearedAt < vis.Arrival.At
	return vis.SeesAll() || vis.IsOwn(a.Unit) || (vis.Groups[a.Group] && !overBefore) || slices.Contains(vis.Helped, a.Unit)
}

// SeesFix reports whether the actor sees where a unit is: its own, those that it was sent to help, or all if
// it may see everything.
func (vis *Visibility) SeesFix(f state.Fix) bool {
	return vis.SeesAll() || vis.IsOwn(f.Unit) || slices.Contains(vis.Helped, f.Unit)
}

// SeesBurst reports whether the actor may hear a recorded burst.
func (vis *Visibility) SeesBurst(b state.Burst) bool {
	return vis.SeesAll() || vis.IsOwn(b.Talker) || (vis.HearsAny(b.Groups) && b.Seq >= vis.Arrival.NextEvent)
}

// SeesReport reports whether the actor may read a report.
func (vis *Visibility) SeesReport(r state.Report) bool { return vis.SeesAll() || vis.IsOwn(r.Unit) }

// SeesLayer reports whether the actor may see a layer of the map.
func (vis *Visibility) SeesLayer(state.Layer) bool { return !vis.Unit.SelfNamed }

// SeesAnnotation reports whether the actor may see a drawing, as they would a message to its addressees. A team's code
// may have reached anybody, so the self-named see only what protects them.
func (vis *Visibility) SeesAnnotation(x state.Annotation) bool {
	if slices.ContainsFunc(x.Only, vis.IsOwn) {
		return true
	}
	if !x.IsForAll() && !vis.HearsAny(x.Only) {
		return false
	}
	return !vis.Unit.SelfNamed || x.Danger ||
		slices.Contains([]string{"shelter", "hazard", "blocked", "assembly", "medical"}, x.Symbol)
}

// SeesSignoff reports whether the actor may read a request for a sign-off.
func (vis *Visibility) SeesSignoff(x state.Signoff) bool { return vis.SeesAll() || vis.Signs(x) }

// SeesMessage reports whether the actor may see a message.
func (vis *Visibility) SeesMessage(m state.Message) bool {
	toGroup := vis.HearsAny(m.To) || slices.ContainsFunc(vis.Former, m.IsFor) ||
		(m.Precedence.Above(fusion.Immediate) && vis.IsWarnedBy(m.To))
	return vis.SeesAll() || vis.IsOwn(m.From) || m.By == vis.User.Name || slices.ContainsFunc(m.To, vis.IsOwn) ||
		(toGroup && vis.cameInTimeFor(m))
}

// SeesReceipt reports whether the actor may see a receipt: as the message's writer, as the recipient, or
// because it may see everything.
func (vis *Visibility) SeesReceipt(m state.Message, r state.Receipt) bool {
	return vis.SeesAll() || vis.IsOwn(m.From) || m.By == vis.User.Name || vis.IsOwn(r.Recipient)
}

// Message returns a message that the actor may see. Any other one is reported as missing.
func (vis *Visibility) Message(v *state.View, id fusion.ID) (state.Message, error) {
	m, err := v.Message(id)
	if err == nil && !vis.SeesMessage(m) {
		err = fusion.E(fusion.NotFound, "message_unknown", "there is no such message")
	}
	return m, err
}

// SeesMessageOrBurst reports whether a message or a burst exists and the actor may see it.
func (vis *Visibility) SeesMessageOrBurst(v *state.View, id fusion.ID) (bool, error) {
	m, err := v.Message(id)
	if err == nil {
		return vis.SeesMessage(m), nil
	}
	if fusion.FaultOf(err) != fusion.NotFound {
		return false, err
	}
	b, err := v.Burst(id)
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		return false, nil
	}
	return err == nil && vis.SeesBurst(b), err
}

// Mailboxes gives the numbers whose messages the actor gets.
func (vis *Visibility) Mailboxes() []fusion.Number {
	out := slices.Concat([]fusion.Number{vis.Unit.Number}, vis.Formerly, vis.WarnedBy)
	if vis.Position != nil {
		out = append(out, vis.Position.Number)
	}
	for g := range vis.Groups {
		out = append(out, g)
	}
	for _, f := range vis.Former { // groups that the actor was in
		out = append(out, f.Group)
	}
	return out
}

// A team's code may be forwarded to anybody. So self-named people see only their own groups, from their
// enrolment on.

// stillUrgent is how long before an enrolment an urgent message may have come and still be shown, since its sender
// counts the newcomer among the recipients.
const stillUrgent = state.Millis(30 * 60e3)

func (vis *Visibility) cameInTimeFor(m state.Message) bool {
	return m.Seq >= vis.Arrival.NextMessage || (m.IsUrgent() && m.At > vis.Arrival.At-stillUrgent)
}

// IsWarnedBy reports whether orders and flash messages to one of these groups reach the actor, who may not
// join them. An open group stands for everybody, and an evacuation must leave nobody out.
func (vis *Visibility) IsWarnedBy(groups []fusion.Number) bool {
	return slices.ContainsFunc(groups, func(n fusion.Number) bool { return slices.Contains(vis.WarnedBy, n) })
}

func selfNamedPast(v *state.View, unit fusion.Number) []fusion.Number {
	return slices.DeleteFunc(v.SamePerson(unit)[1:], func(n fusion.Number) bool {
		u, _ := v.Unit(n)
		return !u.SelfNamed
	})
}

// AddressedAs returns the actor's number in a message, which may be a former one.
func (vis *Visibility) AddressedAs(m state.Message) fusion.Number {
	i := slices.IndexFunc(m.To, func(n fusion.Number) bool { return slices.Contains(vis.Formerly, n) })
	if i < 0 || slices.Contains(m.To, vis.Unit.Number) {
		return vis.Unit.Number
	}
	return m.To[i]
}

// SeesRollCall reports whether the actor may see a roll-call or an order with its whole list.
func (vis *Visibility) SeesRollCall(r state.RollCall) bool {
	return vis.SeesAll() || vis.May(identity.AdmitCall)
}

// maxListOnPhone limits the entries that a phone gets again with each change of an order.
const maxListOnPhone = state.MaxRolled

// OwnOrder gives the part of an order that everybody on its list may see: the order and their own entry. A leader's
// phone sees the whole list, so that they know who is still missing. If the list is too long, the leader gets only
// their own entry too, since a partial list would give wrong counts.
func (vis *Visibility) OwnOrder(r state.RollCall) (state.RollCall, bool) {
	i := slices.IndexFunc(r.Called, func(e state.RollEntry) bool {
		return e.Unit != 0 && e.Unit == vis.Unit.Number && e.Net == "" // an entry with a net is a radio user
	})
	if i < 0 && (r.End == 0 || r.UntilCalledOff) {
		return vis.UnlistedOrder(r)
	}
	if !r.IsOrder() || i < 0 {
		return state.RollCall{}, false
	}
	// Ask the user's roles, since a phone's session has no rights of its own.
	seesList := vis.May(identity.AdmitCall) || (!vis.ByKey && identity.RightsOf(vis.User.Roles).Has(identity.AdmitCall))
	if !seesList || len(r.Called) > maxListOnPhone {
		r.Called = []state.RollEntry{r.Called[i]}
	}
	return r, true
}

// UnlistedOrder makes up an entry for a phone in the groups of an order whose list is full, so that the page
// shows it as an order. The page confirms by signing the order's message.
func (vis *Visibility) UnlistedOrder(r state.RollCall) (state.RollCall, bool) {
	gaveIt := r.Site == 0 && r.By == vis.User.Name
	inGroup := slices.ContainsFunc(r.To(), func(n fusion.Number) bool { return vis.Groups[n] }) || vis.IsWarnedBy(r.To())
	leftSince := slices.ContainsFunc(vis.Former, func(f state.FormerMember) bool {
		return f.Left >= r.Start && slices.Contains(r.To(), f.Group)
	})
	if !r.ListIsFull() || r.Message.IsZero() || !vis.OnPhone() || gaveIt || (!inGroup && !leftSince) {
		return state.RollCall{}, false
	}
	r.Called = []state.RollEntry{{Unit: vis.Unit.Number, State: state.RollWaiting}}
	return r, true
}
