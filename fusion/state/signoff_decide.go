package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// SignoffDecision names a request. The command says what becomes of it.
type SignoffDecision struct {
	ID   fusion.ID `json:"id"`
	Note string    `json:"note,omitempty"`
}

// onDecision declares a command that decides on a request.
func onDecision(audit string, decide func(*change, Signoff, Signature) error) onCommand[SignoffDecision] {
	run := func(c *change, d SignoffDecision) error {
		x, there := kv.Get[Signoff](c, signoffKey(d.ID))
		c.target, c.detail = d.ID.String(), x.Title
		if !there {
			return missing("signoff_over", "the request is decided or withdrawn already")
		}
		if err := checkNote(d.Note, maxSignoffNote); err != nil {
			return err
		}
		return decide(c, x, c.signature(d.Note))
	}
	return onCommand[SignoffDecision]{
		run: run, audit: audit, reserve: wholeReserve, class: Holdable,
	}
}

// CheckWaiting refuses a request that a signer has rejected.
func (x Signoff) CheckWaiting() error {
	if x.Rejected != nil {
		return conflict("signoff_rejected", "%s has rejected the request", x.Rejected.By)
	}
	return nil
}

func (c *change) checkSigner(x Signoff) error {
	if c.cmd.By == x.By || !slices.Contains(x.Signers, c.authorUnit().Number) {
		return fusion.E(fusion.NotAllowed, "signoff_not_yours", "only a signer other than the author decides")
	}
	return x.CheckWaiting()
}

func (c *change) signSignoff(x Signoff, s Signature) error {
	if err := c.checkSigner(x); err != nil {
		return err
	}
	return c.carryOutSignoff(x, s)
}

func (c *change) overrideSignoff(x Signoff, s Signature) error {
	if x.Rejected != nil || c.at() < x.Due(c.at()) {
		return cmp.Or(x.CheckWaiting(), conflict("signoff_not_due", "the signers still have time to answer"))
	}
	s.Override = true
	return c.carryOutSignoff(x, s)
}

func (c *change) rejectSignoff(x Signoff, s Signature) error {
	if err := c.checkSigner(x); err != nil {
		return err
	}
	x.Rejected = &s
	c.saveSignoff(x)
	c.stopNotices([]fusion.ID{x.CallList()})
	c.finishHeldStep(x, StepFailed, StepOutcome{Reason: "signoff_rejected"})
	c.logSignoff(x, s.Name+"退回，未发出"+inBrackets(s.Note))
	return nil
}

func (c *change) withdrawSignoff(x Signoff, s Signature) error {
	c.finishHeldStep(x, StepSkipped, StepOutcome{})
	c.abandonSignoff(x, s.Note)
	return nil
}

func (c *change) abandonSignoff(x Signoff, why string) {
	if x.Rejected == nil {
		c.logSignoff(x, "已撤回，未发出"+inBrackets(why))
	}
	c.deleteSignoff(x)
}

// carryOutSignoff sends the warning or sets the level, and puts the signature on it.
func (c *change) carryOutSignoff(x Signoff, s Signature) error {
	arrival, wasAside := kv.Get[WarningArrival](c, arrivalKey(x.Object))
	if x.outdated(c, c.at()) || arrival.Why == ArrivalReplaced {
		return conflict("signoff_outdated", "the warning, plan or response has changed or ended meanwhile: ask anew")
	}
	if err := c.runSignoff(x); err != nil {
		return err
	}
	if x.Notice != nil {
		n, _ := kv.Get[Notice](c, noticeKey(x.Object))
		n.Signoff = &s
		c.saveNotice(n)
	} else if run, there := kv.Get[PlanRun](c, runKey(x.Object)); there {
		run.Changes[len(run.Changes)-1].Signoff = &s
		c.saveRun(run)
	}
	if wasAside {
		c.settleArrival(arrival, ArrivalReleased, releasedWords)
	}
	c.finishHeldStep(x, StepDone, StepOutcome{Objects: []fusion.ID{x.Object}})
	c.logSignoff(x, s.Chinese())
	c.deleteSignoff(x)
	return nil
}

func (c *change) deleteSignoff(x Signoff) {
	c.stopNotices([]fusion.ID{x.CallList()})
	for _, hash := range x.hashes() {
		c.watchFile(hash)
		c.Delete(tFileRef.Named(hash).ID(x.ID))
	}
	c.Delete(signoffKey(x.ID))
	c.leaveTombstone(x.ID)
	c.emitDeleted("signoff", x.ID.String())
}

// A plan's warning step is in the state StepAsked while its warning waits for a sign-off.

func (c *change) stepOfSignoff(x Signoff) RunStep {
	s, _ := kv.Get[RunStep](c, runStepsKey(x.Run).U64(uint64(x.Step)))
	return s
}

// holdStep takes a request's step from the runner, whose outcome is then refused.
func (c *change) holdStep(x Signoff) error {
	if x.Run.IsZero() {
		return nil
	}
	s := c.stepOfSignoff(x)
	if s.State != StepRunning || c.stepStale(s) {
		return conflict("level_over", "the step belongs to a level that is over")
	}
	s.State = StepAsked
	c.saveStep(s)
	return nil
}

func (c *change) finishHeldStep(x Signoff, to StepState, o StepOutcome) {
	if s := c.stepOfSignoff(x); s.State == StepAsked {
		s.State, s.Result, s.Ended = to, o, c.at()
		c.saveStep(s)
	}
}

// withdrawSignoffOf withdraws the request of a step that is given up.
func (c *change) withdrawSignoffOf(s RunStep) {
	if s.Step.Kind != WarningStep {
		return
	}
	for _, x := range kv.List[Signoff](c, tSignoff.Key()) {
		if x.Run == s.Run && x.Step == s.N {
			c.abandonSignoff(x, "预案步骤已取消")
		}
	}
}

// withdrawExerciseSignoffs withdraws the requests of an exercise that ends.
func (c *change) withdrawExerciseSignoffs() {
	for _, x := range kv.List[Signoff](c, tSignoff.Key()) {
		if x.Exercise != "" {
			c.finishHeldStep(x, StepCancelled, StepOutcome{})
			c.abandonSignoff(x, "演练结束")
		}
	}
}
