package reply

import (
	"regexp"
	"slices"
	"strings"
)

const (
	// maxUnderstood is the most characters of a text that is understood. A longer one always needs a human.
	maxUnderstood = 140
	// maxSearched is how many octets are searched for words of distress. That is all of the longest message.
	maxSearched = 32 << 10
)

// Meaning is what a text says.
type Meaning struct {
	// Understood says that the grammar knows every clause. The fields up to Figures are set only then.
	Understood bool
	Confirms   bool // it has arrived, or is being acted on
	Bare       bool // it confirms or thanks, and tells nothing more
	One        bool // it begins with the 1 that a warning's text asks for
	All        bool // it confirms several texts at once: 都收到了
	Present    bool // it answers a roll-call: 到, 在, or any confirmation
	AtPost     *bool
	Warnings   []Warning // those that it names
	Remaining  int       // people who aren't moved yet
	Figures    []Figure  // at most one for each hazard

	// These are set whether the text is understood or not.
	Acknowledges bool // a clause says "received". The writer may believe that the text has confirmed
	HasFigure    bool // it seems to have a number of moved people
	Distress     bool // it has words of distress, and is no Request
	SOS          bool // it is an explicit call for help, such as SOS or 救命. Distress is set too
	// Request says that it only asks for supplies, or tells of damage without casualties. It is never Understood.
	Request bool
	// DistressWords is Distress, but also for a Request with such words. Such a text must not be lost.
	DistressWords bool
}

// Away reports whether the writer says that they aren't at their post.
func (m Meaning) Away() bool { return m.AtPost != nil && !*m.AtPost }

// NeedsHuman reports whether a dispatcher must read the text: it isn't understood, or it has bad news.
func (m Meaning) NeedsHuman() bool { return !m.Understood || m.Away() || m.Remaining > 0 }

// Read returns the meaning of a text. Its cost grows with the text's length, up to that of the longest message.
func Read(text string) Meaning {
	text = fold(text[:min(len(text), maxSearched)])
	m := urgencyOf(text)
	phrases, whole := phrasesOf(text)
	if whole && !m.DistressWords && !m.Request {
		if understood, ok := meaningOf(phrases); ok {
			return understood
		}
	}
	m.Acknowledges = slices.ContainsFunc(phrases, phrase.acknowledges)
	m.HasFigure = mentionsFigure(text)
	return m
}

// urgencyOf sets the fields that say how soon a human must read a folded text.
func urgencyOf(text string) Meaning {
	m := Meaning{SOS: isSOS(text)}
	m.DistressWords = m.SOS || inDistress(text)
	m.Request = !m.SOS && isRequest(text)
	m.Distress = m.DistressWords && !m.Request
	return m
}

// Triage is Read for callers that only sort a text. If it isn't understood, Acknowledges and HasFigure aren't set,
// which spares parsing the rest of it.
func Triage(text string) Meaning {
	text = fold(text[:min(len(text), maxSearched)])
	if m := urgencyOf(text); m.DistressWords || m.Request {
		return m
	}
	return byGrammar(text)
}

// SaysReceived reports whether a text is understood, and a clause of it says "received". It costs least for a text that
// doesn't, as most are.
func SaysReceived(text string) bool {
	text = fold(text[:min(len(text), maxSearched)])
	if !byGrammar(text).Acknowledges {
		return false
	}
	m := urgencyOf(text)
	return !m.DistressWords && !m.Request
}

// byGrammar returns the meaning of a folded text, without regard to distress. It stops at the first unknown clause.
func byGrammar(text string) Meaning {
	var phrases []phrase
	for _, clause := range clausesOf(text) {
		found := parse(replyGrammar, clause)
		if found == nil {
			return Meaning{}
		}
		phrases = append(phrases, found...)
	}
	m, _ := meaningOf(phrases)
	return m
}

// Distress is Read(text).Distress, for callers that need no more. It costs less.
func Distress(text string) bool {
	text = fold(text[:min(len(text), maxSearched)])
	return isSOS(text) || (inDistress(text) && !isRequest(text))
}

// DistressWords is Read(text).DistressWords, likewise.
func DistressWords(text string) bool {
	text = fold(text[:min(len(text), maxSearched)])
	return isSOS(text) || inDistress(text)
}

// codeAfterWord finds the code in 收到 123.
var codeAfterWord = regexp.MustCompile(`^([^\d,;。]{1,6}?)[\pP ]*(\d{3})($|[\pP ]|[^\d人名位户个多余])`)

// ReadCoded is Read for apps whose people repeat three digits to show which text they mean: 收到 123. The code
// is empty if the text has none.
func ReadCoded(text string) (code string, m Meaning) {
	folded := strings.TrimSpace(fold(text[:min(len(text), maxSearched)]))
	at := codeAfterWord.FindStringSubmatchIndex(folded)
	if at == nil {
		return "", Read(text)
	}
	word, digits, rest := folded[:at[3]], folded[at[4]:at[5]], folded[at[5]:]
	if said := Read(word); !said.Confirms || !said.Bare {
		return "", Read(text)
	}
	return digits, Read(word + "," + rest)
}

// phrasesOf returns the phrases of the clauses that the grammar knows, and whether that is all of them.
func phrasesOf(text string) (phrases []phrase, whole bool) {
	whole = true
	for _, clause := range clausesOf(text) {
		found := parse(replyGrammar, clause)
		phrases, whole = append(phrases, found...), whole && found != nil
	}
	return phrases, whole
}

func (p phrase) acknowledges() bool { return p.kind == one || p.kind == received }

var (
	forAll = regexp.MustCompile(`^[^们家村]*(?:都|均|全部)`)
	// callToLeave matches 大家立即撤离. It is a promise after "received", but an alarm by itself.
	callToLeave = regexp.MustCompile(`^(?:大家|所有|全体|全部|立即|立刻)[^已正都均]*(?:撤|转移|疏散)[^了完]*$`)
)

func (p phrase) callsToLeave() bool { return p.kind == acting && callToLeave.MatchString(p.text) }

// meaningOf fails if the phrases say nothing by themselves, contradict each other, or have a doubtful figure.
func meaningOf(phrases []phrase) (m Meaning, ok bool) {
	var t tally
	for _, p := range phrases {
		m.noteWarnings(p, &t)
		t.add(p)
	}
	has := func(kinds ...kind) bool {
		return slices.ContainsFunc(phrases, func(p phrase) bool { return slices.Contains(kinds, p.kind) })
	}
	only := func(kinds ...kind) bool {
		return !slices.ContainsFunc(phrases, func(p phrase) bool { return !slices.Contains(kinds, p.kind) })
	}
	alarms := !has(one, received) && slices.ContainsFunc(phrases, phrase.callsToLeave)
	if m.Figures, ok = t.figures(); !ok || alarms || only(aside, filler) || (has(atPost) && has(away)) {
		return Meaning{}, false
	}
	if has(atPost, away) {
		m.AtPost = new(has(atPost))
	}
	m.Understood, m.Remaining, m.HasFigure = true, t.remaining, len(m.Figures) > 0
	m.Acknowledges, m.Bare = has(one, received), only(one, received, thanks, filler)
	m.Confirms = m.Acknowledges || (!m.Away() && (m.HasFigure || has(acting, atPost)))
	m.Present = m.Confirms || has(present)
	m.One = phrases[0].kind == one
	m.All = slices.ContainsFunc(phrases, func(p phrase) bool { return p.kind == received && forAll.MatchString(p.text) })
	return m, true
}

// noteWarnings notes the warnings that a phrase is about. The figures that follow are about the same hazard.
func (m *Meaning) noteWarnings(p phrase, t *tally) {
	isAbout := p.kind == received || p.kind == figure || p.kind == increase ||
		(p.kind == detail && !strings.HasPrefix(p.text, "其中")) || (p.kind == aside && strings.Contains(p.text, "来了"))
	if !isAbout {
		return
	}
	named := warningsIn(p.text)
	m.Warnings = append(m.Warnings, named...)
	switch {
	case len(named) == 1:
		t.hazard = named[0].Hazard
	case len(named) > 1:
		t.hazard = ""
	}
}
