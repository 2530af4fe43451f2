package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// AlertOfRescue returns the alert that a group was made for, or the one in which later presses continue it.
func (v *View) AlertOfRescue(g Group) (Alert, error) {
	alert, err := v.Alert(g.Alert)
	for seen := []fusion.ID{}; err == nil && !alert.Into.IsZero() && !slices.Contains(seen, alert.Into); {
		seen = append(seen, alert.Into)
		alert, err = v.Alert(alert.Into)
	}
	return alert, err
}
