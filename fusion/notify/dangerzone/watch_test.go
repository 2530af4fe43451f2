package dangerzone

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const author, wang, team fusion.Number = 19999, 11000, 10001

type scene struct {
	*memstate.Record
	t    *testing.T
	now  state.Millis
	lost command.Type // commands of this type fail
}

func newScene(t *testing.T) *scene {
	r, err := memstate.New()
	s := &scene{Record: r, t: t, now: state.Millis(time.Now().UnixMilli()) - 24*60*minute}
	s.must(err)
	s.must(s.Do(command.GroupSet, state.Group{Number: team, Name: "组", Kind: state.TalkGroup, Precedence: fusion.Routine}))
	s.add(author)
	s.add(wang)
	return s
}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	if t == s.lost {
		return errors.New("no leader")
	}
	return s.Record.Write(ctx, t, id, payload)
}

func (s *scene) add(n fusion.Number) {
	s.must(s.Do(command.UnitSet, state.Unit{Number: n, Name: "老王", Kind: state.PersonUnit}))
}

func (s *scene) draw(danger bool) {
	points := []state.AnnotationPoint{{Lat: 28, Lon: 120}, {Lat: 28, Lon: 121}, {Lat: 29, Lon: 120}}
	shape := state.AnnotationShape{Kind: "area", Points: points, Text: "滑坡", Danger: danger}
	s.must(s.Do(command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{1}, Shape: shape}))
}

// move puts a person some metres north of the zone's southern edge.
func (s *scene) move(n fusion.Number, north, accuracy float64) {
	s.now += 1000
	s.must(s.Do(command.FixSet, state.Fix{Unit: n, Lat: 28 + north/metresInDegree, Lon: 120.5, Accuracy: accuracy, At: s.now}))
}

// want checks the zones with a new Watch, as after a restart, and counts all reports and messages so far.
func (s *scene) want(reports, messages int, words string) (a state.Alert, sent []state.Message) {
	s.t.Helper()
	w := Watch{Record: s, Log: slog.Default(), Author: func(context.Context) (fusion.Number, error) { return author, nil }}
	if err := w.check(s.t.Context(), s.now); s.lost == 0 {
		s.must(err)
	}
	open, err := state.Look(s, (*state.View).OpenAlerts)
	s.must(err)
	sent, err = state.Look(s, func(v *state.View) ([]state.Message, error) { return v.Messages(state.MessageFilter{}) })
	s.must(err)
	got := 0
	for _, a = range open {
		got += max(a.Presses, 1)
	}
	if len(open) > 1 || got != reports || len(sent) != messages || !strings.Contains(a.Text, words) {
		s.t.Fatalf("%d reports, %d messages: %+v; want %d, %d, %q", got, len(sent), open, reports, messages, words)
	}
	return a, sent
}

func TestAnEntryIsReportedOnceDespiteJitter(t *testing.T) {
	s := newScene(t)
	s.draw(true)
	s.move(wang, 80_000, 5) // in the box, beyond the slanted edge
	s.want(0, 0, "")
	for _, at := range [][2]float64{{10, 5}, {-40, 5}, {10, 5}, {-300, 500}, {10, 5}} {
		s.move(wang, at[0], at[1])
		if a, sent := s.want(1, 1, "1 人定位在“滑坡”内：老王。"); a.Unit == wang || !a.OfZone() || sent[0].To[0] != wang {
			t.Fatalf("alert %+v, messages %+v", a, sent)
		}
	}
	s.move(wang, -60, 5)
	s.want(1, 1, "")
	s.move(wang, 10, 5)
	s.want(2, 2, "")
}

func TestPlainAndDeletedAreasAreSilent(t *testing.T) {
	s := newScene(t)
	s.draw(false)
	s.move(wang, 500, 5)
	s.want(0, 0, "")
	s.draw(true)
	s.want(1, 1, "")
	s.must(s.Do(command.AnnotationDelete, state.IDKey{ID: fusion.ID{1}}))
	s.move(author, 500, 5)
	s.want(1, 1, "")
	left, err := state.Look(s, func(v *state.View) (state.ZoneVisits, error) { return v.ZoneVisits(fusion.ID{1}) })
	if err != nil || len(left.Visits) > 0 {
		t.Errorf("a deleted zone keeps %v: %v", left, err)
	}
}

func TestAnInterruptedReportIsCompletedWithoutRepeats(t *testing.T) {
	s := newScene(t)
	s.draw(true)
	s.move(wang, 500, 5)
	s.lost = command.MessagePost
	s.want(1, 0, "")
	s.lost = command.ZoneVisitsSet
	s.want(1, 1, "")
	s.lost = 0
	s.want(1, 1, "")
}

func TestDoubtsAreNamedAndDontHideARealEntry(t *testing.T) {
	s := newScene(t)
	s.draw(true)
	s.move(wang, 20, 800)
	s.now += ignoreAfter + 1
	s.want(0, 0, "")
	s.move(wang, 20, 800)
	s.now += staleAfter + 1
	s.want(1, 1, "后定位未更新；误差约 800 米，可能在区外")
	s.move(wang, 20, 5)
	s.want(2, 2, "老王。")
}

func TestStayingAfterAnOrderIsReportedOnce(t *testing.T) {
	s := newScene(t)
	s.draw(true)
	s.add(wang + 1)
	s.move(wang, 500, 5)
	s.move(wang+1, 500, 5)
	s.want(1, 1, "2 人")
	order := state.RollCall{ID: fusion.ID{7}, Group: team, Lines: 1, Start: s.now, Order: "撤离",
		Called: []state.RollEntry{{Unit: wang, State: state.RollAnswered}, {Unit: wang + 1}}}
	s.must(s.Write(t.Context(), command.RollCallSet, order.ID, order))
	s.move(wang+1, -20, 5)
	s.want(1, 1, "")
	s.now += timeToLeave
	s.want(2, 2, "1 人在撤离令后未见离开")
	s.want(2, 2, "后定位未更新")
}

func TestACrowdRaisesOneAlert(t *testing.T) {
	s := newScene(t)
	for n := wang + 1; n <= wang+200; n++ {
		s.add(n)
		s.move(n, 500, 5)
	}
	s.draw(true)
	s.want(1, 4, "200 人")
}

func TestAReportIsAsRealAsItsZone(t *testing.T) {
	for _, mark := range []string{"", "防汛演练"} {
		s := newScene(t)
		if mark == "" {
			s.draw(true)
		}
		s.must(s.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛演练"}))
		s.draw(true)
		s.move(wang, 500, 5)
		if a, sent := s.want(1, 1, ""); a.Exercise != mark || sent[0].Exercise != mark {
			t.Errorf("the marks are %q and %q, want %q", a.Exercise, sent[0].Exercise, mark)
		}
	}
}
