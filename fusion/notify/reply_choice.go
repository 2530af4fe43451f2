package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// A reply by SMS doesn't say which text it answers. This file chooses the notices that it confirms, among those whose
// texts were sent to the person.

// recentSpan is how long after a notice's arrival a reply may be about it, even though the notice has ended.
const recentSpan = 7 * 24 * time.Hour

func recentNoticesOf(v *state.View, unit fusion.Number, now time.Time) ([]fusion.ID, error) {
	return v.NoticesOf(unit, state.MillisOf(now.Add(-recentSpan)))
}

// textReply is a text that may confirm something.
type textReply struct {
	reply.Meaning
	otherText state.Millis // when the number last got a text that is no notice's
}

// hasActed reports whether the reply says "at my post", or how many people were moved.
func (r textReply) hasActed() bool { return !r.Away() && (r.AtPost != nil || len(r.Figures) > 0) }

// sentText is a notice whose text has gone to a person.
type sentText struct {
	notice state.Notice
	to     state.Recipient
}

// answeredBy reports whether a reply is about this text, although the number may have got another one since.
func (t sentText) answeredBy(r textReply) bool {
	isLatest := t.to.Last(state.ByText).Began >= r.otherText
	return isLatest || (t.to.Delivered.Means == state.ByText && r.One)
}

// provenBy returns a finding for each open notice that a reply is about: it is confirmed, or at least delivered.
func provenBy(v *state.View, units []fusion.Number, r textReply, now time.Time) (found []state.Finding, _ error) {
	open, err := v.OpenNotices()
	if err != nil {
		return nil, err
	}
	for _, unit := range units {
		recent, err1 := recentNoticesOf(v, unit, now)
		ended := slices.DeleteFunc(recent, func(id fusion.ID) bool { return slices.Contains(open, id) })
		texts, err2 := textsTo(v, unit, slices.Concat(open, ended))
		if err := cmp.Or(err1, err2); err != nil {
			return nil, err
		}
		if u, _ := v.Unit(unit); u.Revoked || len(texts) == 0 {
			continue
		}
		for _, t := range r.about(texts) {
			what, proves := r.proves(t)
			counts := slices.Contains(open, t.notice.ID) || awaitsOrdersConfirmation(v, t.notice, now)
			if proves && counts && t.answeredBy(r) {
				found = append(found, state.Finding{Notice: t.notice.ID, Unit: unit, What: what,
					Means: state.ByText, Via: t.to.Last(state.ByText).Via})
			}
		}
	}
	return found, nil
}

// proves returns what a reply shows about a text that it answers.
func (r textReply) proves(t sentText) (_ state.FindingKind, ok bool) {
	if r.Confirms && !(t.to.StandIn.Open && r.NeedsHuman()) { // a deputy who is away stands in for nobody
		return state.FoundConfirmed, true
	}
	// People also call for help unasked, so our text must have left, and not have bounced.
	return state.FoundDelivered, !r.Confirms && textSent(t.to) && t.to.Unreachable == ""
}

// textsTo lists the texts that a unit was sent for the given notices, the latest first. Texts with an unknown
// outcome come last.
func textsTo(v *state.View, unit fusion.Number, notices []fusion.ID) (texts []sentText, _ error) {
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	for _, id := range notices {
		r, _, err := v.Recipient(id, site.Number, unit)
		if err != nil {
			return nil, err
		}
		if textSent(r) || textMaybeSent(r) {
			n, err := v.Notice(id)
			if err != nil {
				return nil, err
			}
			texts = append(texts, sentText{n, r})
		}
	}
	slices.SortStableFunc(texts, func(a, b sentText) int {
		return cmp.Or(firstIf(textSent(a.to), textSent(b.to)),
			cmp.Compare(b.to.Last(state.ByText).Began, a.to.Last(state.ByText).Began))
	})
	return texts, nil
}

// textSent reports whether a gateway took a text for a person. A reply can't be about one that was refused.
func textSent(r state.Recipient) bool {
	return r.Delivered.Means == state.ByText || slices.ContainsFunc(r.Attempts, func(a state.Attempt) bool {
		return a.Means == state.ByText && a.Outcome == state.AttemptSent
	})
}

// textMaybeSent reports whether the outcome of a person's last text is unknown.
func textMaybeSent(r state.Recipient) bool {
	last := r.Last(state.ByText)
	return last.UnderWay() || last.Outcome == state.AttemptInterrupted
}

// about returns the texts that a reply confirms, out of a person's texts, which come latest first. A second bare reply
// doesn't confirm an earlier text, because the mobile network may have repeated the first reply.
func (r textReply) about(texts []sentText) []sentText {
	latest := texts[0]
	received := slices.DeleteFunc(slices.Clone(texts), func(t sentText) bool {
		bounced := !t.to.Reached() && t.to.Unreachable != ""
		return t.notice.Exercise != latest.notice.Exercise || !textSent(t.to) || bounced
	})
	meant := r.named(received)
	switch {
	// "At my post", a head count or 都收到了 (got them all) answers every warning and call list.
	case len(meant) == 0 && (r.hasActed() || (r.All && r.Warnings == nil)):
		meant = append(slices.DeleteFunc(received, func(t sentText) bool { return !t.notice.Kind.TakesAnswers() }), latest)
	// A reply that names no warning is about the latest text. "1" also answers the latest text that asked for it.
	case r.Warnings == nil || r.One:
		meant = append(meant, latest)
		asking := slices.IndexFunc(received, func(t sentText) bool { return t.to.MustConfirm })
		if asking >= 0 && r.One {
			meant = append(meant, received[asking])
		}
	}
	return slices.DeleteFunc(texts, func(t sentText) bool { return !slices.ContainsFunc(meant, t.confirmedWith) })
}

// named returns the texts of the warnings that a reply names. A mere "received" for one hazard is about its latest.
func (r textReply) named(texts []sentText) (meant []sentText) {
	for _, t := range texts {
		if slices.ContainsFunc(r.Warnings, func(w reply.Warning) bool { return isNamed(t.notice, t.to.Part, w) }) {
			meant = append(meant, t)
		}
	}
	if len(r.Warnings) == 1 && !r.hasActed() {
		return meant[:min(len(meant), 1)]
	}
	return meant
}

// confirmedWith reports whether confirming other also confirms t. They are the same notice, or other is a later, more
// severe warning of the same hazard: a township's red says all that the county's orange does.
func (t sentText) confirmedWith(other sentText) bool {
	n, m := t.notice, other.notice
	p, q := n.Part(t.to.Part), m.Part(other.to.Part)
	earlier := n.At < m.At && n.Exercise == m.Exercise && m.Open() && textSent(t.to)
	return n.ID == m.ID || (earlier && p.HazardName() != "" && p.HazardName() == q.HazardName() && q.Colour.Above(p.Colour))
}
