package drawing

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// datum says whether coordinates are true, or shifted as on the public maps of China.
type datum uint8

const (
	unstated datum = iota
	unshifted
	gcj02 // the shift of all public maps
	bd09  // Baidu's further shift
)

// datumNamed reads the datum that the map app Ovital (奥维) writes into each placemark (OvCoordType).
func datumNamed(name string) (datum, error) {
	switch strings.ToUpper(strings.NewReplacer("-", "", "_", "", " ", "").Replace(name)) {
	case "":
		return unstated, nil
	case "CGCS2000", "WGS84":
		return unshifted, nil
	case "GCJ02":
		return gcj02, nil
	case "BD09", "BD09LL":
		return bd09, nil
	}
	return 0, fusion.E(fusion.BadRequest, "layer_projection", "the datum %.40q is not known", name)
}

// correct returns the true position.
func (d datum) correct(p projection.Degrees) projection.Degrees {
	switch d {
	case gcj02:
		return projection.Unshift(p)
	case bd09:
		return projection.UnshiftBaidu(p)
	}
	return p
}
