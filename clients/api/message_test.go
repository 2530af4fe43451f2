package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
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

func TestAMessageThatIsTooLongEndsTheConnectionAndIsCounted(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	s := must[*sdk.Session](t)(login(t, h, "alice").Open(t.Context(), newEventsOnly, sdk.Handler{}))
	if _, err := s.Offer(t.Context(), strings.Repeat("a", 200<<10)); err == nil {
		t.Fatal("an offer of 200 KiB was answered")
	}
	<-s.Done()
	text, token := "", login(t, h, "dora").Token()
	for range 200 { // the count follows a moment after the client's error
		_, text = readMetrics(t, h, token)
		if strings.Contains(text, `guantong_api_ws_messages_total{t="bad"} 1`) {
			return
		}
		<-time.After(10 * time.Millisecond)
	}
	t.Errorf("not counted:\n%s", text)
}

// A long text must also arrive if a client writes each character as \uXXXX, as Python does.
func TestALongTextAndItsFilesArriveWhole(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice := login(t, h, "alice")
	name := strings.Repeat("山", 83) + ".jpeg"
	file := must[state.Attachment](t)(alice.Upload(t.Context(), name, "image/jpeg", strings.NewReader("x")))
	text := strings.Repeat("汛", state.MaxText)
	m := must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(),
		sdk.Message{To: []fusion.Number{group1}, Text: text, Attachments: []state.Attachment{file}}))
	if m.Text != text || m.Attachments[0].Name != name {
		t.Errorf("%d octets, %q", len(m.Text), m.Attachments[0].Name)
	}
	escaped := `{"to":[11001],"text":"` + strings.Repeat(`\u6c5b`, state.MaxText) + `"}`
	req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodPost, h.URL+"/api/v1/messages", strings.NewReader(escaped)))
	req.Header.Set("Authorization", "Bearer "+alice.Token())
	res := must[*http.Response](t)(h.Client.Do(req))
	if err := res.Body.Close(); err != nil || res.StatusCode != http.StatusOK {
		t.Errorf("%s, %v", res.Status, err)
	}
}

func TestUnreadCallsForHelpComeInPages(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	want := []string{"救命 1", "救命 2", "救命 3", "救命 4", "救命 5"}
	for _, text := range want {
		_ = must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{group1}, Text: text}))
	}
	var got []string
	for cursor, pages := "0", 0; cursor != "" && pages < len(want); pages++ {
		var page wire.MessagePage
		_, text := bearerRequest(t, h, "GET", "/messages?unread_texts=1&limit=2&cursor="+cursor, dora.Token(), "")
		if err := json.Unmarshal([]byte(text), &page); err != nil {
			t.Fatal(err)
		}
		for _, m := range page.Items {
			got = append(got, m.Text)
		}
		cursor = page.Next
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestFlashMessagesAreListedWithoutTheChatter(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	for p := fusion.FlashOverride; p.Valid(); p++ {
		h.Do(command.MessagePost, state.Message{From: 12001, To: []fusion.Number{group1}, Text: "水位", Precedence: p})
	}
	for user, want := range map[string]int{"bob": 2, "carol": 0} {
		_, text := bearerRequest(t, h, "GET", "/messages?flash=1&limit=3", login(t, h, user).Token(), "")
		if strings.Count(text, "水位") != want || strings.Count(text, `"precedence":"flash`) != want {
			t.Errorf("%s got %s", user, text)
		}
	}
}

func TestAMailboxKnowsWhatWasReadAndHowFarOnesOwnHaveCome(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice, bob, dora := login(t, h, "alice"), login(t, h, "bob"), login(t, h, "dora")
	m := must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(),
		sdk.Message{To: []fusion.Number{group1}, Text: "集合", Sign: true}))
	_ = must[state.Receipt](t)(bob.AddReceipt(t.Context(), m.ID, 0, state.Signed))
	for who, c := range map[string]struct {
		client *sdk.Client
		want   int // receipts
	}{"the sender knows of all": {alice, 1}, "a reader of its own": {bob, 1}, "another of none": {dora, 0}} {
		got := must[wire.MessagePage](t)(c.client.Mailbox(t.Context(), group1))
		if len(got.Items) != 1 || len(got.Receipts) != c.want {
			t.Errorf("%s: %+v", who, got)
		}
	}
	if got := must[wire.MessagePage](t)(bob.Mailbox(t.Context(), 0)); got.Receipts[0].State != state.Signed {
		t.Errorf("bob has signed, but is told %+v", got.Receipts)
	}
}

func TestWithoutAQuorumWhatOnlyAddsIsHeldAndSaidSo(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice := login(t, h, "alice")
	h.Record.Answers(nil, true)
	id := sdk.NewID()
	m := must[state.Message](t)(alice.Send(t.Context(), id, sdk.Message{To: []fusion.Number{group1}, Text: "断网"}))
	if m.ID != id || m.Seq != 0 {
		t.Errorf("held message: %+v", m)
	}
	h.Record.Answers(nil, false)
	m = must[state.Message](t)(alice.Send(t.Context(), id, sdk.Message{To: []fusion.Number{group1}, Text: "断网"}))
	if m.ID != id || m.Seq == 0 || m.Text != "断网" {
		t.Errorf("committed message: %+v", m)
	}
}

func TestAProgramGetsProvisionalEventsAndResumesWhereTheSiteGoesOn(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	open := func(who string, after int64) (s *sdk.Session, held chan sdk.HeldMessage, events chan sdk.Event) {
		held, events = make(chan sdk.HeldMessage, 16), make(chan sdk.Event, 16)
		s = must[*sdk.Session](t)(login(t, h, who).Open(t.Context(), after, sdk.Handler{
			Held: func(m sdk.HeldMessage) { held <- m }, Event: func(e sdk.Event) { events <- e }}))
		return s, held, events
	}
	next := func(c chan sdk.HeldMessage) (m sdk.HeldMessage) {
		select {
		case m = <-c:
		case <-time.After(5 * time.Second):
			t.Error("not shown in 5 s")
		}
		return m
	}
	session, bob, events := open("bob", newEventsOnly)
	_, stranger, _ := open("carol", newEventsOnly)
	alice, id := login(t, h, "alice"), sdk.NewID()
	h.Record.Answers(nil, true)
	must[state.Message](t)(alice.Send(t.Context(), id, sdk.Message{To: []fusion.Number{group1}, Text: "断网"}))
	if m := next(bob); m.Message.ID != id || m.Message.Text != "断网" || m.Message.By != "alice" || m.Message.Seq != 0 {
		t.Errorf("shown %+v", m)
	}
	if _, late, _ := open("bob", newEventsOnly); next(late).Message.ID != id {
		t.Error("a client that connected later wasn't shown the message")
	}
	h.Record.TellRefusal(state.Message{ID: sdk.NewID(), To: []fusion.Number{group1}, From: 11010}, "recipient_unknown")
	if m := next(bob); m.Refused != "recipient_unknown" {
		t.Errorf("want a refused message: %+v", m)
	}
	if e := <-events; len(stranger) != 0 || !e.Provisional || e.Key != id.String() || e.Seq != session.Welcome.Seq {
		t.Errorf("carol got %d messages of another group, and bob the event %+v", len(stranger), e)
	}
	h.Record.Answers(nil, false)
	<-session.Done()
	_, _, events = open("bob", int64(session.Welcome.Seq))
	if e := <-events; e.Type != "message" || e.Key != id.String() || e.Provisional || e.Seq != session.Welcome.Seq+1 {
		t.Errorf("after the quorum has returned: %+v", e)
	}
}

func TestAPageFollowsAProvisionalRecordAndReloadsAfterIt(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice := login(t, h, "alice")
	type frame struct {
		T, Type string
		Seq     int64
		Error   struct{ Reason string }
	}
	open := func(after int64) (next func(kinds ...string) frame) {
		ws := openSocket(t, h, alice)
		if err := ws.WriteJSON(map[string]any{"t": "hello", "after": after, "client": "guantong-page"}); err != nil {
			t.Fatal(err)
		}
		return func(kinds ...string) (f frame) {
			for !slices.Contains(kinds, f.T) {
				if err := ws.ReadJSON(&f); err != nil {
					t.Fatal(err)
				}
			}
			return f
		}
	}
	next := open(newEventsOnly)
	next("welcome")
	h.Record.Answers(nil, true)
	must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(), sdk.Message{To: []fusion.Number{group1}, Text: "断网"}))
	e := next("event")
	if e.Type != "message" || !state.IsProvisionalEvent(uint64(e.Seq)) {
		t.Fatalf("the page got %+v", e)
	}
	if f := open(e.Seq)("welcome", "error"); f.T != "welcome" {
		t.Errorf("the page can't resume at the same node: %+v", f)
	}
	h.Record.Answers(nil, false)
	next("bye")
	if f := open(e.Seq)("welcome", "error"); f.Error.Reason != "events_ahead" {
		t.Errorf("the page isn't told to reload: %+v", f)
	}
}

// An alert sounds even if the record can't take it: its sender gets the error, and the others at this node
// know that somebody needs help.
func TestAnAlertThatWaitsSoundsAtTheConsolesOfThisNodeAtOnce(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	sounds := make(chan state.Alert, 4)
	must[*sdk.Session](t)(login(t, h, "dora").Open(t.Context(), newEventsOnly, sdk.Handler{Sound: func(a state.Alert) {
		sounds <- a
	}}))
	alice := login(t, h, "alice")
	for _, refused := range []error{fusion.E(fusion.Full, "disk_reserve", "full"), fusion.E(fusion.Broken, "log_failed", "broken")} {
		h.Record.Answers(refused, false)
		id := sdk.NewID()
		if _, err := alice.Raise(t.Context(), id, wire.AlertRequest{Text: "溃口"}); err == nil {
			t.Errorf("refused %v: %v", refused, err)
		}
		select {
		case a := <-sounds:
			if a.ID != id || a.Text != "溃口" || a.State != state.AlertRaised || a.By != "alice" {
				t.Errorf("%+v", a)
			}
		case <-time.After(5 * time.Second):
			t.Errorf("refused %v: nobody heard it", refused)
		}
	}
}

func TestAShiftLogHoldsAllOfItsTimeHoweverMuchCameSince(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora := login(t, h, "dora")
	first := h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	raised := must[[]state.Alert](t)(dora.Alerts(t.Context()))[0].Raised
	for range state.MaxLimit {
		h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	}
	log := shiftLog(t, h, dora, raised, raised+1)
	if len(log.Alerts) != 1 || log.Alerts[0].ID != first {
		t.Errorf("%d alerts", len(log.Alerts))
	}
}

func TestAShiftLogHasAnEarlierAlertThatWasTakenInItsTime(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dora := login(t, h, "dora")
	taken := h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	h.Do(command.AlertRaise, state.Alert{Unit: bobUnit})
	h.Do(command.AlertAck, state.AlertChange{ID: taken})
	a, _ := state.Find(h.Record, (*state.View).Alert, taken)
	if a.AckedAt <= a.Raised {
		t.Fatalf("raised at %d, taken at %d", a.Raised, a.AckedAt)
	}
	if log := shiftLog(t, h, dora, a.AckedAt, a.AckedAt+1); len(log.Alerts) != 1 || log.Alerts[0].ID != taken {
		t.Errorf("alerts: %+v", log.Alerts)
	}
}

// shiftLog gives the shift log of the test site's position.
func shiftLog(t *testing.T, h *apitest.House, c *sdk.Client, from, to state.Millis) (log wire.ShiftLog) {
	t.Helper()
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "GET", fmt.Sprintf("%s/api/v1/positions/18001/log?from=%d&to=%d", h.URL, from, to), nil))
	r.Header.Set("Authorization", "Bearer "+c.Token())
	res := must[*http.Response](t)(h.Client.Do(r))
	defer func() { _ = res.Body.Close() }()
	if err := json.NewDecoder(res.Body).Decode(&log); err != nil {
		t.Fatal(err)
	}
	return log
}

func TestTheConsolesButtonEndsAnExerciseWithoutAQuorum(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	wantReply(t, h, dora, "PUT /site/exercise", `{"exercise":"防汛"}`, 200, "防汛")
	h.Record.Answers(nil, true)
	wantReply(t, h, dora, "PUT /site/exercise", `{"exercise":""}`, 200, "")
	if site := must[wire.SiteInfo](t)(dora.Site(t.Context())); site.Exercise != "" {
		t.Errorf("the exercise %q goes on", site.Exercise)
	}
}
