package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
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

// Limits of sign-offs.
const (
	MaxSignoffs    = 32 // requests at once
	MaxSigners     = 16
	MaxSignoffWait = 3600 // seconds
)

// CallList returns the ID of the call list that tells the signers.
func (x Signoff) CallList() fusion.ID { return x.ID.Derive("signers") }

// Due returns when a dispatcher may go ahead without a signature. That is at once if there are no signers, or if the
// clock was set back to before the request.
func (x Signoff) Due(now Millis) Millis {
	const skew = 60_000 // between the nodes of a site
	if len(x.Signers) == 0 || now < x.At-skew {
		return min(now, x.At)
	}
	return x.At + Millis(x.Wait)*1000
}

// BasisNow returns what Basis would be now, or 0 if the plan is deleted or runs already.
func (x Signoff) BasisNow(r kv.Source) int {
	run, exists := kv.Get[PlanRun](r, RunKey(x.Object))
	if !x.Starts {
		return len(run.Changes)
	}
	if exists || slices.ContainsFunc(OpenRuns(r), func(open PlanRun) bool { return open.Plan == x.Level.ID }) {
		return 0
	}
	p, _ := kv.Get[Plan](r, PlanKey(x.Level.ID))
	return p.Version
}

// Outdated reports whether the request would no longer do what its author meant.
func (x Signoff) Outdated(r kv.Source, now Millis) bool {
	if x.Level != nil {
		site, _ := kv.Get[Site](r, table.Site.Key())
		return x.BasisNow(r) != x.Basis || (x.Starts && site.Exercise != x.Exercise)
	}
	known, there := kv.Get[Notice](r, NoticeKey(x.Object))
	end := MillisOf(x.Notice.Warning.End())
	issuedAlready := there && known.Watched == 0 // a watched notice is distributed by a site below, not by us
	expiredMeanwhile := x.Notice.Kind.Warns() && x.At < end && end <= now
	if issuedAlready || expiredMeanwhile {
		return true
	}
	// Messages from an outside Source may come in any order, but a dispatcher may replace only the latest message.
	return x.Notice.Source == "" && slices.ContainsFunc(x.Notice.Replaces, func(id fusion.ID) bool {
		earlier, _ := kv.Get[Notice](r, NoticeKey(id))
		return !earlier.ReplacedBy.IsZero()
	})
}

// SignoffOutdated reports whether a request's warning has expired or been replaced, or its plan or run has changed.
func (v *View) SignoffOutdated(x Signoff, now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return x.Outdated(r, now) })
}

// Signoffs lists the waiting and the rejected requests, the oldest first.
func (v *View) Signoffs() ([]Signoff, error) {
	list, err := all[Signoff](v, table.Signoff.Key())
	slices.SortStableFunc(list, func(a, b Signoff) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// Signoff returns a waiting or rejected request.
func (v *View) Signoff(id fusion.ID) (Signoff, error) {
	return one[Signoff](v, SignoffKey(id), "signoff_over", "request for a sign-off")
}

// SignoffRule names the rule of the call list that tells the signers.
const SignoffRule = "提请签发"

// ErrSignoffWaits is the answer to a request that is stored, but has no effect yet.
var ErrSignoffWaits = refuse.Conflict("signoff_waits", "nothing has gone out: it waits for a second person's sign-off")

// Repeats reports whether a request asks for the same as another one that still waits.
func (x Signoff) Repeats(other Signoff) bool {
	if other.Rejected != nil {
		return false
	}
	if x.Level == nil || other.Level == nil {
		return x.Object == other.Object
	}
	return x.Level.ID == other.Level.ID && x.Level.Level == other.Level.Level && x.Basis == other.Basis &&
		x.Exercise == other.Exercise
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

// Chinese returns the signature as a Chinese sentence. It returns "" for nil: no sign-off was needed.
func (s *Signature) Chinese() string {
	if s == nil {
		return ""
	}
	who := s.Name + "于" + time.UnixMilli(int64(s.At)).In(fusion.Beijing()).Format("2006年1月2日15时04分")
	if s.Override { // "Not signed off: nobody answered in time, and <name> sent it at <time>"
		return "未经签发：无人按时答复，" + who + "先行发出" + InBrackets(s.Note)
	}
	return who + "签发" + InBrackets(s.Note) // "<name> signed it off at <time>"
}

// InBrackets puts a note into Chinese brackets. A blank one gives "".
func InBrackets(note string) string {
	if Blank(note) {
		return ""
	}
	return "（" + note + "）"
}

// SignoffDecision names a request. The command says what becomes of it.
type SignoffDecision struct {
	ID   fusion.ID `json:"id"`
	Note string    `json:"note,omitempty"`
}

// CheckWaiting refuses a request that a signer has rejected.
func (x Signoff) CheckWaiting() error {
	if x.Rejected != nil {
		return refuse.Conflict("signoff_rejected", "%s has rejected the request", x.Rejected.By)
	}
	return nil
}

func SignoffKey(id fusion.ID) kv.Key { return table.Signoff.OfID(id) }
