package apply_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

func releasedSite(t testing.TB, n fusion.Site) *site {
	s := federated(t, n)
	s.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	return s
}

func enrolBoth(a, b *site) {
	a.do(command.PeerSet, peer(b.number()))
	b.do(command.PeerSet, peer(a.number()))
}

func (s *site) addSiteBelow(n fusion.Site) *site {
	below := releasedSite(s.t, n)
	enrolBoth(s, below)
	below.do(command.SitePlaceSet, state.SitePlace{Parent: s.number()})
	return below
}

// nestedSites returns the sites 1 to n, each below the one before.
func nestedSites(t testing.TB, n fusion.Site) []*site {
	sites := []*site{releasedSite(t, 1)}
	for i := range n - 1 {
		sites = append(sites, sites[i].addSiteBelow(i+2))
	}
	settleSites(sites...)
	return sites
}

// settleSites delivers letters until none of the sites owes another one an op.
func settleSites(sites ...*site) {
	for range 30 {
		busy := false
		for _, from := range sites {
			for must[bool](from.t)(from.view().Unblocked()) {
				from.take(0)
			}
			for _, to := range sites {
				streams := must[[]ledger.Stream](from.t)(from.view().Streams(to.number()))
				if slices.ContainsFunc(streams, func(s ledger.Stream) bool { return s.Count > 0 }) {
					busy = true
					to.take(from.number(), from.owed(to.number())...)
					from.take(to.number(), to.owed(from.number())...)
				}
			}
		}
		if !busy {
			return
		}
	}
	sites[0].t.Fatal("the sites never stop sending")
}

func (s *site) wantAnnotationSites(id byte, want string) {
	s.t.Helper()
	if got := fmt.Sprint(must[[]state.AnnotationSite](s.t)(s.view().AnnotationSites(fusion.ID{id}))); got != want {
		s.t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnnotationsGoUpAndDownAndToPartnersButNotSideways(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 3)
	city, county, town := sites[0], sites[1], sites[2]
	city.draw(1, "city")
	county.draw(2, "county")
	town.draw(3, "town")
	town.wantAnnotationSites(3, "[{2 站2 false waiting}]")
	settleSites(sites...)
	town.wantAnnotationSites(3, "[{2 站2 true }]")

	otherTown, partner := county.addSiteBelow(4), releasedSite(t, 5)
	enrolBoth(county, partner)
	town.now += 24 * 3600_000 // a clock that is ahead doesn't beat a later change
	town.draw(3, "ahead")
	settleSites(sites...)
	city.draw(3, "corrected")
	settleSites(city, county, town, otherTown, partner)
	for _, s := range sites {
		s.wantDrawn("city county corrected")
	}
	otherTown.wantDrawn("city county")
	partner.wantDrawn("county")
}

func TestARestoredSiteGetsAnnotationsBackIncludingItsOwn(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 2)
	city, county := sites[0], sites[1]
	county.draw(1, "deleted")
	settleSites(city, county)
	backup := county.backup()
	county.erase(1)
	county.draw(2, "own")
	city.draw(3, "city")
	settleSites(city, county)
	county = backup.restored(county.now)
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	settleSites(city, county)
	county.wantDrawn("own city")
}

func TestASiteWithoutRoomForAnAnnotationIsNamed(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 3)
	city, county, town := sites[0], sites[1], sites[2]
	for i := range byte(50) {
		city.do(command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{i + 1}, Shape: shapeOf("line", 500)})
	}
	city.refused("too_many_annotations", command.AnnotationSet, labelledPoint(100, ""))
	settleSites(city, county)
	county.draw(101, "our own room is left")
	town.draw(102, "")
	settleSites(county, town)
	town.wantAnnotationSites(102, "[{2 站2 false full}]")
	county.erase(1)
	town.draw(102, "")
	settleSites(county, town)
	town.wantAnnotationSites(102, "[{2 站2 true }]")
}

// receiveLine gives site 1 a version of a line from site 2. seq is also the version's order.
func (s *site) receiveLine(seq, id byte, madeAt fusion.Site, points int) {
	a := state.Annotation{ID: fusion.ID{id}, AnnotationShape: shapeOf("line", points), Site: madeAt}
	payload := must[[]byte](s.t)(op.MarshalPayload(map[int]any{1: map[int]any{1: a, 2: seq}}))
	s.take(2, must[[]byte](s.t)(op.Seal(&op.Op{ID: fusion.ID{seq}, Origin: 2, Incarnation: 1, Version: 1,
		Type: op.AnnotationChanged, Audience: []op.Sequence{{Site: 1, Seq: uint64(seq)}}, Payload: payload,
	}, siteKey(2))))
}

func TestAnnotationsOfOtherSitesGrowOnlyToTwiceTheLimit(t *testing.T) {
	t.Parallel()
	s := federated(t, 1, 2)
	const lines = 102
	for round, points := range []int{2, 500} {
		for id := byte(1); id <= lines; id++ {
			s.receiveLine(byte(round)*lines+id, id, 2, points)
		}
	}
	total := 0
	for _, a := range s.annotations() {
		total += len(a.Points)
	}
	if total != 99*500+3*2 {
		t.Errorf("%d points are shown", total)
	}
}

func TestAnAnnotationOfAnotherSiteDoesNotBecomeOurs(t *testing.T) {
	t.Parallel()
	s := federated(t, 1, 2)
	s.receiveLine(1, 1, 2, 2)
	s.receiveLine(2, 1, 1, 2)
	if got := s.annotations(); len(got) != 1 || got[0].Site != 2 {
		t.Errorf("%+v", got)
	}
}

func TestAnAnnotationStaysOffThinBearersAlsoAtASiteOnTheWay(t *testing.T) {
	t.Parallel()
	sites := nestedSites(t, 3)
	city, county, town := sites[0], sites[1], sites[2]
	enrolBoth(city, town)
	settleSites(sites...)
	city.draw(1, "")
	letter := state.RelayLetter{Dest: 3, Data: city.owed(3)[0]}
	county.do(command.RelayTake, state.RelayTaking{From: 1, Letters: []state.RelayLetter{letter}})
	own := must[[]ledger.Outgoing](t)(city.view().Outgoing(3, 1<<32|1, 0, 10))
	forwarded := must[[]ledger.Transit](t)(county.view().Transits(3, 10))
	if len(own) != 1 || !own[0].FastOnly || len(forwarded) != 1 || !forwarded[0].FastOnly {
		t.Errorf("%+v, %+v", own, forwarded)
	}
}

// Sites with different clocks change and delete the same annotations. Letters are lost, repeated and reordered.
func TestAnnotationsConvergeAfterACut(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		random, sites := rand.New(rand.NewPCG(seed, 0)), nestedSites(t, 4)
		enrolBoth(sites[0], sites[2]) // a second path
		for step := range 60 {
			s, other, id := sites[random.IntN(4)], sites[random.IntN(4)], byte(1+random.IntN(3))
			s.now += random.Int64N(3) * 60_000
			_, unknown := s.view().Annotation(fusion.ID{id})
			switch action := random.IntN(5); {
			case action == 0:
				s.draw(id, fmt.Sprint(step))
			case action == 1 && unknown == nil:
				s.erase(id)
			case s != other:
				letters := s.owed(other.number())
				for range letters {
					other.take(s.number(), letters[random.IntN(len(letters))])
				}
			}
		}
		settleSites(sites...)
		for _, s := range sites[1:] {
			if got, want := s.annotations(), sites[0].annotations(); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: site %d has %v, site 1 has %v", seed, s.number(), got, want)
			}
		}
	}
}

func FuzzAnnotationOfAnotherSite(f *testing.F) {
	for _, shape := range []state.AnnotationShape{{}, shapeOf("area", 3), shapeOf("area", 1)} {
		a := state.Annotation{ID: fusion.ID{1}, AnnotationShape: shape, Site: 2}
		f.Add(must[[]byte](f)(op.MarshalPayload(map[int]any{1: map[int]any{1: a, 2: 1}})))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		s := federated(t, 1, 2)
		letter, err := op.Seal(&op.Op{ID: fusion.ID{1}, Origin: 2, Incarnation: 1, Type: op.AnnotationChanged,
			Version: 1, Audience: []op.Sequence{{Site: 1, Seq: 1}}, Payload: payload}, siteKey(2))
		if err != nil {
			return // too large for a letter
		}
		s.take(2, letter)
		for _, a := range s.annotations() {
			if err := a.Check(); err != nil {
				t.Errorf("%+v is shown: %v", a, err)
			}
		}
	})
}
