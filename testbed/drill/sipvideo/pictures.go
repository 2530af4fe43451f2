package sipvideo

import (
	"bytes"
	"context"
	"fmt"
	"image"
	_ "image/jpeg" // linphone's snapshots
	_ "image/png"  // baresip's
	"os"
	"os/exec"
	"strconv"
	"strings"
)

const frameRate = 15

// colour is the colour that fills most of a picture, by ffmpeg's name.
type colour string

const (
	red      colour = "red"
	green    colour = "lime"
	blue     colour = "blue"
	noColour colour = ""
)

// pattern returns ffmpeg's source for the colour, with a moving picture in a corner, so that key frames need several
// packets.
func (c colour) pattern(size string) string {
	return fmt.Sprintf("color=%s:size=%s:rate=%d[a];testsrc2=size=160x120:rate=%[3]d[b];[a][b]overlay", c, size, frameRate)
}

// colourOf returns the colour near the lower right corner of a picture file. A file that isn't whole yet has none.
func colourOf(file string) colour {
	data, _ := os.ReadFile(file)
	picture, _, err := image.Decode(bytes.NewReader(data))
	if err != nil {
		return noColour
	}
	size := picture.Bounds().Size()
	r, g, b, _ := picture.At(size.X*3/4, size.Y*3/4).RGBA()
	const bright, dark = 0xc000, 0x4000
	switch {
	case r > bright && g < dark && b < dark:
		return red
	case b > bright && r < dark && g < dark:
		return blue
	}
	return noColour
}

// decodedPictures returns how many pictures ffmpeg decodes from a file.
func decodedPictures(ctx context.Context, file string) (int, error) {
	out, err := exec.CommandContext(ctx, "ffprobe", "-v", "error", "-count_frames", "-select_streams", "v",
		"-show_entries", "stream=nb_read_frames", "-of", "csv=p=0", file).Output()
	if err != nil {
		return 0, fmt.Errorf("decode %s: %w", file, err)
	}
	return strconv.Atoi(strings.Trim(string(out), ",\n"))
}
