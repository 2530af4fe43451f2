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
	flashByRadio = 240     // in s
	speechLate   = 180     // in s
	spokenByHF   = 8.0     // in s
	radioNoise   = 1000    // amplitude of 32767; the modems send at about 8000
	rateOfSpeech = 16000.0 // in Hz
)

// RunShortwave connects two real servers by two real modems that hear each other's sound. It cuts the other
// link, and has people write and talk.
func RunShortwave(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	rate := fs.Int("rate", 1200, "of the modems, baud: 300 or 1200")
	return func(ctx context.Context) error {
		sound, err := hf.Direwolves(d.Life, d.Dir, *rate, radioNoise)
		if err != nil {
			return err
		}
		radio := func(i int) string {
			return fmt.Sprintf("shortwave:\n  - {name: hf, port: \"tcp://%s\", call: %s, rate: %d, lowest: routine, stations: [{site: %d, call: %s}]}\n",
				sound.KISS[i], []string{"BA1AA", "BY4QA"}[i], *rate, 2-i, []string{"BY4QA", "BA1AA"}[i])
		}
		u, err := d.StartSites(ctx, "sites", federation.Config{Places: []federation.Place{
			{Number: 1, Name: "舟山市", Nodes: 1, More: radio(0)}, {Number: 2, Name: "嵊泗县", Nodes: 1, More: radio(1)},
		}, Ties: []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: internet.Name}}})
		if err != nil {
			return err
		}
		if err := u.Settled(ctx); err != nil {
			return err
		}
		u.Wire.Cut()
		d.Say("the wire is cut; what is left is shortwave at %d baud", *rate)
		harness.Sleep(ctx, goneAfter)
		for i, text := range []string{"台风红色预警，立即停止作业", "收到，渔船已全部回港"} {
			began := time.Now()
			m, err := u.Send(ctx, delivery.New(), i, text, fusion.Flash)
			if err != nil {
				return err
			}
			took, err := byRadio(ctx, flashByRadio*time.Second, func() bool {
				all, _, err := u.Received(ctx, 1-i)
				return err == nil && all[m.ID].Text == text
			})
			if err != nil {
				u.Explain(ctx, d)
				return err
			}
			d.Say("site %d writes: there after %.1f s", i+1, time.Since(began).Seconds())
			d.AtMost(fmt.Sprintf("flash_from_site_%d_s", i+1), took.Seconds(), flashByRadio)
		}
		return speechByRadio(ctx, d, u)
	}
}

// byRadio waits for a condition within a limit, and returns how long that took.
func byRadio(ctx context.Context, limit time.Duration, there func() bool) (time.Duration, error) {
	took, ok, err := harness.PollFor(ctx, limit, 200*time.Millisecond, func() (bool, error) { return there(), nil })
	if err == nil && !ok {
		err = errors.New("it does not come by shortwave")
	}
	return took, err
}

// speechByRadio has a person talk at the first site and checks what arrives by radio at the second. Then the
// other link returns and brings the original recording.
func speechByRadio(ctx context.Context, d *harness.Drill, u *harness.SitePair) error {
	sitting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	s, err := federation.NewSpeaker(sitting, u.Sites[0].Nodes[0], u.Sites[0].Nodes[0].Admin(), u.Group, spokenByHF)
	if err != nil {
		return err
	}
	defer s.Close()
	burst, _, err := s.Say(sitting)
	if err != nil {
		return err
	}
	var got state.Burst
	have := func(thin bool) func() bool {
		return func() bool {
			all, err := u.Bursts(ctx, 1)
			got = all[burst]
			return err == nil && got.Arrived > 0 && got.Thin == thin
		}
	}
	took, err := byRadio(ctx, speechLate*time.Second, have(true))
	if err != nil {
		u.Explain(ctx, d)
		return err
	}
	d.AtMost("speech_there_s", took.Seconds(), speechLate)
	d.Figure("speech_octets", float64(got.Size))
	if err := understood(ctx, d, u, burst); err != nil {
		return err
	}
	u.Wire.Heal()
	if _, err := byRadio(ctx, time.Minute, have(false)); err != nil {
		return fmt.Errorf("the recording itself: %w", err)
	}
	d.Say("with the wire the recording itself is there: %d octets of %s", got.Size, got.Codec)
	return nil
}

// understood compares the received recording with the spoken sentence.
func understood(ctx context.Context, d *harness.Drill, u *harness.SitePair, burst fusion.ID) error {
	heard, err := harness.BurstSound(ctx, u.Sites[1].Nodes[0].Admin(), burst, rateOfSpeech)
	if err != nil {
		return err
	}
	said, err := speech.Load("dispatcher")
	if err != nil {
		return err
	}
	v := hearing.Compare(said, heard, hearing.Telephone())
	d.Check("what came by shortwave is understood", "every syllable", v.String(), v.Heard() && len(v.Missing) == 0)
	return nil
}
