package frame

import (
	"bytes"
	"slices"

	"github.com/guantong-net/guantong/fusion/video"
)

// role is what a NAL unit means for the picture that it comes with.
type role uint8

const (
	useless    role = iota // filler, a further layer, a maker's own type or noise
	delimiter              // it precedes a picture, and isn't needed
	preface                // a parameter set or an SEI message, which precedes its picture
	firstSlice             // it has the picture's first block
	laterSlice
)

// roleOf reads a unit's header and the octet after it (ITU-T H.264 §7.4.1.2.3, H.265 §7.4.2.4.4).
func roleOf(c video.Codec, unit []byte) role {
	const firstSliceBit = 0x80
	head, _, _ := layout(c)
	if len(unit) < head || isNoise(unit) {
		return useless
	}
	kind := kindOf(c, unit)
	isSlice, isSEI, isDelimiter := kind == h264Slice || kind == h264IDR, kind == h264SEI, kind == h264Delimiter
	if c == video.H265 {
		if baseLayer := unit[0]&1 == 0 && unit[1] >= 1 && unit[1] <= 7; !baseLayer {
			return useless
		}
		isSlice, isSEI, isDelimiter = kind <= h265RASL || isKeyFrameUnit(c, unit), kind == h265SEI, kind == h265Delimiter
	}
	switch {
	case isDelimiter:
		return delimiter
	case len(unit) == head:
		return useless
	case isSEI, setSlot(c, unit) != noSlot:
		return preface
	case isSlice && unit[head]&firstSliceBit != 0:
		return firstSlice
	case isSlice:
		return laterSlice
	}
	return useless
}

const (
	// provenEnds is how many pictures from a key frame on must have ended where their sender said.
	provenEnds = 10
	// An intra picture is taken for a recovery point if the sender has made no key frame for this long, in ticks.
	// Otherwise later pictures may refer to ones before it.
	keyFramePatience = 5 * video.ClockRate
)

// assembler finds the pictures in a byte stream of H.264 or H.265 (Annex B) by their content. A picture ends when
// the next one begins.
type assembler struct {
	sets      parameterSets
	sieve     sieve
	onPicture func(Picture)
	onLoss    func()

	data     []byte // the picture so far, and what has come after it
	searched int    // data has no further start code before this offset
	slices   int    // of the picture so far
	fields   int    // first slices among them; 0: its beginning is missing
	end      int    // the offset of the next picture's first unit; 0: none has come
	stamp    uint32 // the sender's time of the picture

	lastSlices int    // of the picture before
	hadKey     bool   // a key frame or recovery point has come
	keyStamp   uint32 // its time

	atEnd        bool // the sender's last piece has ended a message
	pictureEnded bool // a message has ended since the last slice
	rightEnds    int  // how often the picture had ended there too
	wrongEnd     bool // once it hadn't
}

// write takes the next octets.
func (a *assembler) write(stamp uint32, b []byte) {
	if a.atEnd && len(b) > 0 {
		afterZeros := bytes.TrimLeft(b, "\x00")
		beginsUnit := len(b)-len(afterZeros) >= 2 && (len(afterZeros) == 0 || afterZeros[0] == 1)
		a.atEnd, a.wrongEnd = false, a.wrongEnd || !beginsUnit
	}
	a.data = append(a.data, b...)
	head, _, _ := layout(a.sets.codec)
	for {
		i := bytes.Index(a.data[a.searched:], []byte(startCode))
		if i < 0 {
			a.searched = max(a.searched, len(a.data)-len(startCode)+1) // a start code may come in two parts
			break
		}
		a.searched += i
		unit := a.data[a.searched+len(startCode):]
		if len(unit) <= head {
			break
		}
		a.note(roleOf(a.sets.codec, unit), stamp)
		a.searched += len(startCode)
	}
	if len(a.data) > MaxPicture {
		a.pictureEnded = false
		a.lose()
	}
}

// note takes the unit that begins at the offset searched.
func (a *assembler) note(r role, stamp uint32) {
	switch r {
	case delimiter, preface:
		if a.slices > 0 && a.end == 0 {
			a.end = a.searched
		}
	case firstSlice, laterSlice:
		begins := r == firstSlice && !a.isSecondField(stamp)
		if begins && a.slices > 0 {
			a.finish(a.searched)
		}
		if a.pictureEnded && !begins {
			a.wrongEnd = true
		} else if a.pictureEnded && a.hadKey {
			a.rightEnds = min(a.rightEnds+1, provenEnds)
		}
		if r == firstSlice {
			a.fields, a.stamp = a.fields+1, stamp
		}
		a.slices, a.end, a.pictureEnded = a.slices+1, 0, false
	}
}

// isSecondField reports whether a first slice completes an interlaced picture.
func (a *assembler) isSecondField(stamp uint32) bool {
	if a.fields != 1 || stamp != a.stamp {
		return false
	}
	var sps []byte
	for unit := range Units(a.data[:a.searched]) {
		if len(unit) > 0 && setSlot(a.sets.codec, unit) == spsSlot {
			sps = unit
		}
	}
	return a.sets.hasFields(sps)
}

// endMessage notes that the sender has ended a message, or set RTP's marker. If that has always ended a picture,
// the picture needn't wait for the next one.
func (a *assembler) endMessage() {
	a.atEnd = true
	if a.slices == 0 {
		return
	}
	a.pictureEnded = true
	if a.rightEnds >= provenEnds && !a.wrongEnd {
		a.finish(len(a.data))
	}
}

// flush passes on the last picture of a stream, unless it looks cut short.
func (a *assembler) flush() {
	if a.slices > 0 && a.pictureEnded && (!a.wrongEnd || a.slices >= a.lastSlices) {
		a.finish(len(a.data))
	}
	a.drop()
}

// lose notes that octets are missing.
func (a *assembler) lose() {
	if a.slices > 0 && a.pictureEnded && !a.wrongEnd && a.rightEnds > 0 {
		a.finish(len(a.data))
	}
	a.drop()
	a.onLoss()
}

func (a *assembler) drop() {
	a.data, a.searched, a.slices, a.fields, a.end = nil, 0, 0, 0, 0
	a.atEnd, a.pictureEnded = false, false
}

// finish passes on the picture, which ends at an offset or where the units of the next one begin.
func (a *assembler) finish(end int) {
	if a.end > 0 {
		end = a.end
	}
	pic, ok := a.build(a.data[:end])
	a.data, a.searched = a.data[:copy(a.data, a.data[end:])], max(0, a.searched-end)
	a.lastSlices, a.slices, a.fields, a.end = a.slices, 0, 0, 0
	if ok {
		a.onPicture(pic)
	} else {
		a.onLoss()
	}
}

// build makes a picture of the useful units. All parameter sets stand in front of a picture where decoding can
// begin. Elsewhere only new ones do, since viewers begin at them.
func (a *assembler) build(data []byte) (pic Picture, ok bool) {
	c := a.sets.codec
	var first, newSets []byte
	var units [][]byte
	for _, unit := range a.sieve.sift(&a.sets, slices.Collect(Units(data))) {
		switch r := roleOf(c, unit); {
		case r == useless, r == delimiter:
		case setSlot(c, unit) != noSlot:
			if a.sets.learn(unit) {
				newSets = AppendUnit(newSets, unit)
			}
		case first == nil && r == firstSlice:
			first, units = unit, append(units, unit)
			pic.Key = pic.Key || isKeyFrameUnit(c, unit)
		case first == nil && r == preface:
			units = append(units, unit)
			pic.Key = pic.Key || c.Recovery(unit) != video.NoRecovery
		case first != nil && r != preface:
			units = append(units, unit)
		}
	}
	if first == nil || !a.sets.complete() {
		return pic, false
	}
	pic.Time, pic.Data = a.stamp, make([]byte, 0, len(data)+256)
	switch keyIsOld := !a.hadKey || a.stamp-a.keyStamp > keyFramePatience && a.keyStamp-a.stamp > keyFramePatience; {
	case pic.Key:
		a.hadKey, a.keyStamp = true, a.stamp
		pic.Data = a.sets.appendTo(pic.Data)
	case keyIsOld && a.sets.isIntra(first):
		if !a.hadKey { // the sender's next intra pictures count as well
			a.hadKey, a.keyStamp = true, a.stamp-2*keyFramePatience
		}
		pic.Key, pic.Data = true, AppendUnit(a.sets.appendTo(pic.Data), c.RecoveryUnit())
	default:
		pic.Data = append(pic.Data, newSets...)
	}
	for _, unit := range units {
		pic.Data = AppendUnit(pic.Data, unit)
	}
	return pic, len(pic.Data) <= MaxPicture
}
