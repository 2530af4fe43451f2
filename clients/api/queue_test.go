package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheQueueComesInPagesWithTotals(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	for i := range 25 {
		h.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{18001}, Text: fmt.Sprint("我不走", i)})
	}
	sos := h.Do(command.AlertRaise, state.Alert{Unit: bobUnit})
	read := func(path string, page any) {
		t.Helper()
		if err := json.Unmarshal([]byte(wantReply(t, h, dora, "GET "+path, "", 200, "")), page); err != nil {
			t.Fatal(err)
		}
	}
	var first, second wire.Queue
	read("/queue?limit=1", &first)
	if len(first.Items) != 1 || first.Items[0].Alert != sos || first.Total != 2 || first.Counts[queue.Text] != 25 {
		t.Fatalf("the first page is %+v", first)
	}
	read("/queue?limit=1&cursor="+first.Next, &second)
	if len(second.Items) != 1 || len(second.Items[0].Parts) != 20 || second.Next != "" {
		t.Fatalf("the last page is %+v", second)
	}
	var parts struct{ Items []queue.QueuePart }
	if read("/queue/"+second.Items[0].ID.String()+"/parts", &parts); len(parts.Items) != 25 {
		t.Errorf("the item has %d parts, want 25", len(parts.Items))
	}
	wantReply(t, h, dora, "GET /queue/"+sos.String()+"/parts", "", 404, "item_unknown")
	wantReply(t, h, alice, "GET /queue", "", 403, "")
}

func TestAWriterIsNotShownTheCarrierOfTheirPlea(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	h.Do(command.AlertCarry, state.Carrying{Matter: apitest.NewID(), Kind: state.CarriedPlea,
		Parts: []fusion.ID{apitest.NewID()}, Text: "alice：救命"})
	wantReply(t, h, login(t, h, "dora"), "GET /alerts?open=1", "", 200, `"carries":"plea"`)
	if text := wantReply(t, h, login(t, h, "alice"), "GET /alerts?open=1", "", 200, ""); strings.Contains(text, "救命") {
		t.Errorf("the writer sees %s", text)
	}
}

// aliceCalls is a desk at which alice's call rings.
type aliceCalls struct{ unreachableDesk }

func (aliceCalls) Answer(context.Context, fusion.ID, api.Actor) error { return nil }
func (aliceCalls) Call(id fusion.ID) (wire.CallInfo, bool) {
	return wire.CallInfo{ID: id, From: aliceUnit, Position: 18001, State: "ringing"}, true
}

func TestAnsweringACallTakesTheCallersSOSAndNoOther(t *testing.T) {
	h := apitest.New(t, apitest.Options{Desk: aliceCalls{}})
	dora := login(t, h, "dora")
	h.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	h.Do(command.AlertRaise, state.Alert{Unit: bobUnit})
	wantReply(t, h, dora, "POST /calls/"+sdk.NewID().String()+"/answer", "{}", 200, "")
	alerts := must[[]state.Alert](t)(dora.Alerts(t.Context()))
	for _, a := range alerts {
		if (a.AckedBy == "dora") != (a.Unit == aliceUnit) {
			t.Errorf("the alert of %s is taken by %q", a.Unit, a.AckedBy)
		}
	}
	if len(alerts) != 2 {
		t.Errorf("%d alerts are open, want 2", len(alerts))
	}
}
