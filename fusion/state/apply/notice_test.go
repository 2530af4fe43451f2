package apply_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// rainstorm returns a weather service's message for one county, sent the given number of minutes after
// startTime.
func rainstorm(kind warning.Kind, name string, minute int, refers ...string) state.Notice {
	sent := time.UnixMilli(startTime).Add(time.Duration(minute) * time.Minute)
	w := warning.Warning{ID: warning.ID{Sender: "气象台", Identifier: name, Sent: sent}, Kind: kind, Status: warning.Actual, Scope: warning.Public}
	for _, ref := range refers {
		w.Refers = append(w.Refers, warning.ID{Sender: "气象台", Identifier: ref})
	}
	if kind != warning.Cancel {
		ring := warning.Polygon{{Lat: 28, Lon: 119}, {Lat: 29, Lon: 119}, {Lat: 29, Lon: 120}, {Lat: 28, Lon: 119}}
		w.Parts = []warning.Part{{Hazard: "11B03", Colour: warning.Red, Period: warning.Period{Effective: sent, Expires: sent.Add(time.Hour)},
			Area:  warning.Area{{Divisions: []warning.Division{"331124000000"}, Polygons: []warning.Polygon{ring}}},
			Texts: []warning.Text{{Language: "zh-CN", Headline: "暴雨红色预警", Wordings: []warning.Wording{{Means: warning.SMS, Text: "快撤"}}}}}}
	}
	return state.Notice{Warning: &state.StoredWarning{Warning: w}}
}

func (s *site) warn(n state.Notice) fusion.ID {
	s.t.Helper()
	s.do(command.NoticeAdd, n)
	return state.NoticeID(n.Warning.Warning)
}

func (s *site) notice(id fusion.ID) state.Notice {
	s.t.Helper()
	return must[state.Notice](s.t)(s.view().Notice(id))
}

// listPeople adds a number of recipients to a notice, who must all confirm.
func (s *site) listPeople(id fusion.ID, people int) {
	x := state.NoticeListing{Notice: id, Rules: []state.CallRule{{Confirm: true, Rounds: 1}}}
	for i := range people {
		r := state.Recipient{Unit: fusion.FirstInBook + fusion.Number(i), Name: "村民", Division: "331124101000", Why: state.InArea, Rule: 1}
		if x.Recipients = append(x.Recipients, r); len(x.Recipients) == state.MaxListed {
			s.do(command.NoticeList, x)
			x.Recipients = nil
		}
	}
	x.Complete = true
	s.do(command.NoticeList, x)
}

func (s *site) addFindings(f ...state.Finding) { s.do(command.NoticeFind, state.Findings{Items: f}) }

func (s *site) evidence(id fusion.ID) (list []state.Recipient) {
	err := s.view().EachRecipient(id, 0, 0, func(r state.Recipient) bool {
		r.Attempts, r.Change = nil, 0
		list = append(list, r)
		return true
	})
	return must[[]state.Recipient](s.t)(list, err)
}

func (s *site) reportEvidence() {
	for id, changes := range must[map[fusion.ID]uint64](s.t)(s.view().Unreported()) {
		for left := int(changes); left > 0; left -= state.MaxReported {
			s.do(command.NoticeReport, state.IDKey{ID: id})
		}
	}
}

// warningTree returns a province, its city, the city's county, and a county elsewhere. All know one another.
func warningTree(t *testing.T) []*site {
	all := []*site{federated(t, 1, 2, 3, 4), federated(t, 2, 1, 3, 4), federated(t, 3, 1, 2, 4), federated(t, 4, 1, 2, 3)}
	for i, p := range []state.SitePlace{{Code: "330000"}, {Code: "331100", Parent: 1}, {Code: "331124", Parent: 2}, {Code: "331181", Parent: 2}} {
		all[i].do(command.SitePlaceSet, p)
	}
	spreadEvidence(all...)
	return all
}

// spreadEvidence lets each site report its evidence and deliver its letters to the others, in two rounds.
func spreadEvidence(sites ...*site) {
	for range 2 {
		for i, a := range sites {
			a.reportEvidence()
			for _, b := range slices.Concat(sites[:i], sites[i+1:]) {
				b.take(a.number(), a.owed(b.number())...)
			}
		}
	}
}

func TestMessagesOfAWarningEndTheSameInAnyOrder(t *testing.T) {
	all := []state.Notice{rainstorm(warning.Alert, "a", 0), rainstorm(warning.Update, "b", 1, "a"), rainstorm(warning.Cancel, "c", 2, "a", "b")}
	for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		s := federated(t, 1)
		for _, i := range slices.Concat(order, order) {
			s.warn(all[i])
		}
		open := must[[]fusion.ID](t)(s.view().OpenNotices())
		if len(open) != 1 || s.notice(open[0]).Kind != state.WarningCancelled || s.notice(open[0]).Orphan {
			t.Errorf("order %v: open are %v", order, open)
		}
		if n := len(must[[]state.Notice](t)(s.view().Notices(0, 0, fusion.ID{}, 0))); n != 3 {
			t.Errorf("order %v: %d notices", order, n)
		}
	}
}

func TestACancellationOfAnUnknownWarningIsShown(t *testing.T) {
	s := federated(t, 1)
	if n := s.notice(s.warn(rainstorm(warning.Cancel, "c", 2, "a"))); !n.Orphan || n.Title != "预警解除：a" {
		t.Errorf("%+v", n)
	}
}

func TestAnExerciseOrATestNeverEndsARealWarning(t *testing.T) {
	s := federated(t, 1)
	real := s.warn(rainstorm(warning.Alert, "a", 0))
	drill, test := rainstorm(warning.Cancel, "b", 1, "a"), rainstorm(warning.Alert, "c", 1)
	drill.Warning.Status, test.Warning.Status = warning.Exercise, warning.Test
	if marked, ended := s.notice(s.warn(drill)), s.notice(s.warn(test)); !s.notice(real).Open() || marked.Exercise == "" || ended.Cause != state.NoticeTest {
		t.Errorf("%+v, %+v, %+v", s.notice(real), marked, ended)
	}
}

func TestOnlyOneNodeGetsACall(t *testing.T) {
	s := federated(t, 1)
	id, other := s.warn(rainstorm(warning.Alert, "a", 0)), s.warn(rainstorm(warning.Alert, "b", 0))
	s.listPeople(id, 3)
	s.listPeople(other, 3)
	// claim lets a node claim calls to people, given by their index in the list, and returns the calls that
	// it holds.
	claim := func(notice fusion.ID, node string, attempt, after byte, people ...fusion.Number) []state.NoticeCall {
		x := state.Claims{Notice: notice, Node: node, Means: state.ByCall, Lines: 2}
		for _, n := range people {
			x.Items = append(x.Items, state.Claim{Unit: fusion.FirstInBook + n, Attempt: fusion.ID{attempt}, After: fusion.ID{after}})
		}
		s.do(command.NoticeClaim, x)
		return slices.DeleteFunc(must[[]state.NoticeCall](t)(s.view().NoticeCalls()), func(c state.NoticeCall) bool { return c.Node != node })
	}
	if a, b, c := claim(id, "a", 1, 0, 0), claim(id, "b", 2, 0, 0), claim(other, "c", 3, 0, 0); len(a) != 1 || len(b)+len(c) != 0 {
		t.Fatalf("one person is called by %v, %v and %v", a, b, c)
	}
	s.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook, What: state.FoundEnded, Attempt: fusion.ID{1}, Outcome: state.AttemptNoAnswer})
	if late := claim(id, "b", 2, 0, 0); len(late) != 0 {
		t.Errorf("a node that missed the last call got the next: %v", late)
	}
	if got := claim(id, "b", 4, 0, 1, 2); len(got) != 2 || len(claim(id, "c", 5, 1, 0)) != 0 {
		t.Errorf("two lines should carry two calls and no third: %v", got)
	}
}

func TestAWarningGoesDownAndItsEvidenceComesBack(t *testing.T) {
	all := warningTree(t)
	province, city, county, elsewhere := all[0], all[1], all[2], all[3]
	id := province.warn(rainstorm(warning.Alert, "a", 0))
	spreadEvidence(province, county) // the city is cut off
	county.listPeople(id, 450)
	spreadEvidence(all...)
	county.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook + 7, What: state.FoundConfirmed, Means: state.ByOperator, Via: "zhang"})
	spreadEvidence(county, city)
	spreadEvidence(city, province)
	check := func(s *site) {
		t.Helper()
		tally := must[state.Tally](t)(s.view().NoticeTally(id))
		places := must[[]state.PlaceTally](t)(s.view().NoticePlaces(id, warning.County, ""))
		if tally.Listed != 450 || tally.Confirmed != 1 || len(places) != 1 || places[0].Tally != tally || !reflect.DeepEqual(s.evidence(id), county.evidence(id)) {
			t.Errorf("site %d: %+v, %+v", s.number(), tally, places)
		}
	}
	check(province)
	spreadEvidence(all...) // the same comes again by the direct link
	for _, s := range all[:3] {
		check(s)
	}
	if _, err := elsewhere.view().Notice(id); err == nil || len(county.notice(id).Above) != 2 {
		t.Errorf("another county has it (%v), or the county's is from %v", err, county.notice(id).Above)
	}
	// The cancellation goes to the same sites.
	cancel := province.warn(rainstorm(warning.Cancel, "c", 5, "a"))
	spreadEvidence(all...)
	if _, err := elsewhere.view().Notice(cancel); err == nil || county.notice(id).Cause != state.NoticeCancelled || county.notice(cancel).Title != "预警解除：暴雨红色预警" {
		t.Errorf("%v, %+v", err, county.notice(cancel))
	}
}

func TestNewTalliesWaitForTheLastOnesUnlessTheyAreOldOrSomebodyIsOverdue(t *testing.T) {
	for _, c := range []struct {
		after time.Duration
		what  state.FindingKind
		sent  bool
	}{{time.Minute, state.FoundConfirmed, false}, {11 * time.Minute, state.FoundConfirmed, true}, {time.Minute, state.FoundOverdue, true}} {
		all := warningTree(t)
		city, county := all[1], all[2]
		id := city.warn(rainstorm(warning.Alert, "a", 0))
		county.take(city.number(), city.owed(county.number())...)
		county.listPeople(id, 2)
		county.reportEvidence()
		county.now += c.after.Milliseconds()
		county.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook, What: c.what, Means: state.ByOperator, Via: "zhang"})
		county.reportEvidence()
		city.take(county.number(), county.owed(city.number())...)
		tally := func(s *site) state.Tally { return must[state.Tally](t)(s.view().NoticeTally(id)) }
		if tally(city).Listed != 2 || (tally(city) == tally(county)) != c.sent {
			t.Errorf("%+v: the city has %+v", c, tally(city))
		}
		if spreadEvidence(city, county); tally(city) != tally(county) {
			t.Errorf("%+v: in the end the city has %+v", c, tally(city))
		}
	}
}

func TestARestoredProvinceGetsTheEvidenceAgain(t *testing.T) {
	all := warningTree(t)
	province, county := all[0], all[2]
	id := province.warn(rainstorm(warning.Alert, "a", 0))
	exchange(province, county)
	old := province.backup()
	county.listPeople(id, 3)
	spreadEvidence(province, county)
	province = old.restored(province.now)
	exchange(province, county)
	spreadEvidence(province, county)
	if got := province.evidence(id); len(got) != 3 {
		t.Errorf("%+v", got)
	}
}

func TestTheSiteAboveSeesWhoIsOverdueButWarnsNobody(t *testing.T) {
	all := warningTree(t)
	city, county := all[1], all[2]
	id := county.warn(rainstorm(warning.Alert, "a", 0))
	county.listPeople(id, 2)
	spreadEvidence(all...)
	if _, err := city.view().Notice(id); err == nil {
		t.Error("a county's warning went up without a reason")
	}
	county.addFindings(state.Finding{Notice: id, Unit: fusion.FirstInBook, What: state.FoundOverdue})
	spreadEvidence(all...)
	if n, tally := city.notice(id), must[state.Tally](t)(city.view().NoticeTally(id)); n.Watched != 3 || len(n.Below) != 0 || tally.Overdue != 1 {
		t.Errorf("%+v, %+v", n, tally)
	}
	county.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeExpired})
	spreadEvidence(all...)
	if expiry := county.notice(id.Derive("expiry")); city.notice(id).Open() || expiry.Kind != state.WarningExpired {
		t.Errorf("%+v, %+v", city.notice(id), expiry)
	}
}

func TestRetentionDeletesAnEndedNoticeWithAllItsEvidence(t *testing.T) {
	s := federated(t, 1)
	n := rainstorm(warning.Alert, "a", 0)
	original := sampleFile()
	n.Original = &original
	id := s.warn(n)
	s.listPeople(id, 4000)
	x := state.ExpireChange{Now: state.Millis(s.now), Messages: state.Millis(s.now)}
	if s.do(command.Expire, x); !must[bool](t)(s.view().FileReferenced(original.Hash)) {
		t.Fatal("the original of an open warning is gone")
	}
	s.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped})
	for must[bool](t)(s.view().ExpireDue(x)) {
		s.do(command.Expire, x)
	}
	if left := must[[]fusion.ID](t)(s.view().NoticesOf(fusion.FirstInBook, 0)); len(left) > 0 {
		t.Errorf("the index by person still has %v", left)
	}
	const firstTable, lastTable = 0x90, 0x92 // the tables of notices: see table/table.go
	for table := byte(firstTable); table <= lastTable; table++ {
		_ = s.mem.Scan([]byte{table}, nil, false, func(k, _ []byte) (bool, error) {
			t.Errorf("%q is left", k)
			return false, nil
		})
	}
	if must[bool](t)(s.view().FileReferenced(original.Hash)) {
		t.Error("the original is kept")
	}
}

func TestTheLongestListingFitsOneCommand(t *testing.T) {
	s := federated(t, 1)
	x := state.NoticeListing{Notice: s.warn(rainstorm(warning.Alert, "a", 0)), Complete: true}
	long := strings.Repeat("x", state.MaxName)
	for i := range state.MaxListed {
		x.Recipients = append(x.Recipients, state.Recipient{Unit: 10001 + fusion.Number(i), Name: long, Duty: long, Division: "331124101201",
			Why: state.MaybeInArea, Sent: state.Proof{Means: state.ByPage}})
	}
	s.do(command.NoticeList, x)
	if tally := must[state.Tally](t)(s.view().NoticeTally(x.Notice)); tally.Sent != state.MaxListed {
		t.Errorf("%+v", tally)
	}
}
