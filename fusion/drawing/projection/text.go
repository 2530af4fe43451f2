package projection

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// ErrUnknown reports an unsupported projection. The error's text names it.
var ErrUnknown = errors.New("projection is not supported")

var (
	// DATUM["D_Xian_1980"
	named = regexp.MustCompile(`(?i)\b(PROJCS|PROJCRS|GEOGCS|GEOGCRS|PROJECTION|METHOD|DATUM)\s*\[\s*"([^"]*)"`)
	// PARAMETER["Central_Meridian",120.0
	parameter = regexp.MustCompile(`(?i)\bPARAMETER\s*\[\s*"([^"]*)"\s*,\s*(-?[\d.]+(?:[eE][-+]?\d+)?)`)
	// UNIT["Meter",1.0
	unit      = regexp.MustCompile(`(?i)\b(?:LENGTH)?UNIT\s*\[\s*"[^"]*"\s*,\s*([\d.]+(?:[eE][-+]?\d+)?)`)
	plainName = strings.NewReplacer(" ", "", "_", "", "-", "", "'", "", "(", "", ")", "")
)

// ByText reads a .prj file: well-known text as written by software of ESRI, OGC and GDAL.
func ByText(text string) (Projection, error) {
	names := make(map[string]string)
	for _, m := range named.FindAllStringSubmatch(text, -1) {
		kind := strings.ToUpper(m[1])
		if _, ok := names[kind]; !ok {
			names[kind] = m[2]
		}
	}
	values := make(map[string]float64)
	for _, m := range parameter.FindAllStringSubmatch(text, -1) {
		v, err := strconv.ParseFloat(m[2], 64)
		if err == nil {
			values[strings.ToLower(plainName.Replace(m[1]))] = v
		}
	}
	// The two versions of the format have different keywords, such as PROJCS and PROJCRS. A file has one of
	// each pair, so joining the two gives the one that is there.
	d := datumOf(names["DATUM"] + names["GEOGCS"] + names["GEOGCRS"])
	name := names["PROJCS"] + names["PROJCRS"]
	if name == "" { // not projected: the coordinates are degrees
		if names["GEOGCS"]+names["GEOGCRS"] == "" {
			return Projection{}, errors.New("no well-known text of a projection")
		}
		return Projection{Name: d.name, Datum: d.warning()}, nil
	}
	p := Projection{Name: name, Datum: d.warning(), Flat: true, ellipsoid: d.ellipsoid,
		Lon0: firstPresent(values, "centralmeridian", "longitudeofnaturalorigin", "longitudeofcenter"),
		East: firstPresent(values, "falseeasting"), north: firstPresent(values, "falsenorthing")}
	method := strings.ToLower(plainName.Replace(names["PROJECTION"] + names["METHOD"]))
	if units := unit.FindAllStringSubmatch(text, -1); len(units) > 0 {
		if metre, err := strconv.ParseFloat(units[len(units)-1][1], 64); err == nil && metre != 1 {
			return Projection{}, errors.Join(ErrUnknown, errors.New(name+" is not in metres"))
		}
	}
	switch {
	case strings.Contains(method, "gausskr") || strings.Contains(method, "transversemercator"):
		p.scale = firstPresent(values, "scalefactor", "scalefactoratnaturalorigin")
		if p.scale == 0 {
			p.scale = 1
		}
		if p.scale == 1 {
			p.Name = zoneName(d.name, p.Lon0)
		}
		if firstPresent(values, "latitudeoforigin", "latitudeofnaturalorigin") == 0 { // other origins aren't supported
			return p, nil
		}
	case strings.Contains(method, "auxiliarysphere") || strings.Contains(method, "pseudo") ||
		(strings.HasPrefix(method, "mercator") && strings.Contains(text, "3857")):
		return p, nil // a scale of 0 means Web Mercator
	case strings.Contains(method, "albers") || strings.Contains(method, "lambertconformalconic"):
		return conical(p, values, strings.Contains(method, "albers"))
	}
	return Projection{}, errors.Join(ErrUnknown, errors.New(name))
}

// conical reads the parameters of a conic projection. If no parallel is given, it is the origin's.
func conical(p Projection, values map[string]float64, equalAreas bool) (Projection, error) {
	lat0 := firstPresent(values, "latitudeoforigin", "latitudeofnaturalorigin", "latitudeoffalseorigin", "latitudeofcenter", "centralparallel")
	lat1, lat2 := lat0, lat0
	scale := firstPresent(values, "scalefactor", "scalefactoratnaturalorigin")
	if v, ok := values["standardparallel1"]; ok {
		lat1, lat2 = v, v
	} else if v, ok := values["latitudeof1ststandardparallel"]; ok {
		lat1, lat2 = v, v
	}
	if v := firstPresent(values, "standardparallel2", "latitudeof2ndstandardparallel"); v != 0 {
		lat2 = v
	}
	scale = cmp.Or(scale, 1)
	p.Lon0 = firstPresent(values, "centralmeridian", "longitudeofnaturalorigin", "longitudeoffalseorigin", "longitudeofcenter")
	p.East = firstPresent(values, "falseeasting", "eastingatfalseorigin")
	p.north = firstPresent(values, "falsenorthing", "northingatfalseorigin")
	p.conic = newConic(p.ellipsoid, equalAreas, scale, lat1, lat2, lat0)
	if !p.conic.valid() {
		return Projection{}, errors.Join(ErrUnknown, errors.New(p.Name))
	}
	return p, nil
}

func datumOf(name string) datum {
	name = strings.ToLower(plainName.Replace(strings.TrimPrefix(name, "D_")))
	for _, d := range datums() {
		if strings.Contains(name, d.keyword) {
			return d.datum
		}
	}
	return datum{"WGS 84", false, grs80}
}

func firstPresent(values map[string]float64, names ...string) float64 {
	for _, n := range names {
		if v, ok := values[n]; ok {
			return v
		}
	}
	return 0
}
