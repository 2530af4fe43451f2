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

// heading begins a warning's text: 松阳县 7月1日15时04分 更新 象溪镇 暴雨红色预警 （由橙色升级）. Any field may be empty.
type heading struct {
	issuer, time, verb, place, name, change string
}

const (
	verbIssue  = "发布"
	verbUpdate = "更新"
	verbLift   = "解除"

	timeForm   = `\d+月(\d+日)(\d+)时(\d+)分`                       // of warning.TimeInWords
	changeForm = `（(?:延长至|提前至|由.色[升降]级|原为|范围[扩缩调]|内容有变)[^（）]*）` // of changeBetween and extended
)

var (
	anyTime       = regexp.MustCompile(timeForm)
	timeAndVerb   = regexp.MustCompile(`^(?:` + timeForm + `)?(?:发布|更新)?`)
	changeAtStart = regexp.MustCompile(`^` + changeForm)
	changeAtEnd   = regexp.MustCompile(changeForm + `$`)
	// changedColour finds the earlier colour in 将大雾红色预警信号降级为黄色.
	changedColour = regexp.MustCompile(`(.色)(?:预警)?(?:信号)?已?(?:[升降]级?|[上下]调|调整|变更|更新|改发?)[为至]`)
	timeOfIssue   = regexp.MustCompile(`\d[时分点]\p{Han}{0,4}(?:发布|更新|解除|变更)|\d分将|:\d\d发布`)
	liftingTitle  = regexp.MustCompile(`^(.*?)(` + timeForm + `)解除(.+)$`) // as the record writes it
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
	for _, p := range n.Warning.Parts { // a lifting's own instruction outlasts its description in a short text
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
		if t.Instruction == "" { // the title then stays, however short the text
			h.name = ""
		}
		return h, t
	}
	return heading{}, t
}

// before puts those fields in front of some words that the words lack.
func (h heading) before(words string) string {
	if timeOfIssue.MatchString(words) && strings.Contains(words, h.change) {
		h.time = ""
	}
	for _, field := range []*string{&h.issuer, &h.place, &h.name, &h.change} {
		if strings.Contains(words, *field) && (h.time == "" || field != &h.issuer) {
			*field = ""
		}
	}
	mustSayLifted := h.verb == verbLift && (h.name != "" || !strings.Contains(words, verbLift))
	if h.issuer+h.time == "" && !mustSayLifted {
		h.verb = ""
	}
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

// strip removes a beginning that says no more than the heading does, as those of the templates.
func (h heading) strip(text string) string {
	text = withoutChange(text)
	for _, rest := range []string{strings.TrimPrefix(text, h.issuer), text} { // the place may begin like the issuer
		rest = timeAndVerb.ReplaceAllString(rest, "")
		rest = strings.TrimPrefix(strings.TrimPrefix(rest, h.place), h.name)
		rest = changeAtStart.ReplaceAllString(rest, "")
		for _, end := range []string{"：", "，影响范围：" + h.place + "。"} {
			if words, found := strings.CutPrefix(rest, end); found || rest == "" {
				return strings.TrimSpace(words)
			}
		}
	}
	return text
}

// complete returns a text that says all that the heading does.
func (h heading) complete(text string) string {
	if h.before(text) == text {
		return text
	}
	return h.before(h.strip(text))
}

func withoutChange(text string) string { return changeAtEnd.ReplaceAllString(text, "") }

// changeInHeadline returns a change of colour that only the issuer's headline tells of.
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

// shorter returns ever shorter forms of a heading: those that have every field, and those that lack some.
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
// words do, since any of those may be what to do.
func (h heading) fit(t warning.Text, characters int) string {
	if h == (heading{}) {
		return t.Short(characters)
	}
	fits := func(s string) bool { return s != "" && utf8.RuneCountInString(s) <= characters }
	if text := oneLine(h.complete(t.For(warning.SMS))); fits(text) {
		return text
	}
	whole, partial := h.shorter()
	named := slices.Concat(whole, partial)
	bare := append(slices.Clone(named), heading{verb: h.verb})
	forFullText := named
	if t.For(warning.SMS) != t.For() { // it was written for text messages
		forFullText = bare
	}
	title := h.strip(t.Title())
	if h.verb == verbLift && title == "" && t.Description != "" && t.Instruction == "" {
		title = "另有说明，请向值班室了解。" // a lifting that has lost its note must not read as a plain all-clear
	}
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
