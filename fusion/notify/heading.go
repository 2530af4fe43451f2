package notify

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// heading begins a warning's text, as in 松阳县 7月1日15时04分 发布 象溪镇 暴雨红色预警: "Songyang, 1 July 15:04,
// issues, for Xiangxi town, a red rainstorm warning". The examples below use this heading, and the writer's own
// words 请转移 ("please evacuate"). change is like （由橙色升级）, "raised from orange". Any field may be empty.
type heading struct {
	issuer, time, verb, place, name, change string
}

const (
	verbIssue  = "发布" // "issues"
	verbUpdate = "更新" // "updates"
	verbLift   = "解除" // "lifts"

	timeForm   = `\d+月(\d+日)(\d+)时(\d+)分`                       // of warning.TimeInWords
	changeForm = `（(?:延长至|提前至|由.色[升降]级|原为|范围[扩缩调]|内容有变)[^（）]*）` // of changeBetween and extended
)

var (
	anyTime       = regexp.MustCompile(timeForm)
	timeAndVerb   = regexp.MustCompile(`^(?:` + timeForm + `)?(?:发布|更新)?`)
	changeAtStart = regexp.MustCompile(`^` + changeForm)
	changeAtEnd   = regexp.MustCompile(changeForm + `$`)
	// changedColour finds the earlier colour in 将大雾红色预警信号降级为黄色 ("lowers the red fog warning to yellow").
	changedColour = regexp.MustCompile(`(.色)(?:预警)?(?:信号)?已?(?:[升降]级?|[上下]调|调整|变更|更新|改发?)[为至]`)
	timeOfIssue   = regexp.MustCompile(`\d[时分点]\p{Han}{0,4}(?:发布|更新|解除|变更)|\d分将|:\d\d发布`)
	liftingTitle  = regexp.MustCompile(`^(.*?)(` + timeForm + `)解除(.+)$`) // issuer, time, "lifts", the warning's name
)

func headingOf(w warning.Warning, p warning.Part) heading {
	t := p.Text()
	h := heading{issuer: t.Issuer, time: warning.TimeInWords(w.ID.Sent), verb: verbIssue, place: t.Place(),
		name: p.Name(), change: changeAtEnd.FindString(t.Title())}
	switch {
	case p.AllClear || w.Kind == warning.Cancel:
		h.verb = verbLift
	case w.Kind == warning.Update:
		h.verb, h.change = verbUpdate, cmp.Or(h.change, changeInHeadline(p))
	}
	return h
}

// headedText returns the heading and the words of a part. A call list and an expiry have no heading.
func headedText(n state.Notice, part int) (heading, warning.Text) {
	t := n.Part(part).Text()
	if n.Warning == nil {
		return heading{}, t
	}
	if n.Kind.Warns() {
		return headingOf(n.Warning.Warning, n.Part(part)), t
	}
	// The rest is for a lifting. Its instruction is set apart, because fit drops the description first.
	for _, p := range n.Warning.Parts {
		if own := p.Text().Instruction; strings.Contains(n.Text, own) {
			t.Instruction = cmp.Or(t.Instruction, own)
		}
	}
	if m := liftingTitle.FindStringSubmatch(n.Title); m != nil {
		return heading{issuer: m[1], time: m[2], verb: verbLift, name: m[len(m)-1]},
			warning.Text{Description: n.Text, Instruction: t.Instruction}
	}
	if len(n.Warning.Parts) == 1 { // the issuer's own title says what is lifted
		h := headingOf(n.Warning.Warning, n.Warning.Parts[0])
		if t.Instruction == "" { // without a name, strip leaves the title whole, so fit can use it as the words
			h.name = ""
		}
		return h, t
	}
	return heading{}, t
}

// before puts the heading in front of words, leaving out each field that the words already have.
// 请转移 becomes 松阳县7月1日15时04分发布象溪镇暴雨红色预警：请转移.
// 象溪镇请转移 has the place, so it becomes 松阳县7月1日15时04分发布暴雨红色预警：象溪镇请转移.
func (h heading) before(words string) string {
	if timeOfIssue.MatchString(words) && strings.Contains(words, h.change) { // the words have a time, like 15时发布
		h.time = ""
	}
	for _, field := range []*string{&h.issuer, &h.place, &h.name, &h.change} {
		if strings.Contains(words, *field) && (h.time == "" || field != &h.issuer) { // a time needs its issuer
			*field = ""
		}
	}
	mustSayLifted := h.verb == verbLift && (h.name != "" || !strings.Contains(words, verbLift))
	if h.issuer+h.time == "" && !mustSayLifted { // "issues" or "updates" alone says nothing
		h.verb = ""
	}
	// If the words begin like the heading, time and place go inside them, so that the issuer isn't named twice:
	// 松阳县发布暴雨红色预警 becomes 松阳县7月1日15时04分发布象溪镇暴雨红色预警.
	rest, same := strings.CutPrefix(words, h.issuer+h.verb)
	if !same && h.verb == verbUpdate {
		rest, same = strings.CutPrefix(words, h.issuer+verbIssue)
	}
	if same && h.issuer != "" && h.name+h.change == "" {
		return h.issuer + h.time + h.verb + h.place + rest
	}
	head := h.issuer + h.time + h.verb + h.place + h.name + h.change
	if head == "" || words == "" {
		return head + words
	}
	return head + "：" + words
}

// strip undoes before. It removes a beginning that only repeats the heading, as the templates write one, and a
// change at the end: 松阳县发布暴雨红色预警：请转移 becomes 请转移. A text that is only a heading becomes "".
func (h heading) strip(text string) string {
	text = withoutChange(text)
	for _, rest := range []string{strings.TrimPrefix(text, h.issuer), text} { // the place may begin like the issuer
		rest = timeAndVerb.ReplaceAllString(rest, "")
		rest = strings.TrimPrefix(strings.TrimPrefix(rest, h.place), h.name)
		rest = changeAtStart.ReplaceAllString(rest, "")
		for _, end := range []string{"：", "，影响范围：" + h.place + "。"} { // the second is ", affected area: …"
			if words, found := strings.CutPrefix(rest, end); found || rest == "" {
				return strings.TrimSpace(words)
			}
		}
	}
	return text
}

// complete returns the text unchanged if it has every field of the heading. Otherwise it replaces the text's own
// beginning: 暴雨红色预警：请转移 becomes 松阳县7月1日15时04分发布象溪镇暴雨红色预警：请转移.
func (h heading) complete(text string) string {
	if h.before(text) == text {
		return text
	}
	return h.before(h.strip(text))
}

func withoutChange(text string) string { return changeAtEnd.ReplaceAllString(text, "") }

// changeInHeadline returns a change such as （由红色降级）, "lowered from red", if the issuer's headline tells of it
// and the full text doesn't.
func changeInHeadline(p warning.Part) string {
	var old warning.Colour
	from := changedColour.FindStringSubmatch(p.Text().Headline)
	if from == nil || changedColour.MatchString(p.Text().For()) || old.UnmarshalText([]byte(from[1])) != nil {
		return ""
	}
	return changeOfColour(old, p.Colour)
}

func changeOfColour(old, now warning.Colour) string {
	switch {
	case old == now, old == warning.NoColour, now == warning.NoColour:
		return ""
	case old.Above(now):
		return "（由" + old.Name() + "降级）"
	}
	return "（由" + old.Name() + "升级）"
}

var (
	// higherDivisions matches the province and the city before a county: 浙江省丽水市 in 浙江省丽水市松阳县气象台.
	higherDivisions = regexp.MustCompile(`^(?:\p{Han}{2,}?(?:省|自治区|自治州|市))+(\p{Han}{2,}?[市县区旗])`)
	floodOffice     = regexp.MustCompile(`(?:人民政府)?防汛\p{Han}*指挥部(?:办公室)?`)
	officeWords     = strings.NewReplacer("应急管理", "应急", "人民政府", "政府", "突发事件预警信息发布中心", "预警中心")
)

// shorter returns ever shorter forms of a heading. Those in whole abbreviate the time (15:04), the issuer
// (丽水市松阳县应急管理局 becomes 松阳县应急局) and the list of places, then keep only the first change, and no verb
// but "lifts". Those in partial go on to drop the time, the issuer, the place and the change, in that order.
func (h heading) shorter() (whole, partial []heading) {
	whole = append(whole, h)
	h.time, h.change = anyTime.ReplaceAllString(h.time, "$2:$3"), anyTime.ReplaceAllString(h.change, "$1$2:$3")
	whole = append(whole, h)
	h.issuer = officeWords.Replace(floodOffice.ReplaceAllString(higherDivisions.ReplaceAllString(h.issuer, "$1"), "防指"))
	whole = append(whole, h)
	place := higherDivisions.ReplaceAllString(h.place, "$1")
	for _, characters := range []int{40, 20, 13, 9, 0} {
		h.place = warning.ShortPlace(place, characters)
		whole = append(whole, h)
	}
	if first, _, several := strings.Cut(h.change, "，"); several {
		h.change = first + "）"
	}
	if h.verb != verbLift {
		h.verb = ""
	}
	whole = append(whole, h)
	for _, field := range []*string{&h.time, &h.issuer, &h.place, &h.change} {
		*field = ""
		partial = append(partial, h)
	}
	return whole, partial
}

// fit returns the most informative text of at most so many characters. The heading shrinks before the writer's
// words do, since any of those may say what to do. With 请转移, 23 characters give
// 松阳县15:04发布象溪镇暴雨红色预警：请转移, 16 give 松阳县象溪镇暴雨红色预警：请转移, 10 give 暴雨红色预警：请转移.
func (h heading) fit(t warning.Text, characters int) string {
	if h == (heading{}) {
		return t.Short(characters)
	}
	fits := func(s string) bool { return s != "" && utf8.RuneCountInString(s) <= characters }
	if text := oneLine(h.complete(t.For(warning.SMS))); fits(text) {
		return text
	}
	whole, partial := h.shorter()
	named := slices.Concat(whole, partial)                     // all of these keep the warning's name
	bare := append(slices.Clone(named), heading{verb: h.verb}) // the last form drops the name too
	forFullText := named
	if t.For(warning.SMS) != t.For() { // a wording written for text messages is worth more than the name
		forFullText = bare
	}
	title := h.strip(t.Title())
	if h.verb == verbLift && title == "" && t.Description != "" && t.Instruction == "" {
		// "There is a further note: ask the duty room." A lifting without its note must not read as a plain all-clear.
		title = "另有说明，请向值班室了解。"
	}
	// Each row tries its words with ever shorter headings. The first text that fits wins.
	for _, try := range []struct {
		words    string
		headings []heading
	}{
		{h.strip(t.For(warning.SMS)), forFullText},
		{title + " " + t.Instruction, whole},
		{cmp.Or(t.Instruction, title), named},
		{h.strip(t.For(warning.SMS)), bare},
		{cmp.Or(t.Instruction, h.strip(t.Title())), bare},
		{title, named},
	} {
		for _, form := range try.headings {
			if text := oneLine(form.before(oneLine(try.words))); fits(text) {
				return text
			}
		}
	}
	return t.Short(characters)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
