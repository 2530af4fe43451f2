package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// textAnswer records a text of the i-th person, a second later.
func (s *site) textAnswer(id fusion.ID, i fusion.Number, said state.Statement) {
	s.t.Helper()
	s.now += 1000
	s.do(command.NoticeAnswer,
		state.Answering{Notice: id, Unit: fusion.FirstInBook + i, Said: said, Means: state.ByText})
}

func (s *site) wantSum(id fusion.ID, want state.AnswerSum) []state.PlaceAnswers {
	s.t.Helper()
	got := must[state.AnswerSums](s.t)(s.view().AnswerSums(s.notice(id)))
	if got.Total != want {
		s.t.Errorf("site %d adds up %+v, want %+v", s.number(), got.Total, want)
	}
	return got.Places
}

func TestAnswersSurviveUpdatesAndCountOnceAtEverySite(t *testing.T) {
	w := newWarnedCounty(t, 2)
	province, city, county := w.all[0], w.all[1], w.all[2]
	province.do(command.ReleaseSet, state.ReleaseName{Name: "new"})
	spreadEvidence(w.all...)
	name := state.DivisionName{Code: "331124101000", Name: "古市镇"}
	county.do(command.DivisionName, state.DivisionNaming{Names: []state.DivisionName{name}})
	county.textAnswer(w.id, 0, state.Statement{AtPost: new(true), Moved: new(20)})
	county.textAnswer(w.id, 0, state.Statement{Moved: new(30)})
	spreadEvidence(city, county)
	spreadEvidence(province, city)
	spreadEvidence(w.all...)
	city.wantSum(w.id, state.AnswerSum{AtPost: 1, Moved: 30, Reporters: 1})
	if got := must[[]state.DivisionName](t)(province.view().DivisionNames()); len(got) != 1 || got[0] != name {
		t.Errorf("the province knows %v", got)
	}

	update := province.warn(rainstorm(warning.Update, "b", 1, "a"))
	province.wantSum(update, state.AnswerSum{AtPost: 1, Moved: 30, Reporters: 1}) // the county lacks it yet
	spreadEvidence(w.all...)
	county.listPeople(update, 2)
	county.textAnswer(w.id, 1, state.Statement{AtPost: new(false), Moved: new(5)}) // to the replaced message
	spreadEvidence(w.all...)
	for _, s := range []*site{province, county} {
		s.wantSum(update, state.AnswerSum{AtPost: 1, Away: 1, Moved: 35, Reporters: 2})
		rows := s.evidence(update)
		if got := rows[0].Answers.Chinese() + "/" + rows[1].Answers.Chinese(); got != "已到岗，已转移 30 人/未到岗，已转移 5 人" {
			t.Errorf("site %d has %s", s.number(), got)
		}
	}

	own := rainstorm(warning.Update, "own", 2, "b") // the province never gets this one
	own.Warning.ID.Sender = "guantong.3"
	local := county.warn(own)
	county.listPeople(local, 2)
	county.textAnswer(local, 1, state.Statement{Moved: new(8)})
	spreadEvidence(w.all...)
	province.wantSum(update, state.AnswerSum{AtPost: 1, Away: 1, Moved: 38, Reporters: 2})
}

func TestAnAnswerForAWholeDivisionIsNotAddedToItsParts(t *testing.T) {
	s := federated(t, 1)
	id := s.warn(rainstorm(warning.Alert, "a", 0))
	for i, p := range []struct {
		division warning.Division
		moved    int
		whole    bool
	}{
		{"331124101201", 30, true}, {"331124101201", 30, true}, {"331124101201", 12, false},
		{"331124101202", 4, false}, {"331124101202", 4, false}, {"331124101000", 35, true},
		{"331124102000", 50, true}, {"", 1, false},
	} {
		r := state.Recipient{Unit: fusion.FirstInBook + fusion.Number(i), Name: "村民", Division: p.division}
		s.do(command.NoticeList, state.NoticeListing{Notice: id, Recipients: []state.Recipient{r}})
		s.textAnswer(id, fusion.Number(i), state.Statement{Moved: &p.moved, Whole: p.whole})
	}
	places := s.wantSum(id, state.AnswerSum{Moved: 89, Reporters: 8})
	for i, want := range []int{88, 88, 88, 38, 30, 8, 50} {
		if places[i].Moved != want {
			t.Errorf("%+v, want %d", places[i], want)
		}
	}
}

func TestAFullListingHasRoomForInheritedAnswers(t *testing.T) {
	const n = state.MaxListed
	s := federated(t, 1)
	id := s.warn(rainstorm(warning.Alert, "a", 0))
	s.listPeople(id, n)
	for i := range fusion.Number(n) {
		s.do(command.NoticeAnswer, state.Answering{Notice: id, Unit: fusion.FirstInBook + i, Means: state.ByOperator,
			Said: state.Statement{AtPost: new(true), Moved: new(2), Help: new(true)}})
	}
	update := s.warn(rainstorm(warning.Update, "b", 1, "a"))
	s.listPeople(update, n)
	s.wantSum(update, state.AnswerSum{AtPost: n, Moved: 2 * n, Reporters: n, Help: n})
}
