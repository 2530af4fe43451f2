package remote

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// steering is the last pan-tilt-zoom command to a camera at another node of the site. It is part of the
// streamRequest, since only viewers steer. So it is repeated if lost, unless a later command has replaced it.
type steering struct {
	Count  uint32 `cbor:"1,keyasint,omitempty"` // different for each command
	Pan    int8   `cbor:"2,keyasint,omitempty"` // speeds from -100 to 100
	Tilt   int8   `cbor:"3,keyasint,omitempty"`
	Zoom   int8   `cbor:"4,keyasint,omitempty"`
	Preset uint8  `cbor:"5,keyasint,omitempty"`
	Do     uint8  `cbor:"6,keyasint,omitempty"` // a video.PresetAction
	By     string `cbor:"7,keyasint,omitempty"` // the user who steers
}

func percent(v float64) int8 { return int8(math.Round(100 * min(max(v, -1), 1))) }

// speed converts a neighbour's value back to a speed.
func speed(percent int8) float64 { return float64(min(max(percent, -100), 100)) / 100 }

// Steer implements video.Steerer. Other nodes aren't told the camera's answer.
func (r *remoteSource) Steer(s video.Steer, done func(error)) {
	err := error(fusion.E(fusion.CutOff, "source_offline", "the source has no pictures now"))
	r.change(func() {
		if r.wanted && r.sender != nil {
			r.request.Steering = steering{Count: r.request.Steering.Count + 1, Pan: percent(s.Pan),
				Tilt: percent(s.Tilt), Zoom: percent(s.Zoom), Preset: uint8(s.Preset), Do: uint8(s.Do), By: label(s.By)}
			err = nil
		}
	}, keepStream)
	done(err)
}

// Presets implements video.Steerer. Other nodes aren't told the camera's presets.
func (r *remoteSource) Presets() []video.Preset { return nil }

// steer carries out a command from another node of our site. Another site can't steer cameras here.
func (p *peer) steer(id fusion.ID, received steering) {
	src := p.exchange.cfg.Switch.Source(id)
	unknownAction := received.Do > uint8(video.Forget) // the last video.PresetAction
	if p.neighbour.Site != ownSite || src == nil || unknownAction {
		return
	}
	cmd := video.Steer{Pan: speed(received.Pan), Tilt: speed(received.Tilt), Zoom: speed(received.Zoom),
		Preset: int(received.Preset), Do: video.PresetAction(received.Do), By: label(received.By)}
	done := func(err error) {
		if err != nil {
			p.exchange.cfg.Log.Debug("a camera is not steered from another node", "source", id, "by", cmd.By,
				"error", err)
		}
	}
	if _, err := src.Point(cmd, done); err != nil {
		done(err)
	}
}
