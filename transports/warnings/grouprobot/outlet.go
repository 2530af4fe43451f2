package grouprobot

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

const (
	maxRemembered = 1000 // publications
	maxSubject    = 256  // octets
	maxPlace      = 40   // characters
	timeLayout    = "1月2日15:04"
)

// Outlet is a Robot that is also a notify.Outlet.
type Outlet struct {
	*Robot
	notify.Filter
	taken *lru.Cache[fusion.ID, int] // how many messages of each publication the group has; a robot can't tell repetitions
}

// NewOutlet reads the robot's address and secret.
func NewOutlet(s OutletSettings, log *slog.Logger) (*Outlet, error) {
	r, err := New(s.Settings, log)
	if err != nil {
		return nil, err
	}
	taken, err := lru.New[fusion.ID, int](maxRemembered)
	return &Outlet{r, s.Filter, taken}, err
}

// Publish implements notify.Outlet. Its references name the warning and its place, since a cancellation may not.
func (o *Outlet) Publish(ctx context.Context, p notify.Publication) (titles []string, err error) {
	messages := o.messages(markOf(p), textOf(p))
	before, _ := o.taken.Get(p.ID)
	taken, err := o.send(ctx, messages[min(before, len(messages)):])
	o.taken.Add(p.ID, before+taken)
	if mayHaveIt := before+taken > 0 || fusion.FaultOf(err) == fusion.CutOff; mayHaveIt {
		for _, part := range p.Warning.Parts {
			titles = append(titles, fusion.Shorten(subjectOf(part), maxSubject))
		}
	}
	return titles, err
}

func markOf(p notify.Publication) (mark string) {
	if notify.MarkOf(p.Warning, p.Exercise) != "" {
		mark = state.ExerciseHeading
	}
	switch {
	case p.Warning.Lifts():
		return mark + "【预警解除】"
	case p.Warning.OnlyEnds():
		return mark + "【预警到期】"
	case p.Warning.Kind == warning.Update:
		return mark + "【预警更新】"
	}
	return mark + "【预警】"
}

func textOf(p notify.Publication) string {
	w := p.Warning
	var lines []string
	for _, part := range w.Parts {
		if w.OnlyEnds() { // its words would tell people to act
			lines = append(lines, "已到期："+titleOf(part), "请继续留意最新预警。")
		} else {
			lines = append(lines, linesOf(part, w.Lifts())...)
		}
	}
	if len(lines) == 0 {
		lines = []string{"已解除：" + cmp.Or(strings.Join(p.Earlier, "；"), w.ID.Sender+" 此前发布的一条预警")}
	} else if w.Lifts() && w.Parts[0].Text().Place() == "" && len(p.Earlier) > 0 {
		lines = append(lines, "原预警："+strings.Join(p.Earlier, "；"))
	}
	words := p.LiftingWords
	if len(p.Earlier) == 0 || w.Kind == warning.Cancel {
		words = cmp.Or(words, w.CancellationWords(nil))
	}
	if w.Lifts() && !strings.Contains(strings.Join(lines, "\n"), words) {
		lines = slices.Insert(lines, 1, words)
	}
	return strings.Join(append(lines, "发布时间："+w.ID.Sent.In(fusion.Beijing()).Format(timeLayout)), "\n")
}

func linesOf(p warning.Part, cancelled bool) []string {
	t, title, lifted := p.Text(), titleOf(p), cancelled || p.AllClear
	if lifted && !strings.Contains(title, "解除") {
		title = "已解除：" + title
	}
	lines := []string{title}
	// A cancellation may repeat the warning's words, which would tell people to act.
	if t.For() != t.Title() && !cancelled {
		lines = append(lines, t.For())
	}
	if places := slices.DeleteFunc(slices.Clone(t.Places), func(s string) bool { return s == "" }); len(places) > 0 {
		lines = append(lines, "区域："+strings.Join(places, "、"))
	}
	if end := p.Period.End(); !lifted && !end.IsZero() {
		lines = append(lines, "有效期至："+end.In(fusion.Beijing()).Format(timeLayout))
	}
	if t.Issuer != "" {
		lines = append(lines, "发布单位："+t.Issuer)
	}
	return lines
}

// subjectOf tells a warning from others of the same title.
func subjectOf(p warning.Part) string {
	t := p.Text()
	subject := warning.ShortPlace(t.Place(), maxPlace) + cmp.Or(p.Name(), titleOf(p))
	if t.Issuer != "" {
		subject += "（" + t.Issuer + "）"
	}
	return subject
}

// titleOf adds the colour to a title that lacks it.
func titleOf(p warning.Part) string {
	title := cmp.Or(p.Text().Title(), p.Hazard.Name()+"预警")
	if !strings.Contains(title, p.Colour.Name()) {
		title += "（" + p.Colour.Name() + "）"
	}
	return title
}
