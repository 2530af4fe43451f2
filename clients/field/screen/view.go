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
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
)

// Attributes that every terminal emulator knows (ECMA-48 SGR).
const (
	plain   = "\x1b[0m"
	reverse = "\x1b[7m"
	red     = "\x1b[1;37;41m"
	bold    = "\x1b[1m"
	faint   = "\x1b[2m"
)

// View implements tea.Model.
func (m *Model) View() tea.View {
	v := tea.NewView(m.Text())
	v.AltScreen = true
	v.KeyboardEnhancements.ReportEventTypes = true
	return v
}

// Text returns the content of the screen.
func (m *Model) Text() string {
	top := m.top()
	bottom := m.bottom()
	room := max(m.height-len(top)-len(bottom), 1)
	var list []string
	for _, e := range m.messages {
		lines := m.lines(e)
		if len(list)+len(lines) > room {
			break
		}
		list = append(lines, list...)
	}
	for len(list) < room {
		list = append([]string{""}, list...)
	}
	return strings.Join(append(append(top, list...), bottom...), "\n")
}

func (m *Model) fit(s string) string {
	return runewidth.FillRight(runewidth.Truncate(s, m.width, "…"), m.width)
}

// top returns the lines with what the user must know at once.
func (m *Model) top() []string {
	s := m.status
	words := []string{clean(s.Name), s.Unit.String()}
	link := m.w.noLink
	for _, l := range s.Home.Links {
		if l.Ready {
			link = m.w.link + " " + l.Bearer
		}
	}
	words = append(words, link)
	if s.Home.Waiting > 0 {
		words = append(words, fmt.Sprintf(m.w.waits, s.Home.Waiting))
	}
	if m.speech != nil {
		how := m.w.stored
		if m.talk.Live {
			how = m.w.live
		}
		words = append(words, how)
	}
	out := []string{reverse + m.fit(" "+strings.Join(words, " · ")) + plain}
	if s.Exercise != "" {
		out = append(out, reverse+m.fit(" "+fmt.Sprintf(m.w.inExercise, clean(s.Exercise)))+plain)
	}
	for i, a := range realFirst(s.Alerts) {
		if i == 3 {
			break
		}
		line := fmt.Sprintf(" %s %s %s %s %s", m.marked(m.w.alert, a.Exercise), m.clock(a.Raised), m.name(a.Unit),
			m.w.alertState[a.State], clean(a.Text))
		if a.Lat != nil && a.Lon != nil {
			line += fmt.Sprintf(" %.5f %.5f", *a.Lat, *a.Lon)
		}
		out = append(out, red+m.fit(line)+plain)
	}
	out = append(out, m.toSign()...)
	unanswered := func(a state.Alert) bool { return a.Unit == s.Unit && a.State == state.AlertRaised }
	switch {
	case s.Refused:
		return append(out, m.telephoneInstead(m.w.refused)...)
	case link == m.w.noLink && slices.ContainsFunc(s.Alerts, unanswered):
		return append(out, m.telephoneInstead(m.w.nobodyAlerted)...)
	case m.lastWasLost():
		return append(out, m.telephoneInstead(m.w.lost)...)
	}
	return out
}

// realFirst puts an exercise's alerts last, since the screen has room for only a few.
func realFirst(alerts []state.Alert) []state.Alert {
	var actual, played []state.Alert
	for _, a := range alerts {
		if a.Exercise == "" {
			actual = append(actual, a)
		} else {
			played = append(played, a)
		}
	}
	return append(actual, played...)
}

// marked adds an exercise's mark to a word.
func (m *Model) marked(word, exercise string) string {
	if exercise == "" {
		return word
	}
	return word + "〔" + m.w.exercise + "〕"
}

// lastWasLost reports whether the user's latest message has reached nobody, and never will.
func (m *Model) lastWasLost() bool {
	i := slices.IndexFunc(m.messages, func(e field.Entry) bool { return e.Where != field.Received })
	if i < 0 {
		return false
	}
	e := m.messages[i]
	return e.Refusal != nil && !e.Refusal.PassedOn() || e.Where == field.Expired || e.Where == field.Evicted
}

// isOrder reports whether a message has the form of an order: flash, to a group, and to be signed for.
func (m *Model) isOrder(e field.Entry) bool {
	return e.Where == field.Received && e.Sign && e.Precedence == fusion.Flash && !slices.Contains(e.To, m.status.Unit)
}

// toSign returns the lines that ask for a signature. They show the latest order, or else the latest message.
// An exercise never hides a real one.
func (m *Model) toSign() []string {
	open := slices.DeleteFunc(slices.Clone(m.messages), func(e field.Entry) bool {
		return e.Where != field.Received || !e.Sign || e.Mine == state.Signed || e.ExerciseOver
	})
	if len(open) == 0 {
		return nil
	}
	count := len(open)
	if slices.ContainsFunc(open, func(e field.Entry) bool { return e.Exercise == "" }) {
		open = slices.DeleteFunc(open, func(e field.Entry) bool { return e.Exercise != "" })
	}
	e, style, kind := open[0], bold, m.w.unsigned
	if i := slices.IndexFunc(open, m.isOrder); i >= 0 {
		e, kind = open[i], m.w.order
	}
	if e.Precedence.Above(fusion.Immediate) {
		style = red
	}
	text := clean(report.Readable(e.Text))
	return []string{
		style + m.fit(fmt.Sprintf(" %s %s %s", m.marked(kind, e.Exercise), m.clock(e.At), text)) + plain,
		style + m.fit(" "+fmt.Sprintf(m.w.howToSign, count)) + plain,
	}
}

// progress says how far a message has come, or the user's signature for it.
func (m *Model) progress(e field.Entry) string {
	switch {
	case e.Refusal != nil && e.Refusal.PassedOn():
		return m.w.passedOn + " (" + m.w.reason(e.Refusal.Reason) + ")"
	case e.Refusal != nil:
		return m.w.where[e.Where] + " (" + m.w.reason(e.Refusal.Reason) + ")"
	case e.Where != field.Received || !e.Sign:
		return m.w.where[e.Where]
	case e.Mine < state.Signed && e.ExerciseOver:
		return m.w.exerciseOver
	case e.Mine < state.Signed:
		return m.w.unsigned
	case e.MineWaits:
		return m.w.signedHere
	}
	return m.w.signedAtHome
}

// telephoneInstead returns the lines that say why no alert gets through, and whom to call.
func (m *Model) telephoneInstead(why string) []string {
	call := fmt.Sprintf(m.w.telephone, strings.TrimRight(" "+clean(m.status.DutyNumber), " "))
	return []string{red + m.fit(" "+why) + plain, red + m.fit(" "+call) + plain}
}

// name returns how the screen shows a number.
func (m *Model) name(n fusion.Number) string {
	if n == m.status.Unit {
		return m.w.you
	}
	if n == state.DutyRoom(m.status.Unit) {
		return m.w.dutyRoom
	}
	for _, g := range m.status.Groups {
		if g.Number == n {
			return clean(g.Name)
		}
	}
	return n.String()
}

func (m *Model) clock(at state.Millis) string {
	t := time.UnixMilli(int64(at)).In(m.zone)
	if m.now().Sub(t) > 20*time.Hour {
		return t.Format("01-02 15:04")
	}
	return t.Format("15:04")
}

// lines returns a message as lines of the screen.
func (m *Model) lines(e field.Entry) []string {
	from := clean(e.FromName)
	if from == "" || e.From == m.status.Unit {
		from = m.name(e.From)
	}
	to := make([]string, len(e.To))
	for i, n := range e.To {
		to[i] = m.recipient(e, n)
	}
	head := fmt.Sprintf("%s %s → %s", m.clock(e.At), from, strings.Join(to, ","))
	if m.isOrder(e) {
		head += " 【" + m.w.order + "】"
	} else if p := m.w.precedence[e.Precedence]; p != "" {
		head += " 【" + p + "】"
	}
	if e.Exercise != "" {
		head += " 〔" + m.w.exercise + "〕"
	}
	if where := m.progress(e); where != "" {
		head += " · " + where
	}
	for _, receipt := range m.receipts(e) {
		head += " · " + receipt
	}
	style := faint
	if e.Precedence.Above(fusion.Priority) || e.Where == field.Refused || e.Where == field.Received && e.Mine < state.Read {
		style = bold
	}
	text := clean(report.Readable(e.Text))
	for _, a := range e.Attachments {
		text += fmt.Sprintf(" [%s: %s %d KB]", m.w.files, clean(a.Name), (a.Size+1023)/1024)
	}
	out := []string{style + runewidth.Truncate(head, m.width, "…") + plain}
	for line := range strings.SplitSeq(runewidth.Wrap(text, max(m.width-2, 10)), "\n") {
		out = append(out, "  "+line)
	}
	return out
}

// bottom returns the state of speech, the result of the last action, and the line to write on.
func (m *Model) bottom() []string {
	talk := ""
	if m.talk.Pressed != 0 {
		how := "● " + m.w.talking
		switch {
		case m.talk.Denied != "":
			how = "■ " + m.w.denied
		case m.talk.Over:
			how = "■ " + m.w.over
		case m.talk.Asks:
			how = "○ " + m.w.asks
		}
		talk = fmt.Sprintf(" %s %s", how, m.name(m.talk.Pressed))
	}
	for _, f := range m.talk.Floors {
		if f.Talker != 0 && f.Talker != m.status.Unit {
			talk += fmt.Sprintf(" ◀ %s %s", clean(f.Name), m.name(f.Talk.Group))
		}
	}
	var out []string
	if talk != "" {
		out = append(out, bold+m.fit(talk)+plain)
	}
	out = append(out, faint+m.fit(" "+clean(m.note))+plain)
	prompt := fmt.Sprintf(" %s %s", m.w.to, m.name(m.target()))
	if p := m.w.precedence[m.level]; p != "" {
		prompt += " 【" + p + "】"
	}
	prompt += " > "
	text := string(m.input)
	for runewidth.StringWidth(prompt)+runewidth.StringWidth(text) > m.width-1 && text != "" {
		text = string([]rune(text)[1:])
	}
	return append(out, prompt+text+"█")
}
