package capxml_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
)

func write(t *testing.T, w warning.Warning) (string, warning.Notes) {
	t.Helper()
	data, notes, err := capxml.Write(w)
	if err != nil {
		t.Fatal(err)
	}
	return string(data), notes
}

// testdata/cap.xml is valid against the schema of CAP 1.2.
func TestValidCAPIsWrittenAsItWasRead(t *testing.T) {
	want := sample(t, "cap")
	if got, notes := write(t, read(t, want).Warning); got != want || len(notes) > 0 {
		t.Errorf("%s\n%q", got, notes)
	}
}

func TestTheNationalLayoutBecomesCAP(t *testing.T) {
	got, notes := write(t, read(t, sample(t, "national", `<polygon/>`, `<polygon>28.5,119.2 28.6,119.3</polygon>`)).Warning)
	wantAll(t, got, "<sent>2026-06-18T10:16:00+08:00<", "<severity>Moderate<", "<category>Met<", "<event>暴雨<", "<circle>28.6,119.27 3<",
		"<references>33112341600000,33112341600000_20260618070000,2026-06-18T07:00:00+08:00<", "<value>331123102000<", "message:SPEAKER")
	wantAll(t, fmt.Sprint(notes), "CAP has no lines", "is not known")
}

func TestWhatTheSchemaForbidsIsNotWritten(t *testing.T) {
	w := read(t, sample(t, "cap", `>coast-7`, `>coast 7,&amp;`, `https://example`, `see https://example`, `沿海风力`, `&lt;/info&gt;`)).Warning
	w.Original.Signed = true
	got, notes := write(t, w)
	wantAll(t, show(read(t, got)), "Identifier:coast_7__ ", "Web: ", "Description:</info>")
	wantAll(t, fmt.Sprint(notes), "characters that CAP forbids", "not a web address", "signature")
	if _, _, err := capxml.Write(warning.Warning{}); err == nil {
		t.Error("a warning without an identity was written")
	}
}

// FuzzRead checks that whatever is read can be asked about and written, and means the same when read again.
func FuzzRead(f *testing.F) {
	f.Add([]byte(sample(f, "cap")))
	f.Add([]byte(sample(f, "national")))
	f.Add([]byte(archive(f, "A.XML", sample(f, "national"))))
	f.Fuzz(func(t *testing.T, data []byte) {
		results, err := capxml.Read(data)
		if err == nil && len(results) == 0 {
			t.Fatal("neither a message nor an error")
		}
		for _, r := range results {
			if r.Err != nil {
				continue
			}
			w := r.Warning
			for _, p := range w.Parts {
				p.Area.CoversPosition(warning.Point{Lat: 28.3, Lon: 121.6})
				p.Area.CoversDivision("331081000000")
				if short := []rune(p.Texts[0].Short(70)); len(short) > 70 {
					t.Errorf("%d characters", len(short))
				}
			}
			text, _ := write(t, w)
			if again := read(t, text).Warning; again.Kind != w.Kind || again.Status != w.Status || again.Scope != w.Scope ||
				!again.ID.Sent.Equal(w.ID.Sent) || again.Lifts() != w.Lifts() {
				t.Errorf("%+v became %+v", w, again)
			}
		}
	})
}
