package field_test

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"testing"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
)

// picture has a red left half, and noise that doesn't compress well.
func picture(w, h int) image.Image {
	m := image.NewRGBA(image.Rect(0, 0, w, h))
	r := rand.New(rand.NewPCG(1, 2))
	for y := range h {
		for x := range w {
			c := color.RGBA{uint8(r.IntN(60)), uint8(r.IntN(60)), uint8(r.IntN(60)), 255}
			if x < w/2 {
				c.R += 180
			}
			m.SetRGBA(x, y, c)
		}
	}
	return m
}

func asJPEG(t testing.TB, m image.Image) []byte {
	t.Helper()
	var out bytes.Buffer
	if err := jpeg.Encode(&out, m, &jpeg.Options{Quality: 95}); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestAPhotoFitsTheBearer(t *testing.T) {
	photo := asJPEG(t, picture(800, 600))
	last := 1 << 30
	for _, rate := range []int64{10_000_000, 9_600, 2_400} {
		budget := field.PhotoBudget(rate)
		small, err := field.Scale(bytes.NewReader(photo), budget)
		if err != nil || len(small) > budget || len(small) > last {
			t.Fatalf("at %d bit/s: %d octets of %d, %v", rate, len(small), budget, err)
		}
		last = len(small)
		if m, err := jpeg.Decode(bytes.NewReader(small)); err != nil || m.Bounds().Dx()*3 != m.Bounds().Dy()*4 {
			t.Fatalf("%v, %v", m.Bounds(), err)
		}
	}
}

// withOrientation adds an orientation to a JPEG, as cameras do.
func withOrientation(photo []byte, orientation byte) []byte {
	// A big-endian TIFF header, and a directory whose only entry is the orientation (tag 0x0112).
	segment := append([]byte("Exif\x00\x00"), "MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"...)
	segment = append(segment, orientation, 0, 0, 0, 0, 0, 0)
	head := []byte{0xff, 0xd8, 0xff, 0xe1, 0, byte(len(segment) + 2)} // start of image, APP1 marker, length
	return append(append(head, segment...), photo[2:]...)
}

func TestAPhotoIsTurnedAsItWasTaken(t *testing.T) {
	photo := asJPEG(t, picture(400, 200))
	for orientation, red := range map[byte]image.Point{1: {10, 100}, 3: {390, 100}, 6: {100, 10}, 8: {100, 390}} {
		small, err := field.Scale(bytes.NewReader(withOrientation(photo, orientation)), 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		m, err := jpeg.Decode(bytes.NewReader(small))
		if err != nil {
			t.Fatal(err)
		}
		if r, _, _, _ := m.At(red.X, red.Y).RGBA(); r>>8 < 150 {
			t.Errorf("orientation %d: not red at %v of %v", orientation, red, m.Bounds())
		}
		if bytes.Contains(small, []byte("Exif")) {
			t.Error("the Exif data wasn't removed")
		}
	}
}

func TestWhatIsNoPhotoIsRefused(t *testing.T) {
	var wide bytes.Buffer
	if err := png.Encode(&wide, image.NewGray(image.Rect(0, 0, 60_000, 500))); err != nil {
		t.Fatal(err)
	}
	good := asJPEG(t, picture(64, 64))
	for name, data := range map[string][]byte{"nothing": nil, "text": []byte("hello"), "too many pixels": wide.Bytes(), "cut short": good[:len(good)/3], "no end": make([]byte, field.MaxPhoto+1)} {
		if _, err := field.Scale(bytes.NewReader(data), 1<<20); fusion.FaultOf(err) != fusion.BadRequest {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzScale(f *testing.F) {
	f.Add(withOrientation(asJPEG(f, picture(16, 16)), 6))
	f.Fuzz(func(_ *testing.T, data []byte) { _, _ = field.Scale(bytes.NewReader(data), 4096) })
}
