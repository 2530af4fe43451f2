package situation_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const city, county, river, hill fusion.Site = 1, 2, 3, 4

// region is a city with one county, which has two townships.
type region struct {
	*virtual.Network
	t     *testing.T
	links map[fusion.Site]wire.SiteState // those that aren't well, as their parents see them
}

func newRegion(t *testing.T) *region {
	r := &region{virtual.New(), t, map[fusion.Site]wire.SiteState{}}
	r.Add(city, "city")
	r.Add(county, "county").Join(r.Sites[city], "331124")
	r.Add(river, "river").Join(r.Sites[county], "331124101")
	r.Add(hill, "hill").Join(r.Sites[county], "331124102")
	r.run(time.Minute)
	return r
}

func (r *region) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *region) run(d time.Duration) { r.t.Helper(); r.check(r.Run(d)) }

type counts = map[string]int

// report signs a site's report. With a zero incident it opens one.
func (r *region) report(at fusion.Site, incident fusion.ID, n counts, toMove string) fusion.ID {
	s, form := r.Sites[at], state.ReportForm{Kind: "11B01", Title: "台风", Counts: n}
	if toMove != "" {
		form.Details = map[string]string{"to_move": toMove}
	}
	id := s.Do(command.ReportDraft, state.ReportDrafting{Incident: incident, Form: form})
	draft, err := s.State().Report(id)
	r.check(err)
	s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
	r.run(time.Minute)
	return id
}

func (r *region) incidentOf(at fusion.Site, report fusion.ID) fusion.ID {
	x, err := r.Sites[at].State().Report(report)
	r.check(err)
	return x.Incident
}

func (r *region) warn() fusion.ID {
	w := warning.Warning{ID: warning.ID{Sender: "气象台", Identifier: "1", Sent: r.Now},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{Hazard: "11B01", Colour: warning.Red,
			Period: warning.Period{Effective: r.Now, Expires: r.Now.Add(24 * time.Hour)},
			Area:   warning.Area{{Divisions: []warning.Division{state.DivisionOf("331124")}}},
			Texts:  []warning.Text{{Language: "zh-CN", Headline: "台风红色预警"}}}}}
	r.Sites[county].Do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	r.run(time.Minute)
	return state.NoticeID(w)
}

// answer lets a site's only recipient, who lives in a division, say how many people were moved.
func (r *region) answer(at fusion.Site, notice fusion.ID, division string, said state.Statement) {
	s := r.Sites[at]
	s.Do(command.NoticeList, state.NoticeListing{Notice: notice, Complete: true,
		Rules: []state.CallRule{{Confirm: true, Rounds: 1}}, Recipients: []state.Recipient{{Unit: fusion.FirstInBook,
			Name: "书记", Division: state.DivisionOf(division), Why: state.InArea, Rule: 1}}})
	s.Do(command.NoticeAnswer, state.Answering{Notice: notice, Unit: fusion.FirstInBook, Said: said, Means: state.ByText})
	if at != county {
		s.Do(command.NoticeReport, state.IDKey{ID: notice})
	}
	r.run(time.Minute)
}

func (r *region) situation(at fusion.Site) wire.Situation {
	v, out := r.Sites[at].State(), wire.Situation{Time: state.MillisOf(r.Now)}
	live := situation.Live{Reach: delivery.Live{Presence: func(fusion.Number) presence.Entry { return presence.Entry{} }}}
	peers, err := v.Peers()
	for _, p := range peers {
		x, isUnwell := r.links[p.Site]
		if x.Site, x.Name = p.Site, p.Name; !isUnwell {
			x.State = "reachable"
		}
		live.Sites = append(live.Sites, x)
	}
	r.check(err)
	r.check(situation.Gather(v, live, &out))
	return out
}

// want compares a site's table, row by row. A late figure ends with !, and one that lacks a part with +.
func (r *region) want(at fusion.Site, want ...string) wire.SituationTable {
	r.t.Helper()
	table := r.situation(at).Table
	var got []string
	for _, row := range append(table.Rows, table.Total) {
		line := row.Name + ":"
		for _, key := range []string{"calls", "moved", "to_move", "trapped", "missing", "injured", "dead"} {
			if x, known := row.Figures[key]; known {
				line += fmt.Sprint(" ", key, "=", x.Count, map[bool]string{true: "+"}[x.AtLeast],
					map[bool]string{true: "!"}[x.Late])
			}
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		r.t.Errorf("site %d has\n%s\nwant\n%s", at, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	return table
}

func TestEachTownshipHasARowAndTheCityTheirSum(t *testing.T) {
	r := newRegion(t)
	signed := state.MillisOf(r.Now)
	slide := r.report(hill, fusion.ID{}, counts{"missing": 3, "dead": 0, "moved": 40}, "１２０人")
	flood := r.report(river, fusion.ID{}, counts{"moved": 86}, "一百多")
	table := r.want(county, "hill: calls=1 moved=40 to_move=120 missing=3 dead=0", "river: calls=0 moved=86",
		"county: calls=0", ": calls=1 moved=126 to_move=120+ missing=3 dead=0")
	if row := table.Rows[0]; row.Untaken != 1 || !row.Unsigned || row.Figures["missing"].At != signed {
		t.Errorf("%+v", row)
	}
	r.Sites[county].Do(command.ReportReceive, state.ReportReceiving{ID: slide})
	r.report(county, r.incidentOf(county, slide), counts{"missing": 5, "moved": 40}, "")
	r.report(county, r.incidentOf(county, flood), counts{"moved": 86}, "")
	r.Sites[county].Do(command.MatterEnd, matter.Deed{Matter: slide})
	r.want(county, "hill: calls=0 moved=40 to_move=120 missing=5 dead=0", "river: calls=0 moved=86",
		"county: calls=0", ": calls=0 moved=126 to_move=120+ missing=5 dead=0")
	r.want(city, "county: calls=1 moved=126 missing=5", "city: calls=0", ": calls=1 moved=126 missing=5")
}

func TestACallForHelpThatATownshipHasTakenCountsAbove(t *testing.T) {
	r := newRegion(t)
	township := r.Sites[hill]
	sos := township.Do(command.AlertRaise, state.Alert{})
	township.Do(command.AlertAck, state.AlertChange{ID: sos})
	r.tell(hill)
	r.want(county, "hill: calls=1", "river: calls=0", "county: calls=0", ": calls=1")
	r.want(city, "county: calls=1", "city: calls=0", ": calls=1")
	township.Do(command.AlertClear, state.AlertChange{ID: sos})
	r.tell(hill)
	r.want(city, "county: calls=0", "city: calls=0", ": calls=0")
}

func TestACallForHelpThatEndedElsewhereIsShownAsEndedAndNotCounted(t *testing.T) {
	r := newRegion(t)
	township := r.Sites[hill]
	sos := township.Do(command.AlertRaise, state.Alert{})
	township.Do(command.AlertEscalate, state.AlertChange{ID: sos, Stage: 3})
	r.run(time.Minute)
	township.Do(command.AlertAck, state.AlertChange{ID: sos})
	township.Do(command.AlertClear, state.AlertChange{ID: sos, Result: "已救出"})
	r.tell(hill)
	if q := r.situation(county).Queue; len(q.Items) != 1 || q.Items[0].EndedBy != "hill zhiban" || q.Lives != 0 {
		t.Errorf("the county's screen has %+v", q)
	}
	r.want(county, "river: calls=0", "hill: calls=0", "county: calls=0", ": calls=0")
}

func TestAnUnknownFigureIsAbsentAndALateOneMarked(t *testing.T) {
	r := newRegion(t)
	r.report(river, fusion.ID{}, counts{"moved": 86}, "")
	r.links[river], r.links[hill] = wire.SiteState{State: "reachable", Thin: true}, wire.SiteState{State: "cut_off"}
	r.want(county, "hill:", "river: calls=0! moved=86!", "county: calls=0", ": calls=0+! moved=86+!")
	clear(r.links)
	r.want(county, "river: calls=0 moved=86", "hill: calls=0", "county: calls=0", ": calls=0 moved=86")
	r.run(2 * time.Hour)
	r.want(county, "river: calls=0 moved=86!", "hill: calls=0", "county: calls=0", ": calls=0 moved=86!")
}

func TestTheCitySeesThatATownshipIsCutOff(t *testing.T) {
	r := newRegion(t)
	r.Sites[hill].Isolate()
	r.run(5 * time.Minute)
	if table := r.want(city, "county: calls=0!", "city: calls=0", ": calls=0!"); table.Rows[0].CutBelow != 1 {
		t.Errorf("%+v", table.Rows[0])
	}
}

func TestMovedPeopleCountOnceWhoeverTellsOfThem(t *testing.T) {
	r := newRegion(t)
	notice := r.warn()
	r.answer(river, notice, "331124101", state.Statement{Moved: new(86)})
	r.report(river, fusion.ID{}, counts{"moved": 80}, "100")
	r.report(hill, fusion.ID{}, counts{"moved": 40}, "50")
	rows := []string{"river: calls=0 moved=86 to_move=100", "hill: calls=0 moved=40 to_move=50"}
	r.want(county, append(rows, "county: calls=0", ": calls=0 moved=126 to_move=150")...)
	r.answer(county, notice, "331124", state.Statement{Moved: new(200), Whole: true})
	r.want(county, append(rows, "county: calls=0 moved=74", ": calls=0 moved=200 to_move=150+")...)
	if got := r.situation(county).Totals; got.Figures["moved"] != 200 || !got.MovedByAnswers {
		t.Errorf("a released screen gets %+v", got)
	}
}

func TestAnExercisesTableYieldsToARealFigure(t *testing.T) {
	r := newRegion(t)
	r.Sites[county].Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防台"})
	r.report(county, fusion.ID{}, counts{"dead": 9}, "")
	if table := r.situation(county).Table; table.Exercise != "防台" || table.Total.Figures["dead"].Count != 9 {
		t.Errorf("%+v", table)
	}
	r.report(hill, fusion.ID{}, counts{"dead": 1}, "")
	if table := r.situation(county).Table; table.Exercise != "" || table.Total.Figures["dead"].Count != 1 {
		t.Errorf("%+v", table)
	}
}

// tell sends a site's condition, with its open calls for help, to the sites above.
func (r *region) tell(at fusion.Site) {
	report, _, err := (&network.Reporter{Self: at}).Due(r.Now, r.Sites[at].State(), state.Condition{Release: "0.5"})
	r.check(err)
	r.Sites[at].Do(command.ConditionReport, report)
	r.run(time.Minute)
	r.Sites[county].Do(command.ConditionReport, state.ConditionReport{})
	r.run(time.Minute)
}

func (r *region) addPerson(at fusion.Site, n uint16) fusion.Number {
	unit := fusion.NewNumber(at, n)
	r.Sites[at].Do(command.UnitSet, state.Unit{Number: unit, Name: fmt.Sprint("村民", n), Kind: state.PersonUnit})
	return unit
}

func TestATownshipsCallsAddToTheCountysAndEachCountsOnce(t *testing.T) {
	r := newRegion(t)
	township := r.Sites[river]
	want := func(at fusion.Site, count, untaken int) {
		t.Helper()
		if total := r.situation(at).Table.Total; total.Figures["calls"].Count != count || total.Untaken != untaken {
			t.Errorf("site %d has %+v, want %d calls, %d of them untaken", at, total, count, untaken)
		}
	}
	onlyAbove := r.report(river, fusion.ID{}, counts{"missing": 2}, "")
	field := township.Do(command.ReportGive, state.FieldReport{Unit: r.addPerson(river, 2001), Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "11B01", Title: "洪水", Counts: counts{"trapped": 5}}})
	township.Do(command.ReportReceive, state.ReportReceiving{ID: field})
	atBoth := r.report(river, r.incidentOf(river, field), counts{"trapped": 5}, "")
	for _, id := range []fusion.ID{onlyAbove, atBoth} {
		r.Sites[county].Do(command.ReportReceive, state.ReportReceiving{ID: id})
	}
	r.tell(river)
	want(county, 2, 0)

	sos := township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(river, 2002)})
	township.Do(command.AlertAck, state.AlertChange{ID: sos})
	r.tell(river)
	want(county, 3, 0)

	sos = township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(river, 2003)})
	r.tell(river)
	want(county, 4, 1)
	for stage := range uint8(3) {
		township.Do(command.AlertEscalate, state.AlertChange{ID: sos, Stage: stage + 1})
	}
	r.run(time.Minute)
	if rows := r.situation(county).Queue.Total; rows != 3 {
		t.Fatalf("the county's queue has %d rows, want the two reports and the SOS", rows)
	}
	want(county, 4, 1)

	r.report(county, r.incidentOf(county, atBoth), counts{"trapped": 5}, "")
	want(city, 3, 2)
}

func TestHeadCountsForOrdersCountOnce(t *testing.T) {
	r := newRegion(t)
	order := func(name string, moved map[fusion.Number]int, list ...fusion.Number) {
		x := state.RollCall{ID: fusion.ID{}.Derive(name), Group: fusion.NewNumber(county, 1500), Lines: 1,
			Start: state.MillisOf(r.Now), Order: "撤离"}
		for _, unit := range list {
			x.Called = append(x.Called, state.RollEntry{Unit: unit, State: state.RollWaiting})
		}
		r.Sites[county].DoAs(x.ID, command.RollCallSet, x)
		for unit, n := range moved {
			r.Sites[county].Do(command.OrderConfirm, state.OrderConfirmation{Order: x.ID,
				Entries: []state.RollEntry{{Unit: unit, How: state.RollBySignature, Moved: n, Counted: 1}}})
		}
		r.run(time.Minute)
	}
	r.Sites[county].Do(command.GroupSet, state.Group{Number: fusion.NewNumber(county, 1500), Name: "各村",
		Kind: state.TalkGroup, Precedence: fusion.Routine})
	head, deputy, neighbour := r.addPerson(river, 2001), r.addPerson(river, 2002), r.addPerson(river, 2003)
	want := func(moved int) {
		t.Helper()
		r.want(county, fmt.Sprint("river: calls=0 moved=", moved), "hill: calls=0", "county: calls=0",
			fmt.Sprint(": calls=0 moved=", moved))
	}
	order("first", map[fusion.Number]int{head: 35}, head, deputy)
	want(35)
	items := r.situation(county).Items
	hasCount := func(x wire.SituationItem) bool { return x.Kind == "order" && x.Figures["moved"] == 35 }
	if !slices.ContainsFunc(items, hasCount) {
		t.Errorf("no order has the head count: %+v", items)
	}
	order("again", map[fusion.Number]int{deputy: 36}, head, deputy)
	want(36)
	order("next village", map[fusion.Number]int{neighbour: 10}, neighbour)
	want(46)
	r.answer(river, r.warn(), "331124101", state.Statement{Moved: new(40)})
	want(46)
	r.report(river, fusion.ID{}, counts{"moved": 50}, "")
	want(50)
}
