package api

import (
	"cmp"
	"mime"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/evidence"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// ledgerRoutes serves the call ledger (叫应台账) of a notice.
type ledgerRoutes struct {
	base
	ledgers *dutyroom.Ledgers
}

func (s *ledgerRoutes) subject() subject {
	const selection = "site division must_confirm"
	return subject{routes: []route{
		{pattern: "GET /notices/{id}/ledger", handler: withID(s.getLedger), query: selection, timeout: time.Minute,
			summary: "A notice's call ledger, as tables of Chinese texts for printing. It lists at most 50,000 " +
				"people: `site`, `division` and `must_confirm=1` choose a part."},
		{pattern: "GET /notices/{id}/ledger.xlsx", handler: download(evidence.WorkbookType, s.exportLedger),
			right: identity.Export, query: selection, timeout: 5 * time.Minute,
			summary: "The same call ledger as a workbook for Excel and WPS."},
	}}
}

func (s *ledgerRoutes) getLedger(r *http.Request, id fusion.ID) (none evidence.CallLedger, _ error) {
	c, q := actorOf(r), query{r: r}
	division, divisionErr := roster.ReadDivision(q.text("division"))
	chosen := evidence.Selection{Site: fusion.Site(q.integer("site")), Division: division,
		MustConfirm: q.flag("must_confirm")}
	if err := cmp.Or(c.NeedSeesAll(), q.err, divisionErr); err != nil {
		return none, err
	}
	return s.ledgers.Of(c, id, chosen)
}

func (s *ledgerRoutes) exportLedger(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	ledger, err := s.getLedger(r, id)
	if err != nil {
		return err
	}
	s.audit.Action(actorOf(r), "export", id.String(), ledger.Title)
	name := map[string]string{"filename": ledger.Title + ".xlsx"}
	w.Header().Set("Content-Type", evidence.WorkbookType)
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", name))
	if ledger.WriteWorkbook(w) != nil {
		panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
	}
	return nil
}
