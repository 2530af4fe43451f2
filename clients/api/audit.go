package api

import (
	"cmp"
	"encoding/csv"
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/audit"
)

// auditRoutes serves the audit log.
type auditRoutes struct{ base }

func (s *auditRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /audit", handler: answer(s.listAudit),
				right: identity.ReadAudit, query: "from limit cursor newest who since until kind",
				summary: "The audit chain in its order, beginning at `from`, or its last entries. `who`, `since`, " +
					"`until`, `kind` or `newest=true` make it a search, the newest first. `who` is a part of a " +
					"log-in or a name; `kind` lists actions or their first words. Continue while `next` is given, " +
					"even after a short page."},
			{pattern: "GET /audit/export", handler: download("text/csv", s.exportAudit),
				right: identity.ReadAudit, query: "since until", timeout: uploadTimeout,
				summary: "The audit entries of a period as a CSV file, in the order of the chain."},
		},
	}
}

// listAudit gives a part of the audit chain in its order, so that it can be verified, or the entries that
// match a search.
func (s *auditRoutes) listAudit(r *http.Request) (page[state.Audit], error) {
	q := query{r: r}
	f := state.AuditFilter{Since: q.millis("since"), Until: q.millis("until"), Before: uint64(q.integer("cursor")), Limit: q.limit()}
	from, who := uint64(q.integer("from")), strings.ToLower(strings.TrimSpace(q.text("who")))
	if kinds := q.text("kind"); kinds != "" {
		f.Actions = strings.Split(kinds, ",")
	}
	if q.err != nil {
		return page[state.Audit]{}, q.err
	}
	isSearch := who != "" || f.Actions != nil || f.Since != 0 || f.Until != 0 || q.flag("newest")
	return view(s, func(v *state.View) (page[state.Audit], error) {
		if !isSearch {
			// f.Before holds the cursor. Outside a search, that is where the next page begins.
			return auditChain(v, max(from, f.Before), f.Limit)
		}
		if who != "" {
			names, err := userNames(v)
			if err != nil {
				return page[state.Audit]{}, err
			}
			f.By = func(user string) bool {
				return strings.Contains(strings.ToLower(user), who) || strings.Contains(strings.ToLower(names[user]), who)
			}
		}
		found, next, err := v.FindAudit(f)
		return auditPage(found, next), err
	})
}

// auditChain gives entries in the order of the chain. Without from it gives the last ones.
func auditChain(v *state.View, from uint64, limit int) (page[state.Audit], error) {
	if from == 0 {
		last, _, err := v.AuditHead()
		if err != nil {
			return page[state.Audit]{}, err
		}
		from = uint64(max(1, int64(last)-int64(limit)+1))
	}
	entries, err := v.Audit(from, limit)
	next := uint64(0)
	if len(entries) == limit {
		next = entries[len(entries)-1].Seq + 1
	}
	return auditPage(entries, next), err
}

// auditPage makes a page of entries. The list continues at next; 0 means that it ends.
func auditPage(entries []state.Audit, next uint64) page[state.Audit] {
	out := pageOf(entries)
	if next != 0 {
		out.Next = strconv.FormatUint(next, 10)
	}
	return out
}

// userNames maps log-in names to all names that the users' units have had, each on a line.
func userNames(v *state.View) (map[string]string, error) {
	users, err := v.Users()
	if err != nil {
		return nil, err
	}
	names := make(map[string]string, len(users))
	for _, u := range users {
		unit, err := v.Unit(u.Unit)
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			return nil, err
		}
		past, err := v.PastNamesOf(u.Unit)
		if err != nil {
			return nil, err
		}
		names[u.Name] = unit.Label()
		for _, x := range past.Names {
			names[u.Name] += "\n" + x.Name
		}
	}
	return names, nil
}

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
