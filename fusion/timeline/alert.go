package timeline

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The steps of an alert.
const (
	raised       = "raised"
	raisedByZone = "zone"    // nobody has called for help
	carried      = "carried" // the system has raised it for something that nobody came for
	raisedAgain  = "again"   // a further press, while the alert was open
	zoneAgain    = "zone_again"
	escalated    = "escalated" // a site above was asked to take it
	withdrawn    = "withdrawn" // cleared by its caller
	acknowledged = "acknowledged"
	cleared      = "cleared"
	madeReal     = "made_real" // an exercise's alert goes on as a real one
)

// lookAround is how far beyond a timeline we look for alerts and orders. Their steps may lie within it, and
// another site's clock may be a day off.
const lookAround = 2 * day

func (p *reading) alerts() error {
	if !p.filter.wants(Alert) {
		return nil
	}
	inherited := make(map[fusion.ID]string) // a zone's next alert repeats the lines of the one that was taken
	return p.view.EachAlert(p.Reader.from-lookAround, func(at Millis, a state.Alert) bool {
		x := p.alertItem(a)
		p.addPresses(x, a, inherited[a.ID])
		if a.OfZone() {
			inherited[a.Into] = a.Text
		}
		p.addEscalations(x, a)
		p.addAlertStep(x, acknowledged, a.AckedAt, a.AckedBy, "")
		if a.Into.IsZero() { // otherwise a later press continues it
			p.addAlertStep(x, p.clearingOf(a), a.ClearedAt, a.ClearedBy, a.Result)
		} else if a.Result == state.MadeReal {
			p.addAlertStep(x, madeReal, a.ClearedAt, a.ClearedBy, "")
			x.Key, x.Of, x.Exercise = a.Into.String(), a.Into.String(), "" // a dispatcher has thereby seen the real one
			p.addAlertStep(x, madeReal, a.ClearedAt, a.ClearedBy, "")
		}
		return at < p.until+lookAround
	})
}

func (p *reading) alertItem(a state.Alert) Item {
	id := a.ID.String()
	x := Item{Key: id, Of: id, Site: a.Unit.Site(), Kind: Alert, What: raised, Known: cmp.Or(a.Came, a.Raised),
		Unit: a.Unit, Who: p.nameAt(a.Unit, a.Raised), Text: a.Text, Place: placeOf(a.Lat, a.Lon),
		Exercise: a.Exercise, Urgent: true}
	if _, x.Groups = p.recipients(a.Raised, a.Group); a.OfZone() {
		x.What, x.Who = raisedByZone, "危险区" // "danger zone"; its text names the people
	} else if a.Carries != "" {
		x.What, x.Who = carried, p.siteName(x.Site)
	}
	x.happened = p.corrected(x.Site, a.Raised)
	if x.At = x.happened; x.At < p.Reader.from || x.At > x.Known+minute {
		x.At, x.Written = x.Known, x.happened
	}
	if x.Written == x.At {
		x.Written = 0
	}
	if a.ClearedAt != 0 {
		x.Until = p.answeredAt(siteOfUser(a.ClearedBy), a.ClearedAt, x.At)
	}
	return x
}

// addPresses adds an alert as it was raised, and each further press with its own words and place.
func (p *reading) addPresses(alert Item, a state.Alert, inherited string) {
	if alert.At >= p.until || (alert.Until != 0 && alert.Until+lookAround < p.from) {
		return
	}
	presses, err := p.view.AlertPresses(a)
	p.note(err)
	for i, press := range presses {
		x := alert
		x.Text, x.Place = cmp.Or(state.NewLines(inherited, press.Text), press.Text), placeOf(press.Lat, press.Lon)
		if i > 0 {
			x.Key, x.What = fmt.Sprint(x.Key, " again ", i), raisedAgain
			x.At, x.Known, x.Written, x.happened = max(press.At, alert.At), press.Came, 0, 0
			if a.OfZone() {
				x.What = zoneAgain
			} else if a.Carries != "" {
				x.What = carried
			}
		}
		// Presses may reach us merged, so their keys differ from those of their own site.
		if i == 0 || !p.isGathered(x.Site, x.At) {
			p.addOwn(x)
		}
	}
}

func (p *reading) addEscalations(alert Item, a state.Alert) {
	var text string
	if a.OfZone() {
		text = alert.Text // only that says which alert it is
	}
	for _, call := range a.Calls {
		if call.Down {
			continue // a township is asked at once, and not because nobody came
		}
		var reason string
		if call.From != p.self.Number { // the site that is called dates the call by its arrival
			reason = "at_arrival"
		}
		p.addOwn(Item{Key: fmt.Sprint(alert.Key, " to ", call.To), Of: alert.Of, Site: call.From, Kind: Alert,
			What: escalated, At: p.answeredAt(call.From, call.At, alert.began()), Unit: alert.Unit, Who: alert.Who,
			To: []string{p.siteName(call.To)}, Groups: alert.Groups, Text: text, Reason: reason,
			Exercise: alert.Exercise})
	}
}

// pressKnown returns when this site learned what a gathered press says, or 0.
func (p *reading) pressKnown(x Item) Millis {
	id, _ := fusion.ParseID(x.Of) // nothing has the zero ID
	a, err := p.view.Alert(id)
	if p.note(err); err != nil {
		return 0
	}
	presses, err := p.view.AlertPresses(a)
	p.note(err)
	for _, press := range presses {
		samePlace := reflect.DeepEqual(placeOf(press.Lat, press.Lon), x.Place)
		if strings.Contains(press.Text, x.Text) && (x.Text != "" || (samePlace && press.Came+sameMoment >= x.At)) {
			return press.Came
		}
	}
	return 0
}

// opensAlert and repeatsAlert report whether an item is an alert's first press, or a further one.
func (x Item) opensAlert() bool {
	return x.Kind == Alert && (x.What == raised || x.What == raisedByZone)
}
func (x Item) repeatsAlert() bool {
	return x.Kind == Alert && (x.What == raisedAgain || x.What == zoneAgain)
}

// clearingOf tells a caller who gives up from a dispatcher who clears the alert.
func (p *reading) clearingOf(a state.Alert) string {
	byCaller := a.ClearedBy == a.By && !strings.HasPrefix(a.By, "system")
	if u, err := p.view.User(a.ClearedBy); err == nil { // other sites' users aren't known here
		byCaller = u.Unit == a.Unit
	}
	if byCaller && !a.OfZone() && a.Carries == "" {
		return withdrawn
	}
	return cleared
}

// addAlertStep adds a step as an item of the site whose dispatcher took it.
func (p *reading) addAlertStep(alert Item, what string, at Millis, by, text string) {
	if at == 0 {
		return
	}
	if alert.What == raisedByZone {
		text = strings.TrimSpace(text + "\n" + alert.Text) // only its text says whom the step is about
	}
	site := siteOfUser(by)
	x := Item{Key: alert.Key + " " + what, Of: alert.Of, Site: site, Kind: Alert, What: what,
		At: p.answeredAt(site, at, alert.began()), Who: p.person(by, at), To: []string{alert.Who},
		Groups: alert.Groups, Text: text, Place: alert.Place, Exercise: alert.Exercise}
	if x.At < p.Reader.from && x.At < alert.At { // it came with an alert that is listed at its arrival
		x.At, x.Written = alert.At, x.At
	}
	p.addOwn(x)
}
