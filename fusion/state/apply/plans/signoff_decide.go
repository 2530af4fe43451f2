package plans

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/notices"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file decides requests for a sign-off. A signer signs or rejects one. A request may also be withdrawn, or be
// overridden, which carries it out without a signer once the signers' time to answer is over.

// onDecision declares a command that decides on a request.
func onDecision(audit string, decide func(*apply.Change, state.Signoff,
	state.Signature) error) apply.OnCommand[state.SignoffDecision] {
	run := func(c *apply.Change, d state.SignoffDecision) error {
		x, there := kv.Get[state.Signoff](c, state.SignoffKey(d.ID))
		c.Target, c.Detail = d.ID.String(), x.Title
		if !there {
			return refuse.Missing("signoff_over", "the request is decided or withdrawn already")
		}
		if err := checkNote(d.Note, maxSignoffNote); err != nil {
			return err
		}
		return decide(c, x, c.Signature(d.Note))
	}
	return apply.OnCommand[state.SignoffDecision]{
		Run: run, Audit: audit, Reserve: apply.UseWholeReserve, Class: apply.Holdable,
	}
}

func checkSigner(c *apply.Change, x state.Signoff) error {
	if c.Cmd.By == x.By || !slices.Contains(x.Signers, c.AuthorUnit().Number) {
		return fusion.E(fusion.NotAllowed, "signoff_not_yours", "only a signer other than the author decides")
	}
	return x.CheckWaiting()
}

func signSignoff(c *apply.Change, x state.Signoff, s state.Signature) error {
	if err := checkSigner(c, x); err != nil {
		return err
	}
	return carryOutSignoff(c, x, s)
}

func overrideSignoff(c *apply.Change, x state.Signoff, s state.Signature) error {
	if x.Rejected != nil || c.At() < x.Due(c.At()) {
		return cmp.Or(x.CheckWaiting(), refuse.Conflict("signoff_not_due", "the signers still have time to answer"))
	}
	s.Override = true
	return carryOutSignoff(c, x, s)
}

func rejectSignoff(c *apply.Change, x state.Signoff, s state.Signature) error {
	if err := checkSigner(c, x); err != nil {
		return err
	}
	x.Rejected = &s
	saveSignoff(c, x)
	notices.StopNotices(c, []fusion.ID{x.CallList()})
	finishHeldStep(c, x, state.StepFailed, state.StepOutcome{Reason: "signoff_rejected"})
	logSignoff(c, x, s.Name+"退回，未发出"+state.InBrackets(s.Note)) // "rejected by …, not sent"
	return nil
}

func withdrawSignoff(c *apply.Change, x state.Signoff, s state.Signature) error {
	finishHeldStep(c, x, state.StepSkipped, state.StepOutcome{})
	abandonSignoff(c, x, s.Note)
	return nil
}

func abandonSignoff(c *apply.Change, x state.Signoff, why string) {
	if x.Rejected == nil {
		logSignoff(c, x, "已撤回，未发出"+state.InBrackets(why)) // "withdrawn, not sent"
	}
	deleteSignoff(c, x)
}

// carryOutSignoff sends the warning or sets the level, and puts the signature on it.
func carryOutSignoff(c *apply.Change, x state.Signoff, s state.Signature) error {
	// The warning may be an "arrival": one from outside that was set aside for a dispatcher's decision.
	arrival, wasAside := kv.Get[state.WarningArrival](c, state.ArrivalKey(x.Object))
	if x.Outdated(c, c.At()) || arrival.Why == state.ArrivalReplaced {
		return refuse.Conflict("signoff_outdated", "the warning, plan or response has changed or ended meanwhile: ask anew")
	}
	if err := runSignoff(c, x); err != nil {
		return err
	}
	if x.Notice != nil {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(x.Object))
		n.Signoff = &s
		notices.SaveNotice(c, n)
	} else if run, there := kv.Get[state.PlanRun](c, state.RunKey(x.Object)); there {
		run.Changes[len(run.Changes)-1].Signoff = &s
		saveRun(c, run)
	}
	if wasAside {
		notices.SettleArrival(c, arrival, state.ArrivalReleased, notices.ReleasedWords)
	}
	finishHeldStep(c, x, state.StepDone, state.StepOutcome{Objects: []fusion.ID{x.Object}})
	logSignoff(c, x, s.Chinese())
	deleteSignoff(c, x)
	return nil
}

func deleteSignoff(c *apply.Change, x state.Signoff) {
	notices.StopNotices(c, []fusion.ID{x.CallList()})
	for _, hash := range signoffHashes(x) {
		c.WatchFile(hash)
		c.Delete(table.FileRef.Named(hash).ID(x.ID))
	}
	c.Delete(state.SignoffKey(x.ID))
	c.LeaveTombstone(x.ID)
	c.EmitDeleted("signoff", x.ID.String())
}

// A plan's warning step is in the state StepAsked while its warning waits for a sign-off.

func stepOfSignoff(c *apply.Change, x state.Signoff) state.RunStep {
	s, _ := kv.Get[state.RunStep](c, state.RunStepsKey(x.Run).U64(uint64(x.Step)))
	return s
}

// holdStep makes the plan's step that has asked for a sign-off wait for it. The runner can then no longer end the
// step.
func holdStep(c *apply.Change, x state.Signoff) error {
	if x.Run.IsZero() {
		return nil
	}
	s := stepOfSignoff(c, x)
	if s.State != state.StepRunning || stepStale(c, s) {
		return refuse.Conflict("level_over", "the step belongs to a level that is over")
	}
	s.State = state.StepAsked
	saveStep(c, s)
	return nil
}

func finishHeldStep(c *apply.Change, x state.Signoff, to state.StepState, o state.StepOutcome) {
	if s := stepOfSignoff(c, x); s.State == state.StepAsked {
		s.State, s.Result, s.Ended = to, o, c.At()
		saveStep(c, s)
	}
}

// withdrawSignoffOf withdraws the request of a step that is given up.
func withdrawSignoffOf(c *apply.Change, s state.RunStep) {
	if s.Step.Kind != state.WarningStep {
		return
	}
	for _, x := range kv.List[state.Signoff](c, table.Signoff.Key()) {
		if x.Run == s.Run && x.Step == s.N {
			abandonSignoff(c, x, "预案步骤已取消") // "the plan's step was cancelled"
		}
	}
}

// withdrawExerciseSignoffs withdraws the requests of an exercise that ends.
func withdrawExerciseSignoffs(c *apply.Change) {
	for _, x := range kv.List[state.Signoff](c, table.Signoff.Key()) {
		if x.Exercise != "" {
			finishHeldStep(c, x, state.StepCancelled, state.StepOutcome{})
			abandonSignoff(c, x, "演练结束") // "the exercise has ended"
		}
	}
}
