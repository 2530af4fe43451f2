package journal

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestAnExportForPeopleIsATableWithSoundThatPlaysEverywhere(t *testing.T) {
	f := openFixture(t, t.TempDir())
	for _, id := range []codec.ID{codec.PCMA, codec.Opus} {
		b := burstInfo(id)
		b.Burst, b.Name = fusion.ID{1, byte(id)}, "=张三"
		rec := f.Begin(b)
		recordTone(t, rec, id, 100)
		rec.End("released", time.Now())
	}
	bursts := f.run(t, 2)
	bursts[0].Start = 1_800_000_000_000 // 2027-01-15 08:00:00 UTC
	lost := bursts[0]
	lost.File = "sha256:" + strings.Repeat("0", 64)
	var out bytes.Buffer
	set := ExportSet{Bursts: append(bursts, lost), Sheet: &Sheet{Name: func(fusion.Number) string { return "指挥一组" }, Zone: time.FixedZone("", 8*3600)}}
	if err := f.Export(t.Context(), &out, set); err != nil {
		t.Fatal(err)
	}
	files := unzip(t, out.Bytes())
	table, hasBOM := strings.CutPrefix(string(files["录音.csv"]), "\uFEFF")
	rows, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	if !hasBOM || err != nil || len(rows) != 4 {
		t.Fatalf("byte-order mark %t, %v, %q", hasBOM, err, rows)
	}
	if rows[1][0] != "2027-01-15 16:00:00" || rows[1][1] != "'=张三" || rows[1][2] != "指挥一组" || rows[3][5] != "没有录音" {
		t.Errorf("%q", rows)
	}
	const rateOffset, dataSizeOffset, headerSize = 24, 40, 44 // of a WAV file
	for _, row := range rows[1:3] {
		wav := files[row[5]]
		if len(wav) < 16_000 || string(wav[:4]) != "RIFF" ||
			int(binary.LittleEndian.Uint32(wav[dataSizeOffset:])) != len(wav)-headerSize ||
			binary.LittleEndian.Uint32(wav[rateOffset:]) != codec.PCMRate {
			t.Errorf("%s has %d octets", row[5], len(wav))
		}
	}
}

func TestAnExportForPeopleNamesARecordingThatIsCutShort(t *testing.T) {
	f := openFixture(t, t.TempDir())
	bad := make(map[string]bool)
	f.cfg.Files = failingFiles{f.cfg.Files, bad}
	rec := f.Begin(burstInfo(codec.PCMA))
	recordTone(t, rec, codec.PCMA, 100)
	rec.End("released", time.Now())
	bursts := f.run(t, 1)
	bad[bursts[0].File] = true
	var out bytes.Buffer
	set := ExportSet{Bursts: bursts, Sheet: &Sheet{Name: fusion.Number.String, Zone: time.UTC}}
	if err := f.Export(t.Context(), &out, set); err != nil {
		t.Fatal(err)
	}
	if manifest := unzip(t, out.Bytes())["manifest.json"]; bytes.Count(manifest, []byte(`"damaged"`)) != 1 {
		t.Errorf("the manifest: %s", manifest)
	}
}

func unzip(t *testing.T, data []byte) map[string][]byte {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	out := make(map[string][]byte)
	for _, f := range z.File {
		r, err := f.Open()
		if err == nil {
			out[f.Name], err = io.ReadAll(r)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return out
}
