package checkup

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// noticeQuiet is how long after a warning or a call list its texts and calls have the gateways to themselves.
const noticeQuiet = time.Hour

// Obstacle returns the refusal of a checkup, because of something more important.
func Obstacle(kind, what string) error {
	return fusion.E(fusion.Conflict, "checkup_"+kind, "no checkup runs while %s", what)
}

// emergency returns an Obstacle if the record shows that the site has real work, or an exercise.
func emergency(v *state.View, now time.Time) error {
	site, err1 := v.Site()
	alerts, err2 := v.OpenAlerts()
	runs, err3 := v.OpenRuns()
	notices, err4 := v.OpenNotices()
	switch {
	case slices.ContainsFunc(alerts, isUrgent):
		return Obstacle("alert", "a call for help is open")
	case len(runs) > 0:
		return Obstacle("plan", "a response plan is in force")
	case site.Exercise != "":
		return Obstacle("exercise", "an exercise is under way")
	}
	for _, err := range v.OpenRollCalls() {
		return cmp.Or(err, Obstacle("order", "an order or a roll-call is open"))
	}
	for _, id := range notices {
		n, err := v.Notice(id)
		tally, tallyErr := v.NoticeTally(id)
		if err := errors.Join(err, tallyErr); err != nil {
			return err
		}
		if tally.Calling > 0 || now.Sub(time.UnixMilli(int64(n.At))) < noticeQuiet {
			return Obstacle("warning", "people are being warned")
		}
	}
	return errors.Join(err1, err2, err3, err4)
}

// isUrgent is false for an alert that only reminds of unread texts and missed calls.
func isUrgent(a state.Alert) bool { return a.Carries != state.CarriedUnread }
