package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/renumber"
)

// walk reports a fix every 10 seconds, from the next full hour on.
func (s *site) walk(unit fusion.Number, fixes int) {
	s.now += 3600e3 - s.now%3600e3
	for range fixes {
		s.do(command.FixSet, state.Fix{Unit: unit, Lat: 28.451234, Lon: 119.481234, Accuracy: 8.3})
		s.now += 9000
	}
}

func (s *site) wantTrack(unit fusion.Number, points int) []state.TrackPoint {
	s.t.Helper()
	track := must[[]state.TrackPoint](s.t)(s.view().Track(unit, state.TrackSpan{Limit: 9999}))
	if len(track) != points {
		s.t.Fatalf("%s has %d points, want %d", unit, len(track), points)
	}
	return track
}

// ageTracks lets days pass, and runs retention in small steps.
func (s *site) ageTracks(days int64) {
	s.now += days * 24 * 3600e3
	for x := (state.ExpireChange{Now: state.Millis(s.now), Limit: 50}); must[bool](s.t)(s.view().ExpireDue(x)); {
		s.do(command.Expire, x)
	}
}

func TestALateFixTakesItsPlaceInTheTrack(t *testing.T) {
	s := sampleSite(t)
	s.walk(10002, 1)
	late := state.Fix{Unit: 10002, Lat: 28, Lon: 119, At: state.Millis(s.now - 3600e3)}
	s.do(command.FixSet, late)
	want := state.TrackPoint{Fix: late, Learned: state.Millis(s.now)}
	s.do(command.FixSet, late)
	if track := s.wantTrack(10002, 2); track[0] != want || !track[1].Gap {
		t.Fatalf("%+v", track)
	}
	got := must[[]state.TrackPoint](t)(s.view().TrackPoints(state.TrackSpan{From: late.At, To: late.At + 1, Limit: 9}))
	if len(got) != 1 || got[0] != want {
		t.Fatalf("%+v", got)
	}
}

func TestThinningKeepsATracksEndAndGaps(t *testing.T) {
	s := sampleSite(t)
	s.walk(10002, 120)
	s.walk(10002, 3)
	end := s.wantTrack(10002, 123)[122].Fix
	for _, x := range []struct{ days, points int }{{3, 21}, {30, 3}} {
		s.ageTracks(int64(x.days))
		track := s.wantTrack(10002, x.points)
		gap := slices.IndexFunc(track, func(p state.TrackPoint) bool { return p.Gap })
		if gap != x.points-1 || track[gap].Fix != end {
			t.Fatalf("%+v", track)
		}
	}
	s.ageTracks(60)
	s.wantTrack(10002, 0)
}

func TestThePolicyLimitsTracks(t *testing.T) {
	s := sampleSite(t)
	s.do(command.TrackPolicySet, state.TrackPolicy{Days: 9, Points: 3000})
	s.walk(10002, 1060)
	s.ageTracks(0)
	s.wantTrack(10002, 1010)
	s.do(command.TrackPolicySet, state.TrackPolicy{Points: 3000, Revision: 1})
	s.ageTracks(0)
	s.walk(10002, 1)
	s.wantTrack(10002, 0)
}

func TestATrackOutlastsDeletionButNotErasure(t *testing.T) {
	s := sampleSite(t)
	s.walk(10002, 120)
	s.walk(10003, 1)
	s.do(command.MessagePost, messageTo(10002))
	s.do(command.UnitDelete, state.NumberKey{Number: 10002})
	s.do(command.UnitDelete, state.NumberKey{Number: 10003})
	s.wantTrack(10002, 120)
	s.wantTrack(10003, 0) // its number is free for somebody else
	s.do(command.PersonErase, state.NumberKey{Number: 10002})
	s.wantTrack(10002, 0)
	s.ageTracks(0)
	for _, prefix := range []string{"\xa1p", "\xa1e", "\xa2"} {
		if must[bool](t)(kv.Ask(s.mem, func(r kv.Source) bool { return kv.Any(r, kv.Key(prefix)) })) {
			t.Errorf("records are left under %q", prefix)
		}
	}
}

func TestNoTrackIsKeptAgainstConsent(t *testing.T) {
	s := sampleSite(t)
	s.do(command.ConsentSet, state.Consent{Location: false})
	s.walk(10001, 1)
	s.wantTrack(10001, 0)
}

func TestATrackFollowsMergingAndRenumbering(t *testing.T) {
	s, moved := sampleSite(t), newSite(t)
	for _, days := range []int64{31, 3} {
		s.walk(10003, 1)
		s.ageTracks(days)
	}
	s.walk(10002, 1)
	s.do(command.PeopleMerge, state.PeopleMerge{From: 10003, Into: 10002})
	renumbering := must[*renumber.Site](t)(renumber.New(s.view(), 1, 7))
	err := s.mem.Scan(nil, nil, false, func(k, v []byte) (bool, error) {
		k, v, err := renumbering.Record(k, v)
		if err == nil && v != nil {
			err = moved.mem.Set(k, v)
		}
		return true, err
	})
	moved.wantTrack(70002, 3)
	if all := must[[]state.TrackPoint](t)(moved.view().TrackPoints(state.TrackSpan{Limit: 9})); err != nil || len(all) != 3 {
		t.Fatalf("%+v, %v", all, err)
	}
}

func TestAnotherSitesUnitHasATrack(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	exchange(a, b)
	a.walk(10001, 1)
	b.now = a.now + 60e3
	exchange(a, b)
	if p := b.wantTrack(10001, 1)[0]; p.Learned < p.At+60e3 {
		t.Fatalf("%+v", p)
	}
}
