package api

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/delivery"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/journal/mp4"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *Server) listBursts(r *http.Request) (any, error) {
	q := query{r: r}
	f := state.BurstFilter{Group: q.number(s, "group"), Talker: q.number(s, "talker"), From: q.millis("from"), To: q.millis("to"), Limit: q.limit()}
	call := q.id("call")
	if q.err != nil {
		return nil, q.err
	}
	ways := q.flag("carriages")
	return see(s, callerOf(r), func(v *state.View, st *sight) (out wire.BurstPage, err error) {
		if f.Before, err = q.burstBefore(v); err != nil {
			return out, err
		}
		if f.Group != 0 && !st.sees() && !st.groups[f.Group] {
			return out, fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", f.Group)
		}
		found, err := bursts(v, st, f, func(b state.Burst) bool { return call.IsZero() || b.Call == call })
		out.Items, out.Next = found.Items, found.Next
		for _, b := range found.Items {
			if err != nil || !ways {
				break
			}
			var some []state.Carriage
			some, err = delivery.Carriages(v, b.ID, b.Talker, b.Groups, b.Start)
			out.Carriages = append(out.Carriages, some...)
		}
		return out, err
	})
}

// burstBefore reads where a list continues: after a burst's ID or the sequence number of its event.
func (q *query) burstBefore(v *state.View) (fusion.ID, error) {
	text := cmp.Or(q.text("cursor"), q.text("before"))
	if text == "" {
		return fusion.ID{}, nil
	}
	if id, err := fusion.ParseID(text); len(text) == 32 && err == nil {
		return id, nil
	}
	seq, err := strconv.ParseUint(text, 10, 64)
	if err != nil || seq == 0 {
		return fusion.ID{}, bad("bad_query", "before=%q cannot be read", text)
	}
	events, err := v.Events(seq-1, 1)
	if err != nil {
		return fusion.ID{}, err
	}
	if len(events) == 1 {
		if b, ok := events[0].Data.(state.Burst); ok {
			return b.ID, nil
		}
	}
	return fusion.ID{}, bad("bad_query", "event %d is no burst", seq)
}

func bursts(v *state.View, st *sight, f state.BurstFilter, pass func(state.Burst) bool) (page[state.Burst], error) {
	read := func(before fusion.ID) ([]state.Burst, error) {
		f.Before = before
		return v.Bursts(f)
	}
	return seenPage(read, burstID, f.Before, f.Limit, func(b state.Burst) bool { return st.burst(b) && pass(b) })
}

func burstID(b state.Burst) fusion.ID { return b.ID }

func seenBurst(v *state.View, st *sight, id fusion.ID) (state.Burst, error) {
	b, err := v.Burst(id)
	if err == nil && !st.burst(b) {
		err = fusion.E(fusion.NotFound, "burst_unknown", "there is no such burst")
	}
	return b, err
}

func (s *Server) getBurst(r *http.Request, id fusion.ID) (any, error) {
	return see(s, callerOf(r), func(v *state.View, st *sight) (state.Burst, error) { return seenBurst(v, st, id) })
}

// burstCarriage tells which other sites heard a burst live, got it later, or don't have it yet.
func (s *Server) burstCarriage(r *http.Request, id fusion.ID) (any, error) {
	return s.carriage(r, func(v *state.View, st *sight) ([]state.Carriage, error) {
		b, err := seenBurst(v, st, id)
		if err != nil {
			return nil, err
		}
		return delivery.Carriages(v, b.ID, b.Talker, b.Groups, b.Start)
	})
}

func (s *Server) burstAudio(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	c := callerOf(r)
	b, err := see(s, c, func(v *state.View, st *sight) (state.Burst, error) {
		b, err := seenBurst(v, st, id)
		if err == nil && b.OnItsWay() {
			err = onItsWay(v, b.File)
		}
		return b, err
	})
	if err != nil {
		return err
	}
	q := query{r: r}
	raw, as := q.flag("raw"), q.text("as")
	if as != "" && as != "mp4" || as != "" && raw {
		return bad("bad_query", "as=mp4 or raw=1 is another form of the recording, not %q", clip(as))
	}
	f, kind, err := s.d.Journal.Audio(r.Context(), b, raw)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	sound := io.ReadSeeker(f)
	if as == "mp4" {
		data, err := mp4.FromOgg(f)
		if err != nil {
			return err
		}
		sound, kind = bytes.NewReader(data), mp4.Type
	}
	if r.Header.Get("Range") == "" || strings.HasPrefix(r.Header.Get("Range"), "bytes=0-") {
		s.audit.did(c, "replay", id.String(), "")
	}
	h := w.Header()
	h.Set("Content-Type", kind)
	h.Set("Cache-Control", "private, max-age=3600")
	h.Set("ETag", strconv.Quote(b.File+strconv.FormatBool(raw)+as))
	http.ServeContent(w, r, "", time.UnixMilli(int64(b.Start)), sound)
	return nil
}

// maxExport is how many objects of each kind an export may have.
const maxExport = 50_000

func (s *Server) export(w http.ResponseWriter, r *http.Request) error {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return err
	}
	c := callerOf(r)
	q := query{r: r}
	set := journal.ExportSet{Site: site, From: q.millis("from"), To: q.millis("to"), By: c.user.Name, At: state.Millis(s.d.Now().UnixMilli()), Floor: s.d.FloorLog}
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
	leave, free := s.exports.enter("")
	if !free {
		return fusion.E(fusion.Busy, "export_busy", "other exports are under way")
	}
	defer leave()
	err = s.d.Record.View(func(v *state.View) error {
		if q.flag("sound") {
			return gatherSound(v, &set, talker)
		}
		return gather(v, &set)
	})
	if err != nil {
		return err
	}
	if q.flag("video") {
		s.exportPictures(r, &set)
	}
	s.audit.did(c, "export", q.text("groups"), fmt.Sprintf("from %d to %d", set.From, set.To))
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="guantong-%d-%d.zip"`, set.From, set.To))
	if err := s.d.Journal.Export(r.Context(), w, set); err != nil {
		s.d.Log.Error("export broke off", "by", c.user.Name, "error", err)
		panic(http.ErrAbortHandler) // only this tells the client that the body is incomplete
	}
	return nil
}

// isAbout reports whether an export includes what belongs to some groups.
func isAbout(set *journal.ExportSet, ns []fusion.Number) bool {
	return among(set.Groups, ns)
}

// gather reads the objects of an export.
func gather(v *state.View, set *journal.ExportSet) (err error) {
	chosen := func(ns []fusion.Number) bool { return isAbout(set, ns) }
	if set.Names, err = sheetOf(v); err != nil {
		return err
	}
	if set.Bursts, err = burstsIn(v, state.BurstFilter{From: set.From, To: set.To}, func(b state.Burst) bool { return chosen(b.Groups) }); err != nil {
		return err
	}
	set.Messages, err = messagesIn(v, state.MessageFilter{Since: set.From, Before: set.To}, func(m state.Message) bool { return chosen(m.To) })
	for _, m := range set.Messages {
		if err != nil {
			break
		}
		var receipts []state.Receipt
		receipts, err = v.Receipts(m.ID)
		set.Receipts = append(set.Receipts, receipts...)
	}
	if err != nil {
		return err
	}
	if err := gatherConferences(v, set, chosen); err != nil {
		return err
	}
	if set.RollCalls, err = rollCallsIn(v, set.From, set.To, func(r state.RollCall) bool { return chosen(r.To()) }); err != nil {
		return err
	}
	if set.Alerts, err = alertsIn(v, set.From, set.To, func(a state.Alert) bool { return chosen([]fusion.Number{a.Group}) }); err != nil || len(set.Groups) > 0 {
		return err
	}
	if set.Incidents, err = spanOf(v, (*state.View).Incidents, set.From, set.To, incidentID, every); err != nil {
		return err
	}
	for _, x := range set.Incidents {
		reports, err := v.Reports(x.ID)
		if err != nil {
			return err
		}
		set.Reports = append(set.Reports, reports...)
	}
	if set.Entries, err = spanOf(v, (*state.View).Entries, set.From, set.To, entryID, every); err != nil {
		return err
	}
	set.Calls, err = callsIn(v, state.CallFilter{From: set.From, To: set.To}, every)
	return err
}

var errExport = fusion.E(fusion.BadRequest, "span_too_long", "the span holds more than %d objects; ask for it in parts", maxExport)

// wholly reads a list to its end, page by page, and gives the chosen objects. It fails rather than give an
// incomplete export.
func wholly[T any](id func(T) fusion.ID, read func(before fusion.ID) ([]T, error), chosen func(T) bool) (out []T, err error) {
	for before := (fusion.ID{}); ; {
		some, err := read(before)
		if err != nil {
			return nil, err
		}
		if out = append(out, keep(some, chosen)...); len(some) < state.MaxLimit {
			return out, nil
		}
		if len(out) > maxExport {
			return nil, errExport
		}
		before = id(some[len(some)-1])
	}
}

// every chooses everything.
func every[T any](T) bool { return true }

// spanOf reads everything that was made in a span of time, page by page.
func spanOf[T any](v *state.View, read spanReader[T], from, to state.Millis, id func(T) fusion.ID, chosen func(T) bool) ([]T, error) {
	return wholly(id, func(before fusion.ID) ([]T, error) { return read(v, from, to, before, state.MaxLimit) }, chosen)
}

func burstsIn(v *state.View, f state.BurstFilter, chosen func(state.Burst) bool) ([]state.Burst, error) {
	f.Limit = state.MaxLimit
	return wholly(burstID, func(before fusion.ID) ([]state.Burst, error) {
		f.Before = before
		return v.Bursts(f)
	}, chosen)
}

func messagesIn(v *state.View, f state.MessageFilter, chosen func(state.Message) bool) ([]state.Message, error) {
	f.Limit = state.MaxLimit
	next := func(m state.Message) (none fusion.ID) { // messages are paged by their clock
		f.BeforeHLC, f.BeforeSeq = m.HLC, m.Seq
		return none
	}
	return wholly(next, func(fusion.ID) ([]state.Message, error) { return v.Messages(f) }, chosen)
}

func alertsIn(v *state.View, from, to state.Millis, chosen func(state.Alert) bool) ([]state.Alert, error) {
	f := state.AlertFilter{From: from, To: to, Limit: state.MaxLimit}
	return wholly(alertID, func(before fusion.ID) ([]state.Alert, error) {
		f.Before = before
		return v.Alerts(f)
	}, chosen)
}

func callsIn(v *state.View, f state.CallFilter, chosen func(state.CallRecord) bool) ([]state.CallRecord, error) {
	f.Limit = state.MaxLimit
	return wholly(callID, func(before fusion.ID) ([]state.CallRecord, error) {
		f.Before = before
		return v.Calls(f)
	}, chosen)
}

// rollCallsIn lists the roll-calls and orders that were open during a span of time.
func rollCallsIn(v *state.View, from, to state.Millis, chosen func(state.RollCall) bool) ([]state.RollCall, error) {
	all, err := v.RollCalls(state.MaxLimit)
	return keep(all, func(r state.RollCall) bool { return r.Start < to && (r.End == 0 || r.End >= from) && chosen(r) }), err
}

// conferencesIn lists the conferences that were held during a span of time.
func conferencesIn(v *state.View, from, to state.Millis, chosen func(state.Conference) bool) ([]state.Conference, error) {
	all, err := v.Conferences(state.MaxLimit)
	return keep(all, func(x state.Conference) bool { return x.Start < to && (x.End == 0 || x.End >= from) && chosen(x) }), err
}

// gatherConferences reads the conferences that were held during a span of time. Each is complete, with
// decisions that were taken after the span.
func gatherConferences(v *state.View, set *journal.ExportSet, chosen func([]fusion.Number) bool) error {
	var err error
	if set.Conferences, err = conferencesIn(v, set.From, set.To, func(x state.Conference) bool { return chosen([]fusion.Number{x.Group}) }); err != nil {
		return err
	}
	for _, x := range set.Conferences {
		people, err := v.Attendees(x.ID)
		if err != nil {
			return err
		}
		minutes, err := v.Minutes(x.ID)
		if err != nil {
			return err
		}
		set.Attendees, set.Minutes = append(set.Attendees, people...), append(set.Minutes, minutes...)
	}
	return nil
}

func (s *Server) listEvents(r *http.Request) (any, error) {
	q := query{r: r}
	after, limit := uint64(q.integer("after")), q.limit()
	if c := q.text("cursor"); c != "" {
		after = uint64(q.integer("cursor"))
	}
	if q.err != nil {
		return nil, q.err
	}
	return see(s, callerOf(r), func(v *state.View, st *sight) (page[state.Event], error) {
		return events(v, st, after, limit)
	})
}

// events lists the events that the caller may see. A list shorter than the limit reaches to the last event.
func events(v *state.View, st *sight, after uint64, limit int) (page[state.Event], error) {
	out := pageOf[state.Event](nil)
	for {
		some, err := v.Events(after, limit)
		if err != nil || len(some) == 0 {
			return out, err
		}
		for _, e := range some {
			after = e.Seq
			seen, err := st.event(v, e)
			if err != nil {
				return out, err
			}
			if !seen {
				if e, seen, err = st.ownNoticeEvent(v, e); err != nil {
					return out, err
				}
			}
			if !seen {
				if e, seen = st.ownEvent(e); !seen {
					continue
				}
			}
			if out.Items = append(out.Items, e); len(out.Items) == limit {
				out.Next = strconv.FormatUint(after, 10)
				return out, nil
			}
		}
	}
}

func (s *Server) listCallLog(r *http.Request) (any, error) {
	q := query{r: r}
	f := state.CallFilter{Number: q.number(s, "number"), Result: q.text("result"), From: q.millis("from"), To: q.millis("to"), Before: q.cursor(), Limit: q.limit()}
	if q.err != nil {
		return nil, q.err
	}
	return see(s, callerOf(r), func(v *state.View, st *sight) (page[state.CallRecord], error) {
		if f.Number == 0 && !st.sees() && !st.may(identity.AdmitCall) {
			f.Number = st.unit.Number
		}
		read := func(before fusion.ID) ([]state.CallRecord, error) {
			f.Before = before
			return v.Calls(f)
		}
		return seenPage(read, callID, f.Before, f.Limit, st.call)
	})
}

func callID(c state.CallRecord) fusion.ID { return c.ID }
