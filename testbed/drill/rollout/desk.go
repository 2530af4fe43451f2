package rollout

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// desk is the administrator's browser. Going into a field counts as a click.
type desk struct {
	page   *peer.Page
	clicks int
}

func openDesk(d *harness.Drill) (*desk, error) {
	sound, err := speech.Load("pilot")
	if err != nil {
		return nil, err
	}
	page, err := d.Chromium(peer.ChromiumConfig{TrustAll: true, Deaf: true})(filepath.Join(d.Dir, "browser"), sound)
	if err == nil {
		d.AtEnd(page.Close)
	}
	return &desk{page: page}, err
}

func (k *desk) do(ctx context.Context, steps ...harness.PageStep) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return harness.InTurnWith(ctx, k.page, steps...)
}

func (k *desk) counted(step harness.PageStep) harness.PageStep {
	return func(ctx context.Context, p *peer.Page) error {
		k.clicks++
		return step(ctx, p)
	}
}

func (k *desk) click(id string) harness.PageStep      { return k.counted(harness.Click(id)) }
func (k *desk) fill(id, text string) harness.PageStep { return k.counted(harness.TypeInto(id, text)) }

// set fills in the first control with a tag of a device's setting.
func (k *desk) set(key, tag, value string) harness.PageStep {
	return k.counted(harness.Holds(fmt.Sprintf(`(() => {
		const control = document.querySelector('[data-testid="setting-%[1]s"] %[2]s, %[2]s[data-testid="setting-%[1]s"]')
		if (!control) return false
		control.value = %[3]q
		for (const event of ['input', 'change']) control.dispatchEvent(new Event(event))
		return control.value === %[3]q
	})()`, key, tag, value)))
}

func (k *desk) logIn(ctx context.Context, b *box, a peer.Account) error {
	return k.do(ctx, harness.Open("https://"+b.console()), k.fill("login-user", a.User), k.fill("login-password", a.Password),
		k.click("login-submit"), k.click("rail-system"), k.click("nav-admin"))
}

// makeCode finishes the open dialog, and returns its code.
func (k *desk) makeCode(ctx context.Context) (code string, err error) {
	const text = `document.querySelector('[data-testid="code-text"]')?.value`
	read := func(ctx context.Context, p *peer.Page) (err error) {
		code, err = peer.Eval[string](ctx, p, text)
		return err
	}
	err = k.do(ctx, k.click("code-make"), harness.Holds(text), k.counted(read), k.click("code-done"))
	return code, err
}

// addDevice returns when the page says that the device works at all its nodes.
func (k *desk) addDevice(ctx context.Context, form, name string, settings ...harness.PageStep) error {
	steps := append([]harness.PageStep{k.click("admin-equipment"),
		harness.Holds(`document.querySelector('[data-testid="equipment-add"]')?.disabled === false`),
		k.click("equipment-add"), k.click("equipment-form-" + form), k.set("name", "input", name)}, settings...)
	return k.do(ctx, append(steps, k.click("equipment-save"), harness.Holds(fmt.Sprintf(`(() => {
		const states = [...document.querySelectorAll('[data-testid="equipment-row-%s"] .chip')]
		return states.length > 0 && states.every((chip) => chip.classList.contains('good'))
	})()`, name)))...)
}
