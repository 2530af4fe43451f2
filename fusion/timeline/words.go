package timeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Forms become part of an item's text, so that they are searched, masked and gathered like any other words. Their
// labels are those of the print-out, which is Chinese in both languages.

// joined leaves empty parts out.
func joined(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

func labelled(label, text string) string {
	if text == "" {
		return ""
	}
	return label + "：" + text
}

func levelName(level uint8) string {
	return map[uint8]string{1: "特别重大", 2: "重大", 3: "较大", 4: "一般"}[level]
}

// formText returns all that a report says, with its title as the first line.
func formText(f state.ReportForm) string {
	var figures []string
	for i, key := range report.CountKeys() {
		if n, known := f.Counts[key]; known {
			figures = append(figures, fmt.Sprint(report.Count(i).Name(), " ", n))
		}
	}
	for i, key := range report.SupplyKeys() {
		if s := slices.Index(report.StateKeys(), f.Supplies[key]); s > 0 {
			figures = append(figures, report.Supply(i).Name()+report.State(s).Name())
		}
	}
	facts := []string{labelled("等级", levelName(f.Level)), labelled("地点", f.Place), labelled("来源", f.Source)}
	if f.Occurred != 0 {
		facts = append(facts, labelled("事发", warning.TimeInWords(time.UnixMilli(int64(f.Occurred)))))
	}
	for _, key := range slices.Sorted(maps.Keys(f.Details)) {
		facts = append(facts, labelled(report.DetailName(key), f.Details[key]))
	}
	return joined("\n", f.Title, joined("，", figures...), joined("；", facts...), f.Text, labelled("措施", f.Measures),
		labelled("研判", f.Trend), labelled("请求", f.Requests), labelled("现场指挥", f.Contact))
}

// changeText returns an incident's title, and below it what has changed.
func changeText(title string, c state.IncidentChange) string {
	return joined("\n", title, joined("；", labelled("等级", levelName(c.Level)), labelled("地点", c.Place)), c.Result)
}
