package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

// firefoxPage is a dispatcher's page in Firefox.
type firefoxPage struct {
	*peer.Firefox
	t        *testing.T
	ctx      context.Context
	group    fusion.Number
	sentence speech.Sound
}

func openFirefox(t *testing.T, b *bench, p person, g fusion.Number) *firefoxPage {
	t.Helper()
	needs.Programs(t, "firefox-esr", "pulseaudio")
	sentence, err := speech.Load("pilot")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	config := peer.FirefoxConfig{Dir: t.TempDir(), Microphone: sentence.Loop(0, 1), Sparing: true}
	browser, err := peer.StartFirefox(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(browser.Close)
	f := &firefoxPage{Firefox: browser, t: t, ctx: ctx, group: g, sentence: sentence}
	f.must(f.Open(ctx, "https://"+b.HTTP))
	f.must(f.Until(ctx, `document.querySelector('[data-testid="login-submit"]')`))
	f.checkNoOverflow("form")
	f.must(f.Type(ctx, "login-user", p.name))
	f.must(f.Type(ctx, "login-password", p.password))
	f.must(f.Click(ctx, "login-submit"))
	f.awaitConnected()
	f.must(f.Click(ctx, "group-"+g.String()+"-listen"))
	f.must(f.Click(ctx, "group-"+g.String()+"-select"))
	f.must(f.Until(ctx, fmt.Sprintf(`document.querySelector('[data-testid="group-%s"]').dataset.joined === 'true'`, g)))
	return f
}

// must ends the test after an error, and shows the page's state.
func (f *firefoxPage) must(err error) {
	f.t.Helper()
	if err == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(f.ctx), 10*time.Second)
	defer cancel()
	f.saveScreenshot(ctx, "failed")
	f.t.Fatalf("%v\n%s", err, f.Describe(ctx))
}

// saveScreenshot saves a screenshot among the test's artifacts (go test -artifacts keeps them).
func (f *firefoxPage) saveScreenshot(ctx context.Context, name string) {
	if png, err := f.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(f.t.ArtifactDir(), name+".png"), png, 0o600) // only a debugging aid
	}
}

func (f *firefoxPage) awaitConnected() {
	f.t.Helper()
	f.must(f.Until(f.ctx, `document.querySelector('[data-testid="media-state"][data-connected="true"]')`))
}

// checkNoOverflow checks that nothing extends beyond an element.
func (f *firefoxPage) checkNoOverflow(selector string) {
	f.t.Helper()
	out, err := peer.Eval[[]string](f.ctx, f, fmt.Sprintf(`(() => { const box = document.querySelector(%q), r = box.getBoundingClientRect();
		return [...box.querySelectorAll('*')].filter(e => { const c = e.getBoundingClientRect(); return c.left < r.left || c.right > r.right + 1 || c.bottom > r.bottom + 1 }).map(e => e.outerHTML.slice(0, 80)) })()`, selector))
	f.must(err)
	if len(out) > 0 {
		f.t.Errorf("these elements overflow %s: %s", selector, strings.Join(out, "\n"))
	}
}

// hears lets somebody say a sentence, and reports whether the page plays it.
func (f *firefoxPage) hears(talker *console) bool {
	f.t.Helper()
	talker.press(f.t, f.group)
	begun := peer.Monotonic()
	talker.say(f.t, int(f.sentence.Seconds()*50)+10)
	if err := talker.session.Release(f.t.Context()); err != nil {
		f.t.Fatal(err)
	}
	var slots []peer.Capture
	for slot := range 8 {
		c, err := f.Slot(f.ctx, slot, begun, begun+600_000)
		f.must(err)
		slots = append(slots, c)
	}
	v := hearing.Compare(f.sentence, peer.Together(slots...).Sound, hearing.Wide())
	f.t.Logf("Firefox hears: %v", v)
	return v.Heard()
}

// awaitHearing lets somebody repeat a sentence until the page plays it.
func (f *firefoxPage) awaitHearing(talker *console, after string) {
	f.t.Helper()
	for range 6 {
		if f.hears(talker) {
			return
		}
	}
	f.must(fmt.Errorf("Firefox does not hear after %s", after))
}

func (f *firefoxPage) connections() int {
	f.t.Helper()
	n, err := peer.Eval[int](f.ctx, f, `window.__drill.stats().then(s => s.length)`)
	f.must(err)
	return n
}

// talks holds the talk key until the microphone's sentence must have been sent completely, and checks that it
// was heard.
func (f *firefoxPage) talks(listener *console) {
	f.t.Helper()
	ear := &earpiece{codec: codec.Opus}
	listener.ear.Store(ear)
	defer listener.ear.Store(nil)
	f.must(f.MouseDown(f.ctx, "ptt"))
	f.must(f.Until(f.ctx, `document.querySelector('[data-testid="ptt-state"][data-state="granted"]')`))
	f.checkNoOverflow(`[data-testid="ptt"]`)
	// The microphone repeats the sentence after a second, so two rounds contain it whole. A second has 50
	// packets.
	minPackets := int(2*(f.sentence.Seconds()+1)*50) + 50
	eventually(f.t, "Firefox is heard", func() bool { return ear.heard() > minPackets })
	f.must(f.MouseUp(f.ctx, "ptt"))
	f.must(f.Until(f.ctx, `document.querySelector('[data-testid="ptt-state"][data-state="idle"]')`))
	if v := hearing.Compare(f.sentence, ear.sound(f.t), hearing.Wide()); !v.Heard() {
		f.t.Errorf("another console hears Firefox: %v", v)
	}
}

// replays plays the newest recording.
func (f *firefoxPage) replays() {
	f.t.Helper()
	const button = `document.querySelector('[data-testid^="burst-"][data-testid$="-play"]:not([disabled])')`
	f.must(f.Until(f.ctx, button))
	id, err := peer.Eval[string](f.ctx, f, button+`.dataset.testid`)
	f.must(err)
	f.must(f.Click(f.ctx, id))
	f.must(f.Until(f.ctx, fmt.Sprintf(`document.querySelector('[data-testid=%q]').dataset.playing === 'true'`, id)))
	f.must(f.Until(f.ctx, fmt.Sprintf(`document.querySelector('[data-testid=%q]').dataset.playing === 'false'`, id)))
}

// showOnWall shows a source on the video wall, and waits until its picture has a state.
func (f *firefoxPage) showOnWall(source, state string) {
	f.t.Helper()
	f.must(f.Until(f.ctx, fmt.Sprintf(`document.querySelector('[data-testid="source-%s"][data-online="true"]')`, source)))
	f.must(f.Click(f.ctx, "source-"+source))
	f.must(f.Until(f.ctx, fmt.Sprintf(`document.querySelector('[data-testid="picture-%s"][data-state="%s"]')`, source, state)))
}

// startCamera starts the page's own camera, and returns its source.
func (f *firefoxPage) startCamera() string {
	f.t.Helper()
	f.must(f.Click(f.ctx, "film-camera"))
	f.must(f.Click(f.ctx, "film-start"))
	f.must(f.Until(f.ctx, `document.querySelector('[data-testid="onair-camera"]')?.dataset.source`))
	source, err := peer.Eval[string](f.ctx, f, `document.querySelector('[data-testid="onair-camera"]').dataset.source`)
	f.must(err)
	return source
}

// One Firefox is used for everything, because starting a browser takes long.
func TestFirefoxConsole(t *testing.T) {
	t.Parallel()
	b := ownServer(t)
	g := b.group(t, true)
	dispatcher, operator := b.person(t, fusion.Dispatcher), b.person(t, fusion.Operator)
	other := openConsole(t, b.sdk(t, operator))
	other.join(t, g)
	f := openFirefox(t, b, dispatcher, g)
	f.awaitHearing(other, "the log-in")
	f.talks(other)
	f.replays()

	// Video: another client's camera, then the page's own.
	camera, err := load.FilmPlain(f.ctx, b.sdk(t, operator), 200, g)
	f.must(err)
	t.Cleanup(func() { _ = camera.Close() })
	f.must(f.Click(f.ctx, "nav-video"))
	f.showOnWall(camera.Source.String(), "none") // H.264, and this Firefox could not download its plug-in
	f.must(f.Until(f.ctx, `document.querySelector('[data-testid="video-page"]').innerText.includes('OpenH264')`))
	f.showOnWall(f.startCamera(), "live")
	f.must(f.Click(f.ctx, "onair-camera-stop"))

	// Speech survives a restart of the server, and a NAT that changes the browser's port.
	translator := newNAT(t, b.configured(t, "media", "listen"))
	b.restart(t, func(config string) string {
		return strings.Replace(config, "\nmedia:\n", fmt.Sprintf("\nmedia:\n  announce: [%q]\n", translator.address()), 1)
	})
	other = openConsole(t, b.sdk(t, operator))
	other.join(t, g)
	f.awaitConnected()
	f.awaitHearing(other, "a restart of the server")
	before := f.connections()
	translator.dropMappings()
	f.awaitHearing(other, "a change of its address")
	f.talks(other)
	if n := f.connections(); n != before {
		t.Errorf("Firefox made %d new connections: the server did not follow it", n-before)
	}
}
