package notify_test

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
)

// gateway is a texter and an outlet that remembers what it sent last.
type gateway struct {
	notify.Filter
	lastText string
	last     notify.Publication
}

func (*gateway) Name() string                                { return "gateway" }
func (*gateway) Address(notify.Person, string) (string, int) { return "139", 70 }

func (g *gateway) Send(_ context.Context, t notify.Text) error {
	g.lastText = t.Text
	return nil
}

func (g *gateway) Publish(_ context.Context, p notify.Publication) ([]string, error) {
	g.lastText, g.last = p.Warning.Parts[0].Texts[0].For(warning.Speaker), p
	return nil, nil
}

var admits = notify.Admits(func(_, exercise string) bool { return exercise == "ours" })

func TestAnExerciseLeavesOnlyByItsGatewaysAndIsMarked(t *testing.T) {
	for exercise, want := range map[string]string{"": "转移", "ours": "演练：转移", "another": ""} {
		var texter, outlet gateway
		number, _ := admits.Texter(&texter).Address(notify.Person{}, exercise)
		err := admits.Texter(&texter).Send(t.Context(), notify.Text{Text: "转移", Exercise: exercise})
		if texter.lastText != want || (number == "") != (want == "") || (err != nil) != (want == "") {
			t.Errorf("a text of %q: %q to %q, %v", exercise, texter.lastText, number, err)
		}
		w := outside.Rainstorm("a", time.Now())
		w.Parts[0].Texts[0].Wordings = []warning.Wording{{Means: warning.Speaker, Text: "转移"}}
		w.Original.Signed = true
		_, err = admits.Outlet(&outlet).Publish(t.Context(), notify.Publication{Warning: w, Exercise: exercise, Recording: "hash"})
		if outlet.lastText != want || admits.Outlet(&outlet).Takes(w, exercise) != (want != "") || w.Parts[0].Texts[0].Wordings[0].Text != "转移" {
			t.Errorf("a warning of %q: %q, %v", exercise, outlet.lastText, err)
		}
		if p := outlet.last; exercise == "ours" && (p.Warning.Status != warning.Exercise || p.Warning.Original.Signed || p.Recording != "") {
			t.Errorf("something real left in an exercise: %+v", p)
		}
	}
	if notify.MarkedText("【演练】转移") != "【演练】转移" {
		t.Error("a text was marked twice")
	}
}

func TestAnotherSystemsTestDoesNotLeave(t *testing.T) {
	w := outside.Rainstorm("a", time.Now())
	if w.Status = warning.Test; admits.Outlet(&gateway{}).Takes(w, "") {
		t.Error("the outlet takes another system's test warning")
	}
}

func TestAFilterPassesSevereWarningsAndEveryEnd(t *testing.T) {
	f, w := notify.Filter{Lowest: "orange"}, outside.Rainstorm("a", time.Now())
	for colour, want := range map[warning.Colour]bool{warning.Red: true, warning.Orange: true, warning.Yellow: false, warning.NoColour: false} {
		if w.Parts[0].Colour = colour; f.Takes(w, "") != want || !(notify.Filter{}).Takes(w, "") {
			t.Errorf("%s: %v", colour, !want)
		}
	}
	if w.Kind, w.Parts = warning.Cancel, nil; !f.Takes(w, "") {
		t.Error("a cancellation was held back")
	}
	if w.Scope = warning.Restricted; f.Takes(w, "") || !(notify.Filter{Internal: true}).Takes(w, "") || (notify.Filter{Lowest: "pink"}).Check() == nil {
		t.Error("scope or colour is not checked")
	}
}
