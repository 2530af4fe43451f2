package matter

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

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
	switch {
	case !Concerns(e.Type):
	case !b.HasRoom():
		b.FallBehind()
	case !e.Gone:
		b.follow(e.Data)
	case e.Type == "person_status":
		if unit, err := fusion.ParseNumber(e.Key, b.site.Number); err == nil {
			b.lose(SupportID(unit))
		}
	default:
		if id, err := fusion.ParseID(e.Key); err == nil {
			b.lose(id)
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
	if b.note(report); report.Kind != Casualties {
		return
	}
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
	for _, mark := range slices.Compact([]string{"", exercise}) {
		m := b.openAbout(AboutPerson(p.Unit, "", p.Object, p.ID, mark))
		if m != nil && slices.ContainsFunc(m.Parts, Part.risksLife) && p.Since >= m.Opened && m.indexOf(p.ID) < 0 {
			if p.Kind, p.Over = Said, true; b.makeRoom(m) {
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
		if x.isLive() {
			b.join(x)
		}
	case m.State == Ended && x.isAnew(m.Parts[i]):
		b.join(x)
	case m.State == Ended:
		if x.result != nil {
			m.AddResult(*x.result)
		}
	case x.superseded:
		b.remove(m, i)
	case string(tail(m.About)) != string(tail(x.about)) && x.isLive(): // it was marked or made real, or merged
		b.remove(m, i)
		b.join(x)
	default:
		b.update(m, i, x)
	}
}

// isLive reports whether the object itself says that something is owed.
func (x cause) isLive() bool { return x.Unread || (x.Object == AlertObject && !x.Over) }

// isAnew reports whether an object waits again after it was read, as when more texts are gathered into a message.
func (x cause) isAnew(old Part) bool { return x.Unread && !old.Unread && !x.readInMatter }

func (b *Book) join(x cause) {
	if x.superseded {
		return
	}
	m := b.openAbout(x.about)
	if m == nil || !b.makeRoom(m) {
		m = b.open(Matter{About: x.about, Incident: x.incident, Exercise: x.exercise, Opened: x.Since}, x.ID)
	}
	if x.Unit != state.DutyRoom(x.Unit) && m.Incident.IsZero() {
		m.Unit = cmp.Or(m.Unit, x.Unit)
	}
	if x.risksLife() && !x.IsOwnCarrier() {
		m.Safe = 0
	}
	inDanger := slices.ContainsFunc(m.Parts, func(p Part) bool { return p.risksLife() && !p.Over })
	if x.risksLife() && x.Object != AlertObject && !inDanger { // whoever had the matter knows of no danger
		m.TakenBy, m.TakenAt, m.Position, m.Passed = "", 0, 0, false
	}
	if b.beforeUpgrade && !x.IsOwnCarrier() { // a count would start anew at each reading, but the time only grows
		m.News = max(m.News, int(max(x.Since, x.lastPress)))
	}
	b.add(m, x.Part)
	m.noteReal(x)
	b.noteOutcome(m, x, m.TakenBy == "")
}

func (b *Book) update(m *Matter, i int, x cause) {
	m.noteReal(x)
	old, p := m.Parts[i], x.Part
	p.N, p.Since = old.N, old.Since
	if x.isAnew(old) {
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
	if m.Parts[i] = p; old.TakenBy == "" || (x.result != nil && !old.Over) {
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

// noteOutcome passes the taking or the end of a part on to its matter. mayTake says that the matter was waiting for it.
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
	// The end of an alert is that of its whole matter, apart from other alerts and from what has come since.
	for i, p := range m.Parts {
		if isNews := p.Unread && p.TakenBy == "" && p.Since > x.lastPress+SameMoment; !isNews && p.Object != AlertObject {
			m.Parts[i].Over = true
		}
	}
}

// speaksFor reports whether what another site does about a part counts for its whole matter. A carrier from below
// doesn't speak for somebody who belongs elsewhere, and may have asked this site for more.
func (b *Book) speaksFor(p Part, m *Matter) bool {
	if !p.Far || m.Unit == 0 || m.Unit.Site() == p.Unit.Site() {
		return true
	}
	return state.TreeOf(b.store).Within(m.Unit.Site(), p.Unit.Site())
}

// lose notes that a part's object is deleted. If a life was at risk, a person still has to end the matter.
func (b *Book) lose(id fusion.ID) {
	if m, i := b.find(id); m != nil && m.State != Ended {
		if p := &m.Parts[i]; p.Object == AlertObject || !p.risksLife() {
			p.Over, p.Unread = true, false
		}
	}
}
