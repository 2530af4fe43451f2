package apply_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The cluster versions of earlier releases.
const version01, version02, version03 = 4, 9, 10

// leaveAsEarlierRelease makes the state one that an earlier program has left. Further commands are the rest of its log.
func (s *site) leaveAsEarlierRelease() {
	s.t.Helper()
	if err := asEarlierRelease(s.mem); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) isMigrated() bool { return must[bool](s.t)(s.view().Migrated()) }

func (s *site) migrate() (steps int) {
	s.t.Helper()
	for ; !s.isMigrated(); steps++ {
		s.raiseTo(state.PreviousVersion)
	}
	return steps
}

func (s *site) renamed(n fusion.Number, name string, shift uint64) state.Unit {
	u := must[state.Unit](s.t)(s.view().Unit(n))
	u.Name, u.Revision = name, u.Revision+shift
	return u
}

func TestAnOldLogWithOtherRevisionsKeepsWhatWasAcknowledged(t *testing.T) {
	const shift = 7 // the earlier program had more events
	s := sampleSiteAt(t, version03)
	winner, loser := s.renamed(10002, "甲", shift), s.renamed(10002, "乙", shift)
	s.do(command.UnitSet, winner)
	s.refused("revision_conflict", command.UnitSet, loser)
	s.do(command.UnitDelete, state.NumberKey{Number: 10003, Revision: s.renamed(10003, "", shift).Revision})
	if _, err := s.view().Unit(10003); err == nil || must[state.Unit](t)(s.view().Unit(10002)).Name != "甲" {
		t.Error("the deletion or the edit is lost")
	}
	if notesOfRevisions(s.mem) == 0 {
		t.Fatal("nothing was noted")
	}
	if s.migrate(); notesOfRevisions(s.mem) != 0 {
		t.Error("notes are left")
	}
	s.refused("revision_conflict", command.UnitSet, s.renamed(10002, "丙", shift))
	s.do(command.UnitSet, s.renamed(10002, "丙", 0))
}

func TestTheLoserOfARaceStaysRefusedWhenTheOldStateHasTheWinner(t *testing.T) {
	s := sampleSiteAt(t, version03)
	loser := s.renamed(10002, "乙", 0)
	s.do(command.UnitSet, s.renamed(10002, "甲", 0))
	s.leaveAsEarlierRelease()
	s.refused("revision_conflict", command.UnitSet, loser)
	s.do(command.UnitSet, s.renamed(10003, "丙", 0))
	s.refused("revision_conflict", command.UnitSet, loser)
	s.do(command.UnitSet, s.renamed(10002, "丁", 0))
}

func TestAnOldLogDeletesGroupsAndPositionsByAnotherRevision(t *testing.T) {
	s := sampleSiteAt(t, version03)
	s.do(command.GroupDelete, state.NumberKey{Number: 10101, Revision: 901})
	s.do(command.PositionDelete, state.NumberKey{Number: 10200, Revision: 902})
	s.refused("group_unknown", command.GroupDelete, state.NumberKey{Number: 10101})
	s.refused("position_unknown", command.PositionDelete, state.NumberKey{Number: 10200})
}

func TestAnOrderOfAnEarlierReleaseLapsesAfterADay(t *testing.T) {
	s := sampleSiteAt(t, version03)
	order := s.orderTo(10100, "撤离", 10002)
	s.leaveAsEarlierRelease()
	s.migrate()
	if s.endCalling(order); !s.isUnderOrder(10002) {
		t.Error("the order doesn't stand")
	}
	s.now += int64(state.OrderLapsesAfter)
	if s.tidy(state.Millis(s.now)); s.isUnderOrder(10002) || s.listIDs(s.view().RollCallsIn(state.RollCallSpan{})) != nil {
		t.Error("the order still stands, or is kept")
	}
}

// siteWithOldOrders has more entries in its orders' lists than one command can index.
func siteWithOldOrders(t *testing.T) (s *site, newest state.RollCall) {
	s = sampleSiteAt(t, version03)
	var people []fusion.Number
	for n := fusion.Number(11000); len(people) < state.MaxRolled; n++ {
		people = append(people, n)
	}
	for range 30 {
		newest = s.orderTo(10101, "撤离", people...)
	}
	return s, newest
}

func TestAnOldLogIsNotRefusedForTheOrdersThatItsStateHas(t *testing.T) {
	s, newest := siteWithOldOrders(t)
	s.leaveAsEarlierRelease()
	s.endCalling(newest)
	s.do(command.MessagePost, messageTo(10100))
	if s.migrate(); s.order(newest.ID).End == 0 || len(s.listIDs(s.view().OpenRollCalls())) != 29 {
		t.Error("the newest order's calling hasn't ended, or other lists aren't open")
	}
}

func TestRepeatedRaisesIndexAllOldOrdersAndMessages(t *testing.T) {
	s, _ := siteWithOldOrders(t)
	for range 2100 {
		s.do(command.MessagePost, messageTo(10003))
	}
	order := s.orderTo(10100, "撤离", 10002)
	list := s.callListFor(order.ID, 10002)
	s.leaveAsEarlierRelease()
	if steps := s.migrate(); steps < 3 {
		t.Errorf("it took only %d steps", steps)
	}
	s.refused("version_lower", command.VersionRaise, state.VersionChange{Version: state.PreviousVersion})
	s.wantFound(order, list)
	if n := len(s.listIDs(s.view().StandingOrdersOf(11000, state.Millis(s.now)))); n != 30 {
		t.Errorf("%d of 30 orders stand for somebody on their lists", n)
	}
}

func TestAPositionLosesATelephoneThatAnEarlierReleaseHasDeleted(t *testing.T) {
	s := sampleSiteAt(t, version01)
	secret := &state.ExtensionSecret{MD5: fileHash('a')[hexStart:md5End], SHA256: fileHash('b')[hexStart:]}
	phones := []fusion.Number{10001, 10002}
	for _, n := range phones {
		s.do(command.ExtensionSet, state.ExtensionChange{Extension: state.Extension{Unit: n, Username: n.String()}, Secret: secret})
	}
	s.do(command.PositionSet, state.Position{Number: 10210, Name: "x", Phones: phones})
	if err := dropExtension(s.mem, 10001); err != nil {
		t.Fatal(err)
	}
	s.migrate()
	if p := must[state.Position](t)(s.view().Position(10210)); !slices.Equal(p.Phones, phones[1:]) {
		t.Errorf("%+v", p)
	}
}

func TestAnUpgradedSiteGoesWithTheLivingSiteAndNotWithADeadCopyThatItHeardBefore(t *testing.T) {
	town, county := federatedAt(t, version02, 1, 2), federated(t, 2, 1)
	share(town, 2)
	exchange(town, county)
	clone := county.backup().restored(county.now)
	town.callsForHelp()
	exchange(town, clone)
	town.leaveAsEarlierRelease()
	town.migrate()
	wantArrived := town.callsForHelp()
	exchange(town, county)
	if wantArrived(county); town.lineage(2).Followed != county.incarnation() {
		t.Errorf("%+v", town.lineage(2))
	}
	wantAlarms(t, town, county, 0)
	if town.hears(clone, true); town.lineage(2).Followed != county.incarnation() {
		t.Errorf("the copy is started again, and displaces the living site: %+v", town.lineage(2))
	}
}

// upgradedAfterACopy returns a township that has heard a copy of its county before its own upgrade.
func upgradedAfterACopy(t *testing.T) (town, county, clone *site) {
	town, county = federatedAt(t, version02, 1, 2), federated(t, 2, 1)
	share(town, 2)
	county.do(command.SitePlaceSet, state.SitePlace{Parent: 1}) // like every site, it describes itself
	exchange(town, county)
	clone = county.backup().restored(county.now)
	town.callsForHelp()
	exchange(town, clone)
	town.leaveAsEarlierRelease()
	town.migrate()
	return town, county, clone
}

func TestACopyThatWasHeardBeforeAnUpgradeNeverKeepsTheLivingSiteOut(t *testing.T) {
	for _, copyRuns := range []bool{true, false} {
		for _, livingSiteIsHeard := range []bool{true, false} {
			town, county, clone := upgradedAfterACopy(t)
			town.hears(county, copyRuns) // by its link, before any letter
			town.hears(clone, livingSiteIsHeard)
			wantArrived := town.callsForHelp()
			town.hears(county, true)
			exchange(town, county)
			if wantArrived(county); town.lineage(2).Followed != county.incarnation() {
				t.Errorf("the copy runs at the upgrade: %t; it next calls beside the living site: %t; %+v",
					copyRuns, livingSiteIsHeard, town.lineage(2))
			}
			wantAlarms(t, town, county, 1)
		}
	}
}

func TestADayAfterAnUpgradeAnOldMachineNoLongerDisplacesItsSuccessor(t *testing.T) {
	town, old, successor := upgradedAfterACopy(t)
	town.now += (25 * time.Hour).Milliseconds()
	if town.hears(old, true); town.lineage(2).Followed != successor.incarnation() {
		t.Errorf("%+v", town.lineage(2))
	}
}
