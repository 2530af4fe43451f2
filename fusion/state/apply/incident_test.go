package apply_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// atDesk is a site whose dispatcher zhang sits at position 10200.
func atDesk(t *testing.T) *site {
	s := sampleSite(t)
	s.do(command.PositionTake, state.HandoverChange{Position: 10200, To: "zhang"})
	return s
}

func (s *site) items(id fusion.ID) (out []string) {
	for _, i := range must[[]state.IncidentItem](s.t)(s.view().IncidentItems(id)) {
		out = append(out, string(i.Kind)+"/"+i.Key)
	}
	return out
}

func (s *site) entries() []state.Entry {
	return must[[]state.Entry](s.t)(s.view().Entries(0, 0, fusion.ID{}, 100))
}

func TestAnIncidentGoesFromTheFirstWordToItsResult(t *testing.T) {
	s := atDesk(t)
	alert := s.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10100, Text: "桥垮了"})
	raised := must[state.Alert](t)(s.view().Alert(alert)).Raised
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "张村桥梁垮塌", Place: "张村", Position: 10200, Kind: state.AlertItem, Key: alert.String()})
	if x := must[state.Incident](t)(s.view().Incident(id)); x.Began != raised || x.Opened <= raised || x.State != state.IncidentOpen || x.By != "zhang" {
		t.Errorf("%+v", x)
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: id, Level: 2})
	s.refused("result_missing", command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: " \n"})
	s.refused("result_early", command.IncidentSet, state.IncidentChange{ID: id, Result: "好了"})
	s.do(command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: "三人获救"})
	if open := must[[]state.Incident](t)(s.view().OpenIncidents()); len(open) != 0 {
		t.Errorf("still open: %+v", open)
	}
	before := len(s.entries())
	s.do(command.IncidentSet, state.IncidentChange{ID: id, Title: " "}) // changes and logs nothing
	if len(s.entries()) != before {
		t.Error("an empty change was logged")
	}
	s.refused("incident_is_so", command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: "三人获救"})
	x := must[state.Incident](t)(s.view().Incident(id))
	if x.Title != "张村桥梁垮塌" || x.Place != "张村" || x.Level != 2 || x.Result != "三人获救" || x.ClosedBy != "zhang" {
		t.Errorf("%+v", x)
	}
	var logged []string
	for _, e := range s.entries() { // who did what when, the newest first
		logged = append(logged, string(e.Change.State)+e.Change.Result)
	}
	if want := []string{"closed三人获救", "", "open"}; !slices.Equal(logged, want) {
		t.Errorf("the log says %q", logged)
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentOpen}) // closed by mistake
	if x := must[state.Incident](t)(s.view().Incident(id)); x.Result != "" || x.Closed != 0 || len(must[[]state.Incident](t)(s.view().OpenIncidents())) != 1 {
		t.Errorf("%+v", x)
	}
}

func TestWhatADeskBeginsIsFiledUnderItsIncident(t *testing.T) {
	s := atDesk(t)
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "溃坝"})
	before := s.items(id)
	post := state.Message{From: 10001, Position: 10200, To: []fusion.Number{10100}, Text: "立即转移", Precedence: fusion.Routine}
	s.do(command.MessagePost, post) // the position works on no incident yet
	s.do(command.PositionIncident, state.PositionIncidentChange{Position: 10200, Incident: id})
	message := s.do(command.MessagePost, post)
	placed := s.do(command.CallLog, state.CallRecord{From: 10001, ToDigits: "13800000000", By: "zhang", Start: state.Millis(s.now), Result: "answered"})
	// An answered call may be about anything.
	s.do(command.CallLog, state.CallRecord{FromName: "139", Position: 10200, By: "zhang", Start: state.Millis(s.now), Result: "answered"})
	// A new roll-call must have the ID that the next command will get.
	order := s.do(command.RollCallSet, state.RollCall{ID: fusion.ID{0xff, 0, 0, byte((s.commandCount + 1) >> 8),
		byte(s.commandCount + 1)}, Group: 10100, Lines: 1, By: "zhang", Start: 5, Order: "撤离",
		Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}})
	s.do(command.PatchSet, state.Patch{Name: "联合", Groups: []fusion.Number{10100, 10101}})
	patched := s.entries()[0]
	want := []string{"message/" + message.String(), "call/" + placed.String(), "order/" + order.String(), "entry/" + patched.ID.String()}
	slices.Sort(want)
	got := slices.DeleteFunc(s.items(id), func(i string) bool { return slices.Contains(before, i) })
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("filed %q, want %q", got, want)
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: "已转移"})
	if p := must[state.Position](t)(s.view().Position(10200)); !p.Incident.IsZero() || p.Occupant != "zhang" {
		t.Errorf("the desk still works on it: %+v", p)
	}
	s.refused("incident_closed", command.PositionIncident, state.PositionIncidentChange{Position: 10200, Incident: id})
}

func TestThingsAreFiledOnceAndTakenOutWithATrace(t *testing.T) {
	s := atDesk(t)
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "溃坝"})
	opened := s.items(id)
	unit := state.IncidentItem{Incident: id, Kind: state.UnitItem, Key: "10002"}
	s.do(command.IncidentFile, unit)
	s.do(command.IncidentFile, unit)
	if len(s.items(id)) != len(opened)+1 {
		t.Errorf("%q", s.items(id))
	}
	s.do(command.IncidentUnfile, unit)
	if !slices.Equal(s.items(id), opened) {
		t.Errorf("%q", s.items(id))
	}
	last := must[[]state.Audit](t)(s.view().Audit(1, 1000))
	if a := last[len(last)-1]; a.Action != "incident.unfile" || !strings.HasSuffix(a.Target, "unit/10002") {
		t.Errorf("%+v", a)
	}
	_, key, _ := strings.Cut(opened[0], "/")
	s.refused("item_stays", command.IncidentUnfile, state.IncidentItem{Incident: id, Kind: state.EntryItem, Key: key})
	for _, i := range []state.IncidentItem{{Kind: "song", Key: key}, {Kind: state.MessageItem, Key: "10002"}, {Kind: state.UnitItem, Key: "010002"}, {Kind: state.CallItem}} {
		i.Incident = id
		s.refused("bad_item", command.IncidentFile, i)
	}
	s.refused("incident_unknown", command.IncidentFile, state.IncidentItem{Incident: fusion.ID{9}, Kind: state.UnitItem, Key: "10002"})
}

func TestEveryOpenIncidentIsListedWithWhatBelongsToIt(t *testing.T) {
	s := atDesk(t)
	const many = 1100
	for range many {
		s.do(command.IncidentOpen, state.IncidentOpening{Title: "漫水"})
	}
	if open := must[[]state.Incident](t)(s.view().OpenIncidents()); len(open) != many {
		t.Errorf("%d of %d", len(open), many)
	}
	seen, pages := make(map[fusion.ID]bool), 0
	for after, more := (fusion.ID{}), true; more; pages++ {
		items, last, err := s.view().OpenIncidentItems(after, 500)
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range items {
			if seen[i.Incident] {
				t.Fatalf("%s comes twice", i.Incident) // each has one entry, about its opening
			}
			seen[i.Incident] = true
		}
		after, more = last, !last.IsZero()
	}
	if len(seen) != many || pages != 3 {
		t.Errorf("got the items of %d incidents in %d pages", len(seen), pages)
	}
}

func TestAnEntryIsStruckThroughAndNeverChanged(t *testing.T) {
	s := atDesk(t)
	first := s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Position: 10200, Text: "14:05 张村来电：桥已封闭"})
	correction := s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "是李村", Corrects: first})
	old := must[state.Entry](t)(s.view().Entry(first))
	if old.Text != "14:05 张村来电：桥已封闭" || old.Corrected != correction || old.By != "zhang" {
		t.Errorf("%+v", old)
	}
	// A correction may be corrected too.
	s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "是王村", Corrects: correction})
	s.refused("entry_empty", command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "  "})
	s.refused("bad_entry", command.EntryAdd, state.Entry{Kind: state.PatchedEntry, Text: "x"})
	s.do(command.PatchSet, state.Patch{Name: "联合", Groups: []fusion.Number{10100, 10101}})
	s.refused("entry_not_written", command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "x", Corrects: s.entries()[0].ID})
}

// A node without a quorum holds an entry while others delete the objects that it names.
func TestAnEntryOutlivesWhatItNames(t *testing.T) {
	s := atDesk(t)
	id := s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "断网时记", Position: 10999, Incident: fusion.ID{8}, Corrects: fusion.ID{9}})
	if e := must[state.Entry](t)(s.view().Entry(id)); e.Text != "断网时记" || e.Position != 0 || !e.Incident.IsZero() || !e.Corrects.IsZero() {
		t.Errorf("%+v", e)
	}
}

func TestAPatchLeavesItsTraceInTheLog(t *testing.T) {
	s := atDesk(t)
	id := s.do(command.PatchSet, state.Patch{Name: "联合", Groups: []fusion.Number{10100, 10101}})
	s.do(command.PatchPart, state.IDKey{ID: id})
	all := s.entries()
	if len(all) != 2 || all[0].Kind != state.PartedEntry || all[1].Kind != state.PatchedEntry || all[0].Text != "联合" || len(all[0].Groups) != 2 || all[0].Position != 10200 {
		t.Errorf("%+v", all)
	}
}

func TestIncidentsAndEntriesAreKeptAsLongAsMessages(t *testing.T) {
	s := atDesk(t)
	s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "例行检查"})
	open := s.do(command.IncidentOpen, state.IncidentOpening{Title: "溃坝"})
	closed := s.do(command.IncidentOpen, state.IncidentOpening{Title: "误报"})
	filed := s.do(command.EntryAdd, state.Entry{Kind: state.NoteEntry, Text: "水位 3.2 米", Incident: open})
	s.do(command.IncidentSet, state.IncidentChange{ID: closed, State: state.IncidentClosed, Result: "误报"})
	x := state.ExpireChange{Now: state.Millis(s.now), Messages: state.Millis(s.now + 10_000)}
	for range 2 { // an incident's entries are deleted after it
		s.do(command.Expire, x)
	}
	left := s.entries()
	if len(left) != 2 || left[0].ID != filed || len(must[[]state.Incident](t)(s.view().Incidents(0, 0, fusion.ID{}, 0))) != 1 {
		t.Errorf("left are %+v", left)
	}
	if due := must[bool](t)(s.view().ExpireDue(x)); due {
		t.Error("an open incident keeps retention busy")
	}
}
