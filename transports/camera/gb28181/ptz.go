package gb28181

import (
	"encoding/hex"
	"math"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// Bits and codes of the fourth octet of a PTZ command (GB/T 28181-2022 §A.3).
const (
	ptzRight = 1 << iota
	ptzLeft
	ptzDown
	ptzUp
	ptzIn
	ptzOut

	presetSet    = 0x81
	presetGo     = 0x82
	presetForget = 0x83
)

// maxPreset is the highest preset number. 0 means none.
const maxPreset = 255

// ptzStart is the first octet of every command.
const ptzStart = 0xa5

// ptz is a pan-tilt-zoom command, written as 16 hexadecimal digits. Its octets are: 0 ptzStart, 1 version and
// check bits, 2 address, 3 code, 4 pan speed, 5 tilt speed or preset, 6 zoom speed (high half), 7 checksum.
type ptz [8]byte

func newPTZ(code, first, second, third byte) (p ptz) {
	p = ptz{ptzStart, 0x0f, 0x01, code, first, second, third & 0xf0}
	for _, b := range p[:7] {
		p[7] += b
	}
	return p
}

func (p ptz) String() string { return strings.ToUpper(hex.EncodeToString(p[:])) }

// scaleSpeed maps the magnitude of v from 0..1 to 0..limit. Any movement gets at least 1.
func scaleSpeed(v float64, limit int) byte {
	if v == 0 || math.IsNaN(v) {
		return 0
	}
	return byte(max(1, min(limit, int(math.Round(math.Abs(v)*float64(limit))))))
}

// ptzOf makes the PTZ command for a Steer.
func ptzOf(s video.Steer) (ptz, error) {
	if s.Preset != 0 {
		if s.Preset < 1 || s.Preset > maxPreset {
			return ptz{}, fusion.E(fusion.BadRequest, "preset_unknown", "%d is not 1 to %d", s.Preset, maxPreset)
		}
		code := map[video.PresetAction]byte{video.GoTo: presetGo, video.Set: presetSet, video.Forget: presetForget}[s.Do]
		return newPTZ(code, 0, byte(s.Preset), 0), nil
	}
	var code byte
	for _, d := range []struct {
		speed              float64
		positive, negative byte
	}{{s.Pan, ptzRight, ptzLeft}, {s.Tilt, ptzUp, ptzDown}, {s.Zoom, ptzIn, ptzOut}} {
		switch {
		case d.speed > 0:
			code |= d.positive
		case d.speed < 0:
			code |= d.negative
		}
	}
	return newPTZ(code, scaleSpeed(s.Pan, 255), scaleSpeed(s.Tilt, 255), scaleSpeed(s.Zoom, 15)<<4), nil
}

// steerOf reads a higher platform's PTZ command. It reports false if the command is broken or something that
// we don't support, such as patrols and wipers.
func steerOf(text string) (s video.Steer, ok bool) {
	var p ptz
	text = strings.TrimSpace(text)
	const digits = 2 * len(p)
	n, err := hex.Decode(p[:], []byte(text[:min(len(text), digits)]))
	complete := err == nil && n == len(p) && len(text) == digits
	if !complete || p[0] != ptzStart {
		return s, false
	}
	var sum byte
	for _, b := range p[:7] {
		sum += b
	}
	if sum != p[7] {
		return s, false
	}
	switch p[3] {
	case presetSet, presetGo, presetForget:
		s.Preset = int(p[5])
		s.Do = map[byte]video.PresetAction{presetGo: video.GoTo, presetSet: video.Set, presetForget: video.Forget}[p[3]]
		return s, s.Preset != 0
	}
	if p[3]&0xc0 != 0 { // bits above the six directions: not a movement
		return s, false
	}
	axis := func(positive, negative byte, v float64) float64 {
		switch {
		case p[3]&positive != 0:
			return v
		case p[3]&negative != 0:
			return -v
		}
		return 0
	}
	s.Pan = axis(ptzRight, ptzLeft, float64(p[4])/255)
	s.Tilt = axis(ptzUp, ptzDown, float64(p[5])/255)
	s.Zoom = axis(ptzIn, ptzOut, max(float64(p[6]>>4)/15, 1.0/15)) // a speed of 0 counts as the slowest
	return s, true
}
