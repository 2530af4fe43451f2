package timeline

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
)

// The steps of an alert.
const (
	raised       = "raised"
	raisedByZone = "zone" // nobody has called for help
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
	return p.view.EachAlert(p.Reader.from-lookAround, func(at Millis, a state.Alert) bool {
		x := p.alertItem(a)
		p.addOwn(x)
		p.addAlertStep(x, acknowledged, a.AckedAt, a.AckedBy, "")
		if a.Into.IsZero() { // otherwise a later press continues it
			p.addAlertStep(x, cleared, a.ClearedAt, a.ClearedBy, a.Result)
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
		Unit: a.Unit, Who: p.nameOf(a.Unit), Text: a.Text, Place: placeOf(a.Lat, a.Lon), Exercise: a.Exercise,
		Urgent: true}
	if _, x.Groups = p.recipients(a.Group); a.OfZone() {
		x.What, x.Who = raisedByZone, "危险区" // "danger zone"; its text names the people
	}
	x.happened = p.corrected(x.Site, a.Raised)
	if x.At = x.happened; x.At < p.Reader.from || x.At > x.Known+minute {
		x.At, x.Written = x.Known, a.Raised
	}
	if x.Written == x.At {
		x.Written = 0
	}
	if a.ClearedAt != 0 {
		x.Until = p.answeredAt(siteOfUser(a.ClearedBy), a.ClearedAt, x.At)
	}
	return x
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
	p.addOwn(Item{Key: alert.Key + " " + what, Of: alert.Of, Site: site, Kind: Alert, What: what,
		At: p.answeredAt(site, at, alert.At), Who: p.person(by), To: []string{alert.Who}, Groups: alert.Groups,
		Text: text, Place: alert.Place, Exercise: alert.Exercise})
}
