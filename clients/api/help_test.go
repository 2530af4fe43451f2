package api_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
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

// callOfEndedPhone returns the reply's status and body.
func callOfEndedPhone(t *testing.T, h *apitest.House, q wire.PhoneAlert) string {
	body := strings.NewReader(string(must[[]byte](t)(json.Marshal(q))))
	res := must[*http.Response](t)(h.Client.Post(h.URL+"/api/v1/phones/alert", "application/json", body))
	defer func() { _ = res.Body.Close() }()
	if len(res.Cookies()) > 0 {
		t.Errorf("the phone gets %v", res.Cookies())
	}
	return fmt.Sprint(res.StatusCode, " ", strings.TrimSpace(string(must[[]byte](t)(io.ReadAll(res.Body)))))
}

func TestAPhoneThatHasLostItsLogInCallsForHelpAndGetsNothingBack(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dave := login(t, h, "dave")
	phone, p := enrolPhone(t, h, invite(t, dave, wire.PhoneInvitationRequest{User: "alice"}).Code, "")
	alice, _ := state.Find(h.Record, (*state.View).User, "alice")
	must[string](t)(dave.PutUser(t.Context(), alice, "a-new-long-password"))
	for _, x := range []struct {
		wire.PhoneAlert
		want string
	}{
		{wire.PhoneAlert{Secret: "guessed", Key: true}, "403"},
		{wire.PhoneAlert{Secret: p.Secret, Text: "收到"}, `200 {"raised":false}`},
		{wire.PhoneAlert{Secret: p.Secret, Key: true, Lat: new(28.4), Lon: new(119.5)}, `200 {"raised":true}`},
		{wire.PhoneAlert{Secret: p.Secret, Text: "老人被困", Age: 180_000}, `200 {"raised":true}`},
	} {
		if x.ID = p.ID; !strings.HasPrefix(callOfEndedPhone(t, h, x.PhoneAlert), x.want) {
			t.Errorf("%+v", x)
		}
	}
	got := h.Help.Raised()
	if len(got) != 2 || got[0].Unit != aliceUnit || *got[0].Lat != 28.4 || got[0].Device != got[1].Device ||
		!strings.Contains(got[0].Text, "未鉴权】紧急求救") || !strings.Contains(got[1].Text, "老人被困（3 分钟前") {
		t.Errorf("%+v", got)
	}
	_, err := phone.LoginPhone(t.Context(), p)
	wantReason(t, err, "phone_revoked")
}

func TestARevokedPhonesTextsJoinItsCallForHelp(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	_, p := enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice"}).Code, "")
	h.Do(command.PhoneRevoke, state.IDKey{ID: p.ID})
	write := func(text string, heard bool) {
		t.Helper()
		reply := callOfEndedPhone(t, h, wire.PhoneAlert{ID: p.ID, Secret: p.Secret, Text: text})
		got := h.Help.Raised()
		isShown := len(got) > 0 && strings.Contains(got[len(got)-1].Text, text+"（该设备已不能登录，收不到回复")
		if reply != fmt.Sprintf(`200 {"raised":%t}`, heard) || isShown != heard {
			t.Errorf("%q: %s, %+v", text, reply, got)
		}
	}
	write("晚上回家吃饭\n带两斤米", false)
	write("我在家里\n救命，我被困在屋顶\n东巷七号，有两个小孩", true)

	sos := must[state.Alert](t)(login(t, h, "alice").Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
	write("桥西头第三根柱子", true)
	must[state.Alert](t)(login(t, h, "dora").ClearSeenAlert(t.Context(), sos, "已救出"))
	write("明天见", false)
}

func TestAPhoneCallsForHelpAfterItsUserHasChangedTheirOwnPassword(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	_, p := enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice"}).Code, "")
	if err := login(t, h, "alice").ChangePassword(t.Context(), apitest.Password, "a-new-long-password"); err != nil {
		t.Fatal(err)
	}
	reply := callOfEndedPhone(t, h, wire.PhoneAlert{ID: p.ID, Secret: p.Secret, Key: true})
	if got := h.Help.Raised(); len(got) != 1 || got[0].Unit != aliceUnit || !strings.Contains(got[0].Text, "未鉴权") {
		t.Errorf("%s: %+v", reply, got)
	}
}

func TestAPhoneThatTheRecordHasForgottenCallsForHelpUnderItsOwnName(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	_, p := enrolPhone(t, h, invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "王芳")
	h.Do(command.PhoneRevoke, state.IDKey{ID: p.ID})
	later := state.MillisOf(time.Now().Add(time.Hour))
	h.Do(command.Expire, state.ExpireChange{Now: later, Messages: later})
	if _, there := state.Find(h.Record, (*state.View).EnrolledPhone, p.ID); there {
		t.Fatal("the record still has the phone")
	}
	reply := callOfEndedPhone(t, h, wire.PhoneAlert{ID: p.ID, Secret: p.Secret, Name: "王芳", Key: true})
	if got := h.Help.Raised(); len(got) != 1 || !strings.HasPrefix(got[0].Text, "【手机 王芳 未鉴权】") {
		t.Errorf("%s: %+v", reply, got)
	}
}

func TestAnEndDoesNotClearAPressThatItsAuthorHasNotSeen(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	seen := must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
	again := must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Text: "水进屋了"}))
	_, err := dora.ClearSeenAlert(t.Context(), seen, "误报")
	wantReason(t, err, "alert_pressed_again")
	if open := must[[]state.Alert](t)(dora.Alerts(t.Context())); len(open) != 1 || open[0].Text != "水进屋了" {
		t.Errorf("open: %+v", open)
	}
	if a := must[state.Alert](t)(dora.ClearSeenAlert(t.Context(), again, "已救出")); a.State != state.AlertCleared {
		t.Errorf("%+v", a)
	}
}
