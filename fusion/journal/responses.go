package journal

import (
	"io"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// exportResponses writes the runs of plans, and a table with a row for each decision on a response level.
func (e *exporter) exportResponses(set ExportSet) error {
	if len(set.Responses) == 0 {
		return nil
	}
	if err := e.addJSON("responses.json", set.Responses); err != nil {
		return err
	}
	levels := map[uint8]string{1: "Ⅰ级", 2: "Ⅱ级", 3: "Ⅲ级", 4: "Ⅳ级"}
	// Time, plan, decision, level, user, note.
	rows := [][]string{{"时间（北京时间）", "预案", "事项", "响应级别", "操作人", "说明"}}
	for _, run := range slices.Backward(set.Responses) {
		for i, c := range run.Changes {
			decision := "调整"
			if i == 0 {
				decision = "启动"
			} else if c.Level == state.AtEnd {
				decision = "结束"
			}
			rows = append(rows, []string{set.Names.dateTime(c.At), state.MarkedText(run.Exercise, run.Name), decision,
				levels[c.Level], set.Names.PersonAt(c.By, c.At), c.Note})
		}
	}
	return e.add("应急响应.csv", time.UnixMilli(int64(set.At)), compressed, func(w io.Writer) error {
		return writeTable(w, rows)
	})
}
