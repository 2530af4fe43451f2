package harness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	page "github.com/guantong-net/guantong/testbed/drill/report"
	story "github.com/guantong-net/guantong/testbed/drill/scenario"
)

// Report is the result of a scenario. Programs read it, so its JSON form is fixed.
type Report struct {
	Name    string             `json:"name"`
	Seed    uint64             `json:"seed"`
	Passed  bool               `json:"passed"`
	Checks  []Check            `json:"checks"`
	Figures map[string]float64 `json:"figures"`

	Page page.Page `json:"-"` // parts that are only in the HTML page
}

type Check struct {
	What string `json:"what"`
	Want string `json:"want"`
	Got  string `json:"got"`
	OK   bool   `json:"ok"`
}

// write writes the report to a file, or to out for "-". An empty name writes nothing.
func (r *Report) write(to string, out io.Writer) error {
	if to == "" {
		return nil
	}
	raw, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	raw = append(raw, '\n')
	if to == "-" {
		_, err = out.Write(raw)
	} else {
		err = os.WriteFile(to, raw, 0o644)
	}
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}

// summary prints the failed checks and all figures.
func (r *Report) summary(w io.Writer) {
	passed := 0
	for _, c := range r.Checks {
		if c.OK {
			passed++
			continue
		}
		fmt.Fprintf(w, "FAILED  %s: want %s, got %s\n", c.What, c.Want, c.Got)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Figures)) {
		fmt.Fprintf(w, "%-28s %g\n", name, r.Figures[name])
	}
	fmt.Fprintf(w, "%s: %d of %d checks passed\n", r.Name, passed, len(r.Checks))
}

// writePage writes the HTML report, if one is wanted.
func (d *Drill) writePage(to string) error {
	if to == "" {
		return nil
	}
	p, labels := &d.Report.Page, story.Figures()
	p.Name, p.Seed, p.Passed = d.Report.Name, d.Report.Seed, d.Report.Passed
	p.Took = time.Since(p.Began)
	// Count the events' times from p.Began. Earlier ones belong to the preparations and get negative times.
	for i := range p.Events {
		p.Events[i].At -= p.Began.Sub(d.begun)
	}
	for _, c := range d.Report.Checks {
		p.Checks = append(p.Checks, page.Check{What: c.What, Want: c.Want, Got: c.Got, OK: c.OK, Label: labels[c.What]})
	}
	for _, name := range slices.Sorted(maps.Keys(d.Report.Figures)) {
		p.Figures = append(p.Figures, page.Figure{Name: name, Label: labels[name], Value: d.Report.Figures[name]})
	}
	var out bytes.Buffer
	if err := p.Write(&out); err != nil {
		return err
	}
	return os.WriteFile(to, out.Bytes(), 0o644)
}

// Figure records a number, rounded for reading. NaN, as from a measurement without values, is a failed check.
func (d *Drill) Figure(name string, v float64) { _ = d.recordFigure(name, v) }

// recordFigure records a figure, and reports whether it is finite.
func (d *Drill) recordFigure(name string, v float64) bool {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		d.Check(name, "to be measured", fmt.Sprint(v), false)
		return false
	}
	d.Report.Figures[name] = math.Round(v*10000) / 10000
	d.Say("%s = %g", name, d.Report.Figures[name])
	return true
}

// Spread records the distribution of some values for the HTML page. The limit applies to the 95th percentile;
// 0 means none.
func (d *Drill) Spread(name, unit string, values []float64, limit float64) {
	d.Report.Page.Spreads = append(d.Report.Page.Spreads,
		page.Spread{Name: name, Unit: unit, Values: values, Limit: limit})
}

// Check records the result of one comparison.
func (d *Drill) Check(what, want, got string, ok bool) {
	d.Report.Checks = append(d.Report.Checks, Check{what, want, got, ok})
	d.Report.Passed = !slices.ContainsFunc(d.Report.Checks, func(c Check) bool { return !c.OK })
	word := "ok"
	if !ok {
		word = "FAILED"
	}
	d.Say("%s: %s: want %s, got %s", word, what, want, got)
}

// AtMost records a figure and checks its upper limit.
func (d *Drill) AtMost(name string, v, limit float64) {
	if d.recordFigure(name, v) {
		d.Check(name, fmt.Sprintf("≤ %g", limit), fmt.Sprintf("%.4g", v), v <= limit)
	}
}

// AtLeast records a figure and checks its lower limit.
func (d *Drill) AtLeast(name string, v, limit float64) {
	if d.recordFigure(name, v) {
		d.Check(name, fmt.Sprintf("≥ %g", limit), fmt.Sprintf("%.4g", v), v >= limit)
	}
}

func OrNone(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, "; ")
}
