package api_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func postText(t *testing.T, c *sdk.Client, age time.Duration, to ...fusion.Number) (state.Message, error) {
	return c.Send(t.Context(), sdk.NewID(), sdk.Message{To: to, Text: "救命", Age: age})
}

func TestOnlyAPhonesStrayMessageGoesToTheDutyRoom(t *testing.T) {
	const group, gone, position = fusion.Number(11001), fusion.Number(19752), fusion.Number(18001)
	h := phoneSite(t, apitest.Options{})
	i := invite(t, login(t, h, "dora"), wire.PhoneInvitationRequest{Groups: []fusion.Number{group}})
	phone, p := enrolPhone(t, h, i.Code, "王芳")
	m := must[state.Message](t)(postText(t, phone, 0, group))
	if m.DutyRoom || m.PassedOn || m.Sign || !slices.Equal(m.To, []fusion.Number{group}) {
		t.Errorf("to its group: %+v", m)
	}
	if m = must[state.Message](t)(postText(t, phone, 0, aliceUnit)); m.Plea == nil || !slices.Contains(m.To, position) {
		t.Errorf("a call for help to another member: %+v", m)
	}
	// A message goes to the duty room if its group was left or is unknown, or if it has no recipient.
	h.Do(command.MemberDelete, state.Member{Group: group, Unit: p.Unit})
	for text, to := range map[string][]fusion.Number{
		"【发往 11001 未能送达，转值班室】救命": {group},
		"【发往 19752 未能送达，转值班室】救命": {gone},
		"救命": nil,
	} {
		m := must[state.Message](t)(postText(t, phone, 0, to...))
		if m.Text != text || !m.DutyRoom || m.PassedOn != strings.Contains(text, "转值班室") || !m.Sign ||
			!slices.Contains(m.To, position) || slices.Contains(m.To, group) {
			t.Errorf("to %v: %+v", to, m)
		}
	}
	_, err := phone.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{gone}})
	wantReason(t, err, "empty_message")
	// A console gets errors instead.
	alice := login(t, h, "alice")
	_, err = postText(t, alice, 0, gone)
	wantReason(t, err, "recipient_unknown")
	_, err = postText(t, alice, 0)
	wantReason(t, err, "bad_recipients")
}

func TestWordsFromBeforeAnExerciseStayReal(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	h.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	for age, want := range map[time.Duration]string{time.Hour: "", 1 << 62: "", 0: "防汛", -time.Second: "防汛"} {
		text := sdk.Message{To: []fusion.Number{dutyPosition}, Text: "有人被困", Age: age} // a real SOS makes all else real
		m := must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(), text))
		q := wire.FieldReportRequest{Form: state.ReportForm{Kind: "QUAKE", Title: "地震"}, Age: age.Milliseconds()}
		r := must[state.Report](t)(alice.GiveReport(t.Context(), sdk.NewID(), q))
		x := must[wire.IncidentReports](t)(dora.Reports(t.Context(), r.Incident))
		if m.Exercise != want || r.Exercise != want || x.Incident.Exercise != want {
			t.Errorf("age %d: message %q, report %q, incident %q", age, m.Exercise, r.Exercise, x.Incident.Exercise)
		}
	}
}

func TestAnAlertIsNotDatedBackByAClockThatWasSetForward(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	q := wire.AlertRequest{Age: (24 * time.Hour).Milliseconds(), Pressed: state.MillisOf(time.Now().Add(-time.Minute))}
	if a := must[state.Alert](t)(login(t, h, "alice").Raise(t.Context(), sdk.NewID(), q)); a.Raised != q.Pressed {
		t.Errorf("raised at %d, want %d", a.Raised, q.Pressed)
	}
}
