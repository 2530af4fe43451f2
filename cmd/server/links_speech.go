package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/sketch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/talk/branch"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
)

// conferenceSites returns the other sites that take part in a conference, and whether each is heard live.
func (s *siteLinks) conferenceSites(group fusion.Number) map[fusion.Site]bool {
	if s.intersite == nil {
		return map[fusion.Site]bool{}
	}
	return s.intersite.Partners(group)
}

// bridge returns nil if the site has no node port.
func (s *siteLinks) bridge() *intersite.Bridge { return s.intersite }

// watching returns whose cameras are asked for across each link.
func (s *siteLinks) watching() branch.Watching { return s.intersite.Watching() }

// sendSketches sends recorded speech at a very low bit rate to sites that only thin bearers reach.
func (s *siteLinks) sendSketches(ctx context.Context) error {
	for s.speech.codec2 == nil || !s.equipment.devices.HasThinBearer() { // a reload may add one
		if !jobs.Pause(ctx, 5*time.Second) {
			return nil
		}
	}
	return sketch.Run(ctx, sketch.Config{
		Self: s.cfg.Site.Number, View: s.node.View, Spare: s.relay.Spare, Now: time.Now, Log: s.log,
		Code: func(ctx context.Context, b state.Burst, octets int64) ([]byte, time.Duration, error) {
			pcm, err := s.storage.recorder.Speech(ctx, b, codec2.Length(int(octets)))
			if err != nil {
				return nil, 0, err
			}
			data, err := s.speech.codec2.Encode(ctx, pcm)
			return data, codec2.Length(len(data)), err
		},
		Send: func(ctx context.Context, x state.Sketch) error {
			return s.node.Write(ctx, command.BurstSketch, fusion.ID{}, x)
		},
	})
}

// sendFileSketches runs at the leader, which needn't be the node with the thin link.
func (s *siteLinks) sendFileSketches(ctx context.Context) error {
	files := sketch.Files{Record: s.node, Open: s.storage.library().Open, Make: sketch.NewCoder(s.speech.codec2).Make, Log: s.log,
		Send: func(ctx context.Context, x state.FileSketch) error {
			return s.node.WriteOrHold(ctx, command.FileSketch, fusion.ID{}, x)
		}}
	for range jobs.Every(ctx, time.Second) {
		if !s.node.Leads() && !s.node.StandsIn() {
			continue
		}
		if err := files.SendOwed(ctx); err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "a photo or a voice note isn't on its way by the thin link yet", "error", err)
			jobs.Pause(ctx, 10*time.Second)
		}
	}
	return nil
}

func (s *siteLinks) replan() {
	if s.intersite != nil {
		s.intersite.Review()
	}
}
