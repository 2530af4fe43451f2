package load

import (
	"bytes"
	"context"
	"fmt"
	"math/bits"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
)

// PlainCamera films an even grey, 32 by 16, ten times a second, which every browser can decode. Every picture
// is a key frame with uncompressed samples (I_PCM, H.264 §7.3.5), so no encoder is needed.
type PlainCamera struct {
	Source fusion.ID
	grey   atomic.Uint32
	stop   context.CancelFunc
	done   chan struct{}
	close  func() error
}

// FilmPlain lets a client film for groups until Close. Grey is between 16 (black) and 235 (white).
func FilmPlain(ctx context.Context, client *sdk.Client, grey uint8, groups ...fusion.Number) (*PlainCamera, error) {
	session, err := client.Open(ctx, newEventsOnly, sdk.Handler{})
	if err != nil {
		return nil, fmt.Errorf("plain camera: %w", err)
	}
	conn, err := media.DialVideo(ctx, media.VideoConfig{Layers: 1}, session.OfferVideo)
	if err != nil {
		_ = session.Close() // the first error says why
		return nil, fmt.Errorf("plain camera: %w", err)
	}
	c := &PlainCamera{done: make(chan struct{}), close: func() error { _ = session.Close(); return conn.Close() }}
	c.Shine(grey)
	if c.Source, err = session.Film(ctx, "camera", groups...); err != nil {
		_ = c.close()
		return nil, fmt.Errorf("plain camera: %w", err)
	}
	ctx, c.stop = context.WithCancel(context.WithoutCancel(ctx))
	go c.run(ctx, conn)
	return c, nil
}

// Shine changes the grey.
func (c *PlainCamera) Shine(grey uint8) { c.grey.Store(uint32(grey)) }

// Close stops the camera.
func (c *PlainCamera) Close() error {
	c.stop()
	<-c.done
	return c.close()
}

func (c *PlainCamera) run(ctx context.Context, conn *media.Video) {
	defer close(c.done)
	seq, n := uint16(0), uint32(0)
	for range jobs.Every(ctx, time.Second/10) {
		units := plainPicture(uint8(c.grey.Load()), n%2 == 1)
		for i, u := range units {
			seq++
			if conn.Send(&video.Packet{Marker: i == len(units)-1, Seq: seq, Time: n * video.ClockRate / 10, Payload: u}) != nil {
				return // the media session is closed
			}
		}
		n++
	}
}

// plainPicture returns the NAL units of a picture. The argument odd must differ between consecutive pictures
// (idr_pic_id, §7.4.3).
func plainPicture(grey uint8, odd bool) [][]byte {
	const width, height = 2, 1 // macroblocks
	var sps, pps, slice bitWriter
	sps.bytes = []byte{0x67, 66, 0xc0, 10} // constrained baseline, level 1
	// Id, frame numbers of 4 bits, order of output is that of decoding, no references.
	sps.ue(0, 0, 2, 0)
	sps.bits(0, 1) // no gaps in frame numbers
	sps.ue(width-1, height-1)
	sps.bits(0b1_1_0_0, 4) // frames only, direct_8x8, no cropping, no VUI
	sps.end()
	pps.bytes = []byte{0x68}
	pps.ue(0, 0)         // IDs of the PPS and the SPS
	pps.bits(0, 2)       // CAVLC
	pps.ue(0, 0, 0)      // one slice group, default numbers of references
	pps.bits(0, 3)       // no weighted prediction
	pps.ue(0, 0, 0)      // default quantisers
	pps.bits(0b1_0_0, 3) // a slice says how it is deblocked
	pps.end()
	slice.bytes = []byte{0x65}
	slice.ue(0, 7, 0) // first macroblock, I slices only, parameters
	slice.bits(0, 4)  // frame_num
	if odd {
		slice.ue(1)
	} else {
		slice.ue(0)
	}
	slice.bits(0, 2) // dec_ref_pic_marking
	slice.ue(0, 1)   // slice_qp_delta, no deblocking
	for range width * height {
		slice.ue(25) // I_PCM
		slice.align()
		slice.bytes = append(slice.bytes, bytes.Repeat([]byte{grey}, 256)...) // luma
		slice.bytes = append(slice.bytes, bytes.Repeat([]byte{128}, 128)...)  // chroma
	}
	slice.end()
	return [][]byte{sps.bytes, pps.bytes, slice.bytes}
}

// bitWriter writes an RBSP (H.264 §7.2). What is written here never needs emulation prevention.
type bitWriter struct {
	bytes []byte
	free  int // unused bits of the last byte
}

func (w *bitWriter) bits(v uint32, n int) {
	for n--; n >= 0; n-- {
		if w.free == 0 {
			w.bytes, w.free = append(w.bytes, 0), 8
		}
		w.free--
		w.bytes[len(w.bytes)-1] |= byte(v>>n&1) << w.free
	}
}

// ue writes Exp-Golomb codes (§9.1).
func (w *bitWriter) ue(values ...uint32) {
	for _, v := range values {
		n := bits.Len32(v+1) - 1
		w.bits(0, n)
		w.bits(v+1, n+1)
	}
}

func (w *bitWriter) align() { w.free = 0 }

func (w *bitWriter) end() {
	w.bits(1, 1)
	w.align()
}
