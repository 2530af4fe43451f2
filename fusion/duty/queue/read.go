package queue

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// beforeCarrying is how long before the first Watch something may have come, and still climb. All that is older
// was there before the upgrade, and would climb at once.
const beforeCarrying = state.Millis(10 * 60_000)

// Live is what a node knows besides the record.
type Live struct {
	Now    state.Millis
	Alerts []state.Alert // those that sound, and aren't recorded yet
	Dark   []Silence
	// Calls are the emergency calls that wait for an answer. Only the Watch needs them: desks show calls anyway.
	Calls []state.CallRecord
}

// Silence is a site that can't be reached.
type Silence struct {
	Site  fusion.Site
	Name  string
	Since state.Millis // 0: not known
}

// reader collects parts.
type reader struct {
	Live
	view     *state.View
	site     state.Site
	exercise state.Exercise // the one that goes on
	open     []state.Alert
	carriers map[fusion.ID]fusion.ID   // by the parts that they have had
	followed map[fusion.ID]state.Alert // see latest
	began    state.Millis
	names    map[fusion.Number]string
	parts    []QueuePart

	scenarios map[fusion.ID][]state.Inject // by their exercises
}

// Parts lists all that needs a human. Within a kind the oldest is usually first; Gather sorts them.
func Parts(v *state.View, live Live) ([]QueuePart, error) {
	r, err := readClimbing(v, live)
	others := []func() error{r.orders, r.heldWarnings, r.signoffs, r.notices, r.deadlines, r.darkSites}
	for _, read := range others {
		if err == nil {
			err = read()
		}
	}
	return r.parts, err
}

// readClimbing reads the alerts, and the kinds that a carrier may take.
func readClimbing(v *state.View, live Live) (*reader, error) {
	r := &reader{Live: live, view: v, names: map[fusion.Number]string{}, followed: map[fusion.ID]state.Alert{}}
	var errs [5]error
	r.site, errs[0] = v.Site()
	r.open, errs[1] = v.OpenAlerts()
	r.carriers, errs[2] = v.CarriedParts()
	r.began, errs[3] = v.CarryingBegan()
	r.exercise, errs[4] = v.PresentExercise()
	err := cmp.Or(errs[:]...)
	for _, read := range []func() error{r.alerts, r.texts, r.reports, r.emergencyCalls, r.missedCalls, r.supports} {
		if err == nil {
			err = read()
		}
	}
	return r, err
}

// add adds a part, with the progress of its carrier.
func (r *reader) add(p QueuePart) {
	if p.matter.IsZero() {
		p.matter = p.ownMatter()
	}
	var a state.Alert
	if id, carried := r.carriers[p.mark]; carried {
		a = r.latest(id)
		p.carried, p.carriedIn, p.Stage, p.TakenBy = true, a.Matter(), a.Stage, takerOf(a)
	}
	if a.Exercise == "" { // a marked carrier outlasts its exercise, and its parts stay with it
		p = r.afterExercise(p)
	}
	r.parts = append(r.parts, p)
}

// latest returns an alert, or the one that continues it untaken. It is zero if retention has deleted that.
func (r *reader) latest(id fusion.ID) state.Alert {
	a, known := r.followed[id]
	if !known {
		if a, _ = r.view.Alert(id); a.AckedBy == "" && !a.Into.IsZero() {
			a = r.latest(a.Into)
		}
		r.followed[id] = a
	}
	return a
}

func takerOf(a state.Alert) string { return cmp.Or(a.AckedBy, a.ClearedBy) }

// isRecent reports whether something came late enough to climb. A start in the future is that of a wrong clock.
func (r *reader) isRecent(since state.Millis) bool {
	return since >= r.began-beforeCarrying || r.began > r.Now
}

// nameOf names a unit. Another site's has that site's name before its own, since it may have a namesake here.
func (r *reader) nameOf(n fusion.Number) string {
	if name, known := r.names[n]; known || n == 0 {
		return name
	}
	site, _ := r.view.Peer(n.Site())
	name, _ := r.view.NameOf(n)
	if u, err := r.view.Unit(n); err == nil {
		name = u.Label()
	} else if name == "" && n != state.DutyRoom(n) {
		name = n.String()
	}
	r.names[n] = strings.TrimSpace(site.Name + " " + name)
	return r.names[n]
}

func (r *reader) darkSites() error {
	for _, x := range r.Dark {
		r.add(QueuePart{Kind: DarkSite, Object: SiteObject, Key: strconv.Itoa(int(x.Site)), Who: x.Name, Since: x.Since})
	}
	return nil
}
