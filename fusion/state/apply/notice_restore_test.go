package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestARestoredSiteGetsItsWarningsBack(t *testing.T) {
	chain := []state.Notice{rainstorm(warning.Alert, "a", 0), rainstorm(warning.Update, "b", 1, "a"),
		rainstorm(warning.Cancel, "c", 2, "b")}
	for sent := 1; sent <= len(chain); sent++ {
		for kept := range sent {
			all := warningTree(t)
			city, county := all[1], all[2]
			var old *site
			var last fusion.ID
			for i, n := range chain[:sent] {
				if i == kept {
					old = city.backup()
				}
				last = city.warn(n)
				spreadEvidence(city, county)
				county.listPeople(last, 3)
				spreadEvidence(city, county)
			}
			city = old.restored(city.now)
			exchange(city, county)
			spreadEvidence(city, county)
			open, n := must[[]fusion.ID](t)(city.view().OpenNotices()), city.notice(last)
			if !slices.Equal(open, []fusion.ID{last}) || n.Watched != 0 || n.Orphan || len(city.evidence(last)) != 3 {
				t.Fatalf("%d of %d in the backup: open are %v; the last is %+v", kept, sent, open, n)
			}
			if n.Kind.Warns() {
				city.warn(rainstorm(warning.Cancel, "z", 3, n.Warning.ID.Identifier))
				spreadEvidence(city, county)
				if cause := county.notice(last).Cause; cause != state.NoticeCancelled {
					t.Errorf("%d of %d in the backup: the county's warning is %q", kept, sent, cause)
				}
			}
		}
	}
}

func TestARestoredSiteDistributesNoWarningThatIsOverOrNewerThanTheRestore(t *testing.T) {
	for minute, downtime := range map[int]int64{0: 2 * 3600_000, 180: 0} {
		all := warningTree(t)
		city, county := all[1], all[2]
		old := city.backup()
		city.warn(rainstorm(warning.Alert, "a", minute))
		spreadEvidence(city, county)
		city = old.restored(city.now + downtime)
		exchange(city, county)
		spreadEvidence(city, county)
		if open := must[[]fusion.ID](t)(city.view().OpenNotices()); len(open) != 0 {
			t.Errorf("minute %d: open are %v", minute, open)
		}
	}
}

func TestARestoredSiteLearnsTheAreaOfAWarningThatWasLiftedMeanwhile(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	old := county.backup()
	lost := city.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(city, county)
	lifting := city.warn(rainstorm(warning.Cancel, "c", 1, "a"))
	county = old.restored(county.now + 120_000)
	exchange(county, city)
	spreadEvidence(city, county)
	if n := county.notice(lifting); !n.Open() || !slices.Equal(n.Replaces, []fusion.ID{lost}) {
		t.Fatalf("the lifting is %+v", n)
	}
	if n := county.notice(lost); n.Open() || !must[bool](t)(county.view().ListWasLost(n)) {
		t.Errorf("the warning is %+v", n)
	}
}
