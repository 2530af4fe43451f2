package partners

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// look opens the account's page and the desk's in Chromium, and takes pictures.
func (d *drill) look(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	browser, err := peer.StartChromium(d.Life, peer.ChromiumConfig{Dir: filepath.Join(d.Dir, "chromium"),
		TrustAll: true, Deaf: true, Width: 1536, Height: 1000})
	if err != nil {
		return err
	}
	page := browser.Page
	defer page.Close()
	shot := func(name string, steps ...harness.PageStep) error {
		err := harness.InTurnWith(ctx, page, steps...)
		d.Screenshot(name, page)
		return err
	}
	shows := func(text string) harness.PageStep {
		return harness.Holds(`document.body.innerText.includes("` + text + `")`)
	}
	drawn := harness.Appears("plot")
	url := "https://" + d.home.node.HTTP
	// A partner's markup must be shown as it was typed.
	err = shot("partner", harness.Open(url+"/partner.html#"+d.account.Token()), shows("<b>12 人</b>"), drawn)
	if err := errors.Join(err, harness.EnterConsole(ctx, page, url+"/#partners", d.home.accounts[chief])); err != nil {
		return err
	}
	return errors.Join(
		shot("disclosures", shows("双方已接通"), harness.Appears("partner-refused")),
		shot("preview", harness.Click("partner-tab-preview"), shows("岛石镇山体滑坡"), drawn),
		shot("received", harness.Click("partner-tab-received"), shows("宁国增援队")),
		shot("disclose", harness.Click("disclose"), harness.Click("kind-warnings")),
		shot("waiting", harness.Click("disclosure-ask"), harness.Appears("disclosure-waits")))
}
