package dmr

import "math"

// Place is a position that a radio reports.
type Place struct {
	Latitude, Longitude float64 // WGS 84 degrees
	Accuracy            float64 // m; 0: unknown
}

// The units of a position, and the accuracy code that makes it useless.
const (
	latitudeStep    = 180.0 / (1 << 24)
	longitudeStep   = 360.0 / (1 << 25)
	accuracyUseless = 6 // over 200 km
)

// Place reads a position (TS 102 361-2 clause 7.1.1.3). ok is false if there is none: radios without a fix
// send zeros.
func (l LC) Place() (p Place, ok bool) {
	// Octet 2 ends with 3 bits of accuracy and the longitude's highest bit.
	accuracy := l[2] >> 1 & 7
	// The shifts extend the signs of a 25-bit longitude and a 24-bit latitude.
	longitude := int32(uint32(l[2]&1)<<31|uint32(get24(l[3:]))<<7) >> 7
	latitude := int32(get24(l[6:])<<8) >> 8
	noFix := longitude == 0 && latitude == 0
	if l.Opcode() != Position || accuracy == accuracyUseless || noFix {
		return p, false
	}
	metres := [8]float64{2, 20, 200, 2e3, 2e4, 2e5} // by accuracy code; 7 means unknown, and gives 0
	return Place{Latitude: float64(latitude) * latitudeStep, Longitude: float64(longitude) * longitudeStep, Accuracy: metres[accuracy]}, true
}

// LC encodes the position as a link control.
func (p Place) LC() LC {
	accuracy := byte(7) // unknown
	for i, limit := range []float64{2, 20, 200, 2e3, 2e4, 2e5} {
		if p.Accuracy > 0 && p.Accuracy <= limit {
			accuracy = byte(i)
			break
		}
	}
	longitude := uint32(int32(math.Round(p.Longitude / longitudeStep)))
	latitude := uint32(int32(math.Round(p.Latitude / latitudeStep)))
	lc := LC{0: byte(Position), 2: accuracy<<1 | byte(longitude>>24&1)}
	put24(lc[3:], longitude)
	put24(lc[6:], latitude)
	return lc
}
