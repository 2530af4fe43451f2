package cluster_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// shakyClock is a wall clock that people change, and an uptime that only grows.
type shakyClock struct {
	wall time.Time
	up   time.Duration
}

func (c *shakyClock) pass(d time.Duration) { c.wall, c.up = c.wall.Add(d), c.up+d }

func (c *shakyClock) open(t *testing.T, dir string) *cluster.Node {
	t.Helper()
	c.up = 0
	cfg := configAt(dir)
	cfg.Now = func() time.Time { return c.wall }
	n, err := cluster.Open(t.Context(), cfg.Uptime(func() time.Duration { return c.up }))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func TestAWrongYearRemovesNothingForADay(t *testing.T) {
	c, dir := &shakyClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	furnish(t, n)
	propose(t, n, command.MessagePost, message("stays"))
	kept := func(when string, want int, trusted bool) {
		t.Helper()
		if err := n.Retain(); (err == nil) != trusted {
			t.Errorf("%s: %v", when, err)
		}
		if got := len(messages(t, n)); got != want {
			t.Errorf("%s: %d messages", when, got)
		}
	}
	c.pass(48 * time.Hour)
	kept("two days up", 1, true)

	c.wall = c.wall.AddDate(1, 0, 0)
	c.pass(time.Minute)
	propose(t, n, command.MessagePost, message("of the wrong year"))
	kept("a wrong year", 2, false)
	if !n.Status().ClockJump {
		t.Error("nobody is told")
	}
	c.pass(2 * time.Hour)
	kept("after a while", 2, false)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = c.open(t, dir)
	kept("a new start", 2, false)

	c.wall = c.wall.AddDate(-1, 0, 0)
	kept("set right", 2, true)
	c.wall = c.wall.AddDate(1, 0, 0)
	kept("wrong again", 2, false)
	c.pass(23 * time.Hour)
	kept("not yet a day", 2, false)
	c.wall = c.wall.AddDate(1, 0, 0)
	c.pass(2 * time.Hour)
	kept("another year", 2, false)
	c.wall = c.wall.AddDate(-1, 0, 0)
	c.pass(time.Hour)
	kept("back to the first one", 2, false)
	c.pass(24 * time.Hour)
	kept("a day of it", 1, true)
}

func TestNodeOffForLongExpiresDataAfterADayOfRunning(t *testing.T) {
	c, dir := &shakyClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	furnish(t, n)
	propose(t, n, command.MessagePost, message("old"))
	for trip := 1; trip <= 3; trip++ {
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		c.wall = c.wall.AddDate(1, 0, 0)
		n = c.open(t, dir)
		for hours := 0; hours <= 10; hours += 2 {
			err := n.Retain()
			if trusted := trip == 3 && hours >= 4; (err == nil) != trusted {
				t.Errorf("trip %d, hour %d: %v", trip, hours, err)
			}
			if n.Status().ClockJump {
				t.Errorf("trip %d, hour %d: people are told of a jump", trip, hours)
			}
			c.pass(2 * time.Hour)
		}
	}
	if got := len(messages(t, n)); got != 0 {
		t.Errorf("%d messages are left", got)
	}
}

// Its wall clock starts in 1970, long before the oldest request IDs that the site remembers.
func TestNodeWithAnEmptyClockBatteryCanWrite(t *testing.T) {
	c, dir := &shakyClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	furnish(t, n)
	c.pass(40 * 24 * time.Hour)
	propose(t, n, command.MessagePost, message("before"))
	if err := n.Retain(); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	c.wall = time.Unix(0, 0)
	n = c.open(t, dir)
	propose(t, n, command.MessagePost, message("after"))
}
