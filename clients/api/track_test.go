package api_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
)

func TestATrackIsServedInPagesToItsOwnerAndToDispatchers(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	bob, carol, dora := s.token("bob"), s.token("carol"), s.token("dora")
	first := time.Now().Add(-time.Hour).UnixMilli()
	for _, at := range []int64{first + 1800e3, first} {
		s.want(bob, fmt.Sprintf(`PUT /units/%d/fix {"lat":28,"lon":119,"at":%d}`, bobUnit, at), "2")
	}
	track, cursor := fmt.Sprintf("GET /tracks?unit=%d&limit=1", bobUnit), fmt.Sprintf("%d-%d", first, bobUnit)
	s.want(bob, track, "2", cursor)
	s.want(dora, track+"&cursor="+cursor, "2", `"gap":true`)
	s.want(dora, "GET /tracks?limit=1&cursor="+cursor, "2", fmt.Sprint(first+1800e3))
	s.want(dora, track+"&cursor=x", "400")
	s.want(carol, track, "403")
	s.want(carol, "GET /tracks", "403")
}

func TestOnlyAnAdministratorSaysHowLongTracksAreKept(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dave := s.token("dave")
	s.want(s.token("dora"), `PUT /track-policy {"days":7,"points":3000}`, "403")
	s.want(dave, `PUT /track-policy {"points":3000}`, "400", "bad_track_policy")
	s.want(dave, `PUT /track-policy {"days":7,"points":3000}`, "2", `"days":7`)
}
