package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// signoffSubject declares the requests for a second person's sign-off (签发). See fusion/plan/DESIGN.md.
func signoffSubject() subject {
	return subject{
		commands: commands{
			command.SignoffAsk: onCommand[Signoff]{
				run: (*change).askSignoff, since: SignoffsSince, audit: "signoff.ask", reserve: wholeReserve,
				files: Signoff.hashes, class: Holdable,
				version: func(x Signoff) uint32 {
					return max(cmp.Or(x.Notice, &Notice{}).version(), cmp.Or(x.Level, &RunChange{}).version())
				},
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

// SignoffsSince is the cluster version that added sign-offs.
const SignoffsSince = 10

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
