package partner_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (s *site) notice(write func(notify.Writer) (state.Notice, error)) fusion.ID {
	s.t.Helper()
	s.now = s.now.Add(time.Second)
	n, err := state.Look(s, func(v *state.View) (state.Notice, error) {
		return write(notify.Writer{View: v, ID: newID(), Now: s.now})
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.do(command.NoticeAdd, n)
	return n.ID
}

func (s *site) warn(text string, to state.Audience) fusion.ID {
	d := notify.WarningDraft{Hazard: "11B03", Colour: warning.Orange, Description: text, Audience: to}
	return s.notice(func(w notify.Writer) (state.Notice, error) { return w.Issue(d) })
}

func (s *site) update(id fusion.ID, d notify.WarningDraft) fusion.ID {
	return s.notice(func(w notify.Writer) (state.Notice, error) { return w.Update(id, d) })
}

func (s *site) list(notice fusion.ID, unit fusion.Number) {
	s.do(command.NoticeList, state.NoticeListing{Notice: notice, Complete: true,
		Recipients: []state.Recipient{{Unit: unit, Why: state.ByName}}})
}

func only(n fusion.Number) state.Audience {
	return state.Audience{NamedOnly: true, Units: []fusion.Number{n}}
}

func TestAPublicWarningStaysPublicUntilItsAllClear(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	id := s.warn("雨大", state.Audience{})
	id = s.update(id, notify.WarningDraft{Colour: warning.Red, Description: "雨更大"})
	s.shows(`雨更大 "red" 区域： 有效至`, "雨大")
	id = s.notice(func(w notify.Writer) (state.Notice, error) { // as release 0.4 could store it
		n, err := w.Update(id, notify.WarningDraft{Description: "内部"})
		n.Audience = only(wang)
		return n, err
	})
	s.shows(`预警已更新 未共享 "red" 区域： 有效至`, "内部 雨更大")
	s.notice(func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, "雨已停") })
	s.shows("预警解除 雨已停", "内部")
	s.warn("又下雨", state.Audience{})
	s.shows("又下雨", "预警解除")
}

func TestAWarningForSomeBecomesPublicOnlyOnRequest(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	id := s.update(s.warn("内部", only(wang)), notify.WarningDraft{Description: "内部"})
	s.shows("", "内部")
	id = s.update(id, notify.WarningDraft{Description: "公开", NewAudience: true})
	s.shows("公开", "内部")
	s.list(id, wang)
	s.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeExpired})
	s.shows("到期", "公开")
}

func TestAWarningThatASiteBelowOnlyShowsUsGoesToNoPartner(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	n, _ := state.Find(s, (*state.View).Notice, s.warn("雨大", state.Audience{}))
	for site, want := range map[fusion.Site]int{0: 1, 2: 0} {
		n.Watched = site
		names, err := state.Look(s, func(v *state.View) ([]string, error) {
			return partner.WarnedBy(v, n, nil, state.MillisOf(s.now))
		})
		if err != nil || len(names) != want {
			t.Errorf("watched for site %d: %v, %v", site, names, err)
		}
	}
}

func TestADeviceOnAWarningsListDoesNotGetItByThePictureToo(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	listed, other := s.addDevice("一号艇"), s.addDevice("二号艇")
	s.list(s.warn("雨大", state.Audience{}), listed.Unit)
	for want, d := range []state.TAKDevice{listed, other} {
		if sight, err := s.gate.Recent(d); err != nil || len(sight.Picture.Warnings) != want {
			t.Errorf("%s: %+v, %v", d.Name, sight.Picture.Warnings, err)
		}
	}
}

func TestThePreviewHasAWarningThatNamesADevice(t *testing.T) {
	s := newSite(t)
	d := s.addDevice("一号艇")
	s.list(s.warn("上游泄洪", only(d.Unit)), d.Unit)
	p, err := s.gate.Preview(s.partner)
	if err != nil || len(p.Warnings) != 0 || len(p.Devices) != 1 || len(p.Devices[0].Warnings) != 1 {
		t.Errorf("%+v, %v", p, err)
	}
}
