package matter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file says what each kind of object means for its matter. The Book treats all kinds alike.

// cause is an alert, text, report, call or status, translated into the part that it should be now. Its other fields say
// which matter the part belongs to, and how it has ended.
type cause struct {
	Part
	about    fusion.ID
	incident fusion.ID
	exercise string

	readInMatter bool    // the object can't note that it was read, so its part does
	withdrawn    bool    // its sender has taken it back, which ends it unless somebody is seeing to it
	superseded   bool    // another alert goes on in its place, or nothing is left of it
	result       *Result // somebody has ended this alert
	endedAtDesk  bool    // a dispatcher has ended it, and not a caller who undid a press
	lastPress    state.Millis
}

// aboutSender says whose matter a cause joins. number is the telephone number that it came from, if any.
func (b *Book) aboutSender(x cause, number string) fusion.ID {
	return AboutPerson(PersonBehind(b.store, x.Unit), number, x.Object, x.ID, x.exercise)
}

// PersonBehind returns a unit, or 0 if it is a gateway's, which stands for many people.
func PersonBehind(r kv.Source, unit fusion.Number) fusion.Number {
	if u, _ := kv.Get[state.Unit](r, table.Unit.Of(unit)); u.Kind == state.GatewayUnit {
		return 0
	}
	return unit
}

// IsLocal reports whether a user is one of this site.
func IsLocal(user string) bool { return user != "" && !strings.Contains(user, "@") }

func isSystem(user string) bool { return user == "system" || strings.HasPrefix(user, "system@") }

// KindOfAlert returns the kind of an alert's part.
func KindOfAlert(a state.Alert) Kind {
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

// OutsideNumber returns the number from which a text has raised an alert, or "".
func OutsideNumber(a state.Alert) string {
	if number, is := strings.CutPrefix(a.Device, state.OutsideText); is {
		return number
	}
	return ""
}

func (b *Book) causeOfAlert(a state.Alert) cause {
	cleared := a.State == state.AlertCleared
	x := cause{exercise: a.Exercise, lastPress: max(a.Raised, a.Pressed, a.Came), Part: Part{Kind: KindOfAlert(a),
		Object: AlertObject, ID: a.ID, Unit: a.PersonInNeed(), Since: cmp.Or(a.First, a.Raised),
		Unread: a.State == state.AlertRaised, TakenBy: a.AckedBy, Over: cleared,
		Carrier: a.Carries != "", Far: a.Carries != "" && a.Unit.Site() != b.site.Number, Version: int64(a.Presses)}}
	if x.endedAtDesk = b.isEndedAtDesk(a); x.endedAtDesk {
		x.TakenBy = cmp.Or(a.AckedBy, a.ClearedBy)
	}
	switch number := OutsideNumber(a); {
	case x.Carrier:
		x.about = cmp.Or(a.Matter(), a.ID) // see CarrierID
	case number == "" && PersonBehind(b.store, x.Unit) != x.Unit: // one of a gateway's radios
		x.about = aboutRadio(x.Unit, a)
	default:
		x.about = b.aboutSender(x, number)
	}
	if x.Far && x.Kind == Casualties { // whatever the site below does, somebody here must learn of it
		x.Unread, x.readInMatter = !IsLocal(a.AckedBy) && !IsLocal(a.ClearedBy), true
	}
	if !cleared {
		return x
	}
	switch replaced := !a.Into.IsZero(); {
	case !replaced && !isSystem(a.ClearedBy): // a person has ended it
		x.result = &Result{By: a.ClearedBy, At: b.now, Text: a.Result}
	case replaced || !x.readInMatter: // casualties from below stay to be read, even if the system has cleared their alert
		x.superseded = true
	}
	return x
}

// isEndedAtDesk reports whether a dispatcher has cleared an alert. Another site's roles aren't known here, but a caller
// can undo only their own press, and only while nobody has taken it.
func (b *Book) isEndedAtDesk(a state.Alert) bool {
	if a.State != state.AlertCleared || isSystem(a.ClearedBy) {
		return false
	}
	if !IsLocal(a.ClearedBy) {
		return a.AckedBy != "" || a.Carries != ""
	}
	user, _ := kv.Get[state.User](b.store, table.User.Named(a.ClearedBy))
	return user.Dispatches()
}

// causeOfText is for a message that waits for a dispatcher, or did.
func (b *Book) causeOfText(m state.Message) cause {
	came, _ := kv.Get[state.Millis](b.store, state.MessageCameKey(m.ID))
	x := cause{exercise: m.Exercise, Part: Part{Kind: Text, Object: MessageObject, ID: m.ID, Unit: m.From,
		Since: cmp.Or(came, m.At), Unread: m.WaitsForReader(), Over: true}}
	if m.Plea != nil || m.InDistress() {
		x.Kind, x.Over, x.TakenBy = Plea, false, *m.DeskReader()
	}
	number := ""
	if m.Outside != nil {
		x.Version = int64(m.Outside.Texts)
		// A gateway's message may gather the texts of several strangers, and then has only the first one's number.
		if PersonBehind(b.store, m.From) != 0 || m.Outside.Texts <= 1 {
			number = m.Outside.Number
		}
	}
	b.checkExercise(&x, m.From.Site())
	x.about = b.aboutSender(x, number)
	// A text that followReport has filed with an incident stays there.
	if home, i := b.find(m.ID); home != nil && home.State != Ended && !home.Incident.IsZero() && !home.Parts[i].Carrier {
		x.announces(home.Incident, home.Exercise)
	}
	return x
}

// announces files a text in the matter of the report that it tells of. The text then needs only reading, since the
// report is what is owed.
func (x *cause) announces(incident fusion.ID, exercise string) {
	x.about, x.incident, x.exercise, x.Over = AboutIncident(incident), incident, exercise, true
}

func (b *Book) causeOfReport(r state.Report) cause {
	x := cause{about: AboutIncident(r.Incident), incident: r.Incident, exercise: r.Exercise, Part: Part{Kind: Report,
		Object: ReportObject, ID: r.ID, Unit: r.Unit, Since: r.At, Unread: r.State != state.ReportReceived, Over: true}}
	if r.Site != 0 && r.Unit == 0 {
		x.Unit = fusion.NewNumber(r.Site, 0) // its duty room
	}
	if r.Form.HasCasualties() {
		x.Kind, x.Over = Casualties, false
		if r.Receipt != nil && !x.Unread {
			x.TakenBy = r.Receipt.By
		}
		b.checkExercise(&x, x.Unit.Site())
	}
	return x
}

func (b *Book) causeOfCall(c state.CallRecord) cause {
	waits := c.IsUnreturned() && b.cameIn(c)
	x := cause{exercise: c.Exercise, readInMatter: true, Part: Part{Kind: MissedCall, Object: CallObject, ID: c.ID,
		Unit: c.From, Since: c.Start, Unread: waits, Over: !waits}}
	b.checkExercise(&x, c.From.Site())
	x.about = b.aboutSender(x, "")
	return x
}

// cameIn reports whether a call was for the dispatchers. A call that a console placed names a position too, so it
// counts only if it went to a position.
func (b *Book) cameIn(c state.CallRecord) bool {
	user, _ := kv.Get[state.User](b.store, table.User.Named(c.By))
	if placedAtConsole := c.From != 0 && c.From == user.Unit; placedAtConsole {
		return kv.Has(b.store, table.Position.Of(c.To))
	}
	return c.Outside || c.Position != 0
}

func (b *Book) causeOfStatus(s state.PersonStatus) cause {
	x := cause{withdrawn: s.Activity != state.NeedsSupport, Part: Part{Kind: Support, Object: UnitObject,
		ID: SupportID(s.Unit), Unit: s.Unit, Since: s.At, Unread: s.AwaitsSupport(), TakenBy: s.HandledBy}}
	x.about = b.aboutSender(x, "")
	return x
}

func (b *Book) causeOfCallOff(m state.Message) cause {
	carriages, err := b.view.Carriages(m.ID)
	b.store.Fail(err)
	lacking := len(SitesLacking(carriages)) > 0
	return cause{about: About(string(CallOff), m.CallsOff.String(), m.Exercise), exercise: m.Exercise, readInMatter: true,
		Part: Part{Kind: CallOff, Object: MessageObject, ID: m.ID, Since: m.At, Unread: lacking, Over: !lacking}}
}

// SitesLacking lists the sites that a message hasn't reached.
func SitesLacking(carriages []state.Carriage) (sites []fusion.Site) {
	for _, c := range carriages {
		if c.State != state.Arrived && c.State != state.Unreadable && !c.Site.Terminal() {
			sites = append(sites, c.Site)
		}
	}
	return sites
}

// checkExercise takes the mark of this site's exercise off a cause that must count as real. A plea is real from the
// start. Anything else becomes real if it is unread when the exercise ends, since nobody has judged that it was play.
// An object that the exercise's scenario has sent (isScripted) is known to be play.
func (b *Book) checkExercise(x *cause, from fusion.Site) {
	if x.exercise == "" || cmp.Or(from, b.site.Number) != b.site.Number {
		return // the end of another site's exercise isn't known here
	}
	over := ExerciseIsOver(b.store, x.Since)
	if (x.Kind == Plea || (over && x.Unread)) && !b.isScripted(*x) {
		x.exercise = ""
	} else if home, _ := b.find(x.ID); home != nil && home.Exercise == "" {
		x.exercise = "" // it was real before it was read
	} else if over && !x.Unread {
		x.Over = true // it was read as play, and ends with its exercise
	}
}

// ExerciseIsOver reports whether the exercise of some time has ended. The next one may have the same name.
func ExerciseIsOver(r kv.Source, at state.Millis) bool {
	present, goesOn := state.CurrentExercise(r)
	return !goesOn || at < present.Began
}

func (b *Book) isScripted(x cause) bool {
	latest, err := b.view.Exercises(0, x.Since+1, fusion.ID{}, 1)
	if b.store.Fail(err); len(latest) == 0 {
		return false
	}
	injects := kv.List[state.Inject](b.store, state.InjectsOf(latest[0].ID))
	return slices.ContainsFunc(injects, func(i state.Inject) bool { return i.Object == x.ID })
}
