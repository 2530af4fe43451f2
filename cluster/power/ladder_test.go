package power_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/power"
)

func TestLadderOnAnEmptyingBattery(t *testing.T) {
	l := power.Ladder{Video: 30, Text: 15, Stop: 8, Notice: time.Minute, Settle: 20 * time.Second}
	now := time.Unix(1.8e9, 0)
	onBattery := func(charge int) power.State {
		return power.State{Known: true, OnBattery: true, Charge: charge, Runtime: -1}
	}
	mains := power.State{Known: true, Charge: 20, Runtime: -1}
	for i, x := range []struct {
		after   time.Duration
		reading power.State
		level   power.Level
		next    power.Level
	}{
		{0, onBattery(80), power.Everything, power.Everything},
		{time.Hour, onBattery(30), power.Everything, power.NoVideo},
		{59 * time.Second, onBattery(31), power.Everything, power.NoVideo},
		{time.Second, onBattery(31), power.NoVideo, power.NoVideo},
		{time.Minute, onBattery(33), power.NoVideo, power.NoVideo}, // the reading varies
		{time.Minute, onBattery(15), power.NoVideo, power.TextOnly},
		{10 * time.Second, mains, power.NoVideo, power.NoVideo}, // the announced step isn't taken
		{10 * time.Second, onBattery(14), power.NoVideo, power.TextOnly},
		// The announced step is taken without a reading.
		{time.Minute, power.State{}, power.TextOnly, power.TextOnly},
		{time.Hour, power.State{}, power.TextOnly, power.TextOnly},
		{time.Second, onBattery(8), power.TextOnly, power.Stopped},
		{time.Minute, onBattery(7), power.Stopped, power.Stopped},
		{time.Minute, mains, power.Stopped, power.Stopped},
		{19 * time.Second, mains, power.Stopped, power.Stopped},
		{time.Second, mains, power.Everything, power.Everything},
		{time.Second, power.State{Known: true, OnBattery: true, Low: true, Charge: 60, Runtime: time.Minute}, power.Everything, power.Stopped}, // a worn battery
		{time.Second, mains, power.Everything, power.Everything},
		{time.Second, power.State{Known: true, Forced: true, Charge: 60, Runtime: -1}, power.Everything, power.Stopped},
	} {
		now = now.Add(x.after)
		if got := l.Look(x.reading, now); got.Level != x.level || got.Next != x.next {
			t.Fatalf("step %d: %v, then %v; want %v, then %v", i, got.Level, got.Next, x.level, x.next)
		}
	}
	noThresholds := power.Ladder{}
	if got := noThresholds.Look(power.State{Known: true, OnBattery: true, Low: true, Charge: 1, Runtime: 0},
		now); got.Next != power.Everything {
		t.Errorf("without thresholds: %+v", got)
	}
}
