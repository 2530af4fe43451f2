package radios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/internet"
	"github.com/guantong-net/guantong/transports/vsat"
)

// These are the figures of the satellite vehicle, and of the fibre that returns later.
const (
	maxLockToVoice = 30       // s from the carrier lock to the first word at the centre
	maxExtraJitter = 150      // in ms
	photoCount     = 12       // of one megabyte each
	photoSize      = 1 << 20  // in octets
	fibreRate      = 20 << 20 // bit/s; a township's line, so that the photos take some seconds
	fibre          = "fibre"
	drainWithin    = 3 * time.Minute
	burstPackets   = 100
)

// vehicleDrill is a satellite vehicle and the site that it talks to.
type vehicleDrill struct{ *harness.TwoSiteTalk }

// The indexes of a vehicleDrill's sites, and of each site's talking console (Talker) and listening one (Ear).
const atCentre, inVehicle = 0, 1

// RunVehicle has a satellite vehicle arrive, talk to the centre, and send its photos when the fibre returns.
func RunVehicle(ctx context.Context, d *harness.Drill) error {
	satellite := harness.SiteLinks()[1]
	c := federation.Config{Places: []federation.Place{
		{Number: 1, Name: "永嘉县", Nodes: 1, Up: satellite.Up.Rate, Down: satellite.Down.Rate},
		{Number: 2, Name: "卫星通信车", Nodes: 1, Up: satellite.Down.Rate, Down: satellite.Up.Rate},
	}, Ties: vehicleTies(2, 1, harness.TieName)}
	u, err := d.StartSites(ctx, "vehicle", c)
	if err != nil {
		return err
	}
	people, err := d.NewTwoSiteTalk(ctx, u, harness.SiteLink{Name: "satellite"})
	if err != nil {
		return err
	}
	s := &vehicleDrill{people}
	if err := s.depart(ctx); err != nil {
		return err
	}
	harness.Sleep(ctx, linkTimeout) // until the sites have given the links up
	return harness.InTurn(ctx, s.lockCarrier, s.fibreReturns)
}

// vehicleTies returns a vehicle's satellite link to a site, and the village's fibre.
func vehicleTies(vehicle, to fusion.Site, satelliteName string) []federation.Tie {
	satellite, fibreShape := harness.SiteLinks()[1], link.Shape{Rate: fibreRate, Delay: 3 * time.Millisecond}
	return []federation.Tie{{Name: satelliteName, From: vehicle, To: to, Bearer: vsat.Name, Up: satellite.Down, Down: satellite.Up},
		{Name: fibre, From: vehicle, To: to, Bearer: internet.Name, Up: fibreShape, Down: fibreShape}}
}

// depart cuts both links, as when the vehicle drives away.
func (s *vehicleDrill) depart(ctx context.Context) error {
	if err := s.AwaitLive(ctx); err != nil {
		return err
	}
	s.Pair.Wire.Cut() // the satellite link
	s.Pair.All.Links[fibre].Cut()
	s.Drill.Say("the vehicle is on its way; its mast is down")
	return nil
}

// lockCarrier restores the satellite link, and has a person in the vehicle talk until the centre hears it.
func (s *vehicleDrill) lockCarrier(ctx context.Context) error {
	s.Listen()
	s.Pair.Wire.Heal()
	locked := time.Now()
	for {
		if err := s.Press(ctx, inVehicle); err != nil {
			return err
		}
		s.Talker[inVehicle].Speak(s.Frames, burstPackets, func(int) bool { return s.Ear[atCentre].Count() > 0 })
		if err := errors.Join(s.Talker[inVehicle].Roamer.Release(ctx),
			harness.Pause(ctx, 300*time.Millisecond)); err != nil {
			return err
		}
		took, heard := s.Ear[atCentre].First(locked)
		if !heard && time.Since(locked) < time.Minute {
			continue
		}
		s.Drill.AtMost("carrier_lock_to_voice_s", cmp.Or(took, time.Minute).Seconds(), maxLockToVoice)
		return nil
	}
}

// fibreReturns restores the fibre, over which the vehicle's photos go while people talk. Speech without
// photos is measured afterwards, for comparison.
func (s *vehicleDrill) fibreReturns(ctx context.Context) error {
	sent := delivery.New()
	for i := range photoCount {
		m := wire.MessageRequest{To: []fusion.Number{s.Pair.Group}, Text: fmt.Sprint("现场照片 ", i+1),
			Precedence: fusion.Routine}
		if _, err := sent.SendFile(ctx, m, fmt.Sprintf("%d.jpg", i), delivery.Noise(s.Drill.Rand, photoSize),
			s.Pair.Sites[inVehicle].Nodes[0].Admin); err != nil {
			return err
		}
	}
	s.Pair.All.Links[fibre].Heal()
	healedAt := time.Now()
	s.Drill.Say("the fibre is back; %d photos wait", photoCount)
	busy, missing, err := s.measureJitter(ctx, 1000, func() bool {
		all, _, err := s.Pair.Received(ctx, atCentre)
		left, failed := federation.Contents(ctx, s.Pair.Sites[atCentre].Nodes[0]) // files still on their way
		photos := 0
		for _, m := range all {
			photos += len(m.Attachments)
		}
		allArrived := errors.Join(err, failed) == nil && photos == photoCount && len(left) == 0
		return time.Since(healedAt) > drainWithin || allArrived
	})
	if err != nil {
		return err
	}
	drained := time.Since(healedAt)
	quiet, _, err := s.measureJitter(ctx, 3, nil)
	if err != nil {
		return err
	}
	found, err := sent.Audit(ctx, s.Pair.Sites[atCentre].Nodes[0].Admin(), delivery.Scope{})
	if err != nil {
		return err
	}
	s.Drill.Figure("photos_drained_s", drained.Seconds())
	s.Drill.Figure("jitter_alone_ms", slices.Max(quiet))
	s.Drill.AtMost("extra_jitter_ms", slices.Max(busy)-slices.Max(quiet), maxExtraJitter)
	s.Drill.AtMost("speech_missing_share", missing, 0.02)
	s.Drill.AtMost("photos_lost", float64(found.Count(delivery.File)), 0)
	return s.checkCustody(ctx)
}

// measureJitter has both sites talk in turn, for this many bursts or until enough returns true. It returns
// the spread of packet delays in each burst, in ms, and the share of packets that were not heard.
func (s *vehicleDrill) measureJitter(ctx context.Context, bursts int,
	enough func() bool) (spreads []float64, missing float64, err error) {
	spoken, lost := 0, 0
	for k := range bursts {
		if enough != nil && k > 1 && enough() { // each site talks at least once
			break
		}
		i := k % 2
		sent, err := s.Burst(ctx, i, burstPackets, time.Second)
		if err != nil {
			return nil, 0, err
		}
		spoken, lost = spoken+len(sent), lost+s.Ear[1-i].Missing(len(sent))
		if delays := s.Ear[1-i].Ways(sent); len(delays) > 0 {
			spreads = append(spreads, slices.Max(delays)-slices.Min(delays))
		}
	}
	if len(spreads) == 0 {
		return nil, 1, errors.New("nobody hears the other site")
	}
	return spreads, float64(lost) / float64(max(spoken, 1)), nil
}

// checkCustody checks that both sites have the same messages, each once, and that all ops are acknowledged.
func (s *vehicleDrill) checkCustody(ctx context.Context) error {
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := s.Pair.Settled(wait); err != nil {
		return err
	}
	here, twice, err1 := s.Pair.Received(ctx, atCentre)
	there, again, err2 := s.Pair.Received(ctx, inVehicle)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	same := maps.EqualFunc(here, there, func(a, b state.Message) bool { return a.Text == b.Text })
	s.Drill.Check("the custody chain is complete: both sites have the same messages, none twice, and owe nothing",
		fmt.Sprintf("the same at both, %d and more", photoCount),
		fmt.Sprintf("%d and %d, %d twice", len(here), len(there), len(twice)+len(again)), same && len(here) >= photoCount && len(twice)+len(again) == 0)
	return nil
}
