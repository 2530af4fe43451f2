package remote

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// steering is the last command to a camera at another node of the site. It is sent together with the request
// for its pictures, since only viewers steer. Like them it is a state, so it is repeated if it was lost,
// unless a later command has replaced it.
type steering struct {
	Count  uint32 `cbor:"1,keyasint,omitempty"` // different for each command
	Pan    int8   `cbor:"2,keyasint,omitempty"` // speeds from -100 to 100
	Tilt   int8   `cbor:"3,keyasint,omitempty"`
	Zoom   int8   `cbor:"4,keyasint,omitempty"`
	Preset uint8  `cbor:"5,keyasint,omitempty"`
	Do     uint8  `cbor:"6,keyasint,omitempty"`
	By     string `cbor:"7,keyasint,omitempty"`
}

func percent(v float64) int8 { return int8(math.Round(100 * min(max(v, -1), 1))) }

// speed converts a neighbour's value back to a speed.
func speed(percent int8) float64 { return float64(min(max(percent, -100), 100)) / 100 }

// Steer implements video.Steerer. Other nodes aren't told the camera's answer.
func (b *remoteSource) Steer(s video.Steer, then func(error)) {
	err := error(fusion.E(fusion.CutOff, "source_offline", "the source has no pictures now"))
	b.change(func() {
		if b.wanted && b.sender != nil {
			b.request.Steering = steering{Count: b.request.Steering.Count + 1, Pan: percent(s.Pan),
				Tilt: percent(s.Tilt), Zoom: percent(s.Zoom), Preset: uint8(s.Preset), Do: uint8(s.Do), By: label(s.By)}
			err = nil
		}
	}, false)
	then(err)
}

// Presets implements video.Steerer. Other nodes aren't told the camera's presets.
func (b *remoteSource) Presets() []video.Preset { return nil }

// steer carries out a command from another node of our site. Another site can't steer cameras here.
func (p *peer) steer(id fusion.ID, t steering) {
	src := p.exchange.cfg.Switch.Source(id)
	if p.neighbour.Site != 0 || src == nil || t.Do > uint8(video.Forget) {
		return
	}
	cmd := video.Steer{Pan: speed(t.Pan), Tilt: speed(t.Tilt), Zoom: speed(t.Zoom), Preset: int(t.Preset), Do: video.PresetAction(t.Do), By: label(t.By)}
	then := func(err error) {
		if err != nil {
			p.exchange.cfg.Log.Debug("a camera is not steered from another node", "source", id, "by", cmd.By,
				"error", err)
		}
	}
	if _, err := src.Point(cmd, then); err != nil {
		then(err)
	}
}
