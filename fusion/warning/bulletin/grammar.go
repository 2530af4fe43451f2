package bulletin

import (
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/warning"
)

// The grammar is written as patterns of the words' classes, each of which is a letter: see vocabulary.go.

const signals = `(?:D?S(?:J?D?S)*)` // 暴雨红色和昨天发布的大风黄色预警

var (
	// A reason may lead into a statement: 因降雨减弱现解除….
	leadingReason = regexp.MustCompile(`^[wrsegAOTFJ]*e[wrsg]*`)

	lifting  = regexp.MustCompile(`^(?:L` + signals + `|[BI]?` + signals + `L)(?:J?L` + signals + `)*$`)
	naming   = regexp.MustCompile(`^B?` + signals + `$`)
	changing = regexp.MustCompile(`^[BI]?` + signals + `CS$`)
	issuing  = regexp.MustCompile(`^J?[IC]` + signals + `$`)
	swapping = regexp.MustCompile(`^L` + signals + `J?[IC]S$`)

	// 已达不到暴雨红色预警标准.
	belowTheMark = regexp.MustCompile(`^[^SLCV]*<S[^SLCV]*$`)
)

// readStatement reads a clause about warnings, and reports whether it has understood that.
func (r *Reader) readStatement(all words) bool {
	lead := len(leadingReason.FindString(all.classes()))
	all = all[lead:]
	if r.isForLater(all) {
		return false
	}
	core := all.without(officeWord, timeWord, fillerWord, wholeAreaWord, placeWord).withoutLooseJoins()
	pattern, named := core.classes(), core.signals()
	switch {
	case pattern == "L": // of what its sentence names, or else of the message's own warning
		r.lifts = true
	case lifting.MatchString(pattern):
		r.Ends, r.lifts = append(r.Ends, named...), r.lifts || named[0] == Signal{}
	case naming.MatchString(pattern):
		r.named = append(r.named, named...)
	case changing.MatchString(pattern), swapping.MatchString(pattern):
		last := len(named) - 1
		r.Ends, r.Issues = append(r.Ends, named[:last]...), append(r.Issues, named[last])
	case issuing.MatchString(pattern):
		r.Issues = append(r.Issues, named...)
	default:
		return false
	}
	r.Places, r.Everywhere = append(r.Places, all.texts(placeWord)...), r.Everywhere || all.has(wholeAreaWord)
	return true
}

// withoutLooseJoins drops the "and" that has stood between places or offices.
func (list words) withoutLooseJoins() (out words) {
	for i, w := range list {
		afterSignal := len(out) > 0 && out[len(out)-1].class == signalWord
		if w.class != joinWord || (afterSignal && i+1 < len(list)) {
			out = append(out, w)
		}
	}
	return out
}

// signals gives a bare colour the hazard before it: 暴雨红色、橙色预警.
func (list words) signals() (all []Signal) {
	for _, text := range list.texts(signalWord) {
		m := signalForm.FindStringSubmatch(text)
		s := Signal{All: m[1]+m[3] != "", Hazard: m[2]}
		if m[4] != "" {
			_ = s.Colour.UnmarshalText([]byte(m[4] + "色")) // the form admits only colours
		}
		if s.Hazard == "" && !s.All && len(all) > 0 {
			s.Hazard = all[len(all)-1].Hazard
		}
		all = append(all, s)
	}
	return all
}

// maxAhead allows for offices that date a lifting at the next round minute.
const maxAhead = 30 * time.Minute

var clockTime = regexp.MustCompile(`(?:(\d+)日)?(下午|傍晚|晚上?|今晚|夜间)?(?:\p{Han}{2})?(?:(\d\d?)[时点](?:(\d\d?)分?)?)?$`)

// isForLater reports whether a statement names a time that hasn't come.
func (r *Reader) isForLater(list words) bool {
	sent := r.sent.In(warning.Beijing())
	return slices.ContainsFunc(list.texts(timeWord), func(text string) bool {
		m := clockTime.FindStringSubmatch(dashedDate.ReplaceAllString(text, "${1}日"))
		day, dated := strconv.Atoi(m[1])
		hour, _ := strconv.Atoi(m[3])
		minute, _ := strconv.Atoi(m[4])
		if m[2] != "" && hour < 12 {
			hour += 12
		}
		if dated != nil {
			day = sent.Day()
		}
		// The day may be of last month, or of the next.
		for month := range time.Month(2) {
			ahead := time.Date(sent.Year(), sent.Month()+month, day, hour, minute, 0, 0, sent.Location()).Sub(sent)
			if ahead > maxAhead && ahead < 7*24*time.Hour {
				return true
			}
		}
		return false
	})
}

var dashedDate = regexp.MustCompile(`^\d{4}[-/.]\d\d?[-/.](\d\d)`)
