package api

import (
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// sight tells what a caller may see. A unit sees the groups that it may join, and what is addressed to it,
// its position or those groups. Dispatchers see everything. Administrators see definitions, but nothing that
// was said.
type sight struct {
	*caller
	groups map[fusion.Number]bool // groups that it may join
}

func sightOf(v *state.View, c *caller) (*sight, error) {
	s := &sight{caller: c, groups: make(map[fusion.Number]bool)}
	members, err := v.MembershipsOf(c.unit.Number)
	if err != nil {
		return nil, err
	}
	for _, m := range members {
		s.groups[m.Group] = true
	}
	groups, err := v.Groups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		if g.Open {
			s.groups[g.Number] = true
		}
	}
	// People who were removed from a conference stay members of its group, but see and hear no more of it.
	for n := range s.groups {
		out, err := v.RemovedFrom(n, s.person())
		if err != nil {
			return nil, err
		}
		if out {
			delete(s.groups, n)
		}
	}
	return s, nil
}

// person gives the caller's name in a conference.
func (c *caller) person() string { return state.Person(c.unit.Number, c.user.Name) }

// joins reports whether the caller may join a group.
func (s *sight) joins(n fusion.Number) bool { return s.groups[n] || s.may(identity.TalkAnywhere) }

// group reports whether the caller may see a group's definition.
func (s *sight) group(n fusion.Number) bool {
	return s.groups[n] || s.sees() || s.may(identity.AdminObjects)
}

func (s *sight) defined(g state.Group) bool { return s.group(g.Number) }

func (s *sight) patch(p state.Patch) bool { return s.anyGroup(p.Groups) }

func (s *sight) phone(p state.EnrolledPhone) bool { return s.managesPhone(p) }

func (s *sight) anyGroup(ns []fusion.Number) bool { return slices.ContainsFunc(ns, s.group) }

func (s *sight) said(ns []fusion.Number) bool {
	return s.sees() || slices.ContainsFunc(ns, func(n fusion.Number) bool { return s.groups[n] })
}

// own reports whether a number is the caller's unit or position.
func (s *sight) own(n fusion.Number) bool {
	return n != 0 && (n == s.unit.Number || s.position != nil && n == s.position.Number)
}

func (s *sight) message(m state.Message) bool {
	return s.sees() || s.own(m.From) || m.By == s.user.Name || slices.ContainsFunc(m.To, s.own) || s.said(m.To)
}

func (s *sight) alert(a state.Alert) bool {
	return s.sees() || s.own(a.Unit) || a.Group != 0 && s.groups[a.Group]
}

func (s *sight) burst(b state.Burst) bool { return s.sees() || s.own(b.Talker) || s.said(b.Groups) }

func (s *sight) call(c state.CallRecord) bool {
	return s.sees() || s.may(identity.AdmitCall) || s.own(c.From) || s.own(c.To) || s.own(c.Position) || c.By == s.user.Name
}

func (s *sight) live(c wire.CallInfo) bool {
	return s.may(identity.AdmitCall) || s.own(c.From) || s.own(c.To) || s.own(c.Position) || c.By == s.user.Name
}

// party reports whether the caller takes part in a call.
func (s *sight) party(c wire.CallInfo) bool {
	return c.By == s.user.Name || s.unit.Number != 0 && (c.From == s.unit.Number || c.To == s.unit.Number)
}

func (s *sight) member(m state.Member) bool { return m.Unit == s.unit.Number || s.group(m.Group) }

func (s *sight) rollCall(r state.RollCall) bool { return s.sees() || s.may(identity.AdmitCall) }

// ownOrder gives the part of an order that everybody on its list may see: the order and their own entry.
// A leader's phone sees the whole list, so that they know who is still missing.
func (s *sight) ownOrder(r state.RollCall) (state.RollCall, bool) {
	i := slices.IndexFunc(r.Called, func(e state.RollEntry) bool { return e.Unit != 0 && e.Unit == s.unit.Number && e.Net == "" })
	if r.Order == "" || i < 0 {
		return state.RollCall{}, false
	}
	if !identity.RightsOf(s.user.Roles).Has(identity.AdmitCall) {
		r.Called = []state.RollEntry{r.Called[i]}
	}
	return r, true
}

// ownEvent gives an order's event with only the caller's own entry, for a caller who may not see the whole
// order.
func (s *sight) ownEvent(e state.Event) (state.Event, bool) {
	r, is := e.Data.(state.RollCall)
	if !is {
		return e, false
	}
	e.Data, is = s.ownOrder(r)
	return e, is
}

// event reports whether the caller may see a durable event. It may have to read what the event refers to.
func (s *sight) event(v *state.View, e state.Event) (bool, error) {
	if e.Gone {
		return s.goneEvent(e), nil
	}
	switch d := e.Data.(type) {
	case state.Message:
		return s.message(d), nil
	case state.Receipt:
		m, err := v.Message(d.Message)
		if fusion.FaultOf(err) == fusion.NotFound && err != nil {
			return false, nil
		}
		return err == nil && s.receipt(m, d), err
	case state.Alert:
		return s.alert(d), nil
	case state.Burst:
		return s.burst(d), nil
	case state.Fix:
		return s.fix(d), nil
	case state.Contact:
		return s.contact(d), nil
	case state.Group:
		return s.group(d.Number), nil
	case state.Member:
		return s.member(d), nil
	case state.User:
		return s.may(identity.AdminUsers) || d.Name == s.user.Name, nil
	case state.Extension:
		return s.may(identity.AdminObjects), nil
	case state.Handover:
		return s.sees() || s.own(d.Position), nil
	case state.Patch:
		return s.patch(d), nil
	case state.CallRecord:
		return s.call(d), nil
	case state.RollCall:
		return s.rollCall(d), nil
	case state.Conference:
		return s.said([]fusion.Number{d.Group}), nil
	case state.Attendee:
		return d.Who == s.person() || s.said([]fusion.Number{d.Group}), nil
	case state.Minute:
		return s.said([]fusion.Number{d.Group}), nil
	case state.PictureRequest:
		return s.fetched(d), nil
	case state.EnrolledPhone:
		return s.managesPhone(d), nil
	case state.PhoneInvitation:
		return s.invites(d), nil
	case state.Entry, state.Incident, state.IncidentItem, state.ReportChain:
		return s.sees(), nil
	case state.Report:
		return s.report(d), nil
	case state.ReportRules:
		return s.seesReportRules(), nil
	case state.Notice, state.NoticeProgress, state.NoticeOutlet:
		return s.sees(), nil
	case state.WarningTemplate:
		return s.may(identity.Warn), nil
	case state.Plan, state.PlanRun, state.Exercise:
		return s.sees(), nil
	case state.RunStep:
		return s.sees() || s.askedBy(d), nil
	case state.Node, state.Peer, state.Overlay, state.GroupRequest, state.Lost:
		return s.may(identity.SeeStatus), nil
	case state.Carriage:
		return s.names(v, d.Message)
	case state.Content:
		return s.content(v, d)
	case state.Unit, state.Position, state.Site, state.SitePlace, state.Layer:
		return true, nil
	}
	return false, nil
}

// receipt reports whether the caller may see a receipt: as the message's writer, as the recipient, or because
// it may see everything.
func (s *sight) receipt(m state.Message, r state.Receipt) bool {
	return s.sees() || s.own(m.From) || m.By == s.user.Name || s.own(r.Recipient)
}

// content reports whether the caller may see a file that is still being transferred: it must see something
// that names the file.
func (s *sight) content(v *state.View, x state.Content) (bool, error) {
	if s.sees() {
		return true, nil
	}
	for _, id := range x.Of {
		seen, err := s.names(v, id)
		if err != nil || seen {
			return seen, err
		}
	}
	return false, nil
}

// names reports whether a message or a burst exists and the caller may see it.
func (s *sight) names(v *state.View, id fusion.ID) (bool, error) {
	m, err := v.Message(id)
	if err == nil {
		return s.message(m), nil
	}
	if fusion.FaultOf(err) != fusion.NotFound {
		return false, err
	}
	b, err := v.Burst(id)
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		return false, nil
	}
	return err == nil && s.burst(b), err
}

// goneEvent reports whether the caller is told that an object was deleted. All who may have a copy must know.
func (s *sight) goneEvent(e state.Event) bool {
	switch e.Type {
	case "user":
		return s.may(identity.AdminUsers)
	case "extension":
		return s.may(identity.AdminObjects)
	case "entry", "incident", "incident_item", "notice", "report", "report_chain", "plan", "plan_run", "exercise":
		return s.sees()
	case "phone", "phone_invitation":
		return s.may(identity.AdminUsers) || s.may(identity.Patch)
	}
	return true
}

// changesSight reports whether an event may change what callers see or may do.
func changesSight(e state.Event) bool {
	switch e.Type {
	case "group", "member", "user", "unit", "position", "conference": // conferences show cameras
		return true
	}
	p, is := e.Data.(state.EnrolledPhone)
	return is && p.Revoked != 0
}

// removes reports whether an event removes somebody from a conference or admits them again. An attendee's
// other events are frequent and change no rights. Only react calls it.
func (h *hub) removes(e state.Event) bool {
	a, is := e.Data.(state.Attendee)
	if !is || a.Removed == h.removed[e.Key] {
		return false
	}
	if h.removed == nil || len(h.removed) >= removedMost {
		h.removed = make(map[string]state.Mark) // forgetting only causes an unnecessary check of rights
	}
	h.removed[e.Key] = a.Removed
	return true
}

const removedMost = 10_000
