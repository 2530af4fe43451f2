package main

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/night"
)

func TestInAShortNightNoHelpIsLostAndNothingIsGreenerThanTheTruth(t *testing.T) {
	t.Setenv(hasMounts, "1") // a short night mounts nothing, so it can run in this process
	var progress bytes.Buffer
	args := []string{"run", "night", "-short", "-actions", "0"}
	if passed, err := command(t.Context(), args, nil, io.Discard, &progress); err != nil || !passed {
		t.Fatalf("%v\n%s", err, &progress)
	}
}

func TestANightFailsByAFindingOrByComparingNothing(t *testing.T) {
	both := map[string]int{"the API": 1, "the console": 1}
	good := night.Verdict{Actions: 1, Calls: 1, Claims: both, Misses: both, Lights: 1}
	lost, blind := good, good
	lost.Findings = []night.Finding{{Kind: night.HelpLost}}
	blind.Claims = map[string]int{"the API": 1}
	for _, x := range []struct {
		second   night.Verdict
		passes   bool
		helpLost float64
	}{{good, true, 0}, {lost, false, 1}, {blind, false, 0}} {
		d := &drill{out: io.Discard, begun: time.Now(), report: report{Figures: map[string]float64{}}}
		d.reportNights([]night.Verdict{good, x.second})
		if r := d.report; r.Passed != x.passes || r.Figures["help_lost"] != x.helpLost || r.Figures["actions"] != 2 {
			t.Errorf("%+v gives %+v", x.second, r)
		}
	}
}
