package api

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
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

// recheckRestraints applies to open WebSockets the restraints that begin or end without an event.
func (h *hub) recheckRestraints() {
	for _, c := range h.all() {
		c.mu.Lock()
		vis := c.visibility
		c.mu.Unlock()
		if vis == nil || (len(vis.Rights) == 0 && vis.Restraint == nil) {
			continue
		}
		fresh := c.caller.again()
		if h.callers.refresh(fresh) == nil && fresh.Restraint != vis.Restraint {
			c.recheckRights()
		}
	}
}
