package frame

import "slices"

const (
	garbledFrom   = 8 // units of noise around one picture
	cleanPictures = 5 // pictures in a row without noise show that a garbled stream is well again
)

// isNoise reports whether a unit has the bit that no encoder sets. Half of all random units have it.
func isNoise(unit []byte) bool {
	const forbiddenBit = 0x80
	return len(unit) > 0 && unit[0]&forbiddenBit != 0
}

// sieve keeps random octets from passing as pictures or parameter sets. One such unit may look right, so it is judged
// by the noise around it. A stream without noise isn't parsed at all.
type sieve struct {
	owed int // clean pictures that must still come; above 0 the stream is garbled
}

// sift returns those units of a picture that can be believed.
func (s *sieve) sift(known *parameterSets, units [][]byte) [][]byte {
	tolerated := 0
	if !known.validSPS { // an encoder's odd sets must be learnt despite a stray message
		tolerated = 1
	}
	if s.owed == 0 && countNoise(units) <= tolerated {
		return units
	}
	c := known.codec
	sets, rest := splitAtSets(known, units)
	noise := countNoise(rest)
	switch {
	case noise >= garbledFrom:
		s.owed = cleanPictures
	case sets != nil:
		s.owed = 0
	case s.owed > 0 && noise > 0:
		s.owed = cleanPictures
	case s.owed > 0:
		s.owed--
	}
	first := slices.IndexFunc(rest, func(unit []byte) bool { return roleOf(c, unit) == firstSlice })
	if s.owed > 0 || first < 0 || (sets == nil && noise > 0 && !known.explain(rest[first])) {
		return nil
	}
	return slices.Concat(sets, slices.DeleteFunc(rest, known.isSet))
}

// splitAtSets returns the parameter sets around the last plausible SPS, and the units after them. If there are none,
// it returns all units.
func splitAtSets(known *parameterSets, units [][]byte) (sets, rest [][]byte) {
	for i, unit := range slices.Backward(units) {
		if !isPlausibleSPS(known.codec, unit) {
			continue
		}
		from, to := i, i+1
		if i > 0 && known.isSet(units[i-1]) && setSlot(known.codec, units[i-1]) == vpsSlot {
			from--
		}
		for to < len(units) && known.isSet(units[to]) {
			to++
		}
		if hasPPS := to > i+1; hasPPS {
			return units[from:to], units[to:]
		}
	}
	return nil, units
}

func (s *parameterSets) isSet(unit []byte) bool {
	return roleOf(s.codec, unit) == preface && setSlot(s.codec, unit) != noSlot
}

func countNoise(units [][]byte) (n int) {
	for _, unit := range units {
		if isNoise(unit) {
			n++
		}
	}
	return n
}
