package tak

import (
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion"
)

// dangersOf returns the alerts and danger zones among the shown items.
func dangersOf(shown map[string]shownItem) map[string]shownItem {
	dangers := make(map[string]shownItem)
	for uid, x := range shown {
		if x.zone || (x.kind == cot.Alert && !x.over) {
			dangers[uid] = x
		}
	}
	return dangers
}

// goesOnIn reports whether a further press continues an alert under another ID.
func (x shownItem) goesOnIn(p *Picture) bool {
	return slices.ContainsFunc(p.Alerts, func(a Alert) bool { return a.UnitKey == x.caller })
}

// tellOfGone warns a partner's device, whose app shows as over what may only be no longer disclosed.
func (s *session) tellOfGone(dangers map[string]shownItem) {
	var callers, zones []string
	for _, x := range dangers {
		if x.zone {
			zones = append(zones, x.name())
		} else {
			callers = append(callers, x.name())
		}
	}
	s.sayOf(zones, textZoneGone)
	s.sayOf(callers, textAlertGone)
}

// tellOfGroups names the groups that a device has lost, and those that are back. It keeps their keys in lost.
func (s *session) tellOfGroups(before []Group, now *Picture, lost map[string]bool) {
	var gone, back []string
	for _, g := range before {
		if !slices.ContainsFunc(now.Groups, func(other Group) bool { return other.Key == g.Key }) {
			gone, lost[g.Key] = append(gone, "“"+g.Name+"”"), true
		}
	}
	for _, g := range now.Groups {
		if lost[g.Key] {
			back = append(back, "“"+g.Name+"”")
			delete(lost, g.Key)
		}
	}
	if now.Guest {
		s.sayOf(gone, textGroupGone)
	} else {
		s.sayOf(gone, textGroupLeft)
	}
	s.sayOf(back, textGroupBack)
}

// tellOfHidden warns somebody who has left an open alert's group, since the app shows the alert as cancelled.
func (s *session) tellOfHidden(gone map[string]shownItem, hidden []fusion.ID) {
	var callers []string
	for _, id := range hidden {
		if x, wasShown := gone[Alert{ID: id}.uid()]; wasShown {
			callers = append(callers, x.name())
		}
	}
	s.sayOf(callers, textAlertHidden)
}

func (s *session) sayOf(names []string, format string) {
	if slices.Sort(names); len(names) > 0 {
		s.say(fmt.Sprintf(format, excerpt(strings.Join(slices.Compact(names), "、"))))
	}
}

// name isn't known of an item from an earlier connection.
func (x shownItem) name() string {
	switch item := x.item.(type) {
	case Alert:
		return marked(item.Name, item.Exercise)
	case drawing:
		return "“" + marked(item.Text, item.Exercise != "") + "”"
	}
	return "此前" // "earlier"
}
