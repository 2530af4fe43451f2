package cluster_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// fakeClock is a wall clock that people change, and an uptime that only grows.
type fakeClock struct {
	mu     sync.Mutex
	wall   time.Time
	uptime time.Duration
}

func (c *fakeClock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wall, c.uptime = c.wall.Add(d), c.uptime+d
}

func (c *fakeClock) set(t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wall = t
}

func (c *fakeClock) read() (time.Time, time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.wall, c.uptime
}

func (c *fakeClock) now() time.Time {
	wall, _ := c.read()
	return wall
}

func (c *fakeClock) open(t *testing.T, dir string) *cluster.Node {
	t.Helper()
	c.uptime = 0
	cfg := configAt(dir)
	cfg.Now = c.now
	cfg.Retention.Every = time.Hour // the ticker keeps real time, and its round mustn't run beside the test's own
	n, err := cluster.Open(t.Context(), cfg.Clocks(c.read))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func TestAWrongYearRemovesNothingForADay(t *testing.T) {
	c, dir := &fakeClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	addFixtures(t, n)
	propose(t, n, command.MessagePost, message("stays"))
	checkRetention := func(when string, wantMessages int, trusted bool) {
		t.Helper()
		if err := n.Retain(); (err == nil) != trusted {
			t.Errorf("%s: %v", when, err)
		}
		if got := len(messages(t, n)); got != wantMessages {
			t.Errorf("%s: %d messages", when, got)
		}
	}
	c.advance(48 * time.Hour)
	checkRetention("two days up", 1, true)

	c.set(c.now().AddDate(1, 0, 0))
	c.advance(time.Minute)
	propose(t, n, command.MessagePost, message("of the wrong year"))
	checkRetention("a wrong year", 2, false)
	if !n.Status().ClockJump {
		t.Error("the status doesn't report the clock's jump")
	}
	c.advance(2 * time.Hour)
	checkRetention("after a while", 2, false)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = c.open(t, dir)
	checkRetention("a new start", 2, false)

	c.set(c.now().AddDate(-1, 0, 0))
	checkRetention("set right", 2, true)
	c.set(c.now().AddDate(1, 0, 0))
	checkRetention("wrong again", 2, false)
	c.advance(23 * time.Hour)
	checkRetention("not yet a day", 2, false)
	// Each further jump restarts the day of waiting.
	c.set(c.now().AddDate(1, 0, 0))
	c.advance(2 * time.Hour)
	checkRetention("another year", 2, false)
	c.set(c.now().AddDate(-1, 0, 0))
	c.advance(time.Hour)
	checkRetention("back to the first one", 2, false)
	c.advance(24 * time.Hour)
	checkRetention("a day of it", 2, true)
	c.advance(n.Retention().Messages - 72*time.Hour)
	checkRetention("when the first one is really old", 1, true)
}

func TestAJumpOfTheClockUsesUpNoLifetime(t *testing.T) {
	for _, jump := range []time.Duration{3 * time.Hour, 6 * 24 * time.Hour} {
		c, dir := &fakeClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
		n := c.open(t, dir)
		addFixtures(t, n)
		post := func(text string, lifetime time.Duration) {
			m := message(text)
			m.Lifetime = int(lifetime.Seconds())
			propose(t, n, command.MessagePost, m)
		}
		wantExpired := func(after time.Duration, want ...string) {
			t.Helper()
			c.advance(after)
			if err := n.Retain(); err != nil {
				t.Fatal(err)
			}
			for _, m := range messages(t, n) {
				if m.Expired != slices.Contains(want, m.Text) {
					t.Errorf("jump of %v: %q has expired: %t", jump, m.Text, m.Expired)
				}
			}
		}
		post("before", 2*time.Hour)
		c.advance(time.Hour)
		c.set(c.now().Add(jump))
		post("after", 10*time.Minute)
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		n = c.open(t, dir)
		wantExpired(9 * time.Minute)
		wantExpired(50*time.Minute, "after")
		wantExpired(2*time.Minute, "after", "before")
	}
}

func TestNodeOffForLongExpiresDataAfterADayOfRunning(t *testing.T) {
	c, dir := &fakeClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	addFixtures(t, n)
	propose(t, n, command.MessagePost, message("old"))
	// A vehicle's node runs for 10 hours once a year. Those add up to a day 4 hours into the third trip.
	for trip := 1; trip <= 3; trip++ {
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		c.set(c.now().AddDate(1, 0, 0))
		n = c.open(t, dir)
		for hours := 0; hours <= 10; hours += 2 {
			err := n.Retain()
			if trusted := trip == 3 && hours >= 4; (err == nil) != trusted {
				t.Errorf("trip %d, hour %d: %v", trip, hours, err)
			}
			if n.Status().ClockJump {
				t.Errorf("trip %d, hour %d: the status reports a clock jump", trip, hours)
			}
			c.advance(2 * time.Hour)
		}
	}
	if got := len(messages(t, n)); got != 0 {
		t.Errorf("%d messages are left", got)
	}
}

// Its wall clock starts in 1970, long before the oldest request IDs that the site remembers.
func TestNodeWithAnEmptyClockBatteryCanWrite(t *testing.T) {
	c, dir := &fakeClock{wall: time.Date(2026, 5, 12, 8, 0, 0, 0, time.UTC)}, t.TempDir()
	n := c.open(t, dir)
	addFixtures(t, n)
	c.advance(40 * 24 * time.Hour)
	propose(t, n, command.MessagePost, message("before"))
	if err := n.Retain(); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	c.set(time.Unix(0, 0))
	n = c.open(t, dir)
	propose(t, n, command.MessagePost, message("after"))
}
