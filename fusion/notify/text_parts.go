package notify

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Some SMS operators send only approved templates with blanks to fill in. This file gives each text a Purpose, which
// selects the template, and named parts for the blanks.

// Purpose says what a text is for. A gateway chooses its template by it.
type Purpose string

// The purposes.
const (
	ForWarning    Purpose = "warning"
	ForUpdate     Purpose = "update"
	ForLifting    Purpose = "lifting" // also an expiry
	ForCallList   Purpose = "call_list"
	ForStandIn    Purpose = "stand_in"
	ForExercise   Purpose = "exercise"
	ForProblem    Purpose = "problem"
	ForCheckup    Purpose = "checkup"
	ForCode       Purpose = "code"       // digits that enrol a phone
	ForInvitation Purpose = "invitation" // a link that enrols a phone
	ForOther      Purpose = "other"
)

// Parts names the parts that texts of a purpose have, besides the whole text. known is false for a wrong purpose.
func (p Purpose) Parts() (names []string, known bool) {
	switch p {
	case ForWarning, ForUpdate:
		return strings.Fields("title issuer time place hazard colour description instruction change message"), true
	case ForLifting:
		return []string{"title", "time", "message"}, true
	case ForCallList, ForExercise:
		return []string{"title", "message"}, true
	case ForStandIn:
		return []string{"title", "message", "names"}, true
	case ForCode:
		return []string{"code"}, true
	case ForInvitation:
		return []string{"name", "site", "code"}, true
	case ForProblem, ForCheckup, ForOther:
		return nil, true
	}
	return nil, false
}

// purposeOf returns what a notice means to one recipient.
func purposeOf(n state.Notice, r state.Recipient) Purpose {
	switch {
	case r.StandIn.Open:
		return ForStandIn
	case n.Kind == state.CallList:
		return ForCallList
	case !n.Kind.Warns(), n.Part(r.Part).AllClear:
		return ForLifting
	case !r.Warned(): // a warning's template would alarm somebody who only got an earlier message
		return ForOther
	case n.Kind == state.WarningIssued:
		return ForWarning
	}
	return ForUpdate
}

// describe adds what templates need to a person's text.
func (t *Text) describe(n state.Notice, p person) {
	t.Purpose = purposeOf(n, p.Recipient)
	t.Within = func(characters int) string { return p.shortText(n, characters).String() }
	told := p.corrected(n)
	part := told.Part(p.Part)
	words := part.Text()
	h, _ := headedText(told, p.Part)
	t.Parts = map[string]string{
		"title": words.Title(), "issuer": words.Issuer, "place": words.Place(),
		"hazard": part.HazardName(), "colour": part.Colour.Name(),
		"description": words.Description, "instruction": words.Instruction,
		"message": oneLine(h.strip(words.For(warning.SMS))), "change": h.change, "names": p.StandIn.For,
	}
	switch {
	case n.Kind == state.CallList:
		t.Parts["title"], t.Parts["message"] = n.Title, oneLine(cmp.Or(told.Text, n.Title))
	case !n.Kind.Warns() && n.Text != "": // the lifting's note comes early, since it may except a place
		t.Parts["title"], t.Parts["message"] = n.Title, oneLine(withOutlasting(n.Text, p.stillWarned))
	case !n.Kind.Warns():
		t.Parts["title"], t.Parts["message"] = n.Title, cmp.Or(p.stillWarned, "无")
	case hasOwnSMS(words) && t.Parts["message"] != "":
		t.Parts["instruction"] = t.Parts["message"]
	}
	if n.Warning != nil && !n.Warning.ID.Sent.IsZero() {
		t.Parts["time"] = n.Warning.ID.Sent.In(fusion.Beijing()).Format("1月2日15时04分")
	}
	// A template need only carry the essentials that also fit into the plain text.
	leftOut := func(words string) bool { return words == "" || !strings.Contains(t.Text, words) }
	t.Essentials = append(slices.DeleteFunc(p.essentials(n), leftOut), h.change, p.orderWords())
}

// hasOwnSMS reports whether the issuer wrote a separate wording for text messages.
func hasOwnSMS(t warning.Text) bool { return t.For(warning.SMS) != t.For() }

// essentials returns the words that say what a notice is about, and what the person is to do.
func (p *person) essentials(n state.Notice) []string {
	n = ForReader(n, p.Recipient)
	part := n.Part(p.Part)
	h, _ := headedText(n, p.Part)
	words := part.Text()
	own, advice := oneLine(h.strip(words.For(warning.SMS))), oneLine(words.Instruction)
	switch {
	case n.Kind == state.CallList:
		return []string{oneLine(cmp.Or(n.Text, n.Title)), p.latestOrder}
	case !n.Kind.Warns():
		return []string{h.name, gist(oneLine(n.Text)), gist(advice)}
	case hasOwnSMS(words) && own != "":
		return []string{part.HazardName(), own}
	case bySite(n.Warning.Warning): // an office's description is a forecast, but a dispatcher's is news
		return []string{part.HazardName(), gist(oneLine(h.strip(words.Description))), gist(cmp.Or(advice, own))}
	}
	return []string{part.HazardName(), gist(cmp.Or(advice, own))}
}

// gist returns advice whole if it fits one text message. Of an office's long list it returns the first sentence.
func gist(advice string) string {
	if end := strings.IndexAny(advice, "。；"); end > 0 && utf8.RuneCountInString(advice) > OneSMS {
		return advice[:end]
	}
	return strings.TrimRight(advice, "。")
}
