package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file sends notices to targets: outlets (other systems, such as emergency broadcast) and talk groups. An update
// or a cancellation must reach every target that got an earlier message of the warning. If a late message shows that an
// outlet holds still more to withdraw, the notice is published again.

const (
	publishTimeout    = time.Minute
	announceTimeout   = 6 * time.Minute
	publishRetryPause = 15 * time.Second
	maxAnnounceTries  = 3 // tries in one group
)

// target is an outlet, or a group for an announcement.
type target struct {
	outlet Outlet // nil for a group
	group  fusion.Number
}

// mediumAndName returns the two values by which the record identifies a target.
func (t target) mediumAndName() (state.Medium, string) {
	if t.outlet != nil {
		return state.ByOutlet, t.outlet.Name()
	}
	return state.ByRadio, t.group.String()
}

func (t target) findIn(list []state.NoticeOutlet) state.NoticeOutlet {
	means, via := t.mediumAndName()
	if i := slices.IndexFunc(list, func(o state.NoticeOutlet) bool { return o.Means == means && o.Via == via }); i >= 0 {
		return list[i]
	}
	return state.NoticeOutlet{}
}

// history says what a target was sent of the messages that a notice replaces.
type history struct {
	received   bool     // the target may have one of the messages
	underWay   bool     // one of them is still being sent
	references []string // the target's own IDs for the messages that haven't been withdrawn there
	// alsoReplaced are messages that the target may still hold, but that the notice doesn't list as replaced.
	alsoReplaced []warning.ID
	// lastArrival is when the last of the earlier messages arrived at this site.
	lastArrival state.Millis
	// ending is an update that changed only the warning's end. It was never published, so the expiry publishes it.
	ending *state.StoredWarning
}

// historyAt walks back through the messages that a notice replaces, and collects what a target got of them.
func (s *Sender) historyAt(v *state.View, t target, n state.Notice) (h history, err error) {
	err = v.EachEarlier(n, func(old state.Notice) (bool, error) {
		outlets, err1 := v.NoticeOutlets(old.ID)
		lost, err2 := v.ListWasLost(old) // a restore from a backup has lost what was sent
		o := t.findIn(outlets)
		sentBeforeRestore := lost && s.goesTo(t, old, history{})
		notRefused := o.Tries > 0 && o.Outcome != state.AttemptFailed && o.Outcome != state.AttemptPostponed
		h.received = h.received || len(o.References) > 0 || notRefused || sentBeforeRestore
		h.underWay = h.underWay || o.UnderWay()
		h.references = append(h.references, o.References...)
		h.lastArrival = max(h.lastArrival, old.At)
		if n.Kind == state.WarningExpired && old.Warning != nil && old.Warning.OnlyEnds() {
			h.ending = old.Warning
		}
		tried := o.Tries > 0 || sentBeforeRestore
		if tried && n.Warning != nil && old.Warning != nil && !n.Warning.Replaces(old.Warning.Warning) {
			h.alsoReplaced = append(h.alsoReplaced, old.Warning.ID)
		}
		lookFurther := o.Outcome != state.AttemptSent // a message that was sent has withdrawn its predecessors
		return lookFurther, cmp.Or(err1, err2)
	})
	return h, err
}

// grewAfter reports whether a late message has shown, since an attempt, that the outlet has more to withdraw.
// A time in the future doesn't count, or a clock that was set back would repeat the attempt without end.
func (h history) grewAfter(o state.NoticeOutlet, now time.Time) bool {
	hasMore := len(h.references) > 0 && len(h.alsoReplaced) > 0
	inFuture := int64(h.lastArrival) > now.UnixMilli()
	cameAfter := o.Began <= h.lastArrival
	// A first attempt also misses a message that came between its planning and its claim.
	firstFoundNothing := o.Reason == NothingSent && o.Tries == 1
	return hasMore && !inFuture && (cameAfter || firstFoundNothing)
}

// NothingSent is the reason of an outlet that found nothing to send or to withdraw.
const NothingSent = "nothing_sent"

// goesTo reports whether a notice goes to a target. An update or a cancellation follows the earlier messages.
func (s *Sender) goesTo(t target, n state.Notice, h history) bool {
	public := n.Warning != nil && !n.Audience.NamedOnly && !n.Elsewhere // Elsewhere: it concerns nobody here
	switch {
	case n.Kind == state.WarningExpired: // an outlet knows any other end from the warning itself
		return t.outlet != nil && h.received && h.ending != nil
	case h.received && (!confidential(n) || n.Kind == state.WarningCancelled):
		return true
	case n.Kind == state.WarningCancelled && !n.Orphan: // we know its warning, and the target didn't get that
		return false
	case t.outlet != nil:
		return public && t.outlet.Takes(n.Warning.Warning, n.Exercise)
	}
	// A group hears a notice that names it. The configured groups also hear public red and orange warnings.
	if slices.Contains(n.Audience.Announce, t.group) {
		return true
	}
	redOrOrange := n.Kind.Warns() && n.Colour.Above(warning.Yellow)
	return slices.Contains(s.cfg.Announce, t.group) && public && !confidential(n) && redOrOrange
}

func (s *Sender) targets(v *state.View, n state.Notice) (list []target, err error) {
	for _, o := range s.deps.Means.Outlets {
		list = append(list, target{outlet: o})
	}
	if s.deps.Means.Announcer == nil {
		return list, nil
	}
	groups := slices.Concat(n.Audience.Announce, s.cfg.Announce)
	err = v.EachEarlier(n, func(old state.Notice) (bool, error) {
		groups = append(groups, old.Audience.Announce...)
		return true, nil
	})
	slices.Sort(groups)
	for _, g := range slices.Compact(groups) {
		list = append(list, target{group: g})
	}
	return list, err
}

// plannedOutlet is a step for one target: a claim, or the end of an orphaned attempt.
type plannedOutlet struct {
	target
	step    state.OutletStep
	earlier history
}

// publish announces and publishes the notices, as soon as it is known whether they concern this site.
func (s *Sender) publish(ctx context.Context, now time.Time) (firstErr error) {
	for _, notice := range s.notices {
		concernUnknown := !listComplete(notice.Notice) && len(notice.people) == 0
		if notice.published || notice.expired || concernUnknown || now.Before(notice.arrived) {
			continue
		}
		steps, err := state.Look(s.deps.Record, func(v *state.View) ([]plannedOutlet, error) {
			return s.planOutlets(v, notice, now)
		})
		notice.published = notice.published && err == nil
		for _, planned := range steps {
			if err == nil {
				err = s.stepOutlet(ctx, notice.Notice, planned)
			}
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return firstErr
}

// planOutlets returns the steps that are due for a notice. It sets notice.published if no target needs more.
func (s *Sender) planOutlets(v *state.View, notice *openNotice, now time.Time) (steps []plannedOutlet, err error) {
	targets, err1 := s.targets(v, notice.Notice)
	outlets, err2 := v.NoticeOutlets(notice.ID)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	notice.published = true // until a target turns out to need more
	for _, t := range targets {
		h, err := s.historyAt(v, t, notice.Notice)
		if err != nil {
			return nil, err
		}
		stored := t.findIn(outlets)
		// After a failure an outlet isn't tried again, but a group is, a few times.
		givenUp := stored.Outcome == state.AttemptFailed && (t.outlet != nil || stored.Tries >= maxAnnounceTries)
		done := stored.Outcome == state.AttemptSent || givenUp || stored.Reason == state.OrderFollowed
		if !s.goesTo(t, notice.Notice, h) || (done && !h.grewAfter(stored, s.deps.Now())) {
			continue
		}
		if t.outlet == nil && !stored.UnderWay() && notice.hasNewerWarningHere() {
			// A group would hear the all-clear after the newer warning. An outlet is told which warning it ends.
			continue
		}
		notice.published = false
		means, via := t.mediumAndName()
		last := notice.outlets[string(means)+via]
		s.updateAttempt(&last, stored.Attempt)
		notice.outlets[string(means)+via] = last
		planned := plannedOutlet{t, state.OutletStep{Notice: notice.ID, After: stored.ID,
			Attempt: state.Attempt{ID: s.deps.NewID(), Means: means, Via: via, Node: s.deps.Node}}, h}
		switch {
		// The node that made the attempt has died or forgotten it. End it, so that it is tried again.
		case stored.UnderWay() && s.orphaned(stored.ID, stored.Node):
			planned.step.Attempt.ID, planned.step.Attempt.Outcome = stored.ID, state.AttemptInterrupted
		case stored.UnderWay(), stored.Tries > 0 && now.Before(last.ended.Add(publishRetryPause)), s.busyWith(means, via):
			continue
		// Wait for the references of the earlier message, which is still being published: at most until that
		// attempt must have timed out, or its node counts as dead.
		case h.underWay && now.Before(notice.arrived.Add(publishTimeout+deadAfter)):
			continue
		}
		steps = append(steps, planned)
	}
	return steps, nil
}

// busyWith reports whether this node sends something else to a target. Notices go there one by one, in order.
func (s *Sender) busyWith(means state.Medium, via string) bool {
	return slices.ContainsFunc(s.ownAttempts(), func(a *attempt) bool { return a.means == means && a.via == via })
}

// stepOutlet commits a planned step. If the step is a claim, it starts the announcement or publication.
func (s *Sender) stepOutlet(ctx context.Context, n state.Notice, planned plannedOutlet) error {
	recording, err := s.recording(n)
	if err != nil {
		return err
	}
	claim := planned.step.Attempt
	if err := s.write(ctx, command.NoticeOutlet, planned.step); err != nil || !claim.UnderWay() {
		if fusion.ReasonOf(err) == "claimed" { // the notice has ended, or another node sends it
			return nil
		}
		return err
	}
	a := &attempt{id: claim.ID, means: claim.Means, via: claim.Via, notice: n}
	publicationID := n.ID.Derive(string(a.means) + a.via)
	if n.Kind == state.WarningCancelled && planned.earlier.lastArrival > n.At {
		// It withdraws more now, so a receiver must not drop it as a repetition.
		publicationID = publicationID.Derive("completed")
	}
	if planned.outlet == nil {
		part := s.partHere(n)
		speech := Speech{Text: SpokenText(n, part), Recording: recording, Level: n.Level(), Exercise: n.Exercise}
		s.start(ctx, a, announceTimeout, func(announceCtx context.Context) result {
			heard, err := s.announce(announceCtx, a, planned.group, s.withStandingOrder(speech, n, part, planned.group))
			for i := 0; i < len(heard) && err == nil; i++ {
				s.commitAsync(ctx, state.Finding{Notice: n.ID, Unit: heard[i], What: state.FoundDelivered, Means: state.ByRadio, Via: a.via})
			}
			return resultOf(state.AttemptSent, err)
		})
		return nil
	}
	s.start(ctx, a, publishTimeout, func(ctx context.Context) result {
		w := cmp.Or(n.Warning, planned.earlier.ending).Warning
		references, err := planned.outlet.Publish(ctx, Publication{ID: publicationID, Warning: w,
			Earlier: planned.earlier.references, AlsoReplaces: planned.earlier.alsoReplaced,
			Exercise: n.Exercise, Recording: recording, LiftingWords: n.Text})
		r := resultOf(state.AttemptSent, err)
		r.references = references
		return r
	})
	return nil
}

// partHere returns the most severe part of a warning that may concern the site's division.
func (s *Sender) partHere(n state.Notice) int {
	place, err := state.Look(s.deps.Record, (*state.View).Place)
	if !n.Kind.Warns() || err != nil {
		return 0
	}
	_, now := s.standingOf(n)
	part, _ := resident{Contact: state.Contact{Division: state.DivisionOf(place.Code)}}.part(n.Warning.Warning, now)
	return part
}

// Filter says in the configuration file which warnings an outlet gets.
type Filter struct {
	Lowest   string `yaml:"lowest"`   // the least severe colour; empty: all, also those without a colour
	Internal bool   `yaml:"internal"` // also warnings that aren't meant for the public
}

func (f Filter) lowest() warning.Colour {
	for c := warning.Red; c <= warning.Blue; c++ {
		if c.String() == f.Lowest {
			return c
		}
	}
	return warning.NoColour
}

// Check reports a colour that doesn't exist.
func (f Filter) Check() error {
	if f.Lowest != "" && f.lowest() == warning.NoColour {
		return fmt.Errorf("lowest: %q is not red, orange, yellow or blue", f.Lowest)
	}
	return nil
}

// Takes implements that method of Outlet. The end of a warning passes whatever its colour, since it
// often names none.
func (f Filter) Takes(w warning.Warning, _ string) bool {
	if w.Scope != warning.Public && !f.Internal {
		return false
	}
	return f.Lowest == "" || w.Lifts() || slices.ContainsFunc(w.Parts, f.Severe)
}

// Severe reports whether a part of a warning has the lowest colour or a more severe one.
func (f Filter) Severe(p warning.Part) bool {
	// A smaller colour is more severe: red is level I.
	return f.Lowest == "" || (p.Colour != warning.NoColour && p.Colour <= f.lowest())
}

// OutletFailed notes that an outlet has refused a publication after taking it. reference is one that Publish
// returned. A refusal of a notice that has ended changes nothing. After an error the outlet should report again.
func (s *Sender) OutletFailed(ctx context.Context, outlet, reference string, cause error) error {
	o, err := state.Look(s.deps.Record, func(v *state.View) (state.NoticeOutlet, error) {
		return findPublication(v, outlet, reference)
	})
	if err != nil || o.Outcome != state.AttemptSent {
		return err
	}
	o.Outcome = state.AttemptFailed
	o.Reason, o.Detail = Label(fusion.ReasonOf(cause)), Label(fusion.DetailOf(cause))
	return s.write(ctx, command.NoticeOutlet, state.OutletStep{Notice: o.Notice, Attempt: o.Attempt})
}

// findPublication finds the publication of an open notice by one of its references.
func findPublication(v *state.View, outlet, reference string) (state.NoticeOutlet, error) {
	ids, err := v.OpenNotices()
	var errPending error
	for i := 0; i < len(ids) && err == nil; i++ {
		var outlets []state.NoticeOutlet
		outlets, err = v.NoticeOutlets(ids[i])
		for _, o := range outlets {
			switch {
			case o.Means != state.ByOutlet || o.Via != outlet:
			case slices.Contains(o.References, reference):
				return o, nil
			case o.UnderWay():
				errPending = fusion.E(fusion.Busy, "publication_under_way", "the publication isn't recorded yet")
			}
		}
	}
	if err == nil {
		err = errPending
	}
	return state.NoticeOutlet{}, err
}
