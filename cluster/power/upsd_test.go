package power_test

import (
	"context"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/power"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// TestMonitorWithARealUPSD simulates a blackout with Debian's upsd and a dummy UPS, and then faults of upsd.
func TestMonitorWithARealUPSD(t *testing.T) {
	needs.Programs(t, "/lib/nut/upsd")
	ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
	defer cancel()
	nut, err := peer.StartNUT(ctx, t.TempDir(), "OL CHRG")
	if err != nil {
		t.Fatal(err)
	}
	defer nut.Stop()
	m, err := power.New(power.Config{UPS: nut.UPS(), Every: 100 * time.Millisecond, Limit: 500 * time.Millisecond, Stale: 700 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = m.Run(ctx) }()
	waitFor := func(what string, ok func(power.State) bool) {
		t.Helper()
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		for !ok(m.State()) {
			select {
			case <-tick.C:
			case <-ctx.Done():
				t.Fatalf("waited for %s: %+v; %s", what, m.State(), nut.Log())
			}
		}
	}
	setUPS := func(status string, charge int, lasts time.Duration) {
		t.Helper()
		if err := nut.Say(status, charge, lasts); err != nil {
			t.Fatal(err)
		}
	}
	waitFor("mains", func(s power.State) bool { return s.Known && !s.OnBattery && s.Charge == 100 && s.Runtime == time.Hour })
	setUPS("OB DISCHRG", 60, 20*time.Minute)
	waitFor("the battery", func(s power.State) bool {
		return s.OnBattery && !s.Critical() && s.Charge == 60 && s.Runtime == 20*time.Minute && !s.Since.IsZero()
	})
	setUPS("OB LB", 9, 2*time.Minute)
	waitFor("a low battery", power.State.Critical)
	if err := nut.Server().Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	waitFor("a upsd that hangs to be told", func(s power.State) bool {
		return !s.Known && strings.Contains(s.Fault, "no answer")
	})
	if err := nut.Server().Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	waitFor("it to go on", power.State.Critical)
	nut.Driver().Kill()
	waitFor("a dead driver to be told", func(s power.State) bool {
		return !s.Known && (strings.Contains(s.Fault, "STALE") || strings.Contains(s.Fault, "DRIVER"))
	})
	nut.Server().Kill()
	waitFor("a dead upsd to be told", func(s power.State) bool { return !s.Known && strings.Contains(s.Fault, "refused") })
}
