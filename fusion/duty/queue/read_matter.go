package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// A matter only refers to its parts. This file looks up their words and senders, and marks those that a carrier may
// take. A part whose object is deleted is shown without words.

// beforeCarrying is how long before the first Watch something may have come, and still climb. All that is older
// was there before the upgrade, and would climb at once.
const beforeCarrying = state.Millis(10 * 60_000)

// partsOf returns a matter's parts, in its order.
func (r *reader) partsOf(m matter.Matter) (parts []QueuePart) {
	for _, x := range m.Parts {
		p := QueuePart{Kind: x.Kind, Object: string(x.Object), Key: x.ID.String(), Since: x.Since, Unit: x.Unit,
			Who: r.nameOf(x.Unit), Incident: m.Incident, Exercise: m.Exercise, TakenBy: x.TakenBy, Carrier: x.Carrier,
			Matter: m.ID, News: m.News, Unread: x.Unread, Over: x.Over, about: m.About, site: x.Unit.Site(),
			ownCarrier: x.IsOwnCarrier(), repeats: m.Repeats(x)}
		switch {
		case x.Object == matter.AlertObject:
			r.describeAlert(&p, x.ID)
		case x.Kind == CallOff:
			r.describeCallOff(&p, x.ID)
		case x.Object == matter.MessageObject:
			r.describeText(&p, x.ID, m)
		case x.Object == matter.ReportObject:
			r.describeReport(&p, x.ID)
		case x.Object == matter.CallObject:
			if c, err := r.view.Call(x.ID); err == nil {
				r.describeCall(&p, c, "未接来电") // "missed call"
			}
			p.inDanger = slices.ContainsFunc(m.Parts, isInDanger)
		case x.Object == matter.UnitObject:
			p.Key, p.mark, p.summary = x.Unit.String(), x.ID, "需要支援" // "needs support"
			p.Lat, p.Lon = r.lastFix(x.Unit)
		}
		if !x.Unread || x.TakenBy != "" {
			p.mark = fusion.ID{}
		}
		parts = append(parts, r.withCarrier(p))
	}
	return parts
}

func isInDanger(p matter.Part) bool { return p.Kind.RisksLife() && !p.Over && !p.IsOwnCarrier() }

// withCarrier gives a part the progress of its carrier.
func (r *reader) withCarrier(p QueuePart) QueuePart {
	if p.mark.IsZero() {
		return p
	}
	isOurs := p.site == 0 || p.site == r.site.Number
	if id := kv.IDAt(r.source, state.CarriedPartsKey().ID(p.mark)); !id.IsZero() {
		a := r.latest(id)
		if p.Kind == Support && !a.ID.IsZero() && max(a.Raised, a.Pressed) < p.Since {
			p.mark = fusion.ID{} // the mark is that of the person's previous need, and is deleted first
			return p
		}
		p.carried, p.carriedIn, p.Stage, p.TakenBy = true, a.Matter(), a.Stage, cmp.Or(a.AckedBy, a.ClearedBy)
	} else if p.Exercise != "" && isOurs && matter.ExerciseIsOver(r.source, p.Since) {
		p.mark = fusion.ID{} // a scenario has sent it, or it would be real by now
	}
	return p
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

// isRecent reports whether something came late enough to climb. A start in the future is that of a wrong clock.
func (r *reader) isRecent(since state.Millis) bool {
	return since >= r.began-beforeCarrying || r.began > r.Now
}

func (r *reader) describeAlert(p *QueuePart, id fusion.ID) {
	a, _ := r.view.Alert(id)
	p.Group, p.Words, p.Lat, p.Lon, p.Stage = a.Group, a.Text, a.Lat, a.Lon, a.Stage
	p.Number = matter.OutsideNumber(a)
	p.Outside = p.Number != ""
}

func (r *reader) describeText(p *QueuePart, id fusion.ID, in matter.Matter) {
	m, _ := r.view.Message(id)
	p.Words, p.Count, p.unmarked = m.Text, 1, m.Exercise != in.Exercise
	if m.Outside != nil {
		p.Outside, p.Number, p.Who, p.Count = true, m.Outside.Number, m.Outside.Name, max(m.Outside.Texts, 1)
	}
	if m.From == 0 && p.Count > 1 { // the number is only the first stranger's; each text names its own
		p.Number, p.Who = "", ""
	}
	p.Lat, p.Lon = r.lastFix(m.From)
	announcesReport := !in.Incident.IsZero() // that climbs for both
	if m.WaitsForReader() && !announcesReport && (m.Verdict != "" || r.isRecent(p.Since)) && r.isOursToCarry(m) &&
		!r.isInAlert(*p, in) && !r.followsFarSOS(m, in) {
		p.mark = m.ID.Derive(fmt.Sprint("texts ", p.Count)) // a flood adds texts to a message
	}
}

func (r *reader) lastFix(unit fusion.Number) (lat, lon *float64) {
	fix, err := r.view.Fix(unit)
	if err != nil {
		return nil, nil
	}
	return &fix.Lat, &fix.Lon
}

// isOursToCarry leaves a text in a shared group to its writer's site. Otherwise every sharer would raise an alert.
func (r *reader) isOursToCarry(m state.Message) bool {
	isOurDesk := func(n fusion.Number) bool {
		kind, _ := r.view.KindOf(n)
		return n.Site() == r.site.Number && kind != "group"
	}
	return m.Outside != nil || m.From.Site() == r.site.Number || slices.ContainsFunc(m.To, isOurDesk)
}

// followsFarSOS leaves the words that have followed an SOS to their writer's site too, while that SOS is open.
func (r *reader) followsFarSOS(m state.Message, in matter.Matter) bool {
	return m.From.Site() != r.site.Number && slices.ContainsFunc(in.Parts, func(p matter.Part) bool {
		return p.Kind == SOS && !p.Over && p.Unit == m.From && m.Outside == nil
	})
}

// isInAlert reports whether an SOS of the writer has a text's words, and so climbs with them already. A gateway words
// the two differently, so there we go by the time.
func (r *reader) isInAlert(text QueuePart, in matter.Matter) bool {
	return slices.ContainsFunc(in.Parts, func(p matter.Part) bool {
		if p.Kind != SOS || p.Over {
			return false
		}
		a, _ := r.view.Alert(p.ID)
		apart := cmp.Or(a.Pressed, a.Raised) - text.Since
		raisedByIt := text.Outside && text.Kind == Plea && text.Count == 1 && max(apart, -apart) <= matter.SameMoment
		return raisedByIt || (p.TakenBy == "" && text.Words != "" && strings.Contains(a.Text, text.Words))
	})
}

func (r *reader) describeReport(p *QueuePart, id fusion.ID) {
	x, _ := r.view.Report(id)
	p.Unit, p.Who, p.Words, p.Lat, p.Lon = x.Unit, x.Office, x.Form.Title, x.Form.Lat, x.Form.Lon
	p.unmarked = x.Exercise != p.Exercise
	if p.Kind == Casualties {
		if p.summary = x.Form.AsText(); r.isRecent(x.At) {
			p.mark = id
		}
	}
}

func (r *reader) describeCall(p *QueuePart, c state.CallRecord, summary string) {
	p.Who, p.Outside, p.mark, p.summary = cmp.Or(c.FromName, r.nameOf(c.From)), c.Outside, c.ID, summary
	p.unmarked = c.Exercise != p.Exercise
}

// emergencyCall marks a call that still rings as it will be marked when missed, so its carrier goes on if the caller
// gives up.
func (r *reader) emergencyCall(c state.CallRecord) QueuePart {
	caller := matter.PersonBehind(r.source, c.From)
	p := QueuePart{Kind: Plea, Object: CallObject, Key: c.ID.String(), Since: c.Start, Unit: c.From,
		Exercise: c.Exercise, about: matter.AboutPerson(caller, "", matter.CallObject, c.ID, c.Exercise)}
	r.describeCall(&p, c, "拨打 "+c.ToDigits+" 无人接听") // "nobody answers the call to …"
	p.Lat, p.Lon = r.lastFix(c.From)
	return r.withCarrier(p)
}

func (r *reader) describeCallOff(p *QueuePart, id fusion.ID) {
	m, _ := r.view.Message(id)
	order, _ := state.FindRollCall(r.source, m.CallsOff)
	carriages, err := r.view.Carriages(id)
	r.source.Fail(err)
	var names []string
	for _, s := range matter.SitesLacking(carriages) {
		site, _ := r.view.Peer(s)
		names = append(names, cmp.Or(site.Name, state.SiteName(s)))
	}
	p.Words, p.Who, p.Count = order.Order, firstSites(names), len(names)
}
