package radios

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// RunFieldTalk has two field terminals talk to each other through their site. One also talks while the site is
// down, and sends a photo.
func RunFieldTalk(ctx context.Context, d *harness.Drill) error {
	o, err := startOutpost(ctx, d, 1)
	if err != nil {
		return err
	}
	other, err := d.NewTerminal(ctx, "field-2", harness.Local(812))
	if err != nil {
		return err
	}
	if err := o.Admit(ctx, other, "yakou"); err != nil {
		return err
	}
	if err := harness.InTurn(ctx, o.Field.Live, other.Live); err != nil { // waits until both have live speech
		return err
	}
	talkLive := func(ctx context.Context, d *harness.Drill) error { return o.talkLive(ctx, d, other) }
	if err := harness.InTurnWith(ctx, d, talkLive, o.talkOffline, o.sendPhoto); err != nil {
		return err
	}
	o.Field.Kill() // notes its peak memory
	d.AtMost("field_rss_peak_mb", float64(o.Field.Peak)/(1<<20), fieldMaxMemory/(1<<20))
	return nil
}

// talkLive has the first terminal talk. Its microphone hums, and the hum must be in the file to which the
// other terminal's loudspeaker writes.
func (o *fieldDrill) talkLive(ctx context.Context, d *harness.Drill, other *harness.Terminal) error {
	burst, err := o.Field.Speak(ctx, o.Group)
	if err != nil {
		return err
	}
	d.Check("a press is granted and heard live", "granted, no file",
		fmt.Sprintf("granted %v, file %v", burst.Granted, burst.Stored), burst.Granted && burst.Stored == nil)
	harness.Sleep(ctx, 4*time.Second) // the loudspeaker's command ends when no sound comes
	seconds, err := harness.HumIn(filepath.Join(other.Dir, "heard.raw"))
	d.Figure("spoken_s", burst.Seconds)
	d.Figure("unsent_s", burst.Unsent)
	d.Figure("heard_s", seconds)
	// Tenths of a second that are only partly hum don't count, at either end.
	want := burst.Seconds - burst.Unsent - 0.3
	d.Check("the other terminal hears what went out", fmt.Sprintf("≥ %.2f s of the hum", want),
		fmt.Sprintf("%.2f s, %v", seconds, err), seconds >= want && want > 0.5)
	bursts, err := harness.FirstPage[state.Burst](ctx, o.Home.Nodes[0].Admin(), "/bursts?limit=5")
	d.Check("the burst is recorded under the terminal's unit", o.Field.Unit.String(), fmt.Sprint(len(bursts), err),
		err == nil && len(bursts) > 0 && bursts[0].Talker == o.Field.Unit)
	return nil
}

// talkOffline talks while the home site is down. The burst must be stored and arrive as a file when the site
// returns.
func (o *fieldDrill) talkOffline(ctx context.Context, d *harness.Drill) error {
	node := o.Home.Nodes[0]
	node.Kill()
	if err := o.Field.AwaitLive(ctx, false); err != nil {
		return err
	}
	burst, err := o.Field.Speak(ctx, o.Group)
	if err != nil {
		return err
	}
	d.Check("a burst that nobody heard is kept", "a file", fmt.Sprint(burst.Stored), burst.Stored != nil)
	o.Field.Kill() // the terminal loses power before the site returns
	ready, cancel := context.WithTimeout(ctx, 60*time.Second)
	defer cancel()
	if err := harness.InTurn(ready, o.Field.Up, node.Up); err != nil {
		return err
	}
	m, err := o.awaitFieldMessage(ctx, "话音留言") // "voice message"
	d.Check("it comes when the site is back", "audio/ogg", fmt.Sprint(m.Attachments, err),
		err == nil && len(m.Attachments) == 1 && m.Attachments[0].Type == "audio/ogg")
	return nil
}

// awaitFieldMessage waits for a message from the terminal whose text has this prefix.
func (o *fieldDrill) awaitFieldMessage(ctx context.Context, prefix string) (found state.Message, err error) {
	err = o.Home.Await(ctx, prefix, func() (ok bool) {
		// An error means that the site is still starting.
		found, ok, _ = harness.FindItem(ctx, o.Home.Nodes[0].Admin(), "/messages?limit=100",
			func(m state.Message) bool { return m.From == o.Field.Unit && strings.HasPrefix(m.Text, prefix) })
		return ok
	})
	return found, err
}

// sendPhoto sends a photo of twelve million pixels, which must arrive with at most 1 MB.
func (o *fieldDrill) sendPhoto(ctx context.Context, d *harness.Drill) error {
	m := image.NewYCbCr(image.Rect(0, 0, 4000, 3000), image.YCbCrSubsampleRatio420)
	// Fill the picture with an arbitrary fine pattern.
	for i := range m.Y {
		m.Y[i] = uint8(i>>5) ^ uint8(i*7>>9)
	}
	for i := range m.Cb {
		m.Cb[i], m.Cr[i] = color.YCbCrModel.Convert(color.RGBA{uint8(i >> 12), 90, 40, 255}).(color.YCbCr).Cb, 140
	}
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, m, &jpeg.Options{Quality: 92}); err != nil {
		return err
	}
	octets := photo.Len()
	if err := o.Field.Request(ctx, http.MethodPost, fmt.Sprintf("/v1/photos?to=%s&text=photo", o.Group), photo.Bytes(),
		nil); err != nil {
		return err
	}
	got, err := o.awaitFieldMessage(ctx, "photo")
	if err != nil || len(got.Attachments) != 1 {
		return fmt.Errorf("photo: %v %w", got.Attachments, err)
	}
	d.Figure("photo_kb_before", float64(octets)/1024)
	d.AtMost("photo_kb_sent", float64(got.Attachments[0].Size)/1024, 1024)
	return nil
}
