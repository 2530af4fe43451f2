package onesite

import (
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// everyPage opens each page of the officer's console and reloads it. The order must be shown on all of them
// in red.
func (v *evacuation) everyPage(ctx context.Context, d *harness.Drill) error {
	page := v.officer.Page
	tabs, err := peer.Eval[[]string](ctx, page, `[...document.querySelectorAll('nav [data-testid^="nav-"]')].map(e => e.dataset.testid)`)
	if err != nil {
		return err
	}
	shown := pageDisplay{page}
	d.Screenshot("ordered", page)
	var without []string
	for _, tab := range append(tabs, "reload") {
		if tab == "reload" {
			err = v.reload(ctx)
		} else {
			err = page.Click(ctx, tab)
		}
		if err != nil {
			return err
		}
		showsOrder := func() (bool, error) { return shown.showsOrder(ctx) }
		if visible, err := harness.Eventually(ctx, showsOrder); err != nil || !visible {
			without = append(without, tab)
			d.Screenshot("without-"+tab, page)
		}
	}
	d.Check("banner_on_every_page",
		fmt.Sprintf("in red, with %s, on %d pages and after a reload", confirmWords, len(tabs)),
		"without it: "+harness.OrNone(without), len(without) == 0 && len(tabs) >= 8)
	return nil
}

// reload reloads the officer's page, and waits until it has loaded the site's data.
func (v *evacuation) reload(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return harness.InTurnWith(ctx, v.officer.Page, harness.Open("https://"+v.Server.HTTP+"/"),
		harness.Click("nav-positions"), harness.Holds(`document.querySelector('[data-testid^="position-"]')`))
}

// checkDisplays checks that each console shows the order exactly until its user has confirmed.
func (v *evacuation) checkDisplays(ctx context.Context) error {
	for _, p := range v.people {
		if p.display == nil || !p.online {
			continue
		}
		want := p.confirmBegan.IsZero() // the person hasn't confirmed yet
		ok, err := harness.Eventually(ctx, func() (bool, error) {
			shows, err := p.display.showsOrder(ctx)
			return shows == want, err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		v.displayChecks++
		if !ok {
			v.wrong = append(v.wrong, fmt.Sprintf("%s shows it: %t, %.0f s after the order", p.name, !want, time.Since(v.began).Seconds()))
		}
	}
	return nil
}
