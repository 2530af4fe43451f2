package api_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk"
)

// bearerRequest sends a request with a bearer token and gives the answer's status and body. Equal requests
// get the same ID.
func bearerRequest(t *testing.T, h *apitest.House, method, path, bearer, body string) (int, string) {
	t.Helper()
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1"+path, strings.NewReader(body)))
	r.Header.Set("Authorization", "Bearer "+bearer)
	id := sha256.Sum256([]byte(method + path + body))
	r.Header.Set("Idempotency-Key", hex.EncodeToString(id[:16]))
	res := must[*http.Response](t)(h.Client.Do(r))
	defer func() { _ = res.Body.Close() }()
	return res.StatusCode, string(must[[]byte](t)(io.ReadAll(res.Body)))
}

// createLink makes a link as an administrator.
func createLink(t *testing.T, h *apitest.House, request string) (link wire.SituationLinkReply) {
	t.Helper()
	code, text := bearerRequest(t, h, "POST", "/situation/links", login(t, h, "dave").Token(), request)
	if err := json.Unmarshal([]byte(text), &link); err != nil || code != http.StatusOK {
		t.Fatalf("%d %s", code, text)
	}
	return link
}

func situationOf(t *testing.T, h *apitest.House, secret string) (out wire.Situation) {
	t.Helper()
	code, text := bearerRequest(t, h, "GET", "/situation", secret, "")
	if err := json.Unmarshal([]byte(text), &out); err != nil || code != http.StatusOK {
		t.Fatalf("%d %s", code, text)
	}
	return out
}

func TestALinkOpensTheSituationAtEveryNodeAndNothingElse(t *testing.T) {
	var clockOffset atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }})
	other := apitest.New(t, apitest.Options{Beside: h})
	dave := login(t, h, "dave").Token()
	link := createLink(t, h, `{"name":"指挥大厅"}`)
	if again := createLink(t, h, `{"name":"指挥大厅"}`); again.Secret != link.Secret || len(link.Secret) < 40 {
		t.Errorf("the same request gives another secret: %q, %q", link.Secret, again.Secret)
	}
	for _, node := range []*apitest.House{h, other} {
		if got := situationOf(t, node, link.Secret); got.Site != "测试站" || got.Time == 0 {
			t.Errorf("%+v", got)
		}
	}
	for _, path := range []string{"/me", "/site", "/groups", "/messages", "/alerts", "/calls", "/events", "/status", "/nodes", "/situation/links", "/ws"} {
		if code, text := bearerRequest(t, h, "GET", path, link.Secret, ""); code != http.StatusUnauthorized {
			t.Errorf("the link opens %s: %d %s", path, code, text)
		}
	}
	for _, bearer := range []string{"", "x", dave, link.Secret + "x"} {
		if code, text := bearerRequest(t, h, "GET", "/situation", bearer, ""); code != http.StatusForbidden ||
			!strings.Contains(text, "link_unknown") {
			t.Errorf("%q is let in: %d %s", bearer, code, text)
		}
	}
	if code, _ := bearerRequest(t, h, "POST", "/situation/links", login(t, h, "dora").Token(),
		`{"name":"x"}`); code != http.StatusForbidden {
		t.Errorf("a dispatcher makes a link: %d", code)
	}
	if code, text := bearerRequest(t, h, "GET", "/situation/links", dave, ""); code != http.StatusOK ||
		!strings.Contains(text, "指挥大厅") || strings.Contains(text, link.Secret) || strings.Contains(text, "hash") {
		t.Errorf("%d %s", code, text)
	}

	// A link ends when it expires, or when it is revoked.
	short := createLink(t, h, fmt.Sprintf(`{"name":"演练","expires":%d}`, time.Now().Add(time.Hour).UnixMilli()))
	situationOf(t, h, short.Secret)
	clockOffset.Store(int64(2 * time.Hour))
	if _, text := bearerRequest(t, h, "GET", "/situation", short.Secret, ""); !strings.Contains(text, "link_expired") {
		t.Error(text)
	}
	clockOffset.Store(0)
	if code, text := bearerRequest(t, h, "DELETE", "/situation/links/"+link.Link.ID.String(), dave,
		""); code != http.StatusNoContent {
		t.Fatal(text)
	}
	for _, node := range []*apitest.House{h, other} {
		if code, text := bearerRequest(t, node, "GET", "/situation", link.Secret, ""); code != http.StatusForbidden ||
			!strings.Contains(text, "link_revoked") {
			t.Errorf("revoked: %d %s", code, text)
		}
	}
}

func TestOneLinkCannotAskWithoutEnd(t *testing.T) {
	now := time.Now()
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return now }})
	busy, calm := createLink(t, h, `{"name":"a"}`).Secret, createLink(t, h, `{"name":"b"}`).Secret
	for range 200 {
		if code, _ := bearerRequest(t, h, "GET", "/situation", busy, ""); code == http.StatusTooManyRequests {
			situationOf(t, h, calm)
			return
		}
	}
	t.Error("200 requests at the same moment weren't limited")
}

// deskWithCalls is a switchboard with the given calls.
type deskWithCalls struct {
	api.Desk
	calls []wire.CallInfo
}

func (r deskWithCalls) Calls() []wire.CallInfo                      { return append([]wire.CallInfo(nil), r.calls...) }
func (deskWithCalls) Subscribe(func(wire.CallInfo)) (cancel func()) { return func() {} }

func TestTheSituationNamesWhatIsUrgentTheWorstFirst(t *testing.T) {
	h := apitest.New(t, apitest.Options{Desk: deskWithCalls{calls: []wire.CallInfo{
		{ID: fusion.ID{1}, State: "queued", FromName: "渔船 13800000000", Position: dutyPosition, Since: 2000},
		{ID: fusion.ID{2}, State: "answered", Since: 500},
		{ID: fusion.ID{3}, State: "queued", Digits: "119", Since: 1000},
	}}})
	old := h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit, Group: group1, Text: "溃口"})
	taken := h.Do(command.AlertRaise, state.Alert{Unit: bobUnit})
	h.Do(command.AlertAck, state.AlertChange{ID: taken})
	fresh := h.Do(command.AlertRaise, state.Alert{Unit: carolUnit, Text: strings.Repeat("水", 500)})
	h.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{dutyPosition}, Text: "请示：是否转移",
		Sign: true, Precedence: fusion.Flash})
	order := apitest.NewID()
	called := []state.RollEntry{{Unit: aliceUnit, State: state.RollAnswered}, {Unit: bobUnit, State: state.RollSilent},
		{Name: "DMR 2", Net: "dmr", State: state.RollWaiting}}
	h.DoAs(order, command.RollCallSet,
		state.RollCall{ID: order, Group: group1, Lines: 1, Start: 5000, Order: "全体立即撤离", Called: called})

	h.Do(command.IncidentOpen, state.IncidentOpening{Title: "未定级"})
	h.Do(command.IncidentOpen, state.IncidentOpening{Title: "大堤溃口", Place: "江心洲", Level: 2})
	leave := h.Presence.Enter(carolUnit, "phone")
	leave()

	got := situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret)
	var list bytes.Buffer
	for _, x := range got.Items {
		fmt.Fprintln(&list, x.Kind, x.State, x.Who, x.Where, x.Count, x.Of, x.Names)
	}
	want := strings.Join([]string{
		"alert raised alice 一组 0 0 []",
		"alert raised carol  0 0 []",
		"alert acknowledged bob  0 0 []",
		"text unclear alice  1 0 []",
		"deadline phone 大堤溃口  0 0 []",
		"deadline written 大堤溃口  0 0 []",
		"incident 2 大堤溃口 江心洲 0 0 []",
		"incident  未定级  0 0 []",
		"order late  一组 2 3 [bob DMR 2]",
		"call queued 119  0 0 []",
		"call queued 渔船 138****0000 值班席 0 0 []",
		"unsigned  alice 值班席 1 0 []",
		"person phone carol  0 0 []",
	}, "\n") + "\n"
	if list.String() != want || got.Items[0].ID != old.String() || got.Items[1].ID != fresh.String() {
		t.Errorf("got\n%swant\n%s", list.String(), want)
	}
	if n := len([]rune(got.Items[1].What)); n > 80 {
		t.Errorf("a text of %d characters", n)
	}
	if strings.Contains(fmt.Sprint(got), "转移") {
		t.Error("the situation reveals a message's text")
	}
}

func TestTheSituationTellsWhoTalks(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	floor := make(chan talk.Indication, 64)
	s := must[*sdk.Session](t)(login(t, h, "alice").Open(t.Context(), newEventsOnly,
		sdk.Handler{Floor: func(i talk.Indication) { floor <- i }}))
	group := fusion.GroupTalk(group1)
	must[wire.TalkState](t)(s.Join(t.Context(), group, false))
	must[fusion.ID](t)(s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{group}}))
	awaitFloor(t, floor, talk.Granted)
	got := situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret).Items
	if len(got) != 1 || got[0].Kind != "talk" || got[0].Who != "alice" || got[0].Where != "一组" || got[0].Since == 0 {
		t.Errorf("%+v", got)
	}
}

func TestTheSituationCountsWhatItLeavesOut(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	for range 70 {
		h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	}
	got := situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret)
	if got.Counts["alert"] != 70 || len(got.Items) != 50 {
		t.Errorf("%v, %d items", got.Counts, len(got.Items))
	}
}

func TestTheScreenListsAlertsAndReportsAsTheQueueDoes(t *testing.T) {
	h, now := apitest.New(t, apitest.Options{}), state.MillisOf(time.Now())
	h.API.Sound(state.Alert{ID: fusion.ID{7}, Unit: aliceUnit, Raised: now - 1})
	h.API.Sound(state.Alert{ID: fusion.ID{8}, Unit: bobUnit, Raised: now - 2})
	form := state.ReportForm{Kind: "FIRE", Title: "仓库起火", Counts: map[string]int{"dead": 1}}
	must[state.Report](t)(login(t, h, "alice").GiveReport(t.Context(), sdk.NewID(), wire.FieldReportRequest{Form: form}))
	got := plainScreen(t, h)
	if alerts := itemsOfKind(got, "alert"); len(alerts) != 2 || alerts[0].Who != "bob" {
		t.Errorf("the longest wait isn't first: %+v", alerts)
	}
	if reports := itemsOfKind(got, "incoming"); len(reports) != 1 || reports[0].State != "casualties" {
		t.Errorf("the reports are %+v", reports)
	}
}

func TestTheScreenShowsATypedCallForHelpUntilADispatcherHasReadIt(t *testing.T) {
	var clockOffset atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }})
	secret := createLink(t, h, `{"name":"大厅"}`).Secret
	pleas := func() int {
		clockOffset.Add(int64(2 * time.Second)) // an answer is kept for a second
		return situationOf(t, h, secret).Counts["text"]
	}
	post := func(user, path, body string) (m state.Message) {
		code, text := bearerRequest(t, h, "POST", path, login(t, h, user).Token(), body)
		if err := json.Unmarshal([]byte(text), &struct{ ID *fusion.ID }{&m.ID}); err != nil || code != http.StatusOK {
			t.Fatalf("%s: %d %s", path, code, text)
		}
		return m
	}
	say := func(user, text string) fusion.ID {
		return post(user, "/messages", fmt.Sprintf(`{"to":[11001],"text":%q}`, text)).ID
	}
	say("alice", "没有人被困")
	say("dora", "请核实被困人数")
	plea := say("alice", "救命，水到二楼了")
	receipts := "/messages/" + plea.String() + "/receipts"
	post("bob", receipts, `{"state":"read"}`) // a teammate
	if got := pleas(); got != 1 {
		t.Errorf("the screen has %d calls for help", got)
	}
	post("dora", "/positions/18001/take", "{}")
	post("dora", receipts, `{"recipient":18001,"state":"read"}`)
	if got := pleas(); got != 0 {
		t.Errorf("after the dispatcher has read it, the screen has %d", got)
	}
}

func TestTheScreenListsATextThatCallsForHelpBeforeOlderOnes(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	for i, text := range []string{"几点来电", "救命"} {
		h.Do(command.MessagePost, state.Message{To: []fusion.Number{dutyPosition}, Text: text, Precedence: fusion.Immediate,
			Outside: &state.Outside{Number: fmt.Sprint("1399999000", i), Name: fmt.Sprint("村民", i)}})
	}
	var writers []string
	for _, x := range situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret).Items {
		if x.Kind == "text" {
			writers = append(writers, x.Who)
		}
	}
	if got := fmt.Sprint(writers); got != "[村民1 村民0]" {
		t.Error(got)
	}
}

func TestTheScreenShowsAThreadThatHasWaitedThreeMinutes(t *testing.T) {
	var clockOffset atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }})
	secret := createLink(t, h, `{"name":"大厅"}`).Secret
	after := func(d time.Duration) int {
		clockOffset.Add(int64(d))
		return situationOf(t, h, secret).Counts["unopened"]
	}
	code, text := bearerRequest(t, h, "POST", "/messages", login(t, h, "alice").Token(), `{"to":[11001],"text":"车没油了，天快黑了"}`)
	var m struct{ ID string }
	if err := json.Unmarshal([]byte(text), &m); err != nil || code != http.StatusOK {
		t.Fatal(code, text)
	}
	if early, late := after(0), after(4*time.Minute); early != 0 || late != 1 {
		t.Errorf("at once the screen has %d threads, and later %d", early, late)
	}
	// The dispatcher is at no position, and no member of the group.
	if code, text := bearerRequest(t, h, "POST", "/messages/"+m.ID+"/receipts", login(t, h, "dora").Token(),
		`{"state":"read"}`); code != http.StatusOK {
		t.Fatal(code, text)
	}
	if got := after(2 * time.Second); got != 0 {
		t.Errorf("after the dispatcher has read it, the screen has %d", got)
	}
}

func TestTheScreenShowsAReportUntilADispatcherHasTakenItOver(t *testing.T) {
	var clockOffset atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }})
	secret, id := createLink(t, h, `{"name":"大厅"}`).Secret, sdk.NewID()
	form := state.ReportForm{Kind: "FIRE", Title: "仓库起火"}
	_ = must[state.Report](t)(login(t, h, "alice").GiveReport(t.Context(), id, wire.FieldReportRequest{Form: form}))
	if s := situationOf(t, h, secret); s.Counts["incoming"] != 1 {
		t.Errorf("the screen has %+v", s.Items)
	}
	_ = must[state.Report](t)(login(t, h, "dora").ReceiveReport(t.Context(), id, wire.ReportTakeOver{}))
	clockOffset.Add(int64(2 * time.Second))
	if s := situationOf(t, h, secret); s.Counts["incoming"] != 0 {
		t.Errorf("after 签收 the screen has %+v", s.Items)
	}
}

func TestTheSituationShowsAnAlertThatIsNotRecordedYet(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	link := createLink(t, h, `{"name":"大厅"}`)
	h.API.Sound(state.Alert{ID: fusion.ID{7}, Unit: 12001, Text: "救命"})
	recorded := must[state.Alert](t)(login(t, h, "bob").Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
	h.API.Sound(recorded) // it must not count twice
	if got := situationOf(t, h, link.Secret); got.Counts["alert"] != 2 {
		t.Errorf("the screen shows %+v", got.Items)
	}
}

func TestTheSituationShowsAPleaThatIsHeld(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	link, alice := createLink(t, h, `{"name":"大厅"}`), login(t, h, "alice")
	h.Record.Answers(nil, true)
	for _, text := range []string{"救命", "已到达"} {
		_, _ = alice.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{group1}, Text: text}) // held
	}
	if got := situationOf(t, h, link.Secret); got.Counts["text"] != 1 {
		t.Errorf("the screen shows %+v", got.Items)
	}
}

func TestTheScreenCountsCallersWhoWaitToBeCalledBack(t *testing.T) {
	h, now := apitest.New(t, apitest.Options{}), state.MillisOf(time.Now())
	for _, c := range []state.CallRecord{
		{Outside: true, Start: now - 2},
		{Outside: true, Start: now - 1, Answered: now, By: "dora"},
		{Outside: true, Start: now, Returned: true},
		{Outside: true, Start: now - 3*3600_000},
		{Outside: true, Start: now - 13*3600_000}, // time ends nothing that is owed
		{Outside: true, Start: now, By: "system", ToDigits: "13999990000"},
		{FromName: "预警叫应", ToDigits: "13999990000", Start: now},
		{From: 10802, To: 10803, Start: now},
	} {
		c.Result = "missed"
		h.Do(command.CallLog, c)
	}
	items := situationOf(t, h, createLink(t, h, `{"name":"大厅"}`).Secret).Items
	i := slices.IndexFunc(items, func(x wire.SituationItem) bool { return x.Kind == "missed" })
	if i < 0 || items[i].Count != 4 || items[i].Since != now-13*3600_000 {
		t.Errorf("%+v", items)
	}
	_, text := bearerRequest(t, h, "GET", "/calls/log?unreturned=1", login(t, h, "dora").Token(), "")
	if n := strings.Count(text, `"missed"`); n != 5 {
		t.Errorf("the desk gets %d calls: %s", n, text)
	}
}
