package review

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
	"github.com/guantong-net/guantong/testbed/peer"
)

func checkExport(
	ctx context.Context, d *harness.Drill, api *peer.API, t state.Timeline, m night.Morning, rows int,
) error {
	data, err := api.Raw(ctx, http.MethodGet, "/api/v1/timelines/"+t.ID.String()+"/export?mask=1", nil, nil)
	if err != nil {
		return err
	}
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(d.Dir, "export"), z); err != nil {
		return err
	}
	top, _, _ := strings.Cut(z.File[0].Name, "/")
	folder := filepath.Join(d.Dir, "export", top)
	d.Figure("export_mb", float64(len(data))/1e6)
	closeChromium := d.Part()
	chromium, err := startChromium(ctx, d, "export-chromium", peer.ChromiumConfig{})
	if err != nil {
		return err
	}
	if err := chromium.playExport(ctx, folder, m, rows); err != nil {
		return err
	}
	closeChromium()
	defer d.Part()()
	firefox, err := peer.StartFirefox(ctx,
		peer.FirefoxConfig{Dir: filepath.Join(d.Dir, "export-firefox"), Microphone: silence()})
	if err != nil {
		return err
	}
	d.AtEnd(firefox.Close)
	if err := (page{firefox.Page, d, "export-firefox"}).playExport(ctx, folder, m, rows); err != nil {
		return err
	}
	return tamper(ctx, d, folder)
}

func (p page) playExport(ctx context.Context, folder string, m night.Morning, want int) error {
	err := harness.InTurnWith(ctx, p.Page, harness.Open("file://"+filepath.Join(folder, "index.html")),
		harness.Appears("review-play"), harness.Click("review-knew-false"), harness.Evaluate(pageScript))
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	rows, err := p.rows(ctx)
	if err != nil {
		return err
	}
	p.drill.Check(p.name+" lists what the console does, from a folder", fmt.Sprint(want),
		fmt.Sprint(len(rows)), len(rows) == want)
	skew, err := p.skew(ctx, m.Speech)
	p.drill.Figure(strings.ReplaceAll(p.name, "-", "_")+"_skew_ms_max", skew)
	return err
}

// tamper spoils the export in two ways, and lets the server's program look for each.
func tamper(ctx context.Context, d *harness.Drill, folder string) error {
	binary, err := d.Binary(ctx)
	if err != nil {
		return err
	}
	verify := func(what, want string, passes bool) {
		out, err := exec.CommandContext(ctx, binary, "export", "verify", folder).CombinedOutput()
		d.Check(what, want, string(out), (err == nil) == passes && bytes.Contains(out, []byte(want)))
	}
	verify("the export is whole", "Nothing was changed", true)
	for _, x := range []struct {
		what, file, want string
		spoil            func([]byte) []byte
	}{
		{"a changed octet is found", "files/000001.ogg", "files/000001.ogg was changed", func(b []byte) []byte {
			b[len(b)/2] ^= 1
			return b
		}},
		{"a removed entry is found", "data/0-items.js", "data/0-items.js was changed: it has", func(b []byte) []byte {
			return bytes.Join(slices.Delete(bytes.Split(b, []byte("\n")), 3, 4), []byte("\n"))
		}},
	} {
		name := filepath.Join(folder, x.file)
		whole, err := os.ReadFile(name)
		if err == nil {
			err = os.WriteFile(name, x.spoil(bytes.Clone(whole)), 0o600)
		}
		if err != nil {
			return err
		}
		verify(x.what, x.want, false)
		if err := os.WriteFile(name, whole, 0o600); err != nil {
			return err
		}
	}
	return nil
}
