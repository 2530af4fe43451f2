package drawing

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
	"github.com/guantong-net/guantong/fusion/drawing/summary"
	"github.com/guantong-net/guantong/fusion/input"
)

// These describe a map that was read.
type (
	Summary = summary.Summary
	City    = summary.City
)

// Public maps of China deliberately shift coordinates by up to some hundred metres (GCJ-02, and Baidu's
// BD-09). Surveyors' files often have projected coordinates in metres. Both are converted to true WGS 84
// degrees.

// Options are what a person knows about a file.
type Options struct {
	Shifted bool // its coordinates were taken from a public map of China (GCJ-02), unless it says otherwise
	Baidu   bool // the same for Baidu's maps (BD-09)
	// Meridian is the central meridian of coordinates in metres that have no zone number; 0: unknown.
	Meridian float64
}

// Drawing is a map that was read, with coordinates in WGS 84.
type Drawing struct {
	Summary
	store      shapeStore
	folders    []string
	sample     []projection.Degrees // some of its points, to find the nearest city
	usableAsIs bool                 // the file can be kept unchanged
}

// Signatures at the start of files.
const (
	zipMagic       = "PK\x03\x04"
	emptyZipMagic  = "PK\x05\x06"
	rarMagic       = "Rar!"
	sevenZipMagic  = "7z\xbc\xaf"
	gzipMagic      = "\x1f\x8b"
	shapefileMagic = "\x00\x00\x27\x0a"
)

// MaxFile is the maximum size of a map, both packed and unpacked.
const MaxFile = 64 << 20

// Read reads a map. If the file can't be used, the error is a fusion.Error of kind BadRequest.
func Read(f io.ReadSeeker, o Options) (*Drawing, error) {
	// The edges start reversed, so that the first point sets all four.
	d := &Drawing{folders: []string{""}, Summary: Summary{South: 90, West: 180, North: -90, East: -180}}
	head := make([]byte, 8)
	n, err := io.ReadFull(f, head)
	if err != nil && n == 0 && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	switch head := string(head[:n]); {
	case strings.HasPrefix(head, zipMagic), strings.HasPrefix(head, emptyZipMagic):
		err = d.readArchive(f, o)
	case strings.HasPrefix(head, rarMagic), strings.HasPrefix(head, sevenZipMagic), strings.HasPrefix(head, gzipMagic):
		err = fusion.E(fusion.BadRequest, "layer_packed", "only ZIP archives are unpacked")
	case strings.HasPrefix(head, shapefileMagic):
		err = fusion.E(fusion.BadRequest, "layer_shapefile", "a shapefile comes with its .dbf and .prj files in a ZIP archive")
	default:
		err = d.readText(f, newShapeCollector(d.folders), o)
	}
	if err == nil && d.Points+d.Lines+d.Areas == 0 {
		err = d.whyEmpty()
	}
	if err != nil {
		return nil, err
	}
	d.Near = nearest(median(d.sample))
	return d, nil
}

func (d *Drawing) whyEmpty() error {
	switch {
	case d.Pictures > 0:
		return fusion.E(fusion.BadRequest, "layer_picture", "the file has only pictures, and a layer has points, lines and areas")
	case d.Deleted > 0:
		return fusion.E(fusion.BadRequest, "layer_deleted", "all objects of the file are marked as deleted")
	case d.Links > 0:
		return fusion.E(fusion.BadRequest, "layer_linked", "the file has nothing but links to other files")
	}
	return errEmpty()
}

func errEmpty() error {
	return fusion.E(fusion.BadRequest, "layer_empty", "nothing in the file has coordinates")
}

func errFormat() error {
	return fusion.E(fusion.BadRequest, "layer_format", "the file is none of GeoJSON, KML, KMZ, GPX and zipped shapefiles")
}

// readText reads GeoJSON, KML or GPX.
func (d *Drawing) readText(f io.ReadSeeker, collected *shapeCollector, o Options) error {
	decoded, alreadyUTF8, err := input.Reader(f)
	if err != nil {
		return err
	}
	r := bufio.NewReader(decoded)
	first, err := r.ReadByte()
	for err == nil && first <= ' ' { // skip white space
		first, err = r.ReadByte()
	}
	if errors.Is(err, io.EOF) {
		return errEmpty()
	}
	if err == nil {
		err = r.UnreadByte()
	}
	collected.needsConversion = !alreadyUTF8 || first != '{' // consoles read only a GeoJSON object in UTF-8
	switch {
	case err != nil:
		return err
	case first == '<':
		err = readXML(r, collected)
	case first == '{', first == '[':
		err = readGeoJSON(r, collected)
	default:
		return errFormat()
	}
	if err != nil {
		return err
	}
	return d.add(collected, o)
}

// add adds the content of one file.
func (d *Drawing) add(collected *shapeCollector, o Options) error {
	d.folders = collected.folders
	d.Skipped += collected.skipped
	// The names' text encoding is guessed from all of them together.
	decodeName := nameReader(slices.Concat(collected.store.names, slices.Concat(collected.skippedNames...)))
	for _, name := range collected.skippedNames {
		d.nameSkipped(decodeName(name))
	}
	d.Deleted += collected.deleted
	d.Pictures += collected.pictures
	d.Links += collected.links
	if len(collected.sample) == 0 { // the file has no usable point
		return nil
	}
	if collected.projectionError != "" && inMetres(collected.sample) {
		return fusion.E(fusion.BadRequest, "layer_projection", "the projection %s is not known", collected.projectionError)
	}
	system, err := detectCoordinateSystem(collected.sample, collected.crs, o.Meridian)
	if err != nil {
		return err
	}
	assumed := unshifted // the datum of objects that state none
	if o.Shifted {
		assumed = gcj02
	} else if o.Baidu {
		assumed = bd09
	}
	if !d.Metres { // if an archive has several maps, show the one in metres, since it needs checking most
		d.Projection, d.Metres = system.Name, system.Flat
	}
	d.Datum = cmp.Or(d.Datum, system.Datum)
	// Flat: in metres; swapped: x and y are exchanged.
	isTrueLonLat := !system.Flat && !system.swapped && assumed == unshifted
	d.usableAsIs = isTrueLonLat && !collected.needsConversion
	for _, at := range collected.sample {
		d.sample = append(d.sample, assumed.correct(system.place(at[0], at[1])))
	}
	d.copyShapes(&collected.store, decodeName, func(stated datum, x, y float64) projection.Degrees {
		return cmp.Or(stated, assumed).correct(system.place(x, y))
	})
	return nil
}
