package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// This file tracks how a burst (see model.go) reaches other sites. A site hears it live and records it itself, or
// fetches the recording late. Over a thin link it first gets a sketch, a copy at a very low bit rate.

// Fuller reports whether one recording of a burst is more complete than another. The order is total, so all
// nodes choose the same.
func (b Burst) Fuller(than Burst) bool {
	return cmp.Or(cmp.Compare(b.Heard, than.Heard), cmp.Compare(b.Duration, than.Duration),
		cmp.Compare(b.Size, than.Size), cmp.Compare(b.File, than.File)) > 0
}

// OnItsWay reports whether the recording of a burst hasn't arrived from another site yet.
func (b Burst) OnItsWay() bool { return b.Late && b.Arrived == 0 }

// Covers reports whether b is our own recording, and as complete as the one that the burst's site announced.
func (b Burst) Covers(announced Burst) bool {
	return !b.Late && b.Heard >= announced.Heard-maxMissingMillis
}

// maxMissingMillis is how much a recording may lack and still count as complete, so that the burst was heard
// live.
const maxMissingMillis = 400

// HeardOp tells the site where a burst was spoken whether and how it was heard here.
type HeardOp struct {
	Burst fusion.ID     `cbor:"1,keyasint"`
	State CarriageState `cbor:"2,keyasint"`
}

// These are further states of a burst's Carriage (its progress towards one site). Until one of them is reported, the
// other site doesn't have the recording; Arrived only means that it knows of the burst.
const (
	HeardLive CarriageState = "live" // the other site has its own complete recording
	HeardLate CarriageState = "late" // it got our recording later
	NotToHear CarriageState = "gone" // it asked for ours, which we no longer have
)

// Final reports whether the state of a burst's carriage is its last: no later report changes it.
func (s CarriageState) Final() bool { return s == HeardLive || s == HeardLate || s == NotToHear }

// Sketch sends a burst of ours in a very low-rate codec (低码率话音) to a site that only a thin bearer reaches.
// The full recording follows when a link has room for it.
type Sketch struct {
	Burst fusion.ID   `json:"burst"`
	Site  fusion.Site `json:"site"`
	Heard int64       `json:"heard_ms"` // how much of the burst it contains: a long one is cut
	Data  []byte      `json:"data"`     // a recording in Codec2
}

// SketchOp carries a sketch to another site.
type SketchOp struct {
	Burst fusion.ID `cbor:"1,keyasint"`
	Heard int64     `cbor:"2,keyasint"`
	Data  []byte    `cbor:"3,keyasint"`
}

// HeardThin means that the other site has a sketch of the burst and waits for the full recording.
const HeardThin CarriageState = "thin"

// MaxSketch limits the octets of a burst's or an attachment's sketch.
const MaxSketch = 12 << 10

const sketchMagic = "\xc0\xde\xc2\x01" // the first octets of a Codec2 file

// SketchName is the name of the file that holds a sketch.
func SketchName(data []byte) string {
	sum := sha256.Sum256(data)
	return contentPrefix + hex.EncodeToString(sum[:])
}

// SketchIn returns the sketch that an op contains, as a file with its name. If there is none, ok is false.
func SketchIn(content op.Content) (name string, data []byte, ok bool) {
	o, is := content.(*op.Op)
	if !is || o.Type != op.BurstSketched {
		return "", nil, false
	}
	x, err := OpPayload[SketchOp](o)
	if err != nil || CheckSketch(x.Data) != nil {
		return "", nil, false
	}
	return SketchName(x.Data), x.Data, true
}

// CheckSketch refuses data that isn't a Codec2 recording, or is too large.
func CheckSketch(data []byte) error {
	if len(data) <= len(sketchMagic) || len(data) > MaxSketch || string(data[:len(sketchMagic)]) != sketchMagic {
		return refuse.Bad("bad_sketch", "a sketch is a recording in Codec2 of at most %d octets", MaxSketch)
	}
	return nil
}

// MayHoldSketch is false if a letter surely has no sketch. It spares decoding, since thousands may come at once.
func MayHoldSketch(letter []byte) bool { return bytes.Contains(letter, []byte(sketchMagic)) }

// SketchPrecedence lets what somebody says in an emergency call cross a thin link before other speech and photos.
func (b Burst) SketchPrecedence() fusion.Precedence {
	if b.Emergency {
		return min(b.Precedence, fusion.Flash)
	}
	return b.Precedence
}
