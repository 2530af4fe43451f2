package screen

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/mattn/go-runewidth"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Attributes that every terminal emulator knows (ECMA-48 SGR).
const (
	resetStyle = "\x1b[0m"
	reverse    = "\x1b[7m"
	red        = "\x1b[1;37;41m"
	bold       = "\x1b[1m"
	faint      = "\x1b[2m"
)

// maxAlertsShown is how many alerts the top of the screen lists.
const maxAlertsShown = 3

// View implements tea.Model.
func (m *Model) View() tea.View {
	v := tea.NewView(m.Text())
	v.AltScreen = true
	v.KeyboardEnhancements.ReportEventTypes = true
	return v
}

// Text returns the content of the screen.
func (m *Model) Text() string {
	rows := m.freeRows()
	list, _ := m.list(rows)
	return strings.Join(slices.Concat(m.top(), make([]string, rows-len(list)), list, m.bottom()), "\n")
}

func (m *Model) freeRows() int { return max(m.height-len(m.top())-len(m.bottom()), 1) }

// list returns the lines of the newest messages that fit into some rows, and how many messages those are.
func (m *Model) list(rows int) (list []string, count int) {
	for _, e := range m.messages { // newest first, so the list is built from the bottom up
		lines := m.messageLines(e)
		if len(list) == 0 && len(lines) > rows { // the newest message is shown, if only in part
			lines = append(lines[:rows-1], "……")
		}
		if len(list)+len(lines) > rows {
			break
		}
		list, count = append(lines, list...), count+1
	}
	return list, count
}

// fit cuts or pads a line to the screen's width.
func (m *Model) fit(s string) string {
	return runewidth.FillRight(runewidth.Truncate(s, m.width, "…"), m.width)
}

// top returns the lines with what the user must know at once.
func (m *Model) top() []string {
	s := m.status
	words := []string{sanitize(s.Name), s.Unit.String()}
	link := m.texts.noLink
	for _, l := range s.Home.Links {
		if l.Ready {
			link = m.texts.link + " " + l.Bearer
		}
	}
	if s.Host != nil {
		link = fmt.Sprintf(m.texts.hosted, sanitize(s.Host.Name))
	}
	words = append(words, link)
	if s.Home.Waiting > 0 {
		words = append(words, fmt.Sprintf(m.texts.waits, s.Home.Waiting))
	}
	if m.speech != nil {
		label := m.texts.stored
		if m.talk.Live {
			label = m.texts.live
		}
		words = append(words, label)
	}
	out := []string{reverse + m.fit(" "+strings.Join(words, " · ")) + resetStyle}
	if s.Exercise != "" {
		out = append(out, reverse+m.fit(" "+fmt.Sprintf(m.texts.inExercise, sanitize(s.Exercise)))+resetStyle)
	}
	for i, a := range realFirst(s.Alerts) {
		if i == maxAlertsShown {
			break
		}
		line := fmt.Sprintf(" %s %s %s %s %s", m.withExerciseMark(m.texts.alert, a.Exercise), m.formatTime(a.Raised),
			m.name(a.Unit),
			m.texts.alertState[a.State], sanitize(a.Text))
		if a.Lat != nil && a.Lon != nil {
			line += fmt.Sprintf(" %.5f %.5f", *a.Lat, *a.Lon)
		}
		out = append(out, red+m.fit(line)+resetStyle)
	}
	out = append(out, m.prompt()...)
	unanswered := func(a state.Alert) bool { return a.Unit == s.Unit && a.State == state.AlertRaised }
	switch {
	case s.Refused:
		return append(out, m.telephoneInstead(m.texts.refused)...)
	case link == m.texts.noLink && slices.ContainsFunc(s.Alerts, unanswered):
		return append(out, m.telephoneInstead(m.texts.nobodyAlerted)...)
	case m.lastWasLost():
		return append(out, m.telephoneInstead(m.texts.lost)...)
	}
	return out
}

// realFirst puts an exercise's alerts last, since the screen has room for only a few.
func realFirst(alerts []state.Alert) []state.Alert {
	var actual, exercise []state.Alert
	for _, a := range alerts {
		if a.Exercise == "" {
			actual = append(actual, a)
		} else {
			exercise = append(exercise, a)
		}
	}
	return append(actual, exercise...)
}

// withExerciseMark adds an exercise's mark to a word.
func (m *Model) withExerciseMark(word, exercise string) string {
	if exercise == "" {
		return word
	}
	return word + "〔" + m.texts.exercise + "〕"
}

// lastWasLost reports whether the user's latest message has reached nobody, and never will.
func (m *Model) lastWasLost() bool {
	i := slices.IndexFunc(m.messages, func(e field.Entry) bool { return e.Where != field.Received })
	if i < 0 {
		return false
	}
	e := m.messages[i]
	// The home site may pass a refused message on to its duty room; then the message isn't lost.
	refused := e.Refusal != nil && !e.Refusal.PassedOn()
	return refused || e.Where == field.Expired || e.Where == field.Evicted
}

// progress says how far a message has come, or, for a received one, how far the user's signature has.
func (m *Model) progress(e field.Entry) string {
	switch {
	case e.Refusal != nil && e.Refusal.PassedOn():
		return m.texts.passedOn + " (" + m.texts.reason(e.Refusal.Reason) + ")"
	case e.Refusal != nil:
		return m.texts.where[e.Where] + " (" + m.texts.reason(e.Refusal.Reason) + ")"
	case e.Where != field.Received || !e.Sign:
		return m.texts.where[e.Where]
	case e.Mine < state.Signed && e.ExerciseOver:
		return m.texts.exerciseOver
	case e.Mine < state.Signed:
		return m.texts.unsigned
	case e.MineWaits: // the signature hasn't reached the home site yet
		return m.texts.signedHere
	}
	return m.texts.signedAtHome
}

// telephoneInstead returns the lines that say why no alert gets through, and whom to call.
func (m *Model) telephoneInstead(why string) []string {
	call := fmt.Sprintf(m.texts.telephone, strings.TrimRight(" "+sanitize(m.status.DutyNumber), " "))
	return []string{red + m.fit(" "+why) + resetStyle, red + m.fit(" "+call) + resetStyle}
}

// name returns how the screen shows a number.
func (m *Model) name(n fusion.Number) string {
	if n == m.status.Unit {
		return m.texts.you
	}
	if n == state.DutyRoom(m.status.Unit) {
		return m.texts.dutyRoom
	}
	for _, g := range m.status.Groups {
		if g.Number == n {
			return sanitize(g.Name)
		}
	}
	return n.String()
}

func (m *Model) formatTime(at state.Millis) string {
	t := time.UnixMilli(int64(at)).In(m.zone)
	if m.now().Sub(t) > 20*time.Hour {
		return t.Format("01-02 15:04")
	}
	return t.Format("15:04")
}

// messageLines returns a message as lines of the screen.
func (m *Model) messageLines(e field.Entry) []string {
	from := sanitize(e.FromName)
	if from == "" || e.From == m.status.Unit {
		from = m.name(e.From)
	}
	to := make([]string, len(e.To))
	for i, n := range e.To {
		to[i] = m.recipient(e, n)
	}
	head := fmt.Sprintf("%s %s → %s", m.formatTime(e.At), from, strings.Join(to, ","))
	if m.isOrder(e) {
		head += " 【" + m.texts.order + "】"
	} else if p := m.texts.precedence[e.Precedence]; p != "" {
		head += " 【" + p + "】"
	}
	if e.Exercise != "" {
		head += " 〔" + m.texts.exercise + "〕"
	}
	if where := m.progress(e); where != "" {
		head += " · " + where
	}
	for _, receipt := range m.receipts(e) {
		head += " · " + receipt
	}
	style := faint
	unread := e.Where == field.Received && e.Mine < state.Read
	if e.Precedence.Above(fusion.Priority) || e.Where == field.Refused || unread {
		style = bold
	}
	text := readable(e.Text)
	for _, a := range e.Attachments {
		text += fmt.Sprintf(" [%s: %s %d KB]", m.texts.files, sanitize(a.Name), (a.Size+1023)/1024)
	}
	out := []string{style + runewidth.Truncate(head, m.width, "…") + resetStyle}
	for line := range strings.SplitSeq(runewidth.Wrap(text, max(m.width-2, 10)), "\n") {
		out = append(out, "  "+line)
	}
	return out
}

// bottom returns the state of speech, the result of the last action, and the line to write on.
func (m *Model) bottom() []string {
	talk := ""
	if m.talk.Pressed != 0 { // the group in which the user holds the talk key
		label := "● " + m.texts.talking
		switch {
		case m.talk.Denied != "":
			label = "■ " + m.texts.denied
		case m.talk.Over:
			label = "■ " + m.texts.recordingOver
		case m.talk.Asks:
			label = "○ " + m.texts.awaitingFloor
		}
		talk = fmt.Sprintf(" %s %s", label, m.name(m.talk.Pressed))
	}
	for _, f := range m.talk.Floors {
		if f.Talker != 0 && f.Talker != m.status.Unit {
			talk += fmt.Sprintf(" ◀ %s %s", sanitize(f.Name), m.name(f.Talk.Group))
		}
	}
	var out []string
	if talk != "" {
		out = append(out, bold+m.fit(talk)+resetStyle)
	}
	out = append(out, faint+m.fit(" "+sanitize(m.note))+resetStyle)
	prompt := fmt.Sprintf(" %s %s", m.texts.to, m.name(m.target()))
	if p := m.texts.precedence[m.precedence]; p != "" {
		prompt += " 【" + p + "】"
	}
	prompt += " > "
	text := string(m.input)
	// If the input is too long for the line, show its end.
	for runewidth.StringWidth(prompt)+runewidth.StringWidth(text) > m.width-1 && text != "" {
		text = string([]rune(text)[1:])
	}
	return append(out, prompt+text+"█")
}
