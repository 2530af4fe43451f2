package onesite

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// smartphone is a browser with the page /m. Its microphone hears beeps all the time.
type smartphone struct {
	name  string
	pitch int // index of the pitch of its beeps
	page  *peer.Page
}

// newSmartphone starts a Firefox if n is 0, and otherwise a Chromium.
func newSmartphone(d *harness.Drill, n int, home *peer.Server) (*smartphone, error) {
	m := &smartphone{name: fmt.Sprintf("smartphone-%d", n+1), pitch: n}
	sound := beepSound(n)
	dir := filepath.Join(d.Dir, m.name)
	const width, height = 390, 844
	if n == 0 {
		b, err := peer.StartFirefox(d.Life,
			peer.FirefoxConfig{Dir: dir, Microphone: sound, Sparing: true, Width: width, Height: height})
		if err == nil {
			m.page = b.Page
		}
		return m, err
	}
	b, err := peer.StartChromium(d.Life, peer.ChromiumConfig{
		Dir: dir, Microphone: sound, Authority: filepath.Join(home.Data(), "keys", "ca.pem"), Width: width, Height: height,
		Touch: true, Sparing: true,
	})
	if err == nil {
		m.page = b.Page
	}
	return m, err
}

// beepSound returns the beeps of talker n.
func beepSound(n int) speech.Sound {
	sound := speech.Sound{Rate: 48000}
	for _, frame := range harness.Beeps(n, harness.BeepsSaid, sound.Rate) {
		for _, v := range frame {
			sound.Samples = append(sound.Samples, float64(v)/32768)
		}
	}
	return sound
}

// linked is true while the page has a server, and speech.
const linked = `document.querySelector('[data-testid="media-state"]')?.dataset.connected === 'true'`

// enrol does what a volunteer does after the phone has read the QR code.
func (m *smartphone) enrol(ctx context.Context, link string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute) // browsers start slowly on a busy machine
	defer cancel()
	for _, step := range []func() error{
		func() error { return m.page.Open(ctx, link) },
		func() error { return m.page.Type(ctx, "enrol-name", m.name) },
		func() error { return m.page.Click(ctx, "enrol-go") },
		func() error { return m.page.Until(ctx, linked) },
		func() error {
			return m.page.Until(ctx, `document.querySelector('[data-testid="ptt"]')?.classList.contains('ready')`)
		},
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// keyAnswer resolves with the talk key's words when it says that its user may talk, or why not.
const keyAnswer = `new Promise(done => {
	const key = document.querySelector('[data-testid="ptt"]')
	const look = () => { if (['granted', 'denied'].includes(key.dataset.state)) { watch.disconnect(); done(key.textContent) } }
	const watch = new MutationObserver(look)
	watch.observe(key, { attributeFilter: ['data-state'] })
	look()
})`

// talk holds the talk key until the page has answered and some beeps were sent. It returns the ms from the
// touch until the page said that its user may talk.
func (m *smartphone) talk(ctx context.Context) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	earlier, err := m.page.Events(ctx)
	if err != nil {
		return 0, err
	}
	// The drill leaves the browsers alone around the touch, since its questions would delay what it measures.
	if err := errors.Join(harness.Pause(ctx, time.Second), m.page.MouseDown(ctx, "ptt"),
		harness.Pause(ctx, 500*time.Millisecond)); err != nil {
		return 0, err
	}
	says, err := peer.Eval[string](ctx, m.page, keyAnswer)
	if err != nil {
		return 0, err
	}
	wait := harness.Pause(ctx, (harness.BeepsSaid+1)*(harness.BeepOn+harness.BeepOff))
	if err := errors.Join(wait, m.page.MouseUp(ctx, "ptt")); err != nil {
		return 0, err
	}
	events, err := m.page.Events(ctx)
	if err != nil {
		return 0, err
	}
	pressed := 0.0
	for _, e := range events[len(earlier):] {
		switch {
		case e.ID != "ptt":
		case e.What == "pointerdown":
			pressed = e.At
		case e.What == "data-state" && e.Value == "granted" && pressed > 0:
			return e.At - pressed, nil
		}
	}
	return 0, fmt.Errorf("the page never said that its user may talk; its key said %q", says)
}

// hears counts the beeps of a talker that the page has played since a time of the monotonic clock.
func (m *smartphone) hears(ctx context.Context, pitch int, since float64) (most int, err error) {
	for slot := range 8 { // the talker may be in any of the page's receive slots
		c, err := m.page.Slot(ctx, slot, since, since+60000)
		if err != nil {
			return 0, err
		}
		if c.Loud == 0 {
			continue
		}
		e, size := &harness.Ear{}, c.Sound.Rate/50 // an ear takes frames of 20 ms
		for at := 0; at+size <= len(c.Sound.Samples); at += size {
			pcm := make([]int16, size)
			for i, v := range c.Sound.Samples[at : at+size] {
				pcm[i] = int16(v * 32767)
			}
			e.Take(pcm, c.Sound.Rate)
		}
		n, _ := e.Count(pitch, time.Time{})
		most = max(most, n)
	}
	return most, nil
}
