package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// takeoverTimeout is how long automatic calls pause after a dispatcher has taken one over and notes no result.
const takeoverTimeout = 5 * time.Minute

// keepDeadlines ends notices, calls deputies and reports who is overdue. Only the leader does.
func (s *Sender) keepDeadlines(ctx context.Context) (err error) {
	for _, notice := range s.notices {
		if s.deps.Leads() && !notice.catchingUp {
			err = cmp.Or(err, s.keepDeadlinesOf(ctx, notice), s.noteObstacles(ctx, notice))
		}
	}
	return err
}

func (s *Sender) keepDeadlinesOf(ctx context.Context, notice *openNotice) error {
	cause, err := s.endCause(notice)
	if cause != "" {
		return s.write(ctx, command.NoticeEnd, state.NoticeEnding{ID: notice.ID, Cause: cause})
	}
	if err != nil || len(notice.people) == 0 {
		return err
	}
	d := deadlines{openNotice: notice, now: time.Now(), superiors: make(map[fusion.Number][]*person)}
	d.relieveDeputies()
	err = s.deps.Record.View(func(v *state.View) (err error) {
		d.onDuty = sync.OnceValues(func() (dutyroster.Now, error) { return s.OnDuty(v) })
		for i := 0; i < len(notice.people) && err == nil && len(d.found) < state.MaxListed; i++ {
			p := notice.people[i]
			if s.terminals.wroteTo(p) && (p.Confirmed.At == 0 || p.StandIn.Open) {
				err = d.readReceipt(v, p)
			}
			if !p.Settled() && err == nil {
				err = s.checkPerson(v, &d, p)
			}
		}
		return err
	})
	// The findings come last: if this node fails before them, the next leader does all of this again.
	if err == nil && len(d.deputies) > 0 {
		err = s.write(ctx, command.NoticeList, state.NoticeListing{Notice: notice.ID, Recipients: d.deputies})
	}
	for superior, late := range d.superiors {
		if err == nil {
			err = s.callSuperior(ctx, notice, superior, late)
		}
	}
	if err != nil {
		return err
	}
	return s.commitFindings(ctx, d.found)
}

// endCause returns why a notice ends now, or "".
func (s *Sender) endCause(l *openNotice) (state.NoticeEnd, error) {
	switch {
	case l.standing == ageUnknown:
		return "", nil
	case l.expired && l.Kind.Warns():
		return state.NoticeExpired, nil
	case l.expired:
		return state.NoticeDone, nil
	case l.Kind != state.CallList || !listComplete(l.Notice):
		return "", nil
	}
	if callsSuperior := !l.About.IsZero(); callsSuperior { // About is the notice that somebody is overdue for
		needed, err := state.Look(s.deps.Record, func(v *state.View) (bool, error) { return s.needsSuperior(v, l) })
		if err != nil {
			return "", err
		}
		if !needed {
			return state.NoticeDone, nil
		}
	}
	tally, err := state.Look(s.deps.Record, func(v *state.View) (state.Tally, error) { return v.NoticeTally(l.ID) })
	if err != nil || tally.ToCall > 0 {
		return "", err
	}
	// The list also waits for the members at other sites whom nobody calls yet.
	foreign, err := state.Look(s.deps.Record, func(v *state.View) ([]state.Unit, error) {
		return v.ForeignMembers(l.Notice)
	})
	if err != nil || len(foreign) > 0 {
		return "", err
	}
	return state.NoticeDone, nil
}

// needsSuperior reports whether a call list for a superior is still needed: one of the superior's people has
// yet to confirm the notice that it is about, or that notice's latest update.
func (s *Sender) needsSuperior(v *state.View, call *openNotice) (bool, error) {
	n, err := v.Notice(call.About)
	for i := 0; i < state.MaxEarlier && err == nil && !n.ReplacedBy.IsZero(); i++ {
		n, err = v.Notice(n.ReplacedBy)
	}
	if err != nil || !n.Open() || n.Kind == state.WarningCancelled {
		return false, err
	}
	i := slices.IndexFunc(s.notices, func(l *openNotice) bool { return l.ID == n.ID })
	if i < 0 || !listComplete(s.notices[i].Notice) || s.notices[i].catchingUp {
		return true, nil // the list isn't known yet
	}
	for _, p := range s.notices[i].people {
		if !p.MustConfirm || p.Answered() {
			continue
		}
		if err := p.loadContact(v); err != nil || slices.Contains(call.Audience.Units, p.contact.Superior) {
			return true, err
		}
	}
	return false, nil
}

// deadlines collects what is due for one notice.
type deadlines struct {
	*openNotice
	now       time.Time
	onDuty    func() (dutyroster.Now, error)
	found     []state.Finding
	deputies  []state.Recipient
	superiors map[fusion.Number][]*person // the newly overdue people, by their superior
}

// addFinding notes news about a unit. other is the second person in a finding about a deputy, or 0.
func (d *deadlines) addFinding(unit fusion.Number, what state.FindingKind, other fusion.Number) {
	d.found = append(d.found, state.Finding{Notice: d.ID, Unit: unit, What: what, Other: other})
}

// checkPerson collects what is due for a person: the end of a dispatcher's takeover, cover by the deputy, a
// request to the deputy, or the report that they are overdue.
func (s *Sender) checkPerson(v *state.View, d *deadlines, p *person) error {
	if p.takenByDispatcher() && d.now.Sub(p.takenAt) >= takeoverTimeout {
		d.addFinding(p.Unit, state.FoundReleased, 0)
	}
	if !p.MustConfirm || p.Answered() || d.rule(p).Name == state.SignoffRule { // a signer's deputy can't sign
		return nil
	}
	if deputy := d.byUnit[p.Deputy]; deputy != nil && deputy.hasAgreed() {
		d.addFinding(p.Unit, state.FoundCovered, 0)
		return nil
	}
	if p.onlyDeputy() || (d.now.Before(d.firstCall(p)) && !d.isOverdue(p)) {
		return nil
	}
	if err := p.loadContact(v); err != nil {
		return err
	}
	// The deputy is called when each of the person's telephones has rung once, or if there is no time for that.
	unanswered := p.Calls >= len(s.telephones(d.Exercise, p)) && !p.Calling && !p.takenByDispatcher() &&
		!p.mayStillReply(d.now)
	if p.Deputy == 0 && (unanswered || d.isOverdue(p)) {
		if err := d.addDeputy(v, p); err != nil {
			return err
		}
	}
	if p.Overdue == 0 && d.isOverdue(p) {
		d.addFinding(p.Unit, state.FoundOverdue, 0)
		if superior := p.contact.Superior; superior != 0 && d.About.IsZero() { // a superior's own superior isn't called
			d.superiors[superior] = append(d.superiors[superior], p)
		}
	}
	return nil
}

func (d *deadlines) isOverdue(p *person) bool {
	limit := duration(d.rule(p).Overdue)
	return p.Overdue != 0 || (limit > 0 && d.now.Sub(p.deadlineBegan) >= limit)
}

// callSuperior starts a call list that tells a superior who is overdue.
func (s *Sender) callSuperior(ctx context.Context, notice *openNotice, superior fusion.Number, late []*person) error {
	const maxNames = 5
	var names []string
	for _, p := range late[:min(len(late), maxNames)] {
		names = append(names, p.Duty+p.Name)
	}
	who := strings.Join(names, "、")
	if len(late) > maxNames {
		who += fmt.Sprintf("等%d人", len(late))
	}
	// "Overdue: … have not confirmed. Please try to reach them."
	n := state.Notice{Kind: state.CallList, Title: "叫应超时：" + who + "未确认", Text: Label(notice.Title) + "。请设法联系。",
		Colour: notice.Colour, Exercise: notice.Exercise, About: notice.ID,
		Audience: state.Audience{Units: []fusion.Number{superior}}}
	first := slices.MinFunc(late, func(a, b *person) int { return cmp.Compare(a.Unit, b.Unit) })
	err := s.writeOnce(ctx, command.NoticeAdd, notice.ID.Derive("overdue "+first.Unit.String()), n)
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		s.deps.Log.WarnContext(ctx, "the superior of somebody who is overdue isn't in the address book",
			"unit", first.Unit.String())
		return nil
	}
	return err
}
