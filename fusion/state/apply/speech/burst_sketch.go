package speech

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A sketch is a burst at a very low bit rate. It crosses a thin link, and is played until the recording arrives.

const sketchLife = 24 * 3600 // seconds: by then the recording should have arrived

func sketchRef(id fusion.ID) string { return "sketch " + id.String() }

// sendSketch sends a sketch once, and only to a site that has nothing of the burst yet.
func sendSketch(c *apply.Change, x state.Sketch) error {
	c.Target = x.Burst.String()
	if err := state.CheckSketch(x.Data); err != nil {
		return err
	}
	b, there := kv.Get[state.Burst](c, table.Burst.OfID(x.Burst))
	if !there {
		return refuse.Missing("burst_unknown", "there is no burst %s", x.Burst)
	}
	k := table.Carriage.OfID(b.ID).Site(x.Site)
	carriage, there := apply.CarriageOf(c, b.ID, x.Site)
	// The carriage says how far the burst has come to that site. Arrived means that only its announcement is there.
	awaitsAudio := carriage.State == state.Waiting || carriage.State == state.Arrived
	if !there || carriage.Sketched || !awaitsAudio {
		return nil
	}
	carriage.Sketched = true
	c.Save(k, carriage)
	state.SetIf(&b.Precedence, b.SketchPrecedence(), state.IsUpgraded(c))
	about := sketchRef(b.ID)
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(about), Type: op.BurstSketched, Precedence: uint8(b.Precedence),
		Exercise: b.Exercise, Lifetime: sketchLife}, About: about, First: true},
		state.SketchOp{Burst: b.ID, Heard: x.Heard, Data: x.Data}, []fusion.Site{x.Site})
	return nil
}

// takeSketch stores a sketch of a burst whose recording hasn't arrived. Its file is already here: see
// FilesOf.
func takeSketch(c *apply.Change, x state.SketchOp, o *op.Op, _ uint64) error {
	if err := state.CheckSketch(x.Data); err != nil {
		return err
	}
	stored, there := kv.Get[state.Burst](c, table.Burst.OfID(x.Burst))
	if !there {
		if kv.Has(c, table.Done.OfID(x.Burst)) { // the burst was here, and retention has deleted it
			return nil
		}
		return state.ErrWaits{Ref: burstRef(x.Burst)}
	}
	if stored.Talker.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, stored.Talker)
	}
	if !stored.OnItsWay() {
		return nil
	}
	b := stored
	b.Thin, b.Arrived, b.Heard = true, c.At(), max(0, min(x.Heard, stored.Heard))
	b.File, b.Size, b.Codec = state.SketchName(x.Data), int64(len(x.Data)), "codec2"
	placeBurst(c, b, stored, true)
	reportHeard(c, b, state.HeardThin)
	return nil
}
