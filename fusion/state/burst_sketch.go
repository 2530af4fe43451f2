package state

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Sketch sends a burst of ours in a very low-rate codec (低码率话音) to a site that only a thin bearer reaches.
// The full recording follows when a link has room for it.
type Sketch struct {
	Burst fusion.ID   `json:"burst"`
	Site  fusion.Site `json:"site"`
	Heard int64       `json:"heard_ms"` // how much of the burst it contains: a long one is cut
	Data  []byte      `json:"data"`     // a recording in Codec2
}

// sketchOp carries a sketch to another site.
type sketchOp struct {
	Burst fusion.ID `cbor:"1,keyasint"`
	Heard int64     `cbor:"2,keyasint"`
	Data  []byte    `cbor:"3,keyasint"`
}

// HeardThin means that the other site has a sketch of the burst and waits for the full recording.
const HeardThin CarriageState = "thin"

const (
	maxSketch   = 12 << 10           // octets
	sketchLife  = 24 * 3600          // seconds: by then the recording should have arrived
	sketchMagic = "\xc0\xde\xc2\x01" // the first octets of a Codec2 file
)

func sketchRef(id fusion.ID) string { return "sketch " + id.String() }

// sketchName is the name of the file that holds a sketch.
func sketchName(data []byte) string {
	sum := sha256.Sum256(data)
	return contentPrefix + hex.EncodeToString(sum[:])
}

// SketchIn returns the sketch that an op contains, as a file with its name. If there is none, ok is false.
func SketchIn(content op.Content) (name string, data []byte, ok bool) {
	o, is := content.(*op.Op)
	if !is || o.Type != op.BurstSketched {
		return "", nil, false
	}
	x, err := opPayload[sketchOp](o)
	if err != nil || checkSketch(x.Data) != nil {
		return "", nil, false
	}
	return sketchName(x.Data), x.Data, true
}

func checkSketch(data []byte) error {
	if len(data) <= len(sketchMagic) || len(data) > maxSketch || string(data[:len(sketchMagic)]) != sketchMagic {
		return bad("bad_sketch", "a sketch is a recording in Codec2 of at most %d octets", maxSketch)
	}
	return nil
}

// sendSketch sends a sketch once, and only to a site that has nothing of the burst yet.
func (c *change) sendSketch(x Sketch) error {
	c.target = x.Burst.String()
	if err := checkSketch(x.Data); err != nil {
		return err
	}
	b, there := kv.Get[Burst](c, tBurst.OfID(x.Burst))
	if !there {
		return missing("burst_unknown", "there is no burst %s", x.Burst)
	}
	k := tCarriage.OfID(b.ID).Site(x.Site)
	carriage, there := carriageOf(c, b.ID, x.Site)
	awaitsAudio := carriage.State == Waiting || carriage.State == Arrived // Arrived: only the announcement has
	if !there || carriage.Sketched || !awaitsAudio {
		return nil
	}
	carriage.Sketched = true
	c.Save(k, carriage)
	about := sketchRef(b.ID)
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(about), Type: op.BurstSketched, Precedence: uint8(b.Precedence), Exercise: b.Exercise,
		Lifetime: sketchLife}, About: about, First: true},
		sketchOp{Burst: b.ID, Heard: x.Heard, Data: x.Data}, []fusion.Site{x.Site})
	return nil
}

// takeSketch stores a sketch of a burst whose recording hasn't arrived. Its file is already here: see
// FilesOf.
func (c *change) takeSketch(x sketchOp, o *op.Op, _ uint64) error {
	if err := checkSketch(x.Data); err != nil {
		return err
	}
	stored, there := kv.Get[Burst](c, tBurst.OfID(x.Burst))
	if !there {
		if kv.Has(c, tDone.OfID(x.Burst)) { // the burst was here, and retention has deleted it
			return nil
		}
		return errWaits{burstRef(x.Burst)}
	}
	if stored.Talker.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, stored.Talker)
	}
	if !stored.OnItsWay() {
		return nil
	}
	b := stored
	b.Thin, b.Arrived, b.Heard = true, c.at(), max(0, min(x.Heard, stored.Heard))
	b.File, b.Size, b.Codec = sketchName(x.Data), int64(len(x.Data)), "codec2"
	c.placeBurst(b, stored, true)
	c.reportHeard(b, HeardThin)
	return nil
}

// MayHoldSketch is a quick test for letters without a sketch, since thousands may come at once.
func MayHoldSketch(letter []byte) bool { return bytes.Contains(letter, []byte(sketchMagic)) }

// sketches lists the files of the sketches in the letters.
func (x RelayTaking) sketches() (names []string) {
	for _, l := range x.Letters {
		if !MayHoldSketch(l.Data) {
			continue
		}
		if _, content, err := op.Read(l.Data); err == nil {
			if name, _, ok := SketchIn(content); ok {
				names = append(names, name)
			}
		}
	}
	return names
}
