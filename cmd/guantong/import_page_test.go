package main

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/testbed/peer"
)

// chooseFile gives a text to a page's field for files, as if the user had chosen it.
func chooseFile(t *testing.T, b *peer.Chromium, field, name, text string) {
	t.Helper()
	choose := fmt.Sprintf(`(() => {
		const input = document.querySelector('[data-testid=%q]'), chosen = new DataTransfer()
		if (!input) return false
		chosen.items.add(new File([%q], %q))
		input.files = chosen.files
		return input.dispatchEvent(new Event('change'))
	})()`, field, text, name)
	if err := b.Until(t.Context(), choose); err != nil {
		t.Fatal(err)
	}
}

func TestTheChecksOfListsAndMapsNameWhatTheyLeaveOut(t *testing.T) {
	r := newRealSite(t)
	b := r.browse(t, r.found())
	if b == nil {
		t.Fatal("no browser")
	}
	click := func(ids ...string) {
		t.Helper()
		for _, id := range ids {
			if err := b.Click(t.Context(), id); err != nil {
				t.Fatal(err)
			}
		}
	}
	click("nav-admin", "admin-import")
	chooseFile(t, b, "import-file", "责任人.csv",
		"水库,行政责任人,电话,巡查员,电话,备注\n东溪水库,测试甲,13900000001/660001,测试乙,13900000002,备用13900000003\n")
	awaitText(t, b, `.warn[data-testid="import-state"]`, "新建 2")
	for _, text := range []string{"C（电话） 列 第 2 行 “660001”", "F（备注） 列 第 2 行 “备用13900000003”"} {
		awaitText(t, b, `[data-testid="import-omitted"]`, text)
	}
	awaitText(t, b, `[data-testid="import-preview"]`, "测试乙13900000002")

	click("nav-plot", "layers-open")
	chooseFile(t, b, "layer-file", "水库.ovkml", "<kml><GroundOverlay/><Placemark><OvCoordType>GCJ02</OvCoordType>"+
		"<Point><coordinates>119.4812,28.4491</coordinates></Point></Placemark></kml>")
	for _, text := range []string{"1 处是 GCJ-02", "1 张图片未导入"} {
		awaitText(t, b, `[data-testid="layer-summary"]`, text)
	}
}
