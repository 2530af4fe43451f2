package report_test

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/report"
)

func sample() *report.Page {
	p := &report.Page{
		Name: "towns-dark", Title: "两乡镇失联", Seed: 7, Passed: false, Began: time.Unix(1.7e9, 0), Took: 90 * time.Second, Pace: 360, Notes: []string{"时间压缩"},
		Checks:  []report.Check{{What: "lost", Want: "≤ 0", Got: "0", OK: true, Label: "丢失的消息"}, {What: "<script>alert(1)</script>", Want: "<b>", Got: "&"}},
		Figures: []report.Figure{{Name: "messages", Value: 50000}, {Name: "share", Value: 0.297}},
		Events:  []report.Event{{At: time.Second, What: "<img src=x>", Main: true}, {At: 2 * time.Second, What: "断", Main: true, Failed: true}},
		Bands:   []report.Band{{Name: "<i>专线", Spans: []report.Span{{To: time.Second, State: "up"}, {From: time.Second, State: "down", Text: "中断"}}}},
		Lines:   []report.Line{{Name: "县", Points: []report.Point{{At: 0, Value: 0}, {At: time.Minute, Value: 12345}}}},
		Spreads: []report.Spread{{Name: "按键", Unit: "毫秒", Values: []float64{3, 4, 5, 80}, Limit: 300}, {Name: "nothing"}},
	}
	for range 1000 {
		p.Events = append(p.Events, report.Event{At: 3 * time.Second, What: "line"})
	}
	return p
}

func TestPageIsCompleteAndEscaped(t *testing.T) {
	var out bytes.Buffer
	if err := sample().Write(&out); err != nil {
		t.Fatal(err)
	}
	text := out.String()
	for _, bad := range []string{"<script", "<img", "<i>专线", "http:", "https:", "url(", "src=", "ZgotmplZ", "NaN"} {
		if strings.Contains(strings.ReplaceAll(text, "&lt;img src=x", ""), bad) {
			t.Errorf("the page has %q", bad)
		}
	}
	for _, want := range []string{"两乡镇失联", "未全部通过", "50 000", "0.297", "情景时间", "另有"} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if out.Len() > 100_000 {
		t.Errorf("the page has %d octets, too many to mail", out.Len())
	}
}

func TestDrawingsAreWellFormed(t *testing.T) {
	p := sample()
	for _, drawing := range []string{string(p.Timeline()), string(p.Curves()), string(p.Spreads[0].Chart())} {
		d := xml.NewDecoder(strings.NewReader(drawing))
		for {
			if _, err := d.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%v in %s", err, drawing)
			}
		}
	}
	// A page without data can be written, and has no drawings.
	empty := &report.Page{Name: "nothing"}
	if err := empty.Write(io.Discard); err != nil {
		t.Error(err)
	}
	if empty.Timeline()+empty.Curves()+(report.Spread{}).Chart() != "" {
		t.Error("a chart without data isn't empty")
	}
}
