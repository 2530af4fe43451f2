package notify

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// OneSMS is how many Chinese characters fit into one text message.
const OneSMS = 70

const (
	exerciseMark  = "【演练】"
	askReply      = "收到请回复1"   // "reply 1 if received"
	longestSpeech = 300        // characters: about a minute and a half
	minForExtras  = OneSMS / 2 // a shorter text has no room for askReply or the warning's name
)

// ShortText returns a notice's text for a recipient, within a limit of characters. The mark of an exercise is
// never left out, but the request for a reply is if there is hardly any room.
func ShortText(n state.Notice, r state.Recipient, characters int) string {
	var mark, ask string
	if n.Exercise != "" {
		mark = exerciseMark
	}
	if r.StandIn.Open {
		names := []rune(r.StandIn.For)
		mark += StandInText(string(names[:min(len(names), characters/4)])) + "。"
	}
	if r.MustConfirm && characters >= minForExtras {
		ask = " " + askReply
	}
	return mark + stripControls(namedShort(n, n.Part(r.Part), characters-utf8.RuneCountInString(mark+ask))) + ask
}

// namedShort returns a part's short text. It puts the hazard and colour in front if the text lacks them. The
// sender's own wording for text messages stays as it is, and the name never pushes the instruction out.
func namedShort(n state.Notice, p warning.Part, characters int) string {
	t, hazard, colour := p.Text(), p.Hazard.Name(), p.Colour.Name()
	hasName := func(s string) bool { return strings.Contains(s, hazard) && strings.Contains(s, colour) }
	hasSMSWording := slices.ContainsFunc(t.Wordings, func(w warning.Wording) bool { return w.Means == warning.SMS })
	lifted := p.AllClear || n.Kind == state.WarningCancelled
	text := t.Short(characters)
	if n.Kind == state.WarningExtended && utf8.RuneCountInString(t.For(warning.SMS)) > characters {
		t.Wordings = []warning.Wording{{Means: warning.SMS, Text: withoutExtension(t.For(warning.SMS))}}
		text = t.Short(characters) // what to do matters more than the new end
	}
	canAddName := hazard != "" && colour != "" && characters >= minForExtras
	if hasSMSWording || lifted || !canAddName || hasName(text) {
		return text
	}
	name := hazard + colour + "预警：" // such as "rainstorm red warning:"
	room := characters - utf8.RuneCountInString(name)
	rest, instruction := t.Short(room), strings.Join(strings.Fields(t.Instruction), " ")
	if strings.Contains(text, instruction) && !strings.Contains(rest, instruction) {
		rest = instruction // the name has pushed the instruction out, so drop the other words instead
		if utf8.RuneCountInString(rest) > room {
			return text
		}
	}
	if hasName(rest) {
		return rest
	}
	return name + rest
}

// StandInText asks a deputy to act for some people.
func StandInText(names string) string { return "联系不上" + names + "，请您代为处置" }

// SpokenText returns what a call or an announcement says for a part of a notice.
func SpokenText(n state.Notice, part int) string {
	t := n.Part(part).Text()
	text := t.For(warning.Speaker, warning.Broadcast)
	if utf8.RuneCountInString(text) > longestSpeech {
		text = t.Short(longestSpeech)
	}
	if n.Exercise != "" {
		return "这是演练。" + stripControls(text) + "这是演练。"
	}
	return stripControls(text)
}

// Label returns the beginning of a text as one line that the record takes as a note.
func Label(text string) string {
	return fusion.Shorten(strings.Join(strings.Fields(stripControls(text)), " "), state.MaxName)
}
