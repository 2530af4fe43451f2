package spreadsheet_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
)

// dump returns the rows of each visible sheet as "number: cells", or the reason of the first error.
func dump(t *testing.T, file []byte) string {
	t.Helper()
	sheets, err := spreadsheet.Open(file)
	if err != nil {
		return fusion.ReasonOf(err)
	}
	var out []string
	for _, s := range sheets {
		if s.Hidden {
			continue
		}
		for r, err := range s.Rows() {
			if err != nil {
				return fusion.ReasonOf(err)
			}
			out = append(out, fmt.Sprintf("%s%d: %s", s.Name, r.Number, strings.Join(r.Cells, "|")))
		}
	}
	return strings.Join(out, "\n")
}

func TestRowsHaveTheNumbersOfTheSpreadsheet(t *testing.T) {
	for file, want := range map[string]string{
		"a,b\n1,\"x\ny\"\n\n,\n2,z\n": "1: a|b\n2: 1|x\ny\n5: 2|z",
		"a\tb\r\n1\t2\r\n":            "1: a|b\n2: 1|2",
		"a;b\n":                       "1: a|b",
		"a，b\n":                       "1: a|b",
		"a,b\r1,2\r":                  "1: a|b\n2: 1|2",
		"a\n":                         "1: a",
		"a,b\n1,\"2\n":                "bad_quotes",
		"":                            "",
	} {
		if got := dump(t, []byte(file)); got != want {
			t.Errorf("%q:\n%s\nwant\n%s", file, got, want)
		}
	}
}

const (
	bookPart = `<workbook><sheets><sheet name="说明" r:id="r1"/><sheet name="旧" state="hidden" r:id="r2"/><sheet name="名单" r:id="r3"/></sheets></workbook>`
	relsPart = `<Relationships><Relationship Id="r1" Target="worksheets/a.xml"/><Relationship Id="r2" Target="worksheets/b.xml"/>
		<Relationship Id="r3" Target="/xl/worksheets/c.xml"/></Relationships>`
	stylesPart = `<styleSheet><numFmts><numFmt numFmtId="170" formatCode="0000"/></numFmts><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>
		<cellXfs><xf numFmtId="0"/><xf numFmtId="170"/><xf numFmtId="14"/><xf numFmtId="2"/></cellXfs></styleSheet>`
	stringsPart = `<sst><si><t>姓名</t></si><si><r><t>石</t></r><r><t>磊</t></r><rPh sb="0" eb="1"><t>shí</t></rPh></si><si><t>交通局</t></si></sst>`
	oneSheet    = `<worksheet><sheetData><row r="1"><c r="A1" t="inlineStr"><is><t>填表说明</t></is></c></row></sheetData></worksheet>`
	listSheet   = `<x:worksheet><x:sheetData>
		<x:row r="2"><x:c r="A2" t="s"><x:v>0</x:v></x:c><x:c r="C2" t="str"><x:f>A1</x:f><x:v>单位</x:v></x:c></x:row>
		<x:row r="3"><x:c r="A3" t="s"><x:v>1</x:v></x:c><x:c r="C3" t="s"><x:v>2</x:v></x:c><x:c r="D3" s="1"><x:v>302</x:v></x:c><x:c r="E3"><x:v>1.39E10</x:v></x:c></x:row>
		<x:row r="4"><x:c r="A4" t="e"><x:v>#N/A</x:v></x:c><x:c r="B4" s="3"><x:v>11482</x:v></x:c><x:c r="D4" s="2"><x:v>46204</x:v></x:c></x:row>
		<x:row r="5"/><x:row r="6"><x:c r="A6" s="1"/></x:row>
		</x:sheetData><x:mergeCells><x:mergeCell ref="C3:C6"/></x:mergeCells></x:worksheet>`
)

func workbook(t *testing.T, parts map[string]string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range parts {
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write([]byte(text))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func parts() map[string]string {
	return map[string]string{"xl/workbook.xml": bookPart, "xl/_rels/workbook.xml.rels": relsPart, "xl/styles.xml": stylesPart, "xl/sharedStrings.xml": stringsPart,
		"xl/worksheets/a.xml": oneSheet, "xl/worksheets/b.xml": oneSheet, "xl/worksheets/c.xml": listSheet}
}

func TestAWorkbookIsReadAsItIsShown(t *testing.T) {
	want := "说明1: 填表说明\n名单2: 姓名||单位\n名单3: 石磊||交通局|0302|13900000000\n名单4: #N/A|11482|交通局|2026年7月1日"
	if got := dump(t, workbook(t, parts())); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestOtherFilesAreRefusedByTheirName(t *testing.T) {
	whole := workbook(t, parts())
	broken := parts()
	broken["xl/worksheets/a.xml"] = "<worksheet><sheetData><row><c></row>"
	long := parts()
	long["xl/sharedStrings.xml"] = "<sst><si><t>" + strings.Repeat("a", 1<<20)
	longCDATA := parts()
	longCDATA["xl/sharedStrings.xml"] = "<sst><si><t><![CDATA[" + strings.Repeat("<a", 1<<20)
	for want, file := range map[string][]byte{
		"old_workbook":     []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"),
		"locked_workbook":  []byte("\xd0\xcf\x11\xe0 E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00"),
		"web_table":        []byte("\ufeff\r\n<html><table>"),
		"not_a_table":      workbook(t, map[string]string{"word/document.xml": "<w/>"}),
		"damaged_workbook": whole[:len(whole)/2],
		"large_cell":       workbook(t, long),
		"bad_encoding":     bytes.Repeat([]byte{0xff, 0x81}, 9),
	} {
		if got := dump(t, file); got != want {
			t.Errorf("%s: %.200s", want, got)
		}
	}
	for want, parts := range map[string]map[string]string{"damaged_workbook": broken, "large_cell": longCDATA} {
		if got := dump(t, workbook(t, parts)); got != want {
			t.Errorf("%s: %.200s", want, got)
		}
	}
}

func TestCellsAsOtherProgramsWriteThem(t *testing.T) {
	for cells, want := range map[string]string{
		`<c t="inlineStr"><is><t><![CDATA[石<磊]]></t></is></c><!-- a comment -->`:        "石<磊",
		`<c><v>1</v></c><c s="0"/><c><v>3</v></c><c r="E1"><v>5</v></c><c><v>6</v></c>`: "1||3||5|6",
		`<c t="inlineStr"><is><t>石_x000d_磊_x0020__x005F_x000D_</t></is></c>`:            "石磊 _x000D_",
		`<c t="str"><v>石_x000D_磊</v></c>`:                                               "石磊",
	} {
		p := parts()
		p["xl/worksheets/c.xml"] = "<worksheet><sheetData><row>" + cells + "</row></sheetData></worksheet>"
		if got := dump(t, workbook(t, p)); got != "说明1: 填表说明\n名单1: "+want {
			t.Errorf("%s: %s, want %s", cells, got, want)
		}
	}
}

func TestPartsMayHaveOtherNamesAndDatesMayCountFrom1904(t *testing.T) {
	const types = "http://schemas.openxmlformats.org/officeDocument/2006/relationships/"
	file := workbook(t, map[string]string{
		"_rels/.rels": `<Relationships><Relationship Id="a" Type="` + types +
			`officeDocument" Target="/data/book2.xml"/></Relationships>`,
		`data\Book2.xml`: `<workbook><workbookPr date1904="1"/><sheets><sheet name="名单" r:id="r1"/></sheets></workbook>`,
		"data/_rels/book2.xml.rels": `<Relationships><Relationship Id="r1" Target="one.xml"/>
			<Relationship Id="r2" Type="` + types + `sharedStrings" Target="texts.xml"/>
			<Relationship Id="r3" Type="` + types + `styles" Target="../looks.xml"/></Relationships>`,
		"data/texts.xml": stringsPart,
		"looks.xml":      stylesPart,
		"data/one.xml":   `<worksheet><sheetData><row><c t="s"><v>1</v></c><c s="2"><v>44742</v></c></row></sheetData></worksheet>`,
	})
	if got, want := dump(t, file), "名单1: 石磊|2026年7月1日"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// TestABombIsRefusedAtOnce opens a tiny workbook that claims to unpack to gigabytes.
func TestABombIsRefusedAtOnce(t *testing.T) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if _, err := z.CreateRaw(&zip.FileHeader{Name: "xl/workbook.xml", Method: zip.Deflate, UncompressedSize64: 8 << 30}); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	if got := dump(t, b.Bytes()); got != "large_workbook" {
		t.Error(got)
	}
}

// TestDamagedDataIsNoDefectOfOurs opens a workbook with a part that can't be unpacked, as after a faulty
// copy.
func TestDamagedDataIsNoDefectOfOurs(t *testing.T) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	w, err := z.CreateRaw(&zip.FileHeader{Name: "xl/workbook.xml", Method: zip.Deflate, CompressedSize64: 4, UncompressedSize64: 99})
	if err == nil {
		_, err = w.Write([]byte{0x07, 1, 2, 3}) // an invalid type of block in deflate
	}
	if err == nil {
		err = z.Close()
	}
	if got := dump(t, b.Bytes()); err != nil || got != "damaged_workbook" {
		t.Error(got, err)
	}
}

func FuzzOpen(f *testing.F) {
	f.Add([]byte("a,b\n1,\"2\n"))
	f.Add([]byte("PK\x03\x04"))
	f.Fuzz(func(t *testing.T, file []byte) { dump(t, file) })
}

// FuzzSheet reads damaged sheets of a workbook.
func FuzzSheet(f *testing.F) {
	f.Add(listSheet)
	f.Fuzz(func(t *testing.T, sheet string) {
		p := parts()
		p["xl/worksheets/a.xml"] = sheet
		dump(t, workbook(t, p))
	})
}
