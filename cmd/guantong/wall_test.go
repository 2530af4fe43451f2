package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

const (
	dark   = 40
	bright = 220
)

// hangs puts a camera of a node that stays on a page whose node will die. Call goesOn after that: the same
// page must show what the camera films then.
func (r *realSite) hangs(t *testing.T, b *peer.Chromium, stays *siteNode) (goesOn func()) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
	defer cancel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v\n%s", err, b.Describe(ctx))
		}
	}
	// The certificate of one node doesn't cover the others.
	client := sdk.New("https://"+stays.HTTP, sdk.Options{TLS: &tls.Config{InsecureSkipVerify: true}})
	_, err := client.Login(ctx, stays.User, stays.Pass, "")
	must(err)
	camera, err := load.FilmPlain(ctx, client, dark, everybody)
	must(err)
	t.Cleanup(func() { _ = camera.Close() })
	// The page shows the camera's grey. A frozen picture looks darker, and never turns bright.
	shows := func(than string) string {
		return fmt.Sprintf(`(() => { const v = document.querySelector('[data-testid="picture-%s"][data-state="live"] video.fresh'); if (!v || !v.videoWidth) return false;
			const g = Object.assign(document.createElement('canvas'), { width: 1, height: 1 }).getContext('2d'); g.drawImage(v, 0, 0, 1, 1); return g.getImageData(0, 0, 1, 1).data[0] %s })()`, camera.Source, than)
	}
	source := fmt.Sprintf("source-%s", camera.Source)
	must(b.Click(ctx, "nav-video"))
	must(b.Until(ctx, fmt.Sprintf(`document.querySelector('[data-testid=%q][data-online="true"]')`, source)))
	must(b.Click(ctx, source))
	must(b.Until(ctx, shows("< 100")))
	return func() {
		t.Helper()
		camera.Shine(bright)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		if err := b.Until(ctx, shows("> 150")); err != nil {
			t.Fatalf("the wall does not go on: %v\n%s", err, b.Describe(ctx))
		}
	}
}
