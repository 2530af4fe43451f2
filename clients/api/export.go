package api

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *burstRoutes) export(w http.ResponseWriter, r *http.Request) error {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return err
	}
	c := actorOf(r)
	q := query{r: r}
	set := journal.ExportSet{Site: site, From: q.millis("from"), To: q.millis("to"), By: c.User.Name, Mask: c.Masked,
		At: state.Millis(s.now().UnixMilli()), Floor: s.floorLog, EachRecipients: s.notices.EachRecipients}
	if set.Groups, err = s.groupsIn(r); err != nil {
		return err
	}
	if q.err != nil {
		return q.err
	}
	set.To = cmp.Or(set.To, set.At)
	if set.From >= set.To {
		return bad("bad_span", "the span ends before it begins")
	}
	talker := q.number(s, "talker")
	if q.err != nil {
		return q.err
	}
	leave, free := s.exports.Enter("") // one key, since all callers share the limit
	if !free {
		return fusion.E(fusion.Busy, "export_busy", "other exports are under way")
	}
	defer leave()
	err = s.record.View(func(v *state.View) error {
		if q.flag("sound") {
			return dutyroom.GatherSound(v, &set, talker)
		}
		return dutyroom.GatherExport(v, &set)
	})
	if err != nil {
		return err
	}
	if q.flag("video") {
		s.archive.exportPictures(r, &set)
	}
	if err := s.ledgers.AddToExport(c, &set); err != nil {
		return err
	}
	s.audit.Action(c, "export", q.text("groups"), fmt.Sprintf("from %d to %d", set.From, set.To))
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", exportName(set.From, set.To)))
	if err := s.journal.Export(r.Context(), w, set); err != nil {
		s.log.Error("export broke off", "by", c.User.Name, "error", err)
		panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
	}
	return nil
}

// exportName names an export's file by its period, in Beijing time.
func exportName(from, to state.Millis) string {
	minute := func(at state.Millis) string {
		return time.UnixMilli(int64(at)).In(fusion.Beijing()).Format("2006-01-02_1504")
	}
	if from == 0 {
		return "guantong_to_" + minute(to) + ".zip"
	}
	return "guantong_" + minute(from) + "_to_" + minute(to) + ".zip"
}
