package notify_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAMessageForTheWholeCountyEndsTheWarningThatStayed(t *testing.T) {
	const county, township = "331124000000", "331124100000"
	at := func(r notify.Received, colour warning.Colour, code warning.Division) notify.Received {
		p := &r.Warning.Parts[0]
		p.Colour, p.Area = colour, warning.Area{{Divisions: []warning.Division{code}}}
		p.Texts[0].Headline = "云溪县气象台发布暴雨" + colour.Name() + "预警"
		return r
	}
	for _, last := range []warning.Kind{warning.Update, warning.Cancel} {
		withIntake(t, func(s intakeSite) {
			r := at(s.file("one-code-1.xml"), warning.Orange, county)
			orange := s.expect(r, "", 3)
			r = at(s.following(r, warning.Update, "其他乡镇暴雨橙色预警继续有效。"), warning.Red, township)
			red := s.expect(r, "", 1)
			if s.expect(r, "", 0); s.notice(red).Orphan || !s.notice(orange).Open() {
				s.t.Errorf("%+v", s.notice(red))
			}
			if r = s.following(r, last, "降雨减弱。"); last == warning.Update {
				s.expect(at(r, warning.Yellow, county), "", 3)
			} else {
				held := s.expect(at(r, warning.Red, county), "held ambiguous", 0)
				if notes := fmt.Sprint(s.arrivals(state.ArrivalHeld)[0].Notes); !strings.Contains(notes, "暴雨橙色预警") {
					s.t.Errorf("the dispatcher isn't told what else would end: %s", notes)
				}
				s.must(s.release(held))
				s.settle()
			}
			if s.notice(orange).Open() || s.notice(red).Open() {
				s.t.Errorf("after the %s a warning is still in force", last)
			}
		})
	}
}
