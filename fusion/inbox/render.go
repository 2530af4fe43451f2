package inbox

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// Render returns an item as a text-only device shows it. heading names the writer or group; see Item.Heading. A text
// that is too long, or for a thin device, gets a short caution in place of the quoted later texts. If it is still too
// long, its own words are cut, but never a mark. Cautions come first, since a short display cuts the end off.
func (d Device) Render(it Item, heading string, now state.Millis) string {
	if it.ForOthers {
		heading += textForOthers
	}
	text := it.Text + attachmentsOf(it)
	caution, later := backupNote(it), quoteLater(it)
	line := func() string {
		return marked(caution+heading+orderMark(it)+flashMark(it)+text+timeNote(it, now)+later+d.howToConfirm(it), it)
	}
	excess := func() int { return utf8.RuneCountInString(line()) - d.Length }
	if later != "" && (d.Thin || (d.Length > 0 && excess() > 0)) {
		caution, later = textOvertaken+caution, ""
	}
	if d.Length > 0 && excess() > 0 {
		text = shorten(text, max(0, utf8.RuneCountInString(text)-excess()-1))
	}
	return line()
}

// Heading names an item's groups and its writer, for a device that shows neither.
func (it Item) Heading() (heading string) {
	if len(it.GroupNames) > 0 {
		heading = "〔" + strings.Join(it.GroupNames, "、") + "〕"
	}
	if it.From != 0 {
		heading += it.Writer() + "："
	}
	return heading
}

// Writer returns the name or the number of whoever wrote an item.
func (it Item) Writer() string {
	if it.From == 0 {
		return nameDutyRoom
	}
	return cmp.Or(it.Sender, it.From.String())
}

// Teaser returns an item's text for a notification. That cuts the end off, so word of later texts comes first.
func (it Item) Teaser() string {
	if len(it.Later) > 0 {
		return textOvertaken + backupNote(it) + it.Text
	}
	return backupNote(it) + it.Text
}

// Speech returns an item for reading out. It names no age, so that all devices can share one recording.
func (it Item) Speech() notify.Speech {
	text := backupNote(it) + orderMark(it) + it.Text + attachmentsOf(it) + quoteLater(it)
	if it.ForOthers {
		text = textForOthers + text
	}
	if it.Confirm {
		text += spokenHowToConfirm
	}
	return notify.Speech{Text: text, Exercise: it.Exercise}
}

func marked(text string, it Item) string {
	if it.Exercise == "" {
		return text
	}
	return notify.MarkedText(text)
}

func backupNote(it Item) string {
	if !it.FromBackup {
		return ""
	}
	return textFromBackup
}

func orderMark(it Item) string {
	if it.Kind != Order || it.Marked {
		return ""
	}
	return textOrder
}

func flashMark(it Item) string {
	if it.Kind != Message || !it.Urgent || it.Marked {
		return ""
	}
	return notify.FlashMark
}

func attachmentsOf(it Item) (note string) {
	if it.VoiceNote {
		note = fmt.Sprintf(textVoiceNote, it.Writer())
	}
	if it.Files > 0 {
		note += fmt.Sprintf(textFiles, it.Files)
	}
	return note
}

func timeNote(it Item, now state.Millis) (note string) {
	if it.Late || len(it.Later) > 0 {
		note = fmt.Sprintf(textWrittenAt, timeOf(it.At))
	}
	if minutes := (now - it.At) / 60e3; it.At != 0 && minutes > 0 {
		note += fmt.Sprintf(textAge, minutes)
	}
	return note
}

// quoteLater quotes the texts that followed an item. They go last, since people take a chat's last line as current.
func quoteLater(it Item) (text string) {
	const length = 150
	if it.MoreLater && len(it.Later) > 0 {
		text = textMoreLater
	}
	for _, l := range it.Later {
		label := ""
		if l.Groups != "" { // another group's order mustn't read as a correction for this one
			label = "〔" + l.Groups + "〕"
		}
		text += fmt.Sprintf(textLater, timeOf(l.At), label+l.mark+shorten(l.Text, length))
	}
	return text
}

func (d Device) howToConfirm(it Item) string {
	switch {
	case !it.Confirm || d.Proof == ByButton:
		return ""
	case d.Proof == ByArrival:
		return "\n" + textHowToConfirm
	}
	return "\n" + fmt.Sprintf(textHowToConfirmByCode, it.Code())
}

func timeOf(at state.Millis) string {
	return time.UnixMilli(int64(at)).In(fusion.Beijing()).Format("15时04分05秒")
}

func shorten(text string, length int) string {
	if runes := []rune(text); len(runes) > length {
		return string(runes[:length]) + "…"
	}
	return text
}

func excerpt(text string) string {
	const length = 40
	return shorten(text, length)
}
