package api_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// rawFrame is any message of the server.
type rawFrame struct {
	T, Type, Key string
	Seq          uint64
	Talker       fusion.Number
	Seats        []wire.SeatInfo
	Units        []state.Unit
	Re, Status   int
	Body         json.RawMessage
	Error        wire.Fault
}

type rawClient struct {
	t  *testing.T
	ws *websocket.Conn
}

func openRaw(t *testing.T, h *apitest.House, user, query string) rawClient {
	t.Helper()
	d := websocket.Dialer{TLSClientConfig: h.Client.Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.DialContext(t.Context(), "wss"+strings.TrimPrefix(h.URL, "https")+"/api/v1/ws?"+query,
		http.Header{"Authorization": {"Bearer " + login(t, h, user).Token()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ws.Close() })
	_ = ws.SetReadDeadline(time.Now().Add(2 * time.Minute))
	c := rawClient{t, ws}
	c.say(`{"t":"hello","pace":400}`)
	c.until(func(f rawFrame) bool { return f.T == "welcome" })
	return c
}

func (c rawClient) say(text string) {
	if err := c.ws.WriteMessage(websocket.TextMessage, []byte(text)); err != nil {
		c.t.Fatal(err)
	}
}

// until returns all messages up to and including the awaited one.
func (c rawClient) until(awaited func(rawFrame) bool) (list []rawFrame) {
	c.t.Helper()
	for {
		var f rawFrame
		if err := c.ws.ReadJSON(&f); err != nil {
			c.t.Fatalf("after %+v: %v", list, err)
		}
		if list = append(list, f); awaited(f) {
			return list
		}
	}
}

func patientHouse(t *testing.T) *apitest.House {
	return apitest.New(t, apitest.Options{Config: api.Config{Patience: time.Hour}})
}

func write(h *apitest.House, from, to fusion.Number) fusion.ID {
	return h.Do(command.MessagePost, state.Message{From: from, To: []fusion.Number{to}, Text: "集合", Precedence: fusion.Routine})
}

func isEvent(id fusion.ID) func(rawFrame) bool {
	return func(f rawFrame) bool { return f.Key == id.String() }
}

func TestAPhoneHearsOnlyOfItsOwnConcerns(t *testing.T) {
	h := patientHouse(t)
	alice, bob := openRaw(t, h, "alice", "own=1"), openRaw(t, h, "bob", "")
	var got []rawFrame
	for _, c := range []rawClient{bob, alice} {
		c.say(`{"t":"join","talk":"11001"}`)
		got = c.until(func(f rawFrame) bool { return f.T == "joined" })
	}
	bob.say(`{"t":"press","talks":["11001"]}`)
	got = append(got, alice.until(func(f rawFrame) bool { return f.T == "talk" && f.Talker == bobUnit })...)
	h.Do(command.UnitSet, state.Unit{Number: 12100, Name: "志愿者", Kind: state.PersonUnit})
	h.Do(command.MemberSet, state.Member{Group: group1, Unit: 12100})
	got = append(got, alice.until(isEvent(write(h, 12100, group1)))...)
	for _, f := range got {
		if f.T == "presence" || f.Type == "unit" || f.Type == "member" || len(f.Seats) > 0 {
			t.Errorf("alice got %+v", f)
		}
	}
	if !slices.ContainsFunc(got, func(f rawFrame) bool { return len(f.Units) == 1 && f.Units[0].Name == "志愿者" }) {
		t.Error("the message came before its sender's name")
	}
	alice.say(`{"t":"units","units":[12003,19999]}`)
	alice.until(func(f rawFrame) bool { return len(f.Units) == 1 && f.Units[0].Number == carolUnit })
	bob.until(func(f rawFrame) bool { return f.Type == "member" })

	last := bob.until(isEvent(write(h, carolUnit, bobUnit)))
	alice.until(func(f rawFrame) bool { return f.T == "ping" && f.Seq >= last[len(last)-1].Seq })
}

func TestAMessageRightBehindANewMembershipArrives(t *testing.T) {
	h := patientHouse(t)
	carol, member := openRaw(t, h, "carol", "own=1"), state.Member{Group: group1, Unit: carolUnit}
	for range 50 {
		h.Do(command.MemberSet, member)
		carol.until(isEvent(write(h, bobUnit, group1)))
		h.Do(command.MemberDelete, member)
		secret := write(h, bobUnit, group1)
		if slices.ContainsFunc(carol.until(isEvent(write(h, bobUnit, carolUnit))), isEvent(secret)) {
			t.Fatal("a message arrived after the membership had ended")
		}
	}
}
