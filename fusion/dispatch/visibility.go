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
	// Formerly are the numbers under which it was self-named. Other merged entries keep their messages to
	// themselves.
	Formerly []fusion.Number

	// These are zero unless the actor is self-named.
	Arrival  state.Arrival
	WarnedBy []fusion.Number // open groups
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
