package notify

import (
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion/warning"
)

// Weather offices often say only in words that a message changes a warning's colour. In doubt both stay in force.

const changeVerb = `(?:[升降]级?|[上下]调|调整|变更|更新|改发?)[为至]`

var (
	// changedColour finds the earlier colour in 将大雾红色预警信号降级为黄色.
	changedColour = regexp.MustCompile(`(.色)(?:预警)?(?:信号)?已?` + changeVerb)
	keepingClause = regexp.MustCompile(`[^，；。]*(?:维持|仍|继续|不变)[^，；。]*`)
	// keepsTheRest matches 其余乡镇…继续生效, and 将古市镇…降级为.
	keepsTheRest = regexp.MustCompile(`其[余他它](?:[乡镇街]|地区|区域)[^，。]*(?:维持[^，。]*色|预警[^，。]*(?:继续|维持|不变|有效))|` +
		`将[^，。]*(?:[镇乡村]|街道)[^市县区，。][^，。]*色(?:预警)?(?:信号)?` + changeVerb)
)

// saysItChanges reports whether a part's words name an earlier part's colour as changed or lifted.
func saysItChanges(p, old warning.Part) bool {
	words := p.Text().Headline + "，" + p.Text().Description
	from := changedColour.FindStringSubmatch(words)
	return (from != nil && from[1] == old.Colour.Name()) || warning.HeadlineLifts(words, old)
}

// changesOnlyAPart reports whether a warning's words are about some townships, although its codes name none.
func changesOnlyAPart(w warning.Warning) bool {
	if len(w.Parts) != 1 || w.Lifts() || bySite(w) {
		return false
	}
	p := w.Parts[0]
	return slices.ContainsFunc(p.Area.Divisions(), isCountyOrMore) &&
		keepsTheRest.MatchString(p.Text().Headline+"。"+p.Text().Description)
}

func isCountyOrMore(d warning.Division) bool { return d.Level() <= warning.County }

// followChangeOfColour links a warning to those that it says it changes, even if it repeats another source's bare
// headline.
func (s *screening) followChangeOfColour() {
	w := s.Warning
	s.keepTheRest()
	for _, k := range s.known {
		if k.inForce() && !w.Lifts() && succeeds(w, k.Warning) && saysItChanges(w.Parts[0], k.Parts[0]) {
			s.referTo(k.ID)
		}
	}
}

// followTwins also ends other sources' copies of the message itself, and of the warnings that it ends.
func (s *screening) followTwins() {
	if !s.ends(knownMessage.inForce) {
		return
	}
	for _, k := range s.known {
		copied := func(x knownMessage) bool {
			return sameMessage(x.Warning, k.Warning) && covers(x.Warning, k.Warning, warning.Inside)
		}
		if k.inForce() && (copied(knownMessage{Warning: s.Warning}) || s.ends(copied)) {
			s.referTo(k.ID)
		}
	}
}

// followStatus links an entry that its service calls an update, if only one warning can be meant.
func (s *screening) followStatus() {
	w := s.Warning
	if !w.Original.Listed || w.Kind != warning.Update || w.Lifts() || len(w.Refers) > 0 || changesOnlyAPart(w) {
		return
	}
	meant := slices.DeleteFunc(slices.Clone(s.known), func(k knownMessage) bool {
		return !k.inForce() || !w.ID.Sent.After(k.ID.Sent) || !sameSignal(w, k.Warning) ||
			!covers(w, k.Warning, warning.Inside)
	})
	if len(meant) == 1 {
		s.referTo(meant[0].ID)
	}
}

// standsFor returns the messages that end with an arrival. If its distributed copy was only for some townships, the
// warning that its bare headline seemed to replace is still in force.
func (s *screening) standsFor(arrival knownMessage) []warning.ID {
	for _, k := range s.known {
		if k.distributed() && sameMessage(arrival.Warning, k.Warning) &&
			(saysSomeStays(k.Warning) || !covers(k.Warning, arrival.Warning, warning.Inside)) {
			return []warning.ID{k.ID}
		}
	}
	return arrival.Refers
}

// noteChangeOfColour ends the headline with the change, as our own updates do, unless the issuer's words tell of it.
func (s *screening) noteChangeOfColour() {
	w := s.Warning
	ended := slices.DeleteFunc(slices.Clone(s.known), func(k knownMessage) bool {
		return !k.inForce() || !w.Replaces(k.Warning)
	})
	if w.Lifts() || bare(w) || len(ended) != 1 || !sameSignal(w, ended[0].Warning) {
		return
	}
	p := &s.Warning.Parts[0]
	p.Texts = slices.Clone(p.Texts)
	for i, t := range p.Texts {
		if t.Headline != "" && t.Headline == withoutChange(p.Text().Headline) && !saysItChanges(*p, ended[0].Parts[0]) {
			p.Texts[i].Headline = t.Headline + changeOfColour(ended[0].Colour(), p.Colour)
		}
	}
}
