package e2e

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

// deskPage is a dispatcher's page in Chromium.
type deskPage struct {
	*peer.Chromium
	t   *testing.T
	ctx context.Context
}

func element(id string) string { return fmt.Sprintf(`document.querySelector('[data-testid=%q]')`, id) }

func openDesk(t *testing.T, b *bench, p person) *deskPage {
	t.Helper()
	needs.Browser(t)
	sentence, err := speech.Load("pilot")
	if err != nil {
		t.Fatal(err)
	}
	c := peer.ChromiumConfig{Dir: t.TempDir(), Microphone: sentence.Loop(0, 1), Trust: b.Trust, Deaf: true}
	browser, err := peer.StartChromium(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(browser.Close)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	d := &deskPage{Chromium: browser, t: t, ctx: ctx}
	d.must(d.Open(ctx, "https://"+b.HTTP), d.Type(ctx, "login-user", p.name), d.Type(ctx, "login-password", p.password))
	d.click("login-submit")
	d.until(element("media-state") + `?.dataset.connected === 'true'`)
	return d
}

func (d *deskPage) must(errs ...error) {
	d.t.Helper()
	if err := errors.Join(errs...); err != nil {
		d.saveScreenshot("failed")
		d.t.Fatal(err)
	}
}

// saveScreenshot saves a screenshot among the test's artifacts (go test -artifacts keeps them).
func (d *deskPage) saveScreenshot(name string) {
	ctx, cancel := context.WithTimeout(d.t.Context(), 10*time.Second)
	defer cancel()
	if png, err := d.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(d.t.ArtifactDir(), name+".png"), png, 0o600) // only a debugging aid
	}
}

func (d *deskPage) until(expression string) { d.t.Helper(); d.must(d.Until(d.ctx, expression)) }
func (d *deskPage) click(id string)         { d.t.Helper(); d.must(d.Click(d.ctx, id)) }

// wantValue checks the value of a JavaScript expression, without waiting.
func (d *deskPage) wantValue(expression, want string) {
	d.t.Helper()
	got, err := peer.Eval[string](d.ctx, d, "String("+expression+")")
	d.must(err)
	if got != want {
		d.t.Errorf("%s is %q, want %q", expression, got, want)
	}
}

// talks holds the space bar until the floor is granted. With repeat, the keyboard repeats the key once.
func (d *deskPage) talks(repeat bool) {
	d.t.Helper()
	d.must(d.SpaceDown(d.ctx, false))
	if repeat {
		d.must(d.SpaceDown(d.ctx, true))
	}
	d.until(element("ptt-state") + `.dataset.state === 'granted'`)
	d.must(d.SpaceUp(d.ctx))
	d.until(element("ptt-state") + `.dataset.state === 'idle'`)
}

// One browser is used for everything, because starting it takes long.
func TestTheDesksTalkKeyOutlivesGroupsAndDialogs(t *testing.T) {
	t.Parallel()
	b := ownServer(t)
	kept, deleted := b.group(t, true), b.group(t, true)
	dispatcher, worker := b.person(t, fusion.Dispatcher), b.person(t, fusion.UnitRole)
	d := openDesk(t, b, dispatcher)
	openConsole(t, b.sdk(t, worker)).join(t, kept)

	d.losesASelectedGroup(b, kept, deleted)
	d.talksPastAlertDialogs(b.login(t, worker))
	d.missesNoOwnCall(b, b.login(t, dispatcher), worker)
	d.isToldWhenTooOld(b)
}

// isToldWhenTooOld runs each page's first script again, as a Chromium 85, under the server's content policy.
func (d *deskPage) isToldWhenTooOld(b *bench) {
	const asChromium85 = `new Promise((done, failed) => {
		Object.defineProperty(navigator, 'userAgent', { value: 'Chrome/85.0' })
		const { src } = document.querySelector('script[defer]')
		document.head.append(Object.assign(document.createElement('script'), { src, onload: () => done(true), onerror: failed }))
	})`
	for _, path := range []string{"/", "/situation.html", "/m"} {
		d.must(d.Open(d.ctx, "https://"+b.HTTP+path))
		d.wantValue(`document.getElementById('too-old')`, "null")
		_, err := peer.Eval[bool](d.ctx, d, asChromium85)
		d.must(err)
		d.wantValue(`document.getElementById('too-old').innerText.includes('Chrome 86')`, "true")
	}
	d.saveScreenshot("too-old")
}

// losesASelectedGroup deletes one of two selected groups. The page must say so, and talk in the other.
func (d *deskPage) losesASelectedGroup(b *bench, kept, deleted fusion.Number) {
	const selection = `document.querySelector('.aim .names').innerText`
	for _, g := range []fusion.Number{kept, deleted} {
		card := "group-" + g.String()
		d.click(card + "-select")
		d.until(element(card) + `.dataset.joined === 'true'`)
	}
	d.wantValue(selection+`.match(/组\d+/g)`, fmt.Sprintf("组%s,组%s", kept, deleted))
	b.mustCall(d.t, http.MethodDelete, "/groups/"+deleted.String(), nil, nil)
	d.until(fmt.Sprintf(`document.querySelector('.toasts').innerText.includes('“组%s”已到期')`, deleted))
	d.wantValue(selection+`.match(/\d+/g)`, kept.String())
	d.saveScreenshot("group-lost")
	d.talks(false)
}

// talksPastAlertDialogs checks that the space bar talks, and types nothing, while an alert's dialog is open.
func (d *deskPage) talksPastAlertDialogs(worker *peer.API) {
	raise := func() string {
		var a state.Alert
		d.must(worker.Call(d.ctx, http.MethodPost, "/alerts", map[string]any{}, &a))
		d.until(element("alert-" + a.ID.String()))
		return "alert-" + a.ID.String()
	}
	first := raise()
	d.click(first + "-ack")
	d.click(first + "-clear")
	d.until(`document.activeElement === ` + element("alert-result"))
	d.talks(false)
	d.must(d.Type(d.ctx, "alert-result", "safe"))
	d.talks(true)
	d.wantValue(element("alert-result")+`.value`, "safe")
	d.click("alert-result-save")
	d.until(`!` + element(first))

	second := raise()
	d.wantValue(`document.querySelector('[role=dialog]')`, "null")
	d.talks(false)
	d.click(second + "-ack")
}

// missesNoOwnCall checks that an unanswered incoming call counts as missed, and an outgoing one doesn't.
func (d *deskPage) missesNoOwnCall(b *bench, dispatcher *peer.API, worker person) {
	desk := b.number()
	b.mustCall(d.t, http.MethodPut, "/positions/"+desk.String(), state.Position{Number: desk, Name: "前指"}, nil)
	d.must(dispatcher.Call(d.ctx, http.MethodPost, "/positions/"+desk.String()+"/take", map[string]any{}, nil))
	callAndHangUp := func(caller *peer.API, to fusion.Number) {
		var call struct{ ID fusion.ID }
		d.must(caller.Call(d.ctx, http.MethodPost, "/calls", map[string]any{"to": to}, &call))
		d.must(caller.Call(d.ctx, http.MethodPost, "/calls/"+call.ID.String()+"/hang", map[string]any{}, nil))
	}
	callAndHangUp(dispatcher, worker.unit)
	callAndHangUp(b.login(d.t, worker), desk)
	d.click("nav-calls")
	d.until(`document.querySelectorAll('tbody tr').length === 2 && !document.querySelector('[data-testid^="call-"]')`)
	d.wantValue(`[...document.querySelectorAll('tbody td:nth-child(4)')].map(c => c.innerText.trim()).sort()`, "对方未接,未接")
	d.click("queue-unfold")
	d.until(element("queue") + `.innerText.includes('未接来电')`)
	d.click("queue-fold")
	d.saveScreenshot("calls")
	d.click("nav-positions")
	d.click("position-leave")
	// The worker's SOS is still open, so the call has joined its matter.
	d.until(element("handover-matters") + `?.innerText.includes('未接来电')`)
	d.wantValue(element("handover-matters")+`.innerText.match(/求救 · u\d+/g)`, "求救 · "+worker.name)
	d.wantValue(element("handover-missed"), "null")
	d.saveScreenshot("handover")
}
