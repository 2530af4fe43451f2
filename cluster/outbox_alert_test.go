package cluster_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAHeldAlertIsRaisedThoughItsGroupIsGoneMeanwhile(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		alone := nodes[2]
		w.isolate(alone.Status().NodeID, true)
		propose(t, nodes[0], command.GroupDelete, state.NumberKey{Number: 10100})
		alert := state.Alert{Unit: 10001, Group: 10100, Text: "被困"}
		cmd, err := alone.Command(command.AlertRaise, fusion.ID{}, "zhang", alert)
		if err != nil {
			t.Fatal(err)
		}
		if _, held, err := alone.ProposeOrHold(t.Context(), cmd); err != nil || !held {
			t.Fatalf("held %v, %v", held, err)
		}
		w.isolate(alone.Status().NodeID, false)
		var open []state.Alert
		eventually(t, "the alert", func() bool {
			open, err = state.Look(nodes[0], (*state.View).OpenAlerts)
			return err == nil && len(open) > 0 && alone.Held() == 0
		})
		if len(open) != 1 || open[0].Text != "被困" || open[0].Raised != state.Millis(cmd.At) {
			t.Errorf("%+v", open)
		}
	})
}
