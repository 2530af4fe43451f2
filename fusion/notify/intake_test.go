package notify_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// intakeSite is a county with the heads of three townships, ten minutes after the files in testdata were sent.
type intakeSite struct {
	*site
	node *node
}

var filesSent = time.Date(2026, 12, 26, 15, 0, 0, 0, warning.Beijing())

func withIntake(t *testing.T, test func(s intakeSite)) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.skew.Store(int64(time.Until(filesSent.Add(10 * time.Minute))))
		for i, d := range []warning.Division{"331124100000", "331124201000", "331124101000"} {
			unit, org := fusion.Number(10001+i), "云溪县/"+[]string{"东岭镇", "西溪乡", "南湾镇"}[i]
			s.do(command.UnitSet, state.Unit{Number: unit, Name: "人" + unit.String(), Org: org, Kind: state.PersonUnit})
			s.do(command.ContactSet, state.Contact{Unit: unit, Division: d, Mobiles: []string{mobile(unit)}})
		}
		test(intakeSite{s, s.start("a", "sms")})
	})
}

func (s intakeSite) read(data []byte, err error) notify.Received {
	s.must(err)
	list, err := warningfile.Read(data)
	s.must(err)
	return notify.Received{Warning: list[0].Warning, Notes: list[0].Notes, Source: list[0].Warning.ID.Sender}
}

func (s intakeSite) file(name string) notify.Received { return s.read(os.ReadFile("testdata/" + name)) }

// expect receives a message, and checks where it is set aside and how many texts it causes.
func (s intakeSite) expect(r notify.Received, aside string, texts int) fusion.ID {
	s.t.Helper()
	before := len(s.sent("sms", ""))
	taken, err := s.node.Receive(s.t.Context(), r)
	s.must(err)
	s.settle()
	got := strings.TrimSpace(fmt.Sprint(taken.Aside, " ", taken.Why))
	if sent := s.sent("sms", "")[before:]; got != aside || len(sent) != texts {
		s.t.Fatalf("got %q and %v, want %q and %d texts", got, sent, aside, texts)
	}
	if aside != "" && !s.notice(taken.ID).ID.IsZero() {
		s.t.Fatal("it is a notice, so outlets and other sites get it")
	}
	return taken.ID
}

func (s intakeSite) settle() { s.runUntil(time.Since(s.began) + 5*time.Second) }

func (s *site) release(id fusion.ID, divisions ...string) error {
	x, err := state.Look(s, func(v *state.View) (state.ArrivalRelease, error) {
		return notify.Writer{View: v, Now: s.now()}.Release(id, notify.ReleaseDraft{Divisions: divisions})
	})
	if err != nil {
		return err
	}
	return s.apply(command.ArrivalRelease, s.newID(), x)
}

func (s intakeSite) arrivals(kept state.ArrivalState) []state.WarningArrival {
	list, err := state.Look(s,
		func(v *state.View) ([]state.WarningArrival, error) { return v.Arrivals(kept, fusion.ID{}, 500) })
	s.must(err)
	return list
}

func (s intakeSite) dutyLog() []state.Entry {
	list, err := state.Look(s, func(v *state.View) ([]state.Entry, error) { return v.Entries(0, 0, fusion.ID{}, 10) })
	s.must(err)
	return list
}

func (s intakeSite) around(lat, lon float64) notify.Received {
	r := s.file("far-away-1.xml")
	r.Warning.ID.Identifier = fmt.Sprint(lat)
	ring := warning.Polygon{{Lat: lat, Lon: lon}, {Lat: lat + 1, Lon: lon}, {Lat: lat, Lon: lon + 1},
		{Lat: lat, Lon: lon}}
	r.Warning.Parts[0].Area = warning.Area{{Polygons: []warning.Polygon{ring}}}
	return r
}

func TestDistantAndOldWarningsAreFoldedSilentlyForAWeek(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		far := s.expect(s.file("far-away-1.xml"), "folded elsewhere", 0)
		s.expect(s.file("old-1.xml"), "folded old", 0)
		s.expect(s.around(-20, -170), "folded elsewhere", 0)
		for i := range 40 {
			_, err := s.node.Receive(t.Context(), s.nmc(230100+i, 0, "发布暴雪红色"))
			s.must(err)
		}
		s.settle()
		folded := s.arrivals(state.ArrivalFolded)
		if len(folded) != 43 || folded[0].Original != nil || len(s.dutyLog())+len(s.sent("broadcast", "")) > 0 {
			s.t.Errorf("%d folded; the log has %v", len(folded), s.dutyLog())
		}
		if err := s.release(far); fusion.ReasonOf(err) != "area_elsewhere" {
			s.t.Errorf("a release to nobody: %v", err)
		}
		s.expect(s.around(28, 119), "held unplaced", 0)
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now().AddDate(0, 0, 8).UnixMilli())})
		if len(s.arrivals(state.ArrivalFolded)) != 0 || len(s.arrivals(state.ArrivalHeld)) != 1 {
			s.t.Error("after a week only the held one should remain")
		}
	})
}

func TestTheTownshipsInTheTextAreReached(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		id := s.expect(s.file("one-code-1.xml"), "", 2)
		if s.recipient(id, 10002).Why != state.InArea || !strings.Contains(fmt.Sprint(s.notice(id).Notes), "西溪乡") {
			s.t.Errorf("%+v", s.notice(id))
		}
	})
}

func TestAnAddedTownshipStaysAlthoughTheNotesWereFull(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		r := s.file("one-code-1.xml")
		for i := range 50 {
			r.Notes.Add("fault %d", i)
		}
		s.expect(r, "", 2)
		update := s.expect(s.following(r, warning.Update, "雨势加大。"), "", 2)
		if why := s.recipient(update, 10002).Why; why != state.InArea {
			s.t.Errorf("the added township's head is listed as %q", why)
		}
	})
}

func TestADescriptionOfElementsGivesWayToTheHeadline(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		n := s.notice(s.expect(s.file("markup-1.xml"), "", 3))
		for _, text := range []string{s.sent("sms", "")[0].text, notify.SpokenText(n, 0)} {
			if text != "云溪县气象台12月26日15时00分发布云溪县台风红色预警" || !strings.Contains(fmt.Sprint(n.Notes), "elements") {
				s.t.Errorf("%s: %v", text, n.Notes)
			}
		}
	})
}

func TestAnEntryOfTheNationalListWarnsItsCounty(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		n := s.notice(s.expect(s.file("json-1.json"), "", 3))
		got := fmt.Sprintln(n.Part(0).Hazard.Name(), n.Colour, n.Part(0).Area.Divisions(),
			n.Warning.End().IsZero())
		if got != "暴雨 red [331124000000] true\n" || !n.Warning.ID.Sent.Equal(filesSent) {
			s.t.Errorf("%s sent %v", got, n.Warning.ID.Sent)
		}
		s.expect(s.nmc(330000, 0, "发布山洪灾害橙色"), "held unplaced", 0)
	})
}

func TestADispatcherReleasesOrDismissesAHeldWarning(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		id, other := s.expect(s.around(28, 119), "held unplaced", 0), s.expect(s.around(30, 121), "held unplaced", 0)
		s.must(s.release(id, "331124201"))
		s.do(command.ArrivalClose, state.ArrivalClosing{ID: other, Why: state.ArrivalDismissed})
		s.settle()
		s.expect(s.around(28, 119), "", 0)
		s.expect(s.around(30, 121), "closed dismissed", 0)
		if sent := s.sent("sms", ""); len(sent) != 1 || sent[0].to != mobile(10002) ||
			!strings.Contains(sent[0].text, "西溪乡") {
			s.t.Errorf("%v", sent)
		}
		for _, words := range []string{"待值班员处理", "经核实后转发", "不予转发"} {
			if !strings.Contains(fmt.Sprint(s.dutyLog()), words) {
				s.t.Errorf("the duty log lacks %s", words)
			}
		}
		if err := s.release(id); fusion.ReasonOf(err) != "arrival_decided" {
			s.t.Errorf("a second release: %v", err)
		}
	})
}

func TestAWrongClockFoldsNoWarningAway(t *testing.T) {
	const year = int64(365 * 24 * time.Hour)
	withIntake(t, func(s intakeSite) {
		s.skew.Add(-year)
		s.expect(s.nmc(331124, 0, "发布大雾黄色"), "", 3)
	})
	withIntake(t, func(s intakeSite) {
		s.skew.Add(20 * year)
		s.must(s.release(s.expect(s.file("markup-1.xml"), "held maybe_old", 0)))
		if s.settle(); len(s.sent("sms", "")) != 3 {
			s.t.Error("the released warning has expired")
		}
		r := s.file("json-1.json")
		r.SourceTime = s.now()
		s.expect(r, "held maybe_old", 0) // it has no end, and its service still lists it
		r.SourceTime = filesSent
		s.expect(r, "", 3)
	})
}
