package apply_test

import (
	"math"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func shapeOf(kind string, points int) state.AnnotationShape {
	x := state.AnnotationShape{Kind: kind}
	for i := range points {
		x.Points = append(x.Points, state.AnnotationPoint{Lat: 28.1 + float64(i)/1e4, Lon: 120.7})
	}
	return x
}

func labelledPoint(id byte, text string) state.AnnotationChange {
	x := state.AnnotationChange{ID: fusion.ID{id}, Shape: shapeOf("point", 1)}
	x.Shape.Text = text
	return x
}

func (s *site) draw(id byte, text string) { s.do(command.AnnotationSet, labelledPoint(id, text)) }
func (s *site) erase(id byte)             { s.do(command.AnnotationDelete, state.IDKey{ID: fusion.ID{id}}) }

func (s *site) annotations() []state.Annotation {
	return must[[]state.Annotation](s.t)(s.view().Annotations())
}

// wantDrawn compares the annotations' texts, each followed by its exercise's name.
func (s *site) wantDrawn(want string) {
	s.t.Helper()
	var texts []string
	for _, a := range s.annotations() {
		texts = append(texts, a.Text+a.Exercise)
	}
	if got := strings.Join(texts, " "); got != want {
		s.t.Errorf("site %d shows %q, want %q", s.number(), got, want)
	}
}

func TestABadAnnotationIsRefusedWithItsReason(t *testing.T) {
	t.Parallel()
	s, one, two := federated(t, 1), shapeOf("", 1).Points, shapeOf("", 2).Points
	for reason, shapes := range map[string][]state.AnnotationShape{
		"bad_annotation_shape": {{}, shapeOf("ring", 3), shapeOf("point", 2), shapeOf("area", 2), shapeOf("line", 501)},
		"bad_position":         {{Kind: "point", Points: []state.AnnotationPoint{{Lat: 120, Lon: 28}}}},
		"bad_annotation_text":  {labelledPoint(1, strings.Repeat("水", 101)).Shape, labelledPoint(1, "a\x00").Shape},
		"bad_annotation_style": {
			{Kind: "point", Points: one, Colour: "pink"}, {Kind: "point", Points: one, Symbol: "x"},
			{Kind: "line", Points: two, Symbol: "hazard"},
		},
		"bad_annotation_about": {
			{Kind: "point", Points: one, About: "site:01"}, {Kind: "point", Points: one, About: "camera:"},
			{Kind: "line", Points: two, About: "site:1"},
		},
		"incident_unknown": {{Kind: "point", Points: one, About: state.AboutIncident(fusion.ID{9})}},
	} {
		for _, shape := range shapes {
			s.refused(reason, command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{1}, Shape: shape})
		}
	}
	if (state.AnnotationShape{Kind: "point", Points: []state.AnnotationPoint{{Lat: math.NaN()}}}).Check() == nil {
		t.Error("NaN is accepted")
	}
	s.draw(1, strings.Repeat("水", 100))
}

func TestAnExerciseTakesOnlyItsOwnAnnotationsWithIt(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 2)
	s := sites[0]
	s.draw(1, "old")
	incident := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡"})
	exercise := s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "*"})
	s.draw(1, "moved")
	s.draw(2, "played")
	sitePin, incidentPin, shelter := labelledPoint(3, "site"), labelledPoint(4, "slide"), labelledPoint(5, "shelter")
	sitePin.Shape.About, incidentPin.Shape.About, shelter.Real = state.AboutSite(1), state.AboutIncident(incident), true
	for _, x := range []state.AnnotationChange{sitePin, incidentPin, shelter} {
		s.do(command.AnnotationSet, x)
	}
	settleSites(sites...)
	sites[1].do(command.Expire, state.ExpireChange{Now: state.Millis(s.now)})
	sites[1].wantDrawn("moved played* site slide shelter")
	s.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	settleSites(sites...)
	for _, s := range sites {
		s.wantDrawn("moved site slide shelter")
	}
}

func TestAnIncidentsPinIsDeletedWithIt(t *testing.T) {
	t.Parallel()
	s, pin := federated(t, 1), labelledPoint(1, "slide")
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡"})
	pin.Shape.About = state.AboutIncident(id)
	s.do(command.AnnotationSet, pin)
	s.do(command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: "已处置"})
	s.wantDrawn("slide")
	for range 2 { // the incident first
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now), Messages: state.Millis(s.now + 1)})
	}
	s.wantDrawn("")
}

func TestADeletedAnnotationIsRememberedUntilAllSitesKnow(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 2)
	s := sites[0]
	rememberedAfter := func(days int64) bool {
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now + days*24*3600_000)})
		_, err := s.view().AnnotationSites(fusion.ID{1})
		return err == nil
	}
	s.draw(1, "a")
	s.erase(1)
	if !rememberedAfter(91) {
		t.Error("it is forgotten while a site is cut off")
	}
	settleSites(sites...)
	if !rememberedAfter(89) || rememberedAfter(91) {
		t.Error("it isn't kept for 90 days")
	}
}
