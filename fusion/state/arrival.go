package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// arrivalSubject declares the received warnings that aren't distributed.
func arrivalSubject() subject {
	return subject{
		commands: commands{
			command.ArrivalAdd: onCommand[WarningArrival]{
				run: (*change).addArrival, reserve: wholeReserve,
				files: func(a WarningArrival) []string { return hashesOf(a.Notice().Files()) },
				class: Holdable,
			},
			command.ArrivalRelease: onCommand[ArrivalRelease]{
				run: (*change).releaseArrival, audit: "notice.pass_on", reserve: wholeReserve,
				class: Holdable,
			},
			command.ArrivalClose: onCommand[ArrivalClosing]{
				run: (*change).closeArrival, audit: "notice.dismiss", reserve: wholeReserve,
				class: Holdable,
			},
		},
		events:    events{"arrival": eventOf[WarningArrival]},
		holder:    holds[WarningArrival]{key: arrivalKey, files: WarningArrival.files},
		retention: expiry{run: (*change).retainArrivals, due: arrivalsAreDue},
	}
}

// WarningArrival is a warning from outside that was set aside. It is no notice, so no person, outlet or site gets it.
type WarningArrival struct {
	ID       fusion.ID      `json:"id"`                 // its notice has the same, once it is released
	State    ArrivalState   `json:"state"`              // what has become of it
	Why      ArrivalReason  `json:"why"`                // why it was set aside
	At       Millis         `json:"at"`                 // when it came
	Source   string         `json:"source"`             // the intake that it came by
	Kind     NoticeKind     `json:"kind"`               // the step of the warning
	Title    string         `json:"title"`              // its headline
	Colour   warning.Colour `json:"colour"`             // its level
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Warning  *StoredWarning `json:"warning"`            // its content
	Original *Attachment    `json:"original,omitempty"` // the file that was received
	Signed   bool           `json:"signed,omitempty"`   // that file contains a signature
	Notes    warning.Notes  `json:"notes,omitempty"`    // what was mended or assumed
	Intake   IntakeChanges  `json:"intake,omitzero"`    // what this site has changed in it
}

// IntakeChanges says what a site has changed in a received warning. Its later messages are judged by that.
type IntakeChanges struct {
	Enlarged bool `json:"enlarged,omitempty"` // a last zone was added, for places that the issuer's codes lack
	Chosen   bool `json:"chosen,omitempty"`   // a dispatcher chose the area
	Partial  bool `json:"partial,omitempty"`  // it changes a warning only for some townships, so that one stays in force
}

// ArrivalState says how much attention an arrival gets.
type ArrivalState string

// The states of an arrival.
const (
	ArrivalFolded ArrivalState = "folded" // it is elsewhere or old
	ArrivalShown  ArrivalState = "shown"  // its source is only shown
	ArrivalHeld   ArrivalState = "held"   // a dispatcher must decide
	ArrivalClosed ArrivalState = "closed" // nothing remains to do
)

// After reports whether an arrival may move to this state from another one. Every state is after none.
func (s ArrivalState) After(other ArrivalState) bool {
	order := []ArrivalState{ArrivalFolded, ArrivalShown, ArrivalHeld, ArrivalClosed}
	return slices.Index(order, s) > slices.Index(order, other)
}

// ArrivalReason says why an arrival has its state.
type ArrivalReason string

// The reasons.
const (
	ArrivalElsewhere    ArrivalReason = "elsewhere"
	ArrivalOld          ArrivalReason = "old"
	ArrivalByRule       ArrivalReason = "rule"
	ArrivalUnplaced     ArrivalReason = "unplaced"
	ArrivalMaybeOld     ArrivalReason = "maybe_old"
	ArrivalAmbiguous    ArrivalReason = "ambiguous" // it isn't clear which warnings it ends
	ArrivalPartial      ArrivalReason = "partial"   // it lifts a warning in a part of its area
	ArrivalDiffers      ArrivalReason = "differs"   // its distributed copy may have ended too much
	ArrivalFuller       ArrivalReason = "fuller"    // its distributed copy was only a headline
	ArrivalDuplicate    ArrivalReason = "duplicate" // another source has brought it
	ArrivalReplaced     ArrivalReason = "replaced"
	ArrivalLiftsNothing ArrivalReason = "lifts_nothing"
	ArrivalReleased     ArrivalReason = "released"
	ArrivalDismissed    ArrivalReason = "dismissed"
)

// Notice returns the notice that would distribute the arrival.
func (a WarningArrival) Notice() Notice {
	return Notice{Warning: a.Warning, Source: a.Source, Exercise: a.Exercise, Original: a.Original, Signed: a.Signed,
		Notes: a.Notes, Intake: a.Intake}
}

func (a WarningArrival) files() ([]string, FileWorth) {
	return hashesOf(a.Notice().Files()), FileWorth{Keep: a.State == ArrivalHeld, At: a.At}
}

func arrivalKey(id fusion.ID) kv.Key      { return tArrival.Named("a").ID(id) }
func arrivalIndex(s ArrivalState) kv.Key  { return tArrival.Named(string(s)) }
func (a WarningArrival) indexKey() kv.Key { return arrivalIndex(a.State).Time(int64(a.At)).ID(a.ID) }

// Arrival returns a warning that was set aside.
func (v *View) Arrival(id fusion.ID) (WarningArrival, error) {
	return one[WarningArrival](v, arrivalKey(id), "notice_unknown", "received warning")
}

// Arrivals lists the arrivals in a state, the newest first. If before isn't zero, the list continues behind it.
func (v *View) Arrivals(s ArrivalState, before fusion.ID, limit int) ([]WarningArrival, error) {
	at := func(a WarningArrival) Millis { return a.At }
	return newest(v, arrivalIndex(s), span{before: before, limit: limit}, v.Arrival, at, nil)
}

// ArrivalRelease distributes an arrival. Its warning may have another area and end than the one that came.
type ArrivalRelease struct {
	Warning *StoredWarning `json:"warning"`
	Notes   warning.Notes  `json:"notes,omitempty"`
	Intake  IntakeChanges  `json:"intake,omitzero"`
}

// ArrivalClosing ends the wait for a dispatcher, without distributing anything.
type ArrivalClosing struct {
	ID  fusion.ID     `json:"id"`
	Why ArrivalReason `json:"why"`
}

// addArrival sets a warning aside. The same one again can only move on to a later state.
func (c *change) addArrival(a WarningArrival) error {
	if a.Warning == nil || !a.State.After("") {
		return bad("bad_notice", "a received warning needs its message and a state")
	}
	n := a.Notice()
	if err := cmp.Or(c.checkNotice(&n), checkLabel("reason", string(a.Why))); err != nil {
		return err
	}
	a.ID, a.At, a.Kind, a.Colour, a.Exercise = n.ID, c.at(), n.Kind, n.Colour, n.Exercise
	a.Title = fusion.Label(cmp.Or(n.Title, a.Warning.ID.Identifier), MaxNote)
	old, there := kv.Get[WarningArrival](c, arrivalKey(a.ID))
	if !a.State.After(old.State) {
		return nil
	}
	if there {
		c.dropArrival(old)
	}
	if a.Original != nil {
		c.Set(tFileRef.Named(a.Original.Hash).ID(a.ID), kv.Present)
	}
	c.saveArrival(a)
	if a.State == ArrivalHeld {
		c.logArrival(a, "收到预警，尚未发出，待值班员处理")
	}
	return nil
}

func (c *change) saveArrival(a WarningArrival) {
	c.Save(arrivalKey(a.ID), a)
	c.Set(a.indexKey(), kv.Present)
	if a.State != ArrivalFolded { // a national feed has a thousand of these a day
		c.emit("arrival", a.ID.String(), a)
	}
}

const releasedWords = "收到的预警经核实后转发"

func (c *change) releaseArrival(x ArrivalRelease) error {
	if x.Warning == nil {
		return bad("bad_notice", "a release needs the warning")
	}
	a, err := c.arrival(NoticeID(x.Warning.Warning))
	switch {
	case err != nil:
		return err
	case a.Why == ArrivalReleased || a.Why == ArrivalReplaced:
		return a.decided()
	}
	n := a.Notice()
	n.Warning, n.Notes, n.Intake = x.Warning, x.Notes, x.Intake
	if err := c.addNotice(n); err != nil {
		return err
	}
	c.settleArrival(a, ArrivalReleased, releasedWords)
	return nil
}

func (c *change) closeArrival(x ArrivalClosing) error {
	a, err := c.arrival(x.ID)
	words := map[ArrivalReason]string{
		ArrivalDismissed: "收到的预警不予转发",
		ArrivalReplaced:  "待处理的预警已被发布单位更新或解除",
		ArrivalDuplicate: "待处理的预警再次收到，已经发出",
	}[x.Why]
	switch {
	case err != nil:
		return err
	case words == "":
		return bad("bad_cause", "a received warning can't be closed as %.20q", string(x.Why))
	case a.State != ArrivalClosed:
		c.settleArrival(a, x.Why, words)
	case x.Why == ArrivalDismissed && a.Why != x.Why:
		return a.decided()
	}
	return nil
}

func (a WarningArrival) decided() error {
	return fusion.E(fusion.Conflict, "arrival_decided", "this warning is closed already: %s", a.Why)
}

func (c *change) arrival(id fusion.ID) (WarningArrival, error) {
	c.target = id.String()
	a, there := kv.Get[WarningArrival](c, arrivalKey(id))
	if !there {
		return a, missing("notice_unknown", "there is no such received warning")
	}
	return a, nil
}

func (c *change) settleArrival(a WarningArrival, why ArrivalReason, words string) {
	if a.State == ArrivalHeld || why == ArrivalReleased {
		c.logArrival(a, words)
	}
	c.Delete(a.indexKey())
	a.State, a.Why = ArrivalClosed, why
	c.saveArrival(a)
}

// logArrival writes into the duty log. Unlike saveEntry, it leaves a real warning unmarked during an exercise.
func (c *change) logArrival(a WarningArrival, words string) {
	c.putEntry(Entry{ID: c.opID("arrival"), At: c.at(), Kind: NoteEntry, By: c.cmd.By, Text: words + "：" + a.Title,
		Exercise: a.Exercise})
}

// foldedLife is how long a folded arrival is kept. The others are kept like messages, and held ones for ever.
const foldedLife Millis = 7 * 24 * 3600 * 1000

func dueArrivals(r kv.Source, x ExpireChange, limit int) (due []WarningArrival) {
	for _, s := range []ArrivalState{ArrivalFolded, ArrivalShown, ArrivalClosed} {
		until := x.Messages
		if s == ArrivalFolded {
			until = max(until, x.Now-foldedLife)
		}
		for _, k := range kv.Keys(r, arrivalIndex(s), limit) {
			a, _ := kv.Get[WarningArrival](r, arrivalKey(k.LastID()))
			if a.At >= until || len(due) == limit {
				break
			}
			due = append(due, a)
		}
	}
	return due
}

func arrivalsAreDue(r kv.Source, x ExpireChange) bool { return len(dueArrivals(r, x, 1)) > 0 }

func (c *change) retainArrivals(x ExpireChange, limit *int) error {
	for _, a := range dueArrivals(c, x, *limit) {
		if !c.Roomy() {
			break
		}
		c.dropArrival(a)
		*limit--
	}
	return nil
}

// dropArrival deletes an arrival. Its file stays if its notice names it too.
func (c *change) dropArrival(a WarningArrival) {
	n, _ := kv.Get[Notice](c, noticeKey(a.ID))
	if a.Original != nil && !slices.Contains(hashesOf(n.Files()), a.Original.Hash) {
		c.watchFile(a.Original.Hash)
		c.Delete(tFileRef.Named(a.Original.Hash).ID(a.ID))
	}
	c.Delete(arrivalKey(a.ID), a.indexKey())
}
