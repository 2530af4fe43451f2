package delivery_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestAHandsetsSentTextIsToldFromAFailedOne(t *testing.T) {
	const sent, failed, queued fusion.Number = 10002, 10003, 10004
	s := newSite(t)
	s.addMember(sent, "sent", state.PersonUnit)
	s.addMember(failed, "failed", state.PersonUnit)
	s.addMember(queued, "queued", state.PersonUnit)
	id := s.post(false, group)
	after := func(wait state.Millis) delivery.Summary {
		m, _ := rulebook.Current.View(s).Message(id)
		return s.summary(delivery.NewReader(rulebook.Current.View(s), delivery.Live{
			Now: m.At + wait, Handsets: []fusion.Number{sent, failed, queued},
			Presence: func(fusion.Number) (e presence.Entry) { return e },
			Texted:   func(_ fusion.ID, n fusion.Number) (left, ended bool) { return n == sent, n != queued },
		}), id)
	}
	wantSummary(t, after(5000), "unreachable false {2 0 1 0 0} failed:no_answer queued:only_radio")
	late := after(50_000)
	wantSummary(t, late, "unreachable false {3 0 0 0 0} sent:no_report failed:no_answer queued:only_radio")
	if advice := late.Unreached[0].Advice; advice != delivery.UseRadio {
		t.Errorf("the advice for somebody without a telephone is %q", advice)
	}
	s.receipt(id, sent, state.Delivered)
	wantSummary(t, after(50_000), "unreachable false {2 0 0 1 0} failed:no_answer queued:only_radio")
}

func TestAPhotoIsNotDeliveredToADeviceThatShowsOnlyText(t *testing.T) {
	const warden fusion.Number = 10002
	s := newSite(t)
	s.addMember(warden, "warden", state.PersonUnit)
	id := s.post(false, group)
	s.receipt(id, warden, state.Delivered)
	v := rulebook.Current.View(s)
	m, _ := v.Message(id)
	m.Attachments = []state.Attachment{{Type: "image/jpeg"}}
	live := delivery.Live{Now: m.At, Handsets: []fusion.Number{warden}, Presence: func(fusion.Number) (e presence.Entry) { return e }}
	got, err := delivery.NewReader(v, live).Message(m)
	if err != nil {
		t.Fatal(err)
	}
	wantSummary(t, got, "unreachable false {1 0 0 0 0} warden:only_text")
}
