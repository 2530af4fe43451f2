package api

import (
	"slices"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// recheck ends the sessions that some events have made invalid. It makes the connections whose rights they may have
// changed read them again, and returns those.
func (h *hub) recheck(events []state.Event, afterGap bool) map[*conn]bool {
	var users []string
	var groups []fusion.Number
	staff, all := false, afterGap
	for _, e := range events {
		switch e.Type {
		case "user":
			users = append(users, e.Key)
			if u, _ := e.Data.(state.User); u.MustChange && u.Epoch > 0 { // the password was reset
				h.throttle.Clear(u.Name)
			}
		case "unit", "member":
			some, err := view(h, func(v *state.View) ([]state.User, error) { return v.UsersOf(lastNumberOf(e.Key)) })
			for _, u := range some {
				users = append(users, u.Name)
			}
			all = all || err != nil
		case "phone":
			if p, _ := e.Data.(state.EnrolledPhone); p.Revoked != 0 {
				h.callers.checkPhoneSessions(p.ID)
			}
		case "group":
			g, _ := e.Data.(state.Group)
			groups, staff, all = append(groups, lastNumberOf(e.Key)), true, all || g.Open
		case "position":
			p, _ := e.Data.(state.Position)
			users, staff = append(users, p.Occupant), true
		default: // a conference lets its members watch cameras
			all = h.changesRemoval(e) || e.Type == "conference" || all
		}
	}
	if len(users) > 0 || afterGap {
		h.callers.checkKeySessions(func(user string) bool { return afterGap || slices.Contains(users, user) })
	}
	var list []*conn
	for _, name := range users {
		h.callers.checkUserSessions(name)
		list = append(list, h.subscriptions.of(topic{user: name})...)
	}
	if all {
		list = h.all()
	} else if staff { // they are always awake
		list = append(list, h.subscriptions.ofParties("", groups...)...)
	}
	rechecked := make(map[*conn]bool, len(list))
	for _, c := range list {
		if !rechecked[c] {
			rechecked[c] = true
			c.recheckRights()
		}
	}
	return rechecked
}

// changesRemoval reports whether an event removes somebody from a conference or admits them again. An
// attendee's other events are frequent and change no rights. It takes no lock, since only hub.follow calls it.
func (h *hub) changesRemoval(e state.Event) bool {
	a, is := e.Data.(state.Attendee)
	if !is || a.Removed == h.removed[e.Key] {
		return false
	}
	if h.removed == nil || len(h.removed) >= maxRemembered {
		h.removed = make(map[string]state.Mark) // forgetting only causes an unnecessary check of rights
	}
	h.removed[e.Key] = a.Removed
	return true
}

// maxRemembered limits the attendees whose removal the hub remembers.
const maxRemembered = 10_000

// checkSessions finds what no event tells: an enrolment that has run out, or another node's outdated session.
func (cs *callers) checkSessions() {
	cs.checkKeySessions(func(string) bool { return true })
	for _, id := range cs.sessions.Phones() {
		cs.checkPhoneSessions(id)
	}
	for _, name := range cs.sessions.Users() {
		cs.checkUserSessions(name)
	}
}

// checkUserSessions ends the sessions of a user who is disabled, revoked or in a later epoch. Those of an unknown
// user end at this node only.
func (cs *callers) checkUserSessions(name string) {
	epoch, err := view(cs, func(v *state.View) (uint64, error) {
		u, unit, err := dispatch.AccountOf(v, name)
		return epochOf(u, unit), err
	})
	switch {
	case err == nil:
		cs.sessions.EndUser(name, epoch, "revoked")
	case fusion.FaultOf(err) == fusion.NotFound:
		cs.sessions.ForgetUser(name, "revoked")
	}
}

// checkPhoneSessions ends the sessions of a phone that is no longer enrolled, at every node.
func (cs *callers) checkPhoneSessions(id fusion.ID) {
	if err := cs.record.View(func(v *state.View) error {
		return cs.phones.CheckEnrolled(v,
			id)
	}); err == error(enrolment.ErrPhoneRevoked) {
		cs.sessions.EndPhone(id, "revoked")
	}
}
