package report

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"
	"time"
)

// The sizes of the charts, in units of their view boxes.
const (
	width     = 960.0
	left      = 150.0 // margin
	right     = 14.0  // margin
	rowHeight = 26.0
)

// svg collects a drawing, and escapes all text.
type svg struct{ strings.Builder }

func (s *svg) put(format string, args ...any) {
	for i, a := range args {
		if text, ok := a.(string); ok {
			args[i] = template.HTMLEscapeString(text)
		}
	}
	fmt.Fprintf(s, format, args...)
}

func (s *svg) html(height float64, label string) template.HTML {
	return template.HTML(fmt.Sprintf(`<svg viewBox="0 0 %g %.0f" role="img" aria-label="%s">%s</svg>`, width, height, template.HTMLEscapeString(label), s.String()))
}

// end returns the last time that is shown.
func (p *Page) end() time.Duration {
	end := p.Took
	for _, e := range p.Events {
		end = max(end, e.At)
	}
	return max(end, time.Second)
}

// x returns the horizontal coordinate of a time.
func (p *Page) x(at time.Duration) float64 {
	return left + (width-left-right)*at.Seconds()/p.end().Seconds()
}

// Timeline draws events above and links below, on the same time axis.
func (p *Page) Timeline() template.HTML {
	events := p.Main()
	if len(events)+len(p.Bands) == 0 {
		return ""
	}
	var s svg
	rows := placeRows(events, p.x)
	rowCount := slices.Max(append(rows, 0)) + 1 // at least one, even without events
	top := 14 + 20*float64(rowCount)
	bottom := top + rowHeight*float64(len(p.Bands))
	for i, e := range events {
		x, y := p.x(e.At), 12+20*float64(rows[i])
		kind := "event"
		if e.Failed {
			kind = "event bad"
		}
		s.put(`<line class="stem" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/><g class="%s"><title>%s</title><circle cx="%.1f" cy="%.1f" r="9"/><text x="%.1f" y="%.1f">%d</text></g>`,
			x, x, y, bottom, kind, e.What, x, y, x, y+4, i+1)
	}
	for i, b := range p.Bands {
		y := top + rowHeight*float64(i)
		s.put(`<text class="name" x="%.1f" y="%.1f">%s</text>`, left-8, y+15, truncate(b.Name, 11))
		for _, span := range b.Spans {
			to := span.To
			if to == 0 {
				to = p.end()
			}
			startX, endX := p.x(span.From), p.x(to)
			s.put(`<rect class="%s" x="%.1f" y="%.1f" width="%.1f" height="18" rx="2"><title>%s</title></rect>`,
				span.State, startX, y+2, max(endX-startX-1, 1), span.Text)
			if endX-startX > 15*float64(len([]rune(span.Text))) { // the text fits
				s.put(`<text class="in" x="%.1f" y="%.1f">%s</text>`, (startX+endX)/2, y+15, span.Text)
			}
		}
	}
	p.axis(&s, bottom+4)
	return s.html(bottom+24, "时间线")
}

func truncate(text string, limit int) string {
	if r := []rune(text); len(r) > limit {
		return string(r[:limit-1]) + "…"
	}
	return text
}

// placeRows finds a row for each event in which its mark doesn't touch another one.
func placeRows(events []Event, x func(time.Duration) float64) []int {
	out := make([]int, len(events))
	var ends []float64 // the x of each row's last mark
	for i, e := range events {
		row := slices.IndexFunc(ends, func(end float64) bool { return x(e.At)-end > 20 })
		if row < 0 {
			row = len(ends)
			ends = append(ends, 0)
		}
		ends[row], out[i] = x(e.At), row
	}
	return out
}

// axis draws the time axis.
func (p *Page) axis(s *svg, y float64) {
	step := niceStep(p.end().Seconds(), 8, []float64{1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200})
	s.put(`<line class="axis" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/>`, left, width-right, y, y)
	for t := 0.0; t <= p.end().Seconds(); t += step {
		at := time.Duration(t * float64(time.Second))
		s.put(`<line class="axis" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/><text class="tick" x="%.1f" y="%.1f">%s</text>`, p.x(at), p.x(at), y, y+4, p.x(at), y+16, fmt.Sprintf("%d:%02d", int(t)/60, int(t)%60))
	}
	s.put(`<text class="name" x="%.1f" y="%.1f">%s</text>`, left-24, y+16, "用时（分:秒）")
}

// niceStep returns the smallest step that divides whole into at most this many parts.
func niceStep(whole float64, parts int, steps []float64) float64 {
	for _, s := range steps {
		if whole/s <= float64(parts) {
			return s
		}
	}
	return whole / float64(parts)
}

// Curves draws numbers over time, such as the data that waits for other sites.
func (p *Page) Curves() template.HTML {
	top := 0.0
	for _, l := range p.Lines {
		for _, x := range l.Points {
			top = max(top, x.Value)
		}
	}
	if top == 0 {
		return ""
	}
	const height = 170.0
	var s svg
	step := niceStep(top, 4, decades())
	ceiling := math.Ceil(top/step) * step
	y := func(v float64) float64 { return height - (height-14)*v/ceiling }
	for v := 0.0; v <= ceiling; v += step {
		s.put(`<line class="grid" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/><text class="name" x="%.1f" y="%.1f">%s</text>`, left, width-right, y(v), y(v), left-8, y(v)+4, number(v))
	}
	for i, l := range p.Lines {
		var points strings.Builder
		for _, x := range l.Points {
			fmt.Fprintf(&points, "%.1f,%.1f ", p.x(x.At), y(x.Value))
		}
		s.put(`<polyline class="line c%d" points="%s"/>`, i%6, points.String())
		s.put(`<text class="key c%d" x="%.1f" y="%.1f">%s</text>`, i%6, left+10+float64(i%4)*200, 24+float64(i/4)*16, "— "+truncate(l.Name, 12))
	}
	p.axis(&s, height)
	return s.html(height+20, "积压")
}

// decades returns the axis steps 1, 2, 5, 10, 20, 50 and so on.
func decades() []float64 {
	var out []float64
	for d := 1.0; d < 1e9; d *= 10 {
		out = append(out, d, 2*d, 5*d)
	}
	return out
}

// quantile returns a quantile of sorted values.
func quantile(sorted []float64, q float64) float64 {
	return sorted[min(int(q*float64(len(sorted))), len(sorted)-1)]
}

// Chart draws the distribution of the values, with their median, their 95th percentile and the limit.
func (s Spread) Chart() template.HTML {
	if len(s.Values) == 0 {
		return ""
	}
	const height, bins = 110.0, 40
	sorted := slices.Sorted(slices.Values(s.Values))
	axisMax := max(sorted[len(sorted)-1], 1e-9) * 1.05
	showLimit := s.Limit > 0 && s.Limit < 4*axisMax // a distant limit would squeeze the bars together
	if showLimit {
		axisMax = max(axisMax, s.Limit*1.05)
	}
	var counts [bins]int
	for _, v := range sorted {
		counts[min(int(max(v, 0)/axisMax*bins), bins-1)]++
	}
	maxCount := float64(slices.Max(counts[:]))
	x := func(v float64) float64 { return 14 + (width-28)*v/axisMax }
	var out svg
	for i, n := range counts {
		if n > 0 {
			h := max(height*0.75*float64(n)/maxCount, 2)
			out.put(`<rect class="bar" x="%.1f" y="%.1f" width="%.1f" height="%.1f"><title>%d</title></rect>`, x(axisMax*float64(i)/bins)+1, height-h, (width-28)/bins-2, h, n)
		}
	}
	out.put(`<line class="axis" x1="14" x2="%.1f" y1="%.1f" y2="%.1f"/>`, width-14, height, height)
	step := niceStep(axisMax, 8, append([]float64{0.1, 0.2, 0.5}, decades()...))
	for v := 0.0; v <= axisMax; v += step {
		out.put(`<text class="tick" x="%.1f" y="%.1f">%s</text>`, x(v), height+14, number(v))
	}
	mark := func(kind, text string, v, y float64) {
		anchor, dx := "start", 4.0
		if x(v) > width-190 {
			anchor, dx = "end", -4
		}
		out.put(`<line class="%s" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/><text class="%s" text-anchor="%s" x="%.1f" y="%.1f">%s</text>`, kind, x(v), x(v), y-8, height, kind, anchor, x(v)+dx, y, text)
	}
	mark("p50", "中位 "+number(quantile(sorted, 0.5))+" "+s.Unit, quantile(sorted, 0.5), 10)
	mark("p95", "95 % "+number(quantile(sorted, 0.95))+" "+s.Unit, quantile(sorted, 0.95), 24)
	if showLimit {
		mark("limit", "限值 "+number(s.Limit)+" "+s.Unit, s.Limit, 38)
	}
	return out.html(height+20, s.Name)
}
