package drawing

import (
	_ "embed" // the table of cities
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// cities lists the capitals of China's prefectures with latitude and longitude, accurate to one or two
// kilometres.
//
//go:embed city.txt
var cities string

const maxCityDistance = 1_000_000 // metres; a more distant city is useless as a landmark

// nearest returns the nearest city, which tells a person where the map is. It returns nil if there is none.
func nearest(at projection.Degrees) *City {
	best := City{Metres: maxCityDistance}
	words := strings.Fields(cities)
	for i := 0; i+2 < len(words); i += 3 {
		lat, err1 := strconv.ParseFloat(words[i+1], 64)
		lon, err2 := strconv.ParseFloat(words[i+2], 64)
		if err1 != nil || err2 != nil {
			continue
		}
		north, east := (at.Lat-lat)*metresInDegree, (at.Lon-lon)*metresInDegree*math.Cos(at.Lat*math.Pi/180)
		if distance := math.Hypot(north, east); distance < best.Metres {
			bearing := math.Mod(math.Atan2(east, north)*180/math.Pi+360, 360)
			best = City{Name: words[i], Metres: distance, Bearing: bearing}
		}
	}
	if best.Name == "" {
		return nil
	}
	return &best
}

// median returns the median position of the samples, so that a few wrong points don't matter.
func median(sample []projection.Degrees) projection.Degrees {
	var lons, lats []float64
	for _, p := range sample {
		if valid(p) {
			lons, lats = append(lons, p.Lon), append(lats, p.Lat)
		}
	}
	if len(lons) == 0 {
		return projection.Degrees{}
	}
	slices.Sort(lons)
	slices.Sort(lats)
	return projection.Degrees{Lon: lons[len(lons)/2], Lat: lats[len(lats)/2]}
}
