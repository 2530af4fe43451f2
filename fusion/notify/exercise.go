package notify

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Admits reports whether something with an exercise's mark, which is its name, may leave through a gateway. Its
// methods wrap every texter and outlet, so that no gateway can forget the rule.
type Admits func(gateway, exercise string) bool

// Check returns an error if something may not leave. Things without a mark always may.
func (admits Admits) Check(gateway, exercise string) error {
	if exercise != "" && !admits(gateway, exercise) {
		return fusion.E(fusion.NotAllowed, "not_in_exercise", "%s is not part of the exercise", gateway)
	}
	return nil
}

// MarkOf returns a warning's mark. Another system's exercise or test has a mark too, although it has no name
// here.
func MarkOf(w warning.Warning, exercise string) string {
	if exercise == "" && w.Status != warning.Actual {
		return cmp.Or(string(w.Status), "unknown")
	}
	return exercise
}

// MarkedText begins a text with 演练, unless it does so already.
func MarkedText(text string) string {
	if text == "" || strings.HasPrefix(strings.TrimLeft(text, "【〔[（( "), "演练") {
		return text
	}
	return "演练：" + text
}

// Marked returns a copy of a warning that no system or person can take for a real one.
func Marked(w warning.Warning) warning.Warning {
	w.Status, w.Original, w.Parts = warning.Exercise, warning.Original{}, slices.Clone(w.Parts)
	for i := range w.Parts {
		texts := slices.Clone(w.Parts[i].Texts)
		for j := range texts {
			t := &texts[j]
			t.Headline, t.Description, t.Wordings = MarkedText(t.Title()), MarkedText(t.Description), slices.Clone(t.Wordings)
			for k := range t.Wordings {
				t.Wordings[k].Text = MarkedText(t.Wordings[k].Text)
			}
		}
		w.Parts[i].Texts = texts
	}
	return w
}

// Texter returns a texter that keeps the rules of exercises.
func (admits Admits) Texter(t Texter) Texter { return exerciseTexter{t, admits} }

type exerciseTexter struct {
	Texter
	admits Admits
}

// Elsewhere implements Standby.
func (t exerciseTexter) Elsewhere() bool { return isElsewhere(t.Texter) }

// Address implements Texter.
func (t exerciseTexter) Address(p Person, exercise string) (number string, characters int) {
	if t.admits.Check(t.Name(), exercise) != nil {
		return "", 0
	}
	return t.Texter.Address(p, exercise)
}

// Send implements Texter. It checks again, because the exercise may have ended meanwhile.
func (t exerciseTexter) Send(ctx context.Context, x Text) error {
	if err := t.admits.Check(t.Name(), x.Exercise); err != nil {
		return err
	}
	if x.Exercise != "" {
		x.Text = MarkedText(x.Text)
	}
	return t.Texter.Send(ctx, x)
}

// Outlet returns an outlet that keeps the rules of exercises.
func (admits Admits) Outlet(o Outlet) Outlet { return exerciseOutlet{o, admits} }

type exerciseOutlet struct {
	Outlet
	admits Admits
}

// Takes implements Outlet.
func (o exerciseOutlet) Takes(w warning.Warning, exercise string) bool {
	return o.admits.Check(o.Name(), MarkOf(w, exercise)) == nil && o.Outlet.Takes(w, exercise)
}

// Publish implements Outlet.
func (o exerciseOutlet) Publish(ctx context.Context, p Publication) ([]string, error) {
	mark := MarkOf(p.Warning, p.Exercise)
	if err := o.admits.Check(o.Name(), mark); err != nil {
		return nil, err
	}
	if mark != "" {
		p.Warning, p.Recording = Marked(p.Warning), "" // a recording might not mention the exercise
	}
	return o.Outlet.Publish(ctx, p)
}
