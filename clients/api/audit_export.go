package api

import (
	"cmp"
	"encoding/csv"
	"encoding/hex"
	"net/http"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state/audit"
)

// exportAudit writes page by page, so that years of entries need little memory.
func (s *auditRoutes) exportAudit(w http.ResponseWriter, r *http.Request) error {
	q := query{r: r}
	since, until := q.millis("since"), q.millis("until")
	if q.err != nil {
		return q.err
	}
	s.audit.Action(actorOf(r), "audit.export", "", "")
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="audit.csv"`)
	out := csv.NewWriter(w)
	// The BOM tells spreadsheets that this is UTF-8. Number, time, user, action, target, result, detail, address, hash.
	_ = out.Write([]string{"\uFEFF编号", "时间", "操作人", "操作", "对象", "结果", "说明", "来自", "校验值"})
	for a, err := range audit.Entries(s.record) {
		if cmp.Or(err, out.Error(), r.Context().Err()) != nil {
			panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
		}
		if a.At < since || (until != 0 && a.At > until) {
			continue
		}
		row := []string{strconv.FormatUint(a.Seq, 10), time.UnixMilli(int64(a.At)).Format(time.RFC3339)}
		for _, text := range []string{a.By, a.Action, a.Target, a.Result, a.Detail, a.From} {
			row = append(row, input.ToCell(text))
		}
		_ = out.Write(append(row, hex.EncodeToString(a.Hash)))
	}
	out.Flush()
	return nil
}
