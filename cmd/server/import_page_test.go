package server

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"testing"

	"github.com/guantong-net/guantong/testbed/peer"
)

// chooseFile gives a file to a page's field for files, as if the user had chosen it.
func chooseFile(t *testing.T, b *peer.Chromium, field, name, content string) {
	t.Helper()
	choose := fmt.Sprintf(`(() => {
		const input = document.querySelector('[data-testid=%q]'), chosen = new DataTransfer()
		if (!input) return false
		chosen.items.add(new File([Uint8Array.from(atob(%q), (c) => c.charCodeAt(0))], %q))
		input.files = chosen.files
		return input.dispatchEvent(new Event('change'))
	})()`, field, base64.StdEncoding.EncodeToString([]byte(content)), name)
	if err := b.Until(t.Context(), choose); err != nil {
		t.Fatal(err)
	}
}

// townshipsWorkbook has a sheet for each of two townships, written as other programs than Excel do.
func townshipsWorkbook(t *testing.T) string {
	sheet := func(name, mobile string) string {
		const row = `<row><c t="inlineStr"><is><t>%s</t></is></c><c t="inlineStr"><is><t>%s</t></is></c></row>`
		return fmt.Sprintf("<worksheet><sheetData>"+row+row+"</sheetData></worksheet>", "姓名", "手机", name, mobile)
	}
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for name, part := range map[string]string{
		"xl/workbook.xml": `<workbook><sheets><sheet name="东镇" r:id="a"/><sheet name="西乡" r:id="b"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="a" Target="a.xml"/>` +
			`<Relationship Id="b" Target="b.xml"/></Relationships>`,
		"xl/a.xml": sheet("<![CDATA[测试丙]]>", "13900000004"),
		"xl/b.xml": sheet("测试丁_x000d_", "13900000005"),
	} {
		w, err := z.Create(name)
		if err == nil {
			_, err = io.WriteString(w, part)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestTheChecksOfListsAndMapsNameWhatTheyLeaveOut(t *testing.T) {
	r := newRealSite(t)
	b := r.browse(t, r.StartFirstNode())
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
	awaitText(t, b, `[data-testid="import-preview"]`, "测试乙巡查员13900000002")
	chooseFile(t, b, "import-file", "各乡镇.xlsx", townshipsWorkbook(t))
	for _, text := range []string{"测试丙13900000004", "测试丁13900000005"} {
		awaitText(t, b, `[data-testid="import-preview"]`, text)
	}
	chooseFile(t, b, "import-file", "短号.csv", "姓名,手机\n测试戊,1390000000\n测试己,13900000006\n")
	awaitText(t, b, `.warn[data-testid="import-state"]`, "1 行有提示，请先核对。尚未导入：新建 2")

	click("nav-dispatch", "tab-plot", "layers-open")
	chooseFile(t, b, "layer-file", "影像.kml", "<kml><GroundOverlay/></kml>")
	awaitText(t, b, `[data-testid="layer-wrong"]`, "图片")
	chooseFile(t, b, "layer-file", "水库.ovkml", "<kml><GroundOverlay/><Placemark><OvCoordType>GCJ02</OvCoordType>"+
		"<Point><coordinates>119.4812,28.4491</coordinates></Point></Placemark></kml>")
	for _, text := range []string{"1 处是 GCJ-02", "1 张图片未导入"} {
		awaitText(t, b, `[data-testid="layer-summary"]`, text)
	}
}
