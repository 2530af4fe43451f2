package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// missedFor is how long a missed call stays in the queue: one shift. Some callers can never be called back.
const missedFor = state.Millis(12 * 3600_000)

// sameMoment is how far apart a text, and the alert that it raises, may be recorded.
const sameMoment = state.Millis(3000)

func (r *reader) alerts() error {
	for _, a := range slices.Concat(r.open, r.Alerts) {
		p := QueuePart{Kind: kindOfAlert(a), Object: AlertObject, Key: a.ID.String(), Since: cmp.Or(a.First, a.Raised),
			Unit: a.PersonInNeed(), Who: r.nameOf(a.PersonInNeed()), Group: a.Group, Words: a.Text, Lat: a.Lat, Lon: a.Lon,
			Exercise: a.Exercise, Stage: a.Stage, TakenBy: a.AckedBy, Carrier: a.Carries != "", matter: a.Matter()}
		if number, is := strings.CutPrefix(a.Device, state.OutsideText); is {
			p.Outside, p.Number = true, number
		}
		p.matter = cmp.Or(p.matter, p.personsMatter())
		r.add(p)
	}
	return nil
}

func kindOfAlert(a state.Alert) Kind {
	switch {
	case a.Carries == state.CarriedCasualties:
		return Casualties
	case a.Carries == state.CarriedUnread:
		return Text
	case a.Carries != "":
		return Plea
	case a.OfZone():
		return Zone
	}
	return SOS
}

func (r *reader) texts() error {
	for m, err := range r.view.AllUnreadTexts() {
		if err != nil {
			return err
		}
		r.addText(m)
	}
	return nil
}

func (r *reader) addText(m state.Message) {
	came, _ := r.view.MessageCame(m.ID) // without it the writer's time serves
	p := QueuePart{Kind: Text, Object: MessageObject, Key: m.ID.String(), Since: cmp.Or(came, m.At), Unit: m.From,
		Who: r.nameOf(m.From), Words: m.Text, Count: 1, Exercise: m.Exercise}
	if m.Outside != nil {
		p.Outside, p.Number, p.Who, p.Count = true, m.Outside.Number, m.Outside.Name, max(m.Outside.Texts, 1)
	}
	if m.From == 0 && p.Count > 1 { // the number is only the first stranger's; each text names its own
		p.Number, p.Who = "", ""
	}
	if m.Plea != nil || m.InDistress() {
		p.Kind = Plea
		p = r.realUnlessScripted(p)
	}
	p.Lat, p.Lon = r.lastFix(m.From)
	p.matter = p.personsMatter()
	if (m.Verdict != "" || r.isRecent(p.Since)) && r.isOursToCarry(m) && !r.isInAlert(p) {
		p.mark = m.ID.Derive(fmt.Sprint("texts ", p.Count)) // a flood adds texts to a message
	}
	r.add(p)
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

// isInAlert reports whether an SOS of the writer has a text's words, and so climbs with them already. A gateway words
// the two differently, so there we go by the time.
func (r *reader) isInAlert(text QueuePart) bool {
	for i, a := range r.open {
		p, apart := r.parts[i], cmp.Or(a.Pressed, a.Raised)-text.Since
		raisedByIt := text.Outside && text.Kind == Plea && text.Count == 1 && max(apart, -apart) <= sameMoment
		quotesIt := p.TakenBy == "" && text.Words != "" && strings.Contains(p.Words, text.Words)
		if p.Kind == SOS && p.matter == text.matter && (raisedByIt || quotesIt) {
			return true
		}
	}
	return false
}

// emergencyCalls marks a call as it will be marked when missed, so its carrier goes on if the caller gives up.
func (r *reader) emergencyCalls() error {
	for _, c := range r.Calls {
		p := r.partOfCall(c, Plea, "拨打 "+c.ToDigits+" 无人接听") // "nobody answers the call to …"
		p.Lat, p.Lon = r.lastFix(c.From)
		r.add(p)
	}
	return nil
}

func (r *reader) partOfCall(c state.CallRecord, kind Kind, summary string) QueuePart {
	p := QueuePart{Kind: kind, Object: CallObject, Key: c.ID.String(), Since: c.Start, Unit: c.From,
		Who: cmp.Or(c.FromName, r.nameOf(c.From)), Outside: c.Outside, Exercise: c.Exercise, mark: c.ID, summary: summary}
	p.matter = p.personsMatter()
	return p
}

func (r *reader) missedCalls() error {
	calls, err := r.view.MissedCalls(r.Now - missedFor)
	for _, c := range calls {
		if r.cameIn(c) {
			r.add(r.partOfCall(c, MissedCall, "未接来电")) // "missed call"
		}
	}
	return err
}

// cameIn reports whether a call was for the dispatchers. A call that a console placed names a position too,
// so it counts only if it went to a position.
func (r *reader) cameIn(c state.CallRecord) bool {
	user, _ := r.view.User(c.By)
	if placedAtConsole := c.From != 0 && c.From == user.Unit; placedAtConsole {
		_, err := r.view.Position(c.To)
		return err == nil
	}
	return c.Outside || c.Position != 0
}

// supports gives a person's need one mark for as long as it waits, so that repeating the status doesn't delay it.
func (r *reader) supports() error {
	all, err := r.view.PersonStatuses()
	for _, x := range all {
		if x.AwaitsSupport() && x.Current(r.Now, r.site.Exercise) {
			p := QueuePart{Kind: Support, Object: UnitObject, Key: x.Unit.String(), Since: x.At, Unit: x.Unit,
				Who: r.nameOf(x.Unit), summary: "需要支援"} // "needs support"
			p.Lat, p.Lon = r.lastFix(x.Unit)
			p.matter, p.mark = p.personsMatter(), p.ownMatter()
			r.add(p)
		}
	}
	return err
}
