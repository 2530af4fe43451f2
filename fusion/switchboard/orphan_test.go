package switchboard_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A node that wakes from a stall finds all others gone, and meets them again one by one.
func TestANodeThatWasStalledLeavesTheOthersTheirTelephones(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, phoneReachable := newCluster(t, "n1", "n2", "n3"), true
		owner := c.enableTakeover(&phoneReachable)
		line := c.nodes["n2"].dialGroup(owner)
		c.disconnect("n1", "n2")
		c.disconnect("n1", "n3")
		time.Sleep(100 * time.Millisecond)
		c.connect("n1", "n3")
		time.Sleep(1200 * time.Millisecond)
		c.connect("n1", "n2")
		time.Sleep(10 * time.Second)
		if c.wantOneCall(switchboard.StatusInGroup); *owner != "n2" || line.cause() != "" {
			t.Errorf("the telephone is at %s, and its line was hung up as %q", *owner, line.cause())
		}
	})
}

func TestAnEmergencyCallThatEndsWithItsNodeIsReportedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		c.nodes["n1"].call(switchboard.Caller{Unit: phoneB}, "119")
		c.wantOneCall(switchboard.StatusDialling)
		c.kill("n1")
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if got := slices.Concat(c.nodes["n2"].abandoned, c.nodes["n3"].abandoned); !slices.Equal(got, []string{"119"}) {
			t.Errorf("reported: %v", got)
		}
	})
}
