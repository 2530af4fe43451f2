package matter

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file applies events to matters. It turns an event's object into a cause (see cause.go), and adds that to a
// matter as a new part, or updates the part that it is already.

// Concerns reports whether a type of event can change a matter.
func Concerns(eventType string) bool {
	switch eventType {
	case "alert", "message", "report", "call", "person_status", "carriage", "burst", "exercise":
		return true
	}
	return false
}

// Follow brings the matters up to date with an event.
func (b *Book) Follow(e state.Event) {
	if !Concerns(e.Type) {
		return
	}
	switch {
	case !b.HasRoom():
		b.FallBehind()
	case !e.Gone:
		b.follow(e.Data)
	case e.Type == "person_status": // a deleted status is named by its unit, other objects by their IDs
		if unit, err := fusion.ParseNumber(e.Key, b.site.Number); err == nil {
			b.noteDeleted(SupportID(unit))
		}
	default:
		if id, err := fusion.ParseID(e.Key); err == nil {
			b.noteDeleted(id)
		}
	}
}

func (b *Book) follow(object any) {
	switch x := object.(type) {
	case state.Alert:
		b.note(b.causeOfAlert(x))
	case state.Message:
		b.followMessage(x)
	case state.Report:
		b.followReport(x)
	case state.CallRecord:
		if x.Result == "missed" {
			b.note(b.causeOfCall(x))
		}
	case state.PersonStatus:
		b.note(b.causeOfStatus(x))
	case state.Carriage:
		if m, there := kv.Get[state.Message](b.store, table.Message.OfID(x.Message)); there && !m.CallsOff.IsZero() {
			b.followMessage(m)
		}
	case state.Burst:
		b.noteSaid(Part{Object: BurstObject, ID: x.ID, Unit: x.Talker, Since: x.Start}, x.Exercise)
	case state.Exercise:
		if x.Ended != 0 {
			b.FallBehind() // what is still unread becomes real
		}
	}
}

func (b *Book) followMessage(m state.Message) {
	switch {
	case !m.CallsOff.IsZero() && m.From.Site() == b.site.Number:
		b.note(b.causeOfCallOff(m))
	case m.WaitsForReader() || m.ReadAtDesk():
		b.note(b.causeOfText(m))
	case m.Position == 0 && !m.Expired:
		b.noteSaid(Part{Object: MessageObject, ID: m.ID, Unit: m.From, Since: max(m.At, m.Came), Unread: true}, m.Exercise)
	}
}

func (b *Book) followReport(r state.Report) {
	if !r.Incoming {
		return
	}
	report := b.causeOfReport(r)
	b.note(report)
	if report.Kind != Casualties {
		return
	}
	// The plea that announced the report, or the message that carried it, joins the incident's matter.
	for _, id := range []fusion.ID{r.PleaID(), r.Message} {
		if m, there := kv.Get[state.Message](b.store, table.Message.OfID(id)); there && m.DeskReader() != nil {
			text := b.causeOfText(m)
			text.announces(r.Incident, report.exercise)
			b.note(text)
		}
	}
}

// noteSaid adds a person's ordinary message or speech to their matter, if their life is at risk.
func (b *Book) noteSaid(p Part, exercise string) {
	if p.Unit == 0 || p.Unit == state.DutyRoom(p.Unit) {
		return
	}
	for _, mark := range slices.Compact([]string{"", exercise}) { // a real matter goes before the exercise's
		m := b.openAbout(AboutPerson(p.Unit, "", p.Object, p.ID, mark))
		if m != nil && slices.ContainsFunc(m.Parts, Part.risksLife) && p.Since >= m.Opened && m.indexOf(p.ID) < 0 {
			p.Kind, p.Over = Said, true
			if b.makeRoom(m) {
				b.add(m, p)
			}
			return
		}
	}
}

// note files a cause in its matter, or updates it there.
func (b *Book) note(x cause) {
	m, i := b.find(x.ID)
	switch {
	case m == nil:
		if x.needsMatter() {
			b.join(x)
		}
	case m.State == Ended && x.waitsAgain(m.Parts[i]):
		b.join(x)
	case m.State == Ended:
		if x.result != nil {
			m.AddResult(*x.result)
		}
	case x.superseded:
		b.remove(m, i)
	case string(aboutSuffix(m.About)) != string(aboutSuffix(x.about)) && x.needsMatter():
		// The part belongs to another matter: it has got or lost an exercise's mark, or its incident was merged.
		b.remove(m, i)
		b.join(x)
	default:
		b.update(m, i, x)
	}
}

// needsMatter reports whether the object itself says that something is owed.
func (x cause) needsMatter() bool { return x.Unread || (x.Object == AlertObject && !x.Over) }

// waitsAgain reports whether an object is unread again after it was read, as when a message gathers more texts.
func (x cause) waitsAgain(old Part) bool { return x.Unread && !old.Unread && !x.readInMatter }

// join adds a cause as a new part to the open matter about its person or incident, or opens one.
func (b *Book) join(x cause) {
	if x.superseded {
		return
	}
	m := b.openAbout(x.about)
	fresh := Matter{About: x.about, Incident: x.incident, Exercise: x.exercise, Opened: x.Since}
	if m != nil && x.risksLife() && !x.Carrier && m.isSettled() { // its result isn't that of a new call for help
		m.Seen = true // the new call's row takes its place
		m = b.move(m, b.open(fresh, x.ID), func(p Part) bool { return p.IsOwed() || p.Unread })
	}
	if m == nil || !b.makeRoom(m) {
		m = b.open(fresh, x.ID)
	}
	if x.Unit != state.DutyRoom(x.Unit) && m.Incident.IsZero() {
		m.Unit = cmp.Or(m.Unit, x.Unit)
	}
	if x.risksLife() && !x.IsOwnCarrier() {
		m.Safe, m.Seen = 0, false
	}
	inDanger := slices.ContainsFunc(m.Parts, func(p Part) bool { return p.risksLife() && !p.Over })
	// The matter waits anew, since its taker knows of no danger. A new alert makes it wait anyway, by sounding.
	if x.risksLife() && x.Object != AlertObject && !inDanger {
		m.TakenBy, m.TakenAt, m.Position, m.Passed = "", 0, 0, false
	}
	if b.beforeUpgrade && !x.IsOwnCarrier() { // a count would start anew at each reading, but the time only grows
		m.News = max(m.News, int(max(x.Since, x.lastPress)))
	}
	b.add(m, x.Part)
	m.noteReal(x)
	b.noteOutcome(m, x, m.TakenBy == "")
}

// update brings the part with index i up to date. A further press or text counts as news, and cancels "I am safe".
func (b *Book) update(m *Matter, i int, x cause) {
	m.noteReal(x)
	old, p := m.Parts[i], x.Part
	p.N, p.Since = old.N, old.Since
	if x.waitsAgain(old) {
		m.News, m.Safe = m.News+1, 0
		p.N, p.Since = m.News, x.Since
	} else {
		p.Unread = x.Unread && old.Unread
		p.TakenBy = cmp.Or(old.TakenBy, x.TakenBy)
		p.Over = x.Over || (old.Over && old.Kind == x.Kind) || (x.withdrawn && p.TakenBy == "")
		if p.Version != old.Version && !p.IsOwnCarrier() {
			m.News, m.Safe = m.News+1, 0
		}
	}
	m.Parts[i] = p
	if old.Unread && IsLocal(x.TakenBy) {
		m.Seen = true
	}
	wasUntaken, hasJustEnded := old.TakenBy == "", x.result != nil && !old.Over
	if wasUntaken || hasJustEnded {
		b.noteOutcome(m, x, m.TakenBy == "" || old.Sounds())
	} else if x.result != nil {
		m.AddResult(*x.result)
	}
}

// noteReal takes the exercise's mark off an incident's matter when a real report waits in it.
func (m *Matter) noteReal(x cause) {
	if x.Object == ReportObject && x.Unread && x.exercise == "" {
		m.Exercise = ""
	}
}

// SameMoment is how far apart a text, and the alert that it raises, may be recorded.
const SameMoment = state.Millis(3000)

// noteOutcome passes the taking or the end of a part on to its matter. mayTake says that the part's taker becomes the
// matter's, since the matter was waiting.
func (b *Book) noteOutcome(m *Matter, x cause, mayTake bool) {
	if !IsLocal(x.TakenBy) && !b.speaksFor(x.Part, m) {
		return
	}
	if x.TakenBy != "" && mayTake {
		b.Hand(m, x.TakenBy)
	}
	if x.result == nil {
		return
	}
	m.AddResult(*x.result)
	if !x.endedAtDesk {
		return // the caller has undone one press
	}
	// Clearing an alert ends the whole matter, except for other alerts and for what has come unread since the last press.
	for i, p := range m.Parts {
		if isNews := p.Unread && p.TakenBy == "" && p.Since > x.lastPress+SameMoment; !isNews && p.Object != AlertObject {
			m.Parts[i].Over = true
		}
	}
}

// speaksFor reports whether what another site does about a part counts for its whole matter. It doesn't for the carrier
// of a site below if the person belongs outside that site's subtree: they may have asked this site for more.
func (b *Book) speaksFor(p Part, m *Matter) bool {
	if !p.Far || m.Unit == 0 || m.Unit.Site() == p.Unit.Site() {
		return true
	}
	return state.TreeOf(b.store).Within(m.Unit.Site(), p.Unit.Site())
}

// noteDeleted ends a part whose object is deleted. If it is no alert and a life was at risk, a person must still end
// it.
func (b *Book) noteDeleted(id fusion.ID) {
	if m, i := b.find(id); m != nil && m.State != Ended {
		if p := &m.Parts[i]; p.Object == AlertObject || !p.risksLife() {
			p.Over, p.Unread = true, false
		}
	}
}
