package notify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// ReleaseDraft is a dispatcher's decision to distribute a warning that was set aside.
type ReleaseDraft struct {
	Divisions []string `json:"divisions,omitempty"` // up to 200, which replace its area; empty: it keeps its own
}

const maxReleasedDivisions = 200

// Release prepares a warning that was set aside for distribution. If it has expired by this node's clock, it gets a
// new end: it lasts from now for its original duration, within shortestHold and longestHold.
func (w Writer) Release(id fusion.ID, d ReleaseDraft) (state.ArrivalRelease, error) {
	a, err1 := w.View.Arrival(id)
	place, err2 := w.View.Place()
	if err := cmp.Or(err1, err2); err != nil {
		return state.ArrivalRelease{}, err
	}
	message, notes := a.Warning.Warning, a.Notes
	divisions, unreadable := warning.ParseDivisions(strings.Join(d.Divisions, ","))
	if len(unreadable) > 0 || len(divisions) > maxReleasedDivisions {
		return state.ArrivalRelease{}, refuse("bad_code",
			"give up to %d codes of 6, 9 or 12 digits", maxReleasedDivisions)
	}
	if len(divisions) > 0 {
		if err := w.replaceArea(message.Parts, d, warning.Area{{Divisions: divisions}}); err != nil {
			return state.ArrivalRelease{}, err
		}
		notes.Add(chosenNote)
		a.Intake.Chosen = true
	}
	if !message.Lifts() && !message.Touches(state.DivisionOf(place.Code)) {
		return state.ArrivalRelease{}, refuse("area_elsewhere", "the area lies outside this site's; choose another")
	}
	if end := message.End(); !message.Lifts() && !end.IsZero() && !end.After(w.Now) {
		span := min(max(end.Sub(message.ID.Sent), shortestHold), longestHold)
		setEnd(&message, slices.MaxFunc([]time.Time{w.Now, message.ID.Sent}, time.Time.Compare).Add(span))
	}
	message, _, err := fit(message)
	return state.ArrivalRelease{Warning: &state.StoredWarning{Warning: message}, Notes: notes, Intake: a.Intake}, err
}

// replaceArea also renames the place: people ignore a warning that names another.
func (w Writer) replaceArea(parts []warning.Part, d ReleaseDraft, area warning.Area) error {
	site, err1 := w.View.Site()
	name, err2 := w.place(WarningDraft{Divisions: d.Divisions}, area, site.Name, state.Notice{})
	for i := range parts {
		parts[i].Area = area
		for j := range parts[i].Texts {
			parts[i].Texts[j].Places = []string{name}
		}
	}
	return cmp.Or(err1, err2)
}
