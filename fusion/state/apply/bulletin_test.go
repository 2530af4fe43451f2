package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (s *site) dueBulletin() *state.Bulletin {
	return must[*state.Bulletin](s.t)(s.view().DueBulletin())
}

func TestACitySeesItsCountysOwnWarningsAndLevelsWithTheirEnds(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	county.warn(rainstorm(warning.Alert, "own", 0))
	city.do(command.ReleaseSet, state.ReleaseName{Name: "new"})
	city.warn(rainstorm(warning.Alert, "from above", 0))
	exercise, unlisted := rainstorm(warning.Alert, "exercise", 0), rainstorm(warning.Alert, "for nobody", 0)
	exercise.Warning.Status, unlisted.Source = warning.Exercise, "feed"
	county.warn(exercise)
	county.warn(unlisted)
	content := state.PlanContent{Name: "防汛", Steps: []state.Step{messageStep(4, "通报")}}
	plan := county.do(command.PlanSet, state.PlanChange{Content: content})
	run := county.do(command.PlanStart, state.RunChange{ID: plan, Level: 2})
	tell := func() state.SiteBulletin {
		spreadEvidence(all...)
		b := county.dueBulletin()
		county.do(command.BulletinSend, b)
		const beidouPacket = 78
		if size := len(must[[]byte](t)(command.Marshal(b))); size > beidouPacket || county.dueBulletin() != nil {
			t.Errorf("%d octets, and then %+v is due", size, county.dueBulletin())
		}
		spreadEvidence(all...)
		return must[[]state.SiteBulletin](t)(city.view().Bulletins())[0]
	}
	if x := tell().InForce.Items; len(x) != 2 || x[0].Name != "暴雨" || x[0].Colour != warning.Red || x[1].Level != 2 {
		t.Errorf("%+v", x)
	}
	county.warn(rainstorm(warning.Cancel, "lifted", 1, "own"))
	county.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	if b := tell(); b.Name != "站3" || len(b.InForce.Items) != 0 || len(b.Ended) != 2 || b.Ended[1].Ends != b.At {
		t.Errorf("%+v", b)
	}
	if open := must[[]fusion.ID](t)(city.view().OpenNotices()); len(open) != 1 {
		t.Errorf("the city has %d notices, want only its own", len(open))
	}
	county.refused("bad_payload", command.BulletinSend, state.Bulletin{Items: []state.BulletinItem{{Level: 5}}})
}
