package field

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	_ "image/png"
	"io"
	"os/exec"
	"slices"
	"time"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"

	"github.com/guantong-net/guantong/fusion"
)

// A photo is made so small that the link carries it in about a minute.

// The limits of photos.
const (
	MaxPhoto       = 24 << 20 // octets, before scaling
	maxPixels      = 24_000_000
	photoSeconds   = 60
	minPhotoBudget = 6 << 10 // octets; a smaller photo is useless
	maxPhotoBudget = 1 << 20
	scaleTimeout   = time.Minute
)

// steps are tried in turn until the photo is small enough.
var steps = []struct{ edge, quality int }{{1920, 80}, {1600, 75}, {1280, 70}, {1024, 60}, {800, 55}, {640, 50}, {480, 45}, {400, 35}, {320, 30}, {240, 25}}

// PhotoBudget returns how many octets a photo may have on a link with the given rate in bit/s. If the rate is
// unknown (0), the photo must be small.
func PhotoBudget(rate int64) int {
	if rate <= 0 {
		rate = 16_000
	}
	return int(max(minPhotoBudget, min(maxPhotoBudget, rate*photoSeconds/8)))
}

// Scale makes a JPEG of at most budget octets from a photo, or the smallest that it can. It removes metadata,
// such as location and camera.
func Scale(photo io.Reader, budget int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(photo, MaxPhoto+1))
	if err != nil {
		return nil, err
	}
	if len(data) > MaxPhoto {
		return nil, fusion.E(fusion.BadRequest, "too_large", "a photo of at most %d octets", MaxPhoto)
	}
	c, _, err := image.DecodeConfig(bytes.NewReader(data))
	if err != nil || c.Width < 1 || c.Height < 1 || c.Width*c.Height > maxPixels {
		return nil, fusion.E(fusion.BadRequest, "bad_photo", "a JPEG or PNG of at most %d pixels", maxPixels)
	}
	full, _, err := image.Decode(bytes.NewReader(data))
	if err != nil {
		return nil, fusion.E(fusion.BadRequest, "bad_photo", "the picture cannot be read: %v", err)
	}
	full = upright(full, orientation(data))
	var out bytes.Buffer
	for _, s := range steps {
		out.Reset()
		if err := jpeg.Encode(&out, shrunk(full, s.edge), &jpeg.Options{Quality: s.quality}); err != nil {
			return nil, err
		}
		if out.Len() <= budget {
			break
		}
	}
	return out.Bytes(), nil
}

// shrunk scales a picture so that its longer edge is at most edge.
func shrunk(m image.Image, edge int) image.Image {
	b := m.Bounds()
	longer := max(b.Dx(), b.Dy())
	if longer <= edge {
		return m
	}
	to := image.NewRGBA(image.Rect(0, 0, max(1, b.Dx()*edge/longer), max(1, b.Dy()*edge/longer)))
	draw.ApproxBiLinear.Scale(to, to.Bounds(), m, b, draw.Src, nil)
	return to
}

// JPEG markers and Exif values.
const (
	markerPrefix      = 0xff
	markerStartOfScan = 0xda
	markerAPP1        = 0xe1
	exifHeader        = "Exif\x00\x00"
	exifEntrySize     = 12
	tagOrientation    = 0x0112
	orientationNormal = 1
)

// orientation returns how the camera was held, from the Exif segment of a JPEG, or orientationNormal if that
// is missing. A segment has a marker of two octets, then a length of two octets that includes itself.
func orientation(data []byte) int {
	for i := 2; i+4 <= len(data) && data[i] == markerPrefix && data[i+1] != markerStartOfScan; {
		n := int(data[i+2])<<8 | int(data[i+3])
		if n < 2 || i+2+n > len(data) {
			return orientationNormal
		}
		segment := data[i+4 : i+2+n]
		if data[i+1] == markerAPP1 && bytes.HasPrefix(segment, []byte(exifHeader)) {
			return exifOrientation(segment[len(exifHeader):])
		}
		i += 2 + n
	}
	return orientationNormal
}

// exifOrientation searches the first directory of TIFF data. The header has the byte order at offset 0 and
// the directory's offset at 4. The directory has a count, then entries with the tag at 0 and the value at 8.
func exifOrientation(tiff []byte) int {
	if len(tiff) < 8 {
		return orientationNormal
	}
	order := binary.ByteOrder(binary.LittleEndian)
	if tiff[0] == 'M' {
		order = binary.BigEndian
	}
	at := order.Uint32(tiff[4:])
	if uint64(at)+2 > uint64(len(tiff)) {
		return orientationNormal
	}
	entries := tiff[at+2:]
	count := int(order.Uint16(tiff[at:]))
	entries = entries[:min(len(entries), exifEntrySize*count)]
	for entry := range slices.Chunk(entries, exifEntrySize) {
		if len(entry) == exifEntrySize && order.Uint16(entry) == tagOrientation {
			return int(order.Uint16(entry[8:]))
		}
	}
	return orientationNormal
}

// upright rotates or mirrors a picture according to its Exif orientation.
func upright(m image.Image, orient int) image.Image {
	if orient < 2 || orient > 8 {
		return m
	}
	m = shrunk(m, steps[0].edge) // no step needs a larger picture
	w, h := float64(m.Bounds().Dx()), float64(m.Bounds().Dy())
	transform := [...]f64.Aff3{
		{-1, 0, w, 0, 1, 0},  // 2: mirror left to right
		{-1, 0, w, 0, -1, h}, // 3: rotate by 180°
		{1, 0, 0, 0, -1, h},  // 4: mirror top to bottom
		{0, 1, 0, 1, 0, 0},   // 5: transpose
		{0, -1, h, 1, 0, 0},  // 6: rotate clockwise
		{0, -1, h, -1, 0, w}, // 7: transpose across the other diagonal
		{0, 1, 0, -1, 0, w},  // 8: rotate anticlockwise
	}[orient-2]
	to := image.NewRGBA(image.Rect(0, 0, int(w), int(h)))
	if orient >= 5 { // width and height change places
		to = image.NewRGBA(image.Rect(0, 0, int(h), int(w)))
	}
	draw.NearestNeighbor.Transform(to, transform, m, m.Bounds(), draw.Src, nil)
	return to
}

// ScaleApart scales a photo in another process, which frees its memory at once and can't harm this one if the
// picture is damaged. The command reads the photo from its standard input and prints the JPEG.
func ScaleApart(ctx context.Context, command []string, photo io.Reader) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, scaleTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.WaitDelay = time.Second
	cmd.Stdin = io.LimitReader(photo, MaxPhoto+1)
	var out, stderr bytes.Buffer
	cmd.Stdout = &limitedWriter{w: &out, left: maxSentFile + 1}
	cmd.Stderr = &limitedWriter{w: &stderr, left: 1000}
	if err := cmd.Run(); err != nil {
		return nil, fusion.E(fusion.BadRequest, "bad_photo", "%s",
			errors.Join(err, fmt.Errorf("%s", bytes.TrimSpace(stderr.Bytes()))).Error())
	}
	if out.Len() == 0 || out.Len() > maxSentFile {
		return nil, fusion.E(fusion.BadRequest, "bad_photo", "the command made a file of %d octets", out.Len())
	}
	return out.Bytes(), nil
}
