package harness

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"
	"time"
)

func TestTheReportHasExactlyTheAgreedForm(t *testing.T) {
	d := &Drill{out: io.Discard, begun: time.Now(),
		Report: Report{Name: "one-site", Seed: 7, Figures: map[string]float64{}}}
	d.AtMost("access_ms_p95", 31.41592, 50)
	d.AtLeast("stoi_min", 0.5, 0.75)
	var out bytes.Buffer
	if err := d.Report.write("-", &out); err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal(out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{
		"name": "one-site", "seed": 7.0, "passed": false,
		"checks": []any{
			map[string]any{"what": "access_ms_p95", "want": "≤ 50", "got": "31.42", "ok": true},
			map[string]any{"what": "stoi_min", "want": "≥ 0.75", "got": "0.5", "ok": false},
		},
		"figures": map[string]any{"access_ms_p95": 31.4159, "stoi_min": 0.5},
	}
	a, _ := json.Marshal(got)
	b, _ := json.Marshal(want)
	if !bytes.Equal(a, b) {
		t.Errorf("%s\nwant %s", a, b)
	}
}

func TestWhatWasNotMeasuredFails(t *testing.T) {
	d := NewDrill(io.Discard)
	d.AtMost("measured", 1, 50)
	if !d.Report.Passed {
		t.Fatal("a figure within its limit fails")
	}
	d.Figure("median", P50(nil))
	if d.Report.Passed {
		t.Error("a figure without a sample passes")
	}
	for _, checkLimit := range []func(string, float64, float64){d.AtMost, d.AtLeast} {
		d.Report.Checks = nil
		checkLimit("figure", P95(nil), 0)
		if len(d.Report.Checks) != 1 || d.Report.Passed {
			t.Errorf("a limit without a sample gives %v", d.Report.Checks)
		}
	}
}
