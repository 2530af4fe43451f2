package server

import (
	"net/http"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/peer"
)

// A program at a node without a quorum is shown a message at once. When there is a quorum again, it gets the site's
// event once.
func TestAMessageAtANodeWithoutAQuorumIsShownThereAtOnceAndOnce(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	isolated := r.Nodes[2]
	held, events := make(chan sdk.HeldMessage, 64), make(chan sdk.Event, 1024)
	reader := r.newParty("reader", 10061)
	c := sdk.New("https://"+isolated.HTTP, sdk.Options{TLS: insecure(), Dial: peer.DialPatiently})
	r.Until(20*time.Second, "the reader to be let in", func() bool {
		_, err := c.Login(t.Context(), reader.name, reader.pass, "")
		return err == nil
	})
	watch := func(after int64) *sdk.Session {
		s, err := c.Open(t.Context(), after,
			sdk.Handler{Held: func(m sdk.HeldMessage) { held <- m }, Event: func(e sdk.Event) { events <- e }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	session := watch(onlyNewEvents)
	for _, n := range r.Nodes[:2] {
		if err := n.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Signal(syscall.SIGCONT) })
	}
	r.Until(20*time.Second, "the node to have no leader", func() bool { return r.Status(isolated).Record.Leader == "" })
	id := sdk.NewID()
	var answer wire.Held
	m := wire.MessageRequest{To: []fusion.Number{10061}, Text: "断网", Precedence: fusion.Routine}
	begun := time.Now()
	if err := isolated.Session.Load().CallAs(t.Context(), id, http.MethodPost, "/messages", m, &answer); err != nil || !answer.Held {
		t.Fatalf("%+v, %v", answer, err)
	}
	select {
	case got := <-held:
		if got.Message.ID != id || got.Message.Text != "断网" || got.Refused != "" {
			t.Errorf("shown %+v", got)
		}
		t.Logf("shown after %v", time.Since(begun))
	case <-time.After(3 * time.Second):
		t.Error("the held message wasn't shown to the reader")
	}
	for _, n := range r.Nodes[:2] {
		if err := n.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
	}
	r.Until(20*time.Second, "the provisional record to end", func() bool { return session.Err() != nil })
	watch(int64(max(session.Last(), session.Welcome.Seq)))
	eventCount := 0
	r.Until(20*time.Second, "the site to have it", func() bool {
		for len(events) > 0 {
			if e := <-events; e.Type == "message" && e.Key == id.String() && !e.Provisional {
				eventCount++
			}
		}
		return eventCount > 0 && r.Status(isolated).Record.Held == 0 && r.AppliedSpread() == 0
	})
	for _, n := range r.Nodes {
		if counts := r.MessageCounts(n); counts[id.String()] != 1 || eventCount != 1 {
			t.Errorf("%s has the message %d times, and the reader got %d events; want 1 and 1",
				n.ID, counts[id.String()], eventCount)
		}
	}
	if len(held) != 0 {
		t.Errorf("shown again: %+v", <-held)
	}
}

func TestAnOrderAndAWarningAtTheLastServerOutliveItsRestart(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	last, villager := r.Nodes[2], r.newParty("villager", 10061)
	r.Until(20*time.Second, "all nodes to know the villager", func() bool { return r.AppliedSpread() == 0 })
	r.Nodes[0].Process.Kill()
	r.Nodes[1].Process.Kill()
	// The dispatcher begins before the node has given up waiting for a leader.
	r.Until(20*time.Second, "the node to have no leader", func() bool { return r.Status(last).Record.Leader == "" })
	post := func(path string, body, out any) {
		t.Helper()
		if err := last.Session.Load().Call(t.Context(), http.MethodPost, path, body, out); err != nil {
			t.Fatal(path, err)
		}
	}
	var area state.Group
	var order wire.GivenOrder
	var notice wire.NoticeInfo
	post("/groups/temporary", map[string]any{"name": "北岸", "minutes": 60, "units": []fusion.Number{villager.unit}}, &area)
	post("/orders", map[string]any{"group": area.Number, "text": "立即撤离"}, &order)
	post("/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Divisions: []string{"331124"}}, &notice)
	hasAll := func(n *siteNode) bool {
		api := n.Session.Load()
		orders, _ := peer.List[state.RollCall](t.Context(), api, "/roll-calls")
		isListed := func(x state.RollCall) bool { return x.ID == order.ID && x.Order == "立即撤离" && len(x.Called) > 0 }
		return slices.ContainsFunc(orders, isListed) && r.MessageCounts(n)[state.OrderMessageID(order.ID).String()] == 1 &&
			api.Call(t.Context(), http.MethodGet, "/notices/"+notice.ID.String(), nil, nil) == nil
	}
	r.Until(20*time.Second, "the last server to have them, and to be ready", func() bool {
		_, err := last.API().Raw(t.Context(), http.MethodGet, "/readyz", nil, nil)
		return err == nil && hasAll(last)
	})
	if _, err := controlapi.At(last.Data()).Request(t.Context(), "ready"); err != nil {
		t.Error("a container's health check fails at the last server:", err)
	}

	last.Process.Kill()
	r.Restart(last)
	if !hasAll(last) {
		t.Error("the restart has lost something")
	}
	r.Restart(r.Nodes[0])
	r.Until(30*time.Second, "the site to have them", func() bool {
		return hasAll(r.Nodes[0]) && r.Status(last).Record.Held == 0
	})
}

func TestWhatIsAnsweredJustAfterTheQuorumIsLostOutlivesAKill(t *testing.T) {
	t.Parallel()
	const words = "东桥断了"
	r := newThreeNodeSite(t)
	last, others, villager := r.Nodes[2], r.Nodes[:2], r.newParty("villager", 10061)
	for _, c := range []struct {
		path, list string
		body       any
	}{
		{"/orders", "/roll-calls",
			map[string]any{"group": 10001, "text": words, "also": []fusion.Number{villager.unit}}},
		{"/alerts", "/alerts", wire.AlertRequest{Text: words}},
		{"/messages", "/messages?to=10061",
			wire.MessageRequest{To: []fusion.Number{villager.unit}, Text: words, Precedence: fusion.Routine}},
		{"/warnings", "/notices",
			notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Divisions: []string{"331124"}}},
	} {
		r.Until(time.Minute, "a whole site", func() bool {
			st := r.Status(last).Record
			return st.Leader != "" && st.Held == 0 && r.AppliedSpread() == 0
		})
		count := func() int {
			list, err := peer.List[map[string]any](t.Context(), last.Session.Load(), c.list)
			noError(t, err)
			return len(list)
		}
		before := count()
		for _, n := range others {
			n.Process.Kill()
		}
		callAPI[map[string]any](t, last, http.MethodPost, c.path, c.body)
		last.Process.Kill()
		r.Restart(last)
		if after := count(); after != before+1 {
			t.Errorf("%s has %d entries after the kill, and had %d before the request", c.list, after, before)
		}
		r.Start(others...)
	}
}

func TestTheLastServerSendsASitesFirstWarningToAFieldTerminal(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	last := r.Nodes[2]
	terminal, _ := r.linkTerminal(t, last)
	admin := last.Session.Load()
	noError(t, admin.Call(t.Context(), http.MethodPut, "/contacts/10811", state.Contact{Unit: 10811, Duty: "护林员"}, nil))
	r.Until(20*time.Second, "all nodes to know the terminal", func() bool { return r.AppliedSpread() == 0 })
	r.Nodes[0].Process.Kill()
	r.Nodes[1].Process.Kill()
	r.Until(20*time.Second, "the node to have no leader", func() bool { return r.Status(last).Record.Leader == "" })
	noError(t, admin.Call(t.Context(), http.MethodPost, "/warnings", map[string]string{"hazard": "11B01", "colour": "red"}, nil))
	r.Until(time.Minute, "the warning at the terminal", func() bool {
		list, _ := terminal.Messages(state.MessageFilter{Limit: 1}) // empty after an error
		return len(list) == 1 && list[0].FromName == state.WarningAuthor && list[0].Sign
	})
}

// The duty mobiles are texted the list of problems.
func TestAnUntakenCallForHelpIsAProblemAtTheLastServer(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	last := r.StartFirstNodeWith("alerts: {sound: 1s, duty_phones: 2s}\n")
	others := []*siteNode{r.Join("node-2"), r.Join("node-3")}
	r.Until(20*time.Second, "three voters", func() bool { return r.Voters(last) == 3 })
	for _, n := range others {
		n.Process.Kill()
	}
	r.Until(20*time.Second, "the node to have no leader", func() bool { return r.Status(last).Record.Leader == "" })
	noError(t, last.Session.Load().Call(t.Context(), http.MethodPost, "/alerts", wire.AlertRequest{Text: "被困"}, nil))
	r.Until(time.Minute, "doctor to name it", func() bool { return r.DoctorNames(last, "help_untaken") })
}

func TestTheOthersSayThatTheLastServersWorkMayBeMissing(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	last, others := r.Nodes[2], r.Nodes[:2]
	for _, n := range r.Nodes {
		n.Process.Kill()
	}
	r.Start(others...)
	r.Until(time.Minute, "doctor to name it", func() bool { return r.DoctorNames(others[0], "work_missing") })
	r.Restart(last)
	r.Until(time.Minute, "the problem to end", func() bool { return !r.DoctorNames(others[0], "work_missing") })
}
