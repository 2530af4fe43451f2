package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// countedScans counts the records that scans visit.
type countedScans struct {
	kv.Reader
	visited int
}

func (r *countedScans) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	return r.Reader.Scan(prefix, from, reverse, func(key, value []byte) (bool, error) {
		r.visited++
		return visit(key, value)
	})
}

func TestAPersonsNoticesAreFoundWithoutReadingTheOthers(t *testing.T) {
	s := sampleSite(t)
	ended := func(people int) fusion.ID {
		id := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "到岗"})
		s.listPeople(id, people)
		s.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped})
		return id
	}
	const person = fusion.FirstInBook + 1
	earlier := ended(2)
	between := state.Millis(s.now)
	later := ended(2)
	for range 300 {
		ended(1)
	}
	for from, want := range map[state.Millis][]fusion.ID{0: {later, earlier}, between: {later}, state.Millis(s.now): nil} {
		r := &countedScans{Reader: s.mem}
		if got := must[[]fusion.ID](t)(rulebook.Current.View(r).NoticesOf(person, from)); !slices.Equal(got, want) || r.visited > 3 {
			t.Errorf("from %d: %v after %d records, want %v", from, got, r.visited, want)
		}
	}
}
