package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// signoffSubject declares the requests for a second person's sign-off (签发). See fusion/plan/DESIGN.md.
func signoffSubject() subject {
	return subject{
		commands: commands{
			command.SignoffAsk: onCommand[Signoff]{
				run: (*change).askSignoff, audit: "signoff.ask", reserve: wholeReserve,
				files: Signoff.hashes, class: Holdable,
				usesNew: func(x Signoff) bool { return cmp.Or(x.Level, &RunChange{}).usesNew() },
			},
			command.SignoffSign:     onDecision("signoff.sign", (*change).signSignoff),
			command.SignoffReject:   onDecision("signoff.reject", (*change).rejectSignoff),
			command.SignoffOverride: onDecision("signoff.override", (*change).overrideSignoff),
			command.SignoffWithdraw: onDecision("signoff.withdraw", (*change).withdrawSignoff),
		},
		events: events{"signoff": eventOf[Signoff]},
		holder: holds[Signoff]{key: signoffKey, files: func(x Signoff) ([]string, FileWorth) {
			return x.hashes(), FileWorth{Urgent: true, Keep: true, At: x.At}
		}},
	}
}

// Limits of sign-offs.
const (
	MaxSignoffs    = 32 // requests at once
	MaxSigners     = 16
	MaxSignoffWait = 3600 // seconds
	maxSignoffNote = 600  // octets
)

// Signoff is a warning or a response level that waits for a second person. It is deleted when it takes effect or is
// withdrawn. A rejected one stays until a dispatcher withdraws it.
type Signoff struct {
	ID     fusion.ID  `json:"id"`
	Object fusion.ID  `json:"object"`           // the notice or the run, which may not exist yet
	Title  string     `json:"title"`            // of the warning or the response
	Notice *Notice    `json:"notice,omitempty"` // the warning that waits
	Level  *RunChange `json:"level,omitempty"`  // the response level that waits
	Starts bool       `json:"starts,omitempty"` // Level names a plan to start
	// Basis is that plan's version, or the number of the run's changes, when the request was made.
	Basis int       `json:"basis,omitempty"`
	Run   fusion.ID `json:"run,omitzero"`   // with Step: the plan's step that issues Notice
	Step  int       `json:"step,omitempty"` // the step's number in Run

	Signers  []fusion.Number `json:"signers,omitempty"`  // never the author
	Wait     int             `json:"wait_s"`             // until a dispatcher may go ahead
	By       string          `json:"by"`                 // the author
	At       Millis          `json:"at"`                 // when it was asked for
	Exercise string          `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Rejected *Signature      `json:"rejected,omitempty"` // who rejected it, and why
}

func signoffKey(id fusion.ID) kv.Key { return tSignoff.OfID(id) }

func (x Signoff) hashes() []string {
	if x.Notice == nil {
		return nil
	}
	return hashesOf(x.Notice.Files())
}

// CallList returns the ID of the call list that tells the signers.
func (x Signoff) CallList() fusion.ID { return x.ID.Derive("signers") }

// Due returns when a dispatcher may go ahead. A clock that was set back before the request must not hold it up.
func (x Signoff) Due(now Millis) Millis {
	const skew = 60_000 // between the nodes of a site
	if len(x.Signers) == 0 || now < x.At-skew {
		return min(now, x.At)
	}
	return x.At + Millis(x.Wait)*1000
}

// basisNow returns what Basis would be now, or 0 if the plan is deleted or runs already.
func (x Signoff) basisNow(r kv.Source) int {
	run, exists := kv.Get[PlanRun](r, runKey(x.Object))
	if !x.Starts {
		return len(run.Changes)
	}
	if exists || slices.ContainsFunc(openRuns(r), func(open PlanRun) bool { return open.Plan == x.Level.ID }) {
		return 0
	}
	p, _ := kv.Get[Plan](r, planKey(x.Level.ID))
	return p.Version
}

// outdated reports whether the request would no longer do what its author meant.
func (x Signoff) outdated(r kv.Source, now Millis) bool {
	if x.Level != nil {
		site, _ := kv.Get[Site](r, tSite.Key())
		return x.basisNow(r) != x.Basis || (x.Starts && site.Exercise != x.Exercise)
	}
	known, there := kv.Get[Notice](r, noticeKey(x.Object))
	end := MillisOf(x.Notice.Warning.End())
	if (there && known.Watched == 0) || (x.Notice.Kind.Warns() && x.At < end && end <= now) {
		return true
	}
	// An issuer's messages may come in any order, but a dispatcher changes only the latest one.
	return x.Notice.Source == "" && slices.ContainsFunc(x.Notice.Replaces, func(id fusion.ID) bool {
		earlier, _ := kv.Get[Notice](r, noticeKey(id))
		return !earlier.ReplacedBy.IsZero()
	})
}

// SignoffOutdated reports whether a request's warning has expired or been replaced, or its plan or run has changed.
func (v *View) SignoffOutdated(x Signoff, now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return x.outdated(r, now) })
}

// Signoffs lists the waiting and the rejected requests, the oldest first.
func (v *View) Signoffs() ([]Signoff, error) {
	list, err := all[Signoff](v, tSignoff.Key())
	slices.SortStableFunc(list, func(a, b Signoff) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// Signoff returns a waiting or rejected request.
func (v *View) Signoff(id fusion.ID) (Signoff, error) {
	return one[Signoff](v, signoffKey(id), "signoff_over", "request for a sign-off")
}

// SignoffRule names the rule of the call list that tells the signers.
const SignoffRule = "提请签发"

// ErrSignoffWaits is the answer to a request that is stored, but has no effect yet.
var ErrSignoffWaits = conflict("signoff_waits", "nothing has gone out: it waits for a second person's sign-off")

func (c *change) askSignoff(x Signoff) error {
	x.ID, x.By, x.At, x.Rejected = c.cmd.ID, c.cmd.By, c.at(), nil
	c.target, c.madeObject = x.ID.String(), true
	if err := x.check(); err != nil {
		return err
	}
	if err := c.rehearseSignoff(&x); err != nil {
		return err
	}
	others := kv.List[Signoff](c, tSignoff.Key())
	if slices.ContainsFunc(others, x.repeats) {
		return ErrSignoffWaits
	}
	if len(others) >= MaxSignoffs {
		return conflict("too_many_signoffs", "at most %d requests wait at once: withdraw one", MaxSignoffs)
	}
	if err := c.holdStep(x); err != nil {
		return err
	}
	author := c.authorUnit().Number
	x.Signers = slices.DeleteFunc(x.Signers, func(n fusion.Number) bool { return n == author })
	for _, hash := range x.hashes() {
		c.Set(tFileRef.Named(hash).ID(x.ID), kv.Present)
	}
	c.saveSignoff(x)
	c.logSignoff(x, "提请签发，尚未发出")
	c.callSigners(x)
	c.detail = x.Title
	return nil
}

func (x Signoff) check() error {
	if (x.Notice == nil) == (x.Level == nil) || (x.Notice != nil && x.Notice.Warning == nil) {
		return bad("bad_signoff", "a sign-off is for either a warning or a response level")
	}
	if len(x.Signers) > MaxSigners || x.Wait < 0 || x.Wait > MaxSignoffWait {
		return bad("bad_signoff", "a sign-off has at most %d signers, and waits at most %d s", MaxSigners, MaxSignoffWait)
	}
	return checkText(x.Title)
}

func (x Signoff) repeats(other Signoff) bool {
	if other.Rejected != nil {
		return false
	}
	if x.Level == nil || other.Level == nil {
		return x.Object == other.Object
	}
	return x.Level.ID == other.Level.ID && x.Level.Level == other.Level.Level && x.Basis == other.Basis &&
		x.Exercise == other.Exercise
}

// runSignoff applies the command that a request has held back, in its author's name.
func (c *change) runSignoff(x Signoff) error {
	cmd := c.cmd
	cmd.ID, cmd.By, cmd.From = x.ID.Derive("effect"), x.By, ""
	switch {
	case x.Notice != nil:
		cmd.Type, cmd.Payload = command.NoticeAdd, c.Encode(x.Notice)
	case x.Starts:
		cmd.ID, cmd.Type, cmd.Payload = x.Object, command.PlanStart, c.Encode(x.Level)
	default:
		cmd.Type, cmd.Payload = command.RunLevel, c.Encode(x.Level)
	}
	return c.runInBatch(cmd)
}

// rehearseSignoff applies a request to a scratch copy of the record, and completes it from the result. So the author
// gets a refusal at once, and the signers see the notice as it will be.
func (c *change) rehearseSignoff(x *Signoff) error {
	scratch := &change{Overlay: kv.NewOverlay(c.Overlay), rules: c.rules, cmd: c.cmd, counters: c.counters}
	if err := scratch.runSignoff(*x); err != nil {
		return cmp.Or(scratch.Failed(), err)
	}
	if x.Level != nil {
		run, err := scratch.planRun(x.Object)
		x.Basis, x.Exercise = x.basisNow(c), run.Exercise
		return cmp.Or(scratch.Failed(), err)
	}
	n, err := scratch.notice(NoticeID(x.Notice.Warning.Warning))
	x.Notice, x.Object, x.Title, x.Exercise = &n, n.ID, fusion.Shorten(n.Title, 2*MaxName), n.Exercise
	return cmp.Or(scratch.Failed(), err)
}

// callSigners tells the signers by page, text and call.
func (c *change) callSigners(x Signoff) {
	if len(x.Signers) == 0 {
		return
	}
	c.beginNotice(Notice{
		ID: x.CallList(), Kind: CallList, Exercise: x.Exercise, Audience: Audience{Units: x.Signers},
		// "Please open your page and sign off: …", "It hasn't gone out. Confirming this isn't signing."
		Title: "请打开页面签发：" + x.Title, Text: "尚未发出，确认收到不等于签发。",
		Rules: []CallRule{{Name: SignoffRule, Confirm: true, Unread: 20, Read: 60, Again: 60, Rounds: 3}},
	}, Notice{})
}

func (c *change) saveSignoff(x Signoff) {
	c.Save(signoffKey(x.ID), x)
	c.emit("signoff", x.ID.String(), x)
}

// logSignoff writes into the duty log. The entry has the request's mark: a real warning stays real in an exercise.
func (c *change) logSignoff(x Signoff, what string) {
	c.putEntry(Entry{ID: c.opID("signoff " + x.ID.String()), Kind: NoteEntry, Text: x.Title + "：" + what,
		At: c.at(), By: c.cmd.By, Exercise: x.Exercise})
}

// Signature says who decided on a request for a sign-off (签发).
type Signature struct {
	By   string `json:"by"`   // the user who decided
	Name string `json:"name"` // that user's name at the time
	At   Millis `json:"at"`   // when that was
	// Override says that no signer answered in time, and By is the dispatcher who went ahead.
	Override bool   `json:"override,omitempty"`
	Note     string `json:"note,omitempty"` // the reason that was given
}

// Chinese words the signature for a record. It returns "" for nil: no sign-off was needed.
func (s *Signature) Chinese() string {
	if s == nil {
		return ""
	}
	who := s.Name + "于" + time.UnixMilli(int64(s.At)).In(fusion.Beijing()).Format("2006年1月2日15时04分")
	if s.Override {
		return "未经签发：无人按时答复，" + who + "先行发出" + inBrackets(s.Note)
	}
	return who + "签发" + inBrackets(s.Note)
}

func inBrackets(note string) string {
	if blank(note) {
		return ""
	}
	return "（" + note + "）"
}

// authorUnit returns the unit of the command's user.
func (c *change) authorUnit() Unit {
	user, _ := kv.Get[User](c, tUser.Named(c.cmd.By))
	unit, _ := kv.Get[Unit](c, tUnit.Of(user.Unit))
	return unit
}

func (c *change) signature(note string) Signature {
	return Signature{By: c.cmd.By, Name: cmp.Or(c.authorUnit().Name, c.cmd.By), At: c.at(), Note: note}
}
