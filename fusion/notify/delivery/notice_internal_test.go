package delivery

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestPeopleAtAStalledSiteCountAsUnreachableAndTheSiteIsNamed(t *testing.T) {
	l := (&Reader{self: 1}).newList()
	l.countedOnly = Counts{Unreachable: 3, Waiting: 4}
	l.addStalled([]state.StalledSite{{Site: 2, Name: "古市镇", People: 3}})
	s, err := l.summary(fusion.ID{}, false)
	want := []Unreached{{Site: 2, Name: "古市镇", Reason: NotWarned, Advice: CallSite, People: 3}}
	if s.People != (Counts{Unreachable: 6, Waiting: 1}) || s.Sites != (Counts{}) || !slices.Equal(s.Unreached, want) {
		t.Errorf("%+v, %v", s, err)
	}
}
