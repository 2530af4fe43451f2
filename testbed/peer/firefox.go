package peer

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

var (
	//go:embed firefox.js
	firefoxRecorder string
	//go:embed devices.js
	firefoxDevices string
	//go:embed firefox-prefs.js
	firefoxPrefs string
)

// FirefoxConfig configures a Firefox.
type FirefoxConfig struct {
	Program    string       // its path; default: firefox-esr. Version 115 is the oldest that works
	Dir        string       // for its profile; each browser needs its own
	Authority  string       // PEM file of a CA to install; needs libnss3-tools
	Microphone speech.Sound // repeated from the moment when a page opens the microphone
	Sparing    bool         // record only the received audio tracks that carry speech, and not the microphone
	Width      int          // default 1366
	Height     int          // default 768
}

// Firefox is a browser with one page. It accepts every certificate, except in version 115, which needs Authority.
type Firefox struct {
	*Page
	remote  *bidi
	context string // BiDi's name for the tab
	process *Process
	sound   *soundServer
}

var bidiListens = regexp.MustCompile(`WebDriver BiDi listening on (ws://\S+)`)

// StartFirefox starts a headless Firefox with a sound card and a microphone. It adds the tap to every page: a
// script that records the page's sound and events. It needs the Debian packages firefox-esr and pulseaudio.
func StartFirefox(ctx context.Context, c FirefoxConfig) (*Firefox, error) {
	if c.Width == 0 {
		c.Width, c.Height = 1366, 768
	}
	b := &Firefox{}
	b.Page = &Page{driver: b}
	if err := errors.Join(b.launch(ctx, c), ctx.Err()); err != nil {
		b.close()
		return nil, fmt.Errorf("peer: start firefox: %w", err)
	}
	return b, nil
}

func (b *Firefox) launch(ctx context.Context, c FirefoxConfig) error {
	path, err := exec.LookPath(cmp.Or(c.Program, "firefox-esr"))
	if err != nil {
		return fmt.Errorf("needs Debian package firefox-esr: %w", err)
	}
	profile := filepath.Join(c.Dir, "profile")
	if err := errors.Join(os.MkdirAll(profile, 0o700), os.WriteFile(filepath.Join(profile, "user.js"), []byte(firefoxPrefs), 0o600)); err != nil {
		return err
	}
	if err := installInProfile(ctx, c, profile); err != nil {
		return err
	}
	if b.sound, err = startSound(ctx); err != nil {
		return err
	}
	// Firefox obeys the profile's address for remote settings only with MOZ_REMOTE_SETTINGS_DEVTOOLS.
	env := []string{"HOME=" + c.Dir, "PULSE_SERVER=" + b.sound.address(), "MOZ_REMOTE_SETTINGS_DEVTOOLS=1"}
	b.process, err = StartProcess(ctx, c.Dir, env, path, "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0",
		"--width", strconv.Itoa(c.Width), "--height", strconv.Itoa(c.Height))
	if err != nil {
		return err
	}
	start, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := b.process.Log().Wait(start, bidiListens.MatchString); err != nil {
		return err
	}
	if b.remote, err = dialBiDi(start, bidiListens.FindStringSubmatch(b.process.Log().String())[1]+"/session"); err != nil {
		return err
	}
	return b.prepare(start, c)
}

// installInProfile installs the CA. Firefox has the same kind of store as Chromium, but in its profile.
func installInProfile(ctx context.Context, c FirefoxConfig, profile string) error {
	if c.Authority == "" {
		return nil
	}
	if err := installCA(ctx, ChromiumConfig{Dir: c.Dir, Authority: c.Authority}); err != nil {
		return err
	}
	move := func(name string) error {
		return os.Rename(filepath.Join(c.Dir, ".pki", "nssdb", name), filepath.Join(profile, name))
	}
	return errors.Join(move("cert9.db"), move("key4.db"))
}

// prepare opens a session, and gives the tab its size, microphone and tap.
func (b *Firefox) prepare(ctx context.Context, c FirefoxConfig) error {
	session := map[string]any{"capabilities": map[string]any{"alwaysMatch": map[string]any{"acceptInsecureCerts": true}}}
	if err := b.remote.call(ctx, "session.new", session, nil); err != nil {
		return err
	}
	var tree struct{ Contexts []struct{ Context string } }
	if err := b.remote.call(ctx, "browsingContext.getTree", map[string]any{}, &tree); err != nil {
		return err
	}
	if len(tree.Contexts) == 0 {
		return errors.New("it has no tab")
	}
	b.context = tree.Contexts[0].Context
	size := map[string]int{"width": c.Width, "height": c.Height}
	err := b.remote.call(ctx, "browsingContext.setViewport", map[string]any{"context": b.context, "viewport": size}, nil)
	if err != nil && !strings.Contains(err.Error(), "unknown command") { // Firefox 115 keeps its window's size
		return err
	}
	pcm := make([]byte, 0, 2*len(c.Microphone.Samples))
	for _, v := range c.Microphone.Resample(48000).Samples {
		pcm = binary.LittleEndian.AppendUint16(pcm, uint16(int16(v*32767)))
	}
	devices := fmt.Sprintf("(%s)(%q)", firefoxDevices, base64.StdEncoding.EncodeToString(pcm))
	for _, script := range []string{devices, tap(firefoxRecorder, c.Sparing)} {
		if err := b.remote.call(ctx, "script.addPreloadScript", map[string]any{"functionDeclaration": "() => {" + script + "}"}, nil); err != nil {
			return err
		}
	}
	return nil
}

func (b *Firefox) processGroup() int { return b.process.PID() }

func (b *Firefox) close() {
	if b.remote != nil {
		b.remote.close()
	}
	if b.process != nil {
		b.process.Kill()
	}
	if b.sound != nil {
		b.sound.close()
	}
}

func (b *Firefox) navigate(ctx context.Context, url string) error {
	return b.remote.call(ctx, "browsingContext.navigate", map[string]any{"context": b.context, "url": url, "wait": "complete"}, nil)
}

// evaluate has the page encode the value as JSON, since BiDi has its own format for values.
func (b *Firefox) evaluate(ctx context.Context, expression string) (json.RawMessage, error) {
	var out struct {
		Result           struct{ Value string }
		ExceptionDetails *struct{ Text string }
	}
	err := b.remote.call(ctx, "script.evaluate", map[string]any{
		"expression": "(async () => JSON.stringify(await (" + expression + ")) ?? 'null')()", "target": map[string]string{"context": b.context}, "awaitPromise": true,
		"userActivation": true,
	}, &out)
	if err == nil && out.ExceptionDetails != nil {
		err = errors.New(out.ExceptionDetails.Text)
	}
	return json.RawMessage(out.Result.Value), err
}

func (b *Firefox) typeInto(ctx context.Context, id, text string) error {
	if err := b.click(ctx, id); err != nil {
		return err
	}
	var keys []any
	for _, r := range text {
		keys = append(keys, map[string]any{"type": "keyDown", "value": string(r)}, map[string]any{"type": "keyUp", "value": string(r)})
	}
	return b.act(ctx, map[string]any{"type": "key", "id": "keyboard", "actions": keys})
}

func (b *Firefox) click(ctx context.Context, id string) error {
	if err := b.Until(ctx, fmt.Sprintf(`document.querySelector(%q)?.checkVisibility()`, selector(id))); err != nil {
		return err
	}
	if _, err := b.evaluate(ctx, fmt.Sprintf(`document.querySelector(%q)?.scrollIntoView({ block: 'nearest' })`, selector(id))); err != nil {
		return err
	}
	return errors.Join(b.MouseDown(ctx, id), b.MouseUp(ctx, id))
}

func (b *Firefox) mouse(ctx context.Context, down bool, x, y float64) error {
	what := "pointerUp"
	if down {
		what = "pointerDown"
	}
	return b.act(ctx, map[string]any{"type": "pointer", "id": "mouse", "actions": []any{
		map[string]any{"type": "pointerMove", "x": int(x), "y": int(y)}, map[string]any{"type": what, "button": 0},
	}})
}

func (b *Firefox) act(ctx context.Context, source map[string]any) error {
	return b.remote.call(ctx, "input.performActions", map[string]any{"context": b.context, "actions": []any{source}}, nil)
}

func (b *Firefox) screenshot(ctx context.Context) ([]byte, error) {
	var out struct{ Data []byte }
	err := b.remote.call(ctx, "browsingContext.captureScreenshot", map[string]any{"context": b.context}, &out)
	return out.Data, err
}
