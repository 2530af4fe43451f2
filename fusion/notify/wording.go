package notify

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// OneSMS is how many Chinese characters fit into one text message.
const OneSMS = 70

const (
	askReply      = "收到请回复1"   // "reply 1 if received"
	longestSpeech = 300        // characters: about a minute and a half
	minForExtras  = OneSMS / 2 // a shorter text has no room for askReply
)

// ShortText returns a notice's text for a recipient, within a limit of characters. The mark of an exercise is
// never left out, but the request for a reply is if there is hardly any room, or if it would push out the
// writer's words.
func ShortText(n state.Notice, r state.Recipient, characters int) string {
	return wordShortly(n, r, characters).String()
}

// shortWording is a short text, and the request for a reply that follows it, if there is one.
type shortWording struct{ words, ask string }

func (w shortWording) String() string { return w.words + w.ask }

// wordShortly is ShortText with the request for a reply kept apart, since a field terminal signs instead.
func wordShortly(n state.Notice, r state.Recipient, characters int) shortWording {
	var mark, ask string
	if n.Exercise != "" {
		mark = state.ExerciseHeading
	}
	if r.StandIn.Open {
		names := []rune(r.StandIn.For)
		mark += StandInText(string(names[:min(len(names), characters/4)])) + "。"
	}
	if r.MustConfirm && characters >= minForExtras {
		ask = " " + askReply
	}
	h, t := headedText(ForReader(n, r), r.Part)
	room := characters - utf8.RuneCountInString(mark)
	text := h.fit(t, room-utf8.RuneCountInString(ask))
	// Drop the request for a reply if the writer's own words fit only without it.
	if own := oneLine(h.strip(t.For(warning.SMS))); ask != "" && n.Kind.Warns() && !strings.Contains(text, own) {
		if whole := h.fit(t, room); strings.Contains(whole, own) {
			text, ask = whole, ""
		}
	}
	return shortWording{mark + stripControls(text), ask}
}

// StandInText asks a deputy to act for some people: "We can't reach NAMES; please act in their place."
func StandInText(names string) string { return "联系不上" + names + "，请您代为处置" }

// SpokenText returns what a call or an announcement says for a part of a notice.
func SpokenText(n state.Notice, part int) string {
	h, t := headedText(n, part)
	words := t.For(warning.Speaker, warning.Broadcast)
	text := h.complete(words)
	if utf8.RuneCountInString(text) > longestSpeech { // a long list of places must not push the words out
		if words = h.strip(words); utf8.RuneCountInString(words) <= longestSpeech {
			t.Wordings = []warning.Wording{{Means: warning.SMS, Text: words}}
		}
		text = h.fit(t, longestSpeech)
	}
	if n.Exercise != "" {
		return "这是演练。" + stripControls(text) + "这是演练。"
	}
	return stripControls(text)
}

// WithSpokenHeading returns a part whose wording for loudspeakers names issuer, time, place and colour.
func WithSpokenHeading(w warning.Warning, p warning.Part) warning.Part {
	h, main := headingOf(w, p), p.Text().Language
	p.Texts = slices.Clone(p.Texts)
	for i, t := range p.Texts {
		if t.Language == main {
			spoken := warning.Wording{Means: warning.Speaker, Text: h.complete(t.For(warning.Speaker, warning.Broadcast))}
			p.Texts[i].Wordings = append([]warning.Wording{spoken}, t.Wordings...)
		}
	}
	return p
}

// Label returns the beginning of a text as one line that the record takes as a note.
func Label(text string) string {
	return fusion.Shorten(oneLine(stripControls(text)), state.MaxName)
}

// AreaAndEnd says where and until when a part of a warning holds, for readers whose page doesn't show that.
func AreaAndEnd(place string, end state.Millis) string {
	var text string
	if place != "" {
		text = "区域：" + place + "。"
	}
	if end != 0 {
		text += "有效至" + warning.TimeInWords(time.UnixMilli(int64(end))) + "。"
	}
	return text
}

// OthersStand follows the end of a warning: "Other warnings and orders are not affected."
const OthersStand = "其他预警和命令不受影响。"
