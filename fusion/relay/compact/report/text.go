package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A form's text has the stage in 【】, then 地点 (place), 事件 (event), 坐标 (coordinates), the counts, the
// supplies, and 补充 (remark).

// Text writes the form as one line, such as
//
//	【初报】地点330324 事件11B03 坐标28.4515N 119.7221E 死亡2 失联7 通信中断 补充 请派直升机
func (f *Form) Text() string {
	var b strings.Builder
	b.WriteString("【" + stageNames[f.Stage])
	if f.Number > 0 {
		b.WriteString(strconv.Itoa(f.Number))
	}
	fmt.Fprintf(&b, "】地点%d 事件%s", f.Place, f.Event)
	if f.Located {
		b.WriteString(" 坐标" + degrees(f.Lat, "N", "S") + " " + degrees(f.Lon, "E", "W"))
	}
	for i, n := range f.Counts {
		if n != None {
			fmt.Fprintf(&b, " %s%d", countNames[i], n)
		}
	}
	for i, s := range f.Supplies {
		if s != Unknown {
			b.WriteString(" " + supplyNames[i] + stateNames[s])
		}
	}
	if f.Remark != "" {
		b.WriteString(" " + remarkName + " " + f.Remark)
	}
	return b.String()
}

// Readable returns a coded report as people read it: with the kind's name, and without the code for "no place".
// Any other text stays as it is.
func Readable(text string) string {
	f, coded := Parse(strings.TrimSpace(text))
	if !coded {
		return text
	}
	words := KindName(f.Event)
	if words == f.Event {
		words = "事件" + f.Event
	}
	if f.Place != NoPlace {
		words += " 地点" + f.Division()
	}
	return strings.Replace(text, fmt.Sprintf("地点%d 事件%s", f.Place, f.Event), words, 1)
}

func degrees(v int32, plus, minus string) string {
	if v < 0 {
		v, plus = -v, minus
	}
	return fmt.Sprintf("%d.%04d%s", v/10000, v%10000, plus)
}

// Parse converts text from Text back into a form. Ok is false for all other texts.
func Parse(text string) (f Form, ok bool) {
	const maxFieldsText = 512 // octets besides the remark
	rest, found := strings.CutPrefix(text, "【")
	head, rest, closed := strings.Cut(rest, "】")
	if !found || !closed || len(text) > MaxRemark+maxFieldsText {
		return f, false
	}
	f = New(0, 0, "")
	words, remark, _ := strings.Cut(rest, " "+remarkName+" ")
	f.Remark = remark
	fields := strings.Split(words, " ")
	if len(fields) < 2 || !f.parseHead(head) || !f.parsePlaceAndEvent(fields[0], fields[1]) {
		return f, false
	}
	for fields = fields[2:]; len(fields) > 0; fields = fields[1:] {
		if at, found := strings.CutPrefix(fields[0], "坐标"); found && len(fields) > 1 {
			lat, okLat := parseDegrees(at, "N", "S")
			lon, okLon := parseDegrees(fields[1], "E", "W")
			f.Lat, f.Lon, f.Located = lat, lon, okLat && okLon
			fields = fields[1:]
			continue
		}
		if !f.parseCount(fields[0]) && !f.parseSupply(fields[0]) {
			return f, false
		}
	}
	// Writing the form again must give the same text. This also catches the errors that were ignored.
	return f, f.Check() == nil && f.Text() == text
}

func (f *Form) parseHead(head string) bool {
	at := slices.IndexFunc(stageNames[:], func(n string) bool { return strings.HasPrefix(head, n) })
	if at < 0 {
		return false
	}
	f.Stage = Stage(at)
	if number := head[len(stageNames[at]):]; number != "" {
		f.Number, _ = strconv.Atoi(number)
	}
	return true
}

func (f *Form) parsePlaceAndEvent(place, event string) bool {
	digits, hasPlace := strings.CutPrefix(place, "地点")
	code, hasEvent := strings.CutPrefix(event, "事件")
	f.Place, _ = strconv.Atoi(digits)
	f.Event = code
	return hasPlace && hasEvent
}

func (f *Form) parseCount(word string) bool {
	for i, name := range countNames {
		if digits, found := strings.CutPrefix(word, name); found {
			n, err := strconv.Atoi(digits)
			f.Counts[i] = n
			return err == nil
		}
	}
	return false
}

func (f *Form) parseSupply(word string) bool {
	for i, name := range supplyNames {
		if state, found := strings.CutPrefix(word, name); found {
			at := slices.Index(stateNames[:], state)
			f.Supplies[i] = State(max(at, 0))
			return at > 0
		}
	}
	return false
}

// parseDegrees reads a coordinate such as 28.4515N, in 1/10000 degree.
func parseDegrees(word, plus, minus string) (int32, bool) {
	sign := int32(1)
	digits, found := strings.CutSuffix(word, plus)
	if !found {
		digits, found = strings.CutSuffix(word, minus)
		sign = -1
	}
	whole, fraction, hasDot := strings.Cut(digits, ".")
	a, err := strconv.ParseUint(whole, 10, 8)
	b, err2 := strconv.ParseUint(fraction, 10, 16)
	wellFormed := found && hasDot && len(fraction) == 4
	return sign * (int32(a)*10000 + int32(b)), wellFormed && err == nil && err2 == nil
}
