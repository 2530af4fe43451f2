package radios

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// sixRadioDrill is one run of six-radios. All lists its parties: the chief at the command post, the deputy,
// a telephone, three DMR radios and an analogue one. Each party "speaks" in beeps of its own pitch, which the
// others' ears count: Say(ctx, beeps, emergency).
type sixRadioDrill struct{ *harness.RadioDrill }

const chiefsPitch = 0

// Indexes in All.
const chiefIndex, deputyIndex, firstRadioIndex = 0, 1, 3

// Values of the argument emergency of Say.
const routineCall, emergencyCall = false, true

// RunSixRadios has brigades with incompatible radios work under one command.
func RunSixRadios(ctx context.Context, d *harness.Drill) error {
	b := &sixRadioDrill{harness.NewRadioDrill(d, harness.Local(1))}
	return harness.InTurnWith(ctx, d, b.setUp, b.Patched, b.everybodyHears, b.floorIsExclusive, b.emergencies, b.evacuation,
		b.checkQuiet)
}

// setUp starts the radios, the server and all devices.
func (b *sixRadioDrill) setUp(ctx context.Context, d *harness.Drill) error {
	radios, err := b.Start(ctx, d)
	if err != nil {
		return err
	}
	if err := b.People(ctx); err != nil {
		return err
	}
	return b.Join(ctx, d, radios)
}

// everybodyHears has each party talk, prints who hears whom, and checks that all do.
func (b *sixRadioDrill) everybodyHears(ctx context.Context, d *harness.Drill) error {
	var matrix strings.Builder
	fmt.Fprintf(&matrix, "beeps heard, of %d; who talks is on the left\n%-14s", harness.BeepsSaid, "")
	for _, p := range b.All {
		fmt.Fprintf(&matrix, "%-14s", p.Name)
	}
	var deaf, echo []string
	for _, talker := range b.All {
		since := time.Now()
		if err := talker.Say(ctx, harness.BeepsSaid, routineCall); err != nil {
			return fmt.Errorf("%s talks: %w", talker.Name, err)
		}
		harness.Sleep(ctx, 1500*time.Millisecond)
		fmt.Fprintf(&matrix, "\n%-14s", talker.Name)
		for _, p := range b.All {
			n, _ := p.Ear.Count(talker.Pitch, since)
			fmt.Fprintf(&matrix, "%-14d", n)
			echoExpected := p.Sent // its own repeater sends its speech back
			hearsItself := p == talker && !echoExpected && n > 0
			hearsTwice := n > harness.BeepsSaid+2
			switch {
			case hearsItself, hearsTwice:
				echo = append(echo, fmt.Sprintf("%s hears %d of %s", p.Name, n, talker.Name))
			case p != talker && n < harness.BeepsSaid:
				deaf = append(deaf, fmt.Sprintf("%s hears %d of %s", p.Name, n, talker.Name))
			}
		}
	}
	for line := range strings.Lines(matrix.String()) {
		d.Say("%s", strings.TrimRight(line, "\n "))
	}
	d.Check("everybody hears every word of everybody", "no pair is deaf", harness.OrNone(deaf), len(deaf) == 0)
	d.Check("nobody hears themselves, or anybody twice", "nothing comes back", harness.OrNone(echo), len(echo) == 0)
	return nil
}

// floorIsExclusive has each radio press while the command post talks. Only the command post may be heard.
func (b *sixRadioDrill) floorIsExclusive(ctx context.Context, d *harness.Drill) error {
	var wrong []string
	for _, rival := range b.All[firstRadioIndex:] {
		since := time.Now()
		var talking sync.WaitGroup
		var chiefErr error
		talking.Go(func() { chiefErr = b.All[chiefIndex].Say(ctx, 15, routineCall) })
		err := errors.Join(harness.Pause(ctx, 700*time.Millisecond), rival.Say(ctx, 5, routineCall))
		talking.Wait()
		if err := errors.Join(err, chiefErr, harness.Pause(ctx, 1200*time.Millisecond)); err != nil {
			return err
		}
		for _, p := range b.All[1:] { // all but the chief
			if n, _ := p.Ear.Count(rival.Pitch, since); n > 0 && p != rival {
				wrong = append(wrong, fmt.Sprintf("%s hears %d of %s", p.Name, n, rival.Name))
			}
			if n, _ := p.Ear.Count(chiefsPitch, since); n < 15 && p != rival {
				wrong = append(wrong,
					fmt.Sprintf("%s hears %d of 15 of the chief while %s presses", p.Name, n, rival.Name))
			}
		}
	}
	d.Check("the floor holds on every leg", "who comes later is heard by nobody", harness.OrNone(wrong),
		len(wrong) == 0)
	return nil
}

// emergencies checks that emergency calls interrupt routine speech: from the deputy's console, and from the
// radio systems that have such calls.
func (b *sixRadioDrill) emergencies(ctx context.Context, d *harness.Drill) error {
	var grants, onAirDelays []float64
	var deaf, overSilence []string // overSilence: callers who found no speech to interrupt
	deputy, radios := b.All[deputyIndex], b.All[firstRadioIndex:]
	for _, caller := range []*harness.Party{deputy, radios[0], deputy, radios[1], deputy, radios[2]} {
		var talking sync.WaitGroup
		began := time.Now()
		talking.Go(func() { _ = b.All[chiefIndex].Say(ctx, 12, routineCall) }) // the emergency interrupts it
		// Wait until the deputy hears the chief, so that there is speech to interrupt.
		heard := 0
		wait := 800 * time.Millisecond
		for heard == 0 && time.Since(began) < 2*time.Second {
			if err := harness.Pause(ctx, wait); err != nil {
				return err
			}
			heard, _ = deputy.Ear.Count(chiefsPitch, began)
			wait = harness.ListenFrame
		}
		if heard == 0 {
			overSilence = append(overSilence, caller.Name)
		}
		since := time.Now()
		if err := caller.Say(ctx, 5, emergencyCall); err != nil {
			return fmt.Errorf("%s in an emergency: %w", caller.Name, err)
		}
		talking.Wait()
		harness.Sleep(ctx, time.Second)
		if caller == deputy {
			grants = append(grants, float64(b.Deputy.Granted.Load())) // ms from the press to the grant
		}
		for _, p := range b.All {
			if p == caller {
				continue
			}
			n, first := p.Ear.Count(caller.Pitch, since)
			if n < 5 {
				deaf = append(deaf, fmt.Sprintf("%s hears %d of 5 of %s", p.Name, n, caller.Name))
				continue
			}
			onAirDelays = append(onAirDelays, float64(first.Sub(since).Milliseconds()))
		}
	}
	d.Check("each emergency cuts into a talk", "the chief is heard before it", "over silence: "+harness.OrNone(overSilence),
		len(overSilence) == 0)
	d.AtMost("emergency_preempts_ms", harness.P95(grants), 200)
	d.AtMost("emergency_on_the_air_ms_p95", harness.P95(onAirDelays), 1000)
	d.Check("an emergency is heard by everybody", "every word", harness.OrNone(deaf), len(deaf) == 0)
	return nil
}

// checkQuiet checks that all is silent when nobody talks, and that no device found a fault in what it
// received.
func (b *sixRadioDrill) checkQuiet(ctx context.Context, d *harness.Drill) error {
	since := time.Now()
	harness.Sleep(ctx, 3*time.Second)
	var loud []string
	for _, p := range b.All {
		for _, talker := range b.All {
			if n, _ := p.Ear.Count(talker.Pitch, since); n > 0 {
				loud = append(loud, fmt.Sprintf("%s still hears %s", p.Name, talker.Name))
			}
		}
	}
	d.Check("nothing goes round", "silence when nobody talks", harness.OrNone(loud), len(loud) == 0)
	for name, faults := range b.Faults {
		d.Check(name+" stumbles over nothing", "no fault", harness.OrNone(faults()), len(faults()) == 0)
	}
	return nil
}
