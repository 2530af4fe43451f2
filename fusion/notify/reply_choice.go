package notify

import (
	"cmp"
	"regexp"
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
	notice fusion.ID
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
		meant, err := r.about(v, texts)
		if err != nil {
			return nil, err
		}
		for _, t := range meant {
			if t.to.StandIn.Open && !OnlyAcknowledges(r.text) {
				continue // the deputy may be declining, so a dispatcher must read it
			}
			if slices.Contains(open, t.notice) && t.answeredBy(r.text, r.otherText) {
				found = append(found, state.Finding{Notice: t.notice, Unit: unit, What: state.FoundConfirmed,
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
			texts = append(texts, sentText{id, r})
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

// namesWarning finds the hazard and the colour in 山洪红色预警收到, and in 收到山洪预警.
var namesWarning = regexp.MustCompile(`^(?:已?收到(\p{Han}{2,8}?)(.色)?预警(?:信号)?|` +
	`(\p{Han}{2,8}?)(.色)?(?:预警)?(?:信号)?,?已?(?:收到|收悉)了?)(?:$|[.。!,])`)

// reply is a text that may confirm something.
type reply struct {
	text      string
	hasActed  bool         // it says "at my post", or how many were moved
	otherText state.Millis // when the number last got a text that is no notice's
}

var receivedAll = regexp.MustCompile(`^(?:[两三四几2-9][条个])?(?:预警|短信)?(?:都|均|全部?)已?收到了?(?:$|[.。!,])`)

// forAll reports whether the reply is 都收到了 or the like.
func (r reply) forAll() bool { return receivedAll.MatchString(plainReply(r.text)) }

// about chooses among a person's texts, which come latest first. A second bare reply doesn't confirm an earlier text,
// because the mobile network may have repeated the first one.
func (r reply) about(v *state.View, texts []sentText) (meant []sentText, err error) {
	latest, err := v.Notice(texts[0].notice)
	named := namesWarning.FindStringSubmatch(plainReply(r.text))
	var byName []sentText
	asking := slices.IndexFunc(texts, func(t sentText) bool { return t.to.MustConfirm })
	isOne := strings.HasPrefix(plainReply(r.text), "1")
	for i, t := range texts {
		n, readErr := v.Notice(t.notice)
		err = cmp.Or(err, readErr)
		mayHaveIt := n.Exercise == latest.Exercise && textSent(t.to) && (t.to.Reached() || t.to.Unreachable == "")
		received := (named != nil && len(byName) == 0 && isNamed(n, t.to.Part, named)) ||
			r.severalHazards().include(n, t.to.Part)
		if mayHaveIt && (received || (r.hasActed && hazardsIn(r.text).include(n, t.to.Part))) {
			byName = append(byName, t)
		}
		if i == 0 || (mayHaveIt && (((r.hasActed || r.forAll()) && n.Kind.TakesAnswers()) || (isOne && i == asking))) {
			meant = append(meant, t)
		}
	}
	if len(byName) > 0 || (!r.hasActed && !r.forAll() && !Confirms(r.text)) {
		if len(byName) > 0 && Confirms(r.text) && byName[0].notice != latest.ID { // 收到，山洪已转移50人
			byName = append(byName, texts[0])
		}
		meant = byName
	}
	return withMilder(v, meant, texts), err
}

// withMilder adds the milder warnings of the same hazard: a township's red says all that the county's orange does.
func withMilder(v *state.View, meant, texts []sentText) []sentText {
	for _, confirmed := range meant {
		n, _ := v.Notice(confirmed.notice) // the caller has read them all
		p := n.Part(confirmed.to.Part)
		for _, t := range texts {
			other, _ := v.Notice(t.notice)
			q := other.Part(t.to.Part)
			earlier := other.At < n.At && other.Exercise == n.Exercise && n.Open() && textSent(t.to)
			if earlier && p.HazardName() != "" && p.HazardName() == q.HazardName() && p.Colour.Above(q.Colour) {
				meant = append(meant, t)
			}
		}
	}
	return meant
}

// namesSeveral finds the hazards in 台风、山洪预警均已收到.
var namesSeveral = regexp.MustCompile(`^((?:\p{Han}{2,6}?[,、和及与])+\p{Han}{2,4}?)(?:预警)?[均都]?已?收到了?(?:$|[.。!,])`)

// receivedToo joins the two clauses of 山洪收到，台风也收到.
var receivedToo = regexp.MustCompile(`已?收到了?[,.。;](\p{Han}{2,6}?)也?已?收到`)

var adjoiningHazards = regexp.MustCompile(`(` + hazardWords + `)(` + hazardWords + `)(` + hazardWords + `)?`)

func (r reply) severalHazards() namedHazards {
	text := adjoiningHazards.ReplaceAllStringFunc(receivedToo.ReplaceAllString(plainReply(r.text), ",${1}收到"),
		func(run string) string {
			return strings.TrimSuffix(adjoiningHazards.ReplaceAllString(run, "$1,$2,$3"), ",")
		})
	m := namesSeveral.FindStringSubmatch(text)
	if m == nil || strings.ContainsAny(m[1], "没未不") {
		return nil
	}
	return strings.FieldsFunc(m[1], func(c rune) bool { return strings.ContainsRune(",、和及与预警", c) })
}

func (r reply) mayConfirm() bool {
	return Confirms(r.text) || r.hasActed || r.forAll() || r.severalHazards() != nil ||
		namesWarning.MatchString(plainReply(r.text))
}

func isNamed(n state.Notice, part int, named []string) bool {
	p, hazard, colour := n.Part(part), named[1]+named[3], named[2]+named[4]
	return n.Kind.Warns() && strings.Contains(p.HazardName(), hazard) && (colour == "" || colour == p.Colour.Name())
}
