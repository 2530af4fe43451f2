package notify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// recentNotices is how many of the latest notices are searched for a text, besides the open ones.
const recentNotices = 50

// sentText is a notice whose text has gone to a person.
type sentText struct {
	notice state.Notice
	to     state.Recipient
}

// answeredBy reports whether a reply is about this text, although the number got another one at the given time.
func (t sentText) answeredBy(reply string, otherText state.Millis) bool {
	isLatest := t.to.Last(state.ByText).Began >= otherText
	return isLatest || (t.to.Delivered.Means == state.ByText && strings.HasPrefix(input.Compact(reply), "1"))
}

// confirmations returns a confirmation for each open notice that a reply is about.
func confirmations(v *state.View, units []fusion.Number, r reply) (found []state.Finding, err error) {
	open, err1 := v.OpenNotices()
	recent, err2 := v.Notices(0, 0, fusion.ID{}, recentNotices)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	ids := slices.Clone(open)
	for _, n := range recent {
		if !slices.Contains(open, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	for _, unit := range units {
		texts, err := textsTo(v, unit, ids)
		if err != nil {
			return nil, err
		}
		if u, _ := v.Unit(unit); u.Revoked || len(texts) == 0 {
			continue
		}
		for _, t := range r.about(texts) {
			if t.to.StandIn.Open && !OnlyAcknowledges(r.text) {
				continue // the deputy may be declining, so a dispatcher must read it
			}
			if slices.Contains(open, t.notice.ID) && t.answeredBy(r.text, r.otherText) {
				found = append(found, state.Finding{Notice: t.notice.ID, Unit: unit, What: state.FoundConfirmed,
					Means: state.ByText, Via: t.to.Last(state.ByText).Via})
			}
		}
	}
	return found, nil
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

// about chooses among a person's texts, which come latest first. A second bare reply doesn't confirm an earlier text,
// because the mobile network may have repeated the first one.
func (r reply) about(texts []sentText) []sentText {
	latest := texts[0]
	received := slices.DeleteFunc(slices.Clone(texts), func(t sentText) bool {
		bounced := !t.to.Reached() && t.to.Unreachable != ""
		return t.notice.Exercise != latest.notice.Exercise || !textSent(t.to) || bounced
	})
	meant := r.named(received)
	switch {
	case len(meant) == 0 && (r.hasActed || r.forAll()):
		meant = append(slices.DeleteFunc(received, func(t sentText) bool { return !t.notice.Kind.TakesAnswers() }), latest)
	case Confirms(r.text):
		meant = append(meant, latest)
		asking := slices.IndexFunc(received, func(t sentText) bool { return t.to.MustConfirm })
		if asking >= 0 && strings.HasPrefix(plainReply(r.text), "1") {
			meant = append(meant, received[asking])
		}
	}
	return slices.DeleteFunc(texts, func(t sentText) bool { return !slices.ContainsFunc(meant, t.confirmedWith) })
}

// named returns the texts of the warnings that a reply names.
func (r reply) named(texts []sentText) (meant []sentText) {
	one, hazards := namesWarning.FindStringSubmatch(plainReply(r.text)), r.severalHazards()
	if r.hasActed {
		hazards = append(hazards, hazardsIn(r.text)...)
	}
	for _, t := range texts {
		if (one != nil && meant == nil && isNamed(t.notice, t.to.Part, one)) || hazards.include(t.notice, t.to.Part) {
			meant = append(meant, t)
		}
	}
	return meant
}

// confirmedWith also holds for a later rise of the same hazard: a township's red says all that the county's orange does.
func (t sentText) confirmedWith(other sentText) bool {
	n, m := t.notice, other.notice
	p, q := n.Part(t.to.Part), m.Part(other.to.Part)
	earlier := n.At < m.At && n.Exercise == m.Exercise && m.Open() && textSent(t.to)
	return n.ID == m.ID || (earlier && p.HazardName() != "" && p.HazardName() == q.HazardName() && q.Colour.Above(p.Colour))
}
