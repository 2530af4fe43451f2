package radios

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/internet"
)

const (
	maxFlashDelay  = 240     // in s
	maxSpeechDelay = 180     // in s
	burstLength    = 8.0     // in s
	radioNoise     = 1000    // of a full scale of 32767; the modems send at about 8000
	sampleRate     = 16000.0 // in Hz
)

// RunShortwave connects two real servers by two real modems that hear each other's sound. It cuts the other
// link, and has people write and talk.
func RunShortwave(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rate := fs.Int("rate", 1200, "of the modems, baud: 300 or 1200")
	return func(ctx context.Context) error {
		sound, err := hf.Direwolves(d.Life, d.Dir, *rate, radioNoise) // two Dire Wolf software modems
		if err != nil {
			return err
		}
		radio := func(i int) string {
			callSigns, otherSite := []string{"BA1AA", "BY4QA"}, 2-i // i is 0 for site 1, and 1 for site 2
			return fmt.Sprintf("shortwave:\n  - {name: hf, port: \"tcp://%s\", call: %s, rate: %d, lowest: routine, stations: [{site: %d, call: %s}]}\n",
				sound.KISS[i], callSigns[i], *rate, otherSite, callSigns[1-i])
		}
		pair, err := d.StartSites(ctx, "sites", federation.Config{Places: []federation.Place{
			{Number: 1, Name: "舟山市", Nodes: 1, More: radio(0)}, {Number: 2, Name: "嵊泗县", Nodes: 1, More: radio(1)},
		}, Ties: []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: internet.Name}}})
		if err != nil {
			return err
		}
		if err := pair.Settled(ctx); err != nil {
			return err
		}
		pair.Wire.Cut()
		d.Say("the wire is cut; what is left is shortwave at %d baud", *rate)
		harness.Sleep(ctx, linkTimeout) // until the sites have given the wire up
		for i, text := range []string{"台风红色预警，立即停止作业", "收到，渔船已全部回港"} {
			began := time.Now()
			m, err := pair.Send(ctx, delivery.New(), i, text, fusion.Flash)
			if err != nil {
				return err
			}
			took, err := awaitArrival(ctx, maxFlashDelay*time.Second, func() bool {
				all, _, err := pair.Received(ctx, 1-i)
				return err == nil && all[m.ID].Text == text
			})
			if err != nil {
				pair.Explain(ctx, d)
				return err
			}
			d.Say("site %d writes: there after %.1f s", i+1, time.Since(began).Seconds())
			d.AtMost(fmt.Sprintf("flash_from_site_%d_s", i+1), took.Seconds(), maxFlashDelay)
		}
		return speechByRadio(ctx, d, pair)
	}
}

// awaitArrival waits for a condition within a limit, and returns how long that took.
func awaitArrival(ctx context.Context, limit time.Duration, arrived func() bool) (time.Duration, error) {
	took, ok, err := harness.PollFor(ctx, limit, 200*time.Millisecond, func() (bool, error) { return arrived(), nil })
	if err == nil && !ok {
		err = errors.New("it does not come by shortwave")
	}
	return took, err
}

// speechByRadio has a person talk at the first site and checks what arrives by radio at the second. Then the
// other link returns and brings the original recording.
func speechByRadio(ctx context.Context, d *harness.Drill, pair *harness.SitePair) error {
	speaking, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	s, err := federation.NewSpeaker(speaking, pair.Sites[0].Nodes[0], pair.Sites[0].Nodes[0].Admin(), pair.Group, burstLength)
	if err != nil {
		return err
	}
	defer s.Close()
	burst, _, err := s.Say(speaking)
	if err != nil {
		return err
	}
	var got state.Burst
	// have tests whether the second site has the burst: as a sketch if thin, or else as the full recording.
	have := func(thin bool) func() bool {
		return func() bool {
			all, err := pair.Bursts(ctx, 1)
			got = all[burst]
			return err == nil && got.Arrived > 0 && got.Thin == thin
		}
	}
	took, err := awaitArrival(ctx, maxSpeechDelay*time.Second, have(true))
	if err != nil {
		pair.Explain(ctx, d)
		return err
	}
	d.AtMost("speech_there_s", took.Seconds(), maxSpeechDelay)
	d.Figure("speech_octets", float64(got.Size))
	if err := checkIntelligible(ctx, d, pair, burst); err != nil {
		return err
	}
	pair.Wire.Heal()
	if _, err := awaitArrival(ctx, time.Minute, have(false)); err != nil {
		return fmt.Errorf("the recording itself: %w", err)
	}
	d.Say("with the wire the recording itself is there: %d octets of %s", got.Size, got.Codec)
	return nil
}

// checkIntelligible compares the received recording with the spoken sentence.
func checkIntelligible(ctx context.Context, d *harness.Drill, pair *harness.SitePair, burst fusion.ID) error {
	heard, err := harness.BurstSound(ctx, pair.Sites[1].Nodes[0].Admin(), burst, sampleRate)
	if err != nil {
		return err
	}
	spoken, err := speech.Load("dispatcher")
	if err != nil {
		return err
	}
	v := hearing.Compare(spoken, heard, hearing.Telephone())
	d.Check("what came by shortwave is understood", "every syllable", v.String(), v.Heard() && len(v.Missing) == 0)
	return nil
}
