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

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/journal/mp4"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
)

// burstRoutes serves recorded speech, and exports of the journal.
type burstRoutes struct {
	base
	carriages *carriages
	journal   Journal
	floorLog  *journal.FloorLog
	notices   *dutyroom.Notices
	exports   *quota.Tally
	archive   *recordingArchive
	ledgers   *dutyroom.Ledgers
}

func (s *burstRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /bursts", handler: answer(s.listBursts),
				query:   "group call talker from to before limit cursor carriages",
				summary: "Recorded talk bursts, the newest first. `carriages=1` adds which other sites have each."},
			{pattern: "GET /bursts/{id}", handler: withID(s.getBurst),
				summary: "One talk burst. `late` marks another site's burst that wasn't heard here live, or only in " +
					"part. `arrived` is when its recording came."},
			{pattern: "GET /bursts/{id}/carriage", handler: withID(s.burstCarriage), query: "fold",
				summary: "A burst's state at each other site: waiting, arrived (announced, but without its " +
					"recording), live, late, gone (deleted here), expired or evicted."},
			{pattern: "GET /bursts/{id}/audio", handler: download("audio/ogg", s.burstAudio),
				timeout: downloadTimeout, query: "raw as",
				summary: "A burst's recording as Ogg Opus. `as=mp4` gives MP4 for iPhones, and `raw=1` the stored " +
					"form. Range requests work."},
			{pattern: "POST /bursts/{id}/keep", handler: withIDBody(s.keepObject),
				right: identity.Export, limit: 1 << 10,
				summary: "Protect a burst from deletion by age, or end that."},
			{pattern: "GET /export", handler: download("application/zip", s.export),
				right: identity.Export, timeout: exportTimeout, query: "from to groups video sound talker",
				summary: "Export a period as ZIP, with a manifest of hashes. `sound=1` gives only the speech: WAV " +
					"files, and a table with names and Beijing time. `talker` limits that to one unit."},
		},
		events: eventRules{
			"burst": seenIf((*visibility).SeesBurst),
		},
	}
}

func (s *burstRoutes) listBursts(r *http.Request) (wire.BurstPage, error) {
	q := query{r: r}
	f := state.BurstFilter{Group: q.number(s, "group"), Talker: q.number(s, "talker"), From: q.millis("from"), To: q.millis("to"), Limit: q.limit()}
	call := q.id("call")
	if q.err != nil {
		return wire.BurstPage{}, q.err
	}
	withCarriages := q.flag("carriages") // a carriage is how far a burst has come on its way to one other site
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (out wire.BurstPage, err error) {
		if f.Before, err = q.burstBefore(v); err != nil {
			return out, err
		}
		if f.Group != 0 && !vis.SeesAll() && !vis.Groups[f.Group] {
			return out, fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", f.Group)
		}
		found, err := burstPage(v, vis, f, func(b state.Burst) bool { return call.IsZero() || b.Call == call })
		out.Items, out.Next = found.Items, found.Next
		for _, b := range found.Items {
			if err != nil || !withCarriages {
				break
			}
			var some []state.Carriage
			some, err = delivery.Carriages(v, b.ID, b.Talker, b.Groups, b.Start)
			out.Carriages = append(out.Carriages, delivery.FoldBurst(some)...)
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
	if id, err := fusion.ParseID(text); len(text) == idDigits && err == nil {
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

func burstPage(
	v *state.View, vis *visibility, f state.BurstFilter, match func(state.Burst) bool,
) (page[state.Burst], error) {
	read := func(before fusion.ID) ([]state.Burst, error) {
		f.Before = before
		return v.Bursts(f)
	}
	return visiblePage(read, burstID, f.Before, f.Limit, func(b state.Burst) bool { return vis.SeesBurst(b) && match(b) })
}

func burstID(b state.Burst) fusion.ID { return b.ID }

func visibleBurst(v *state.View, vis *visibility, id fusion.ID) (state.Burst, error) {
	b, err := v.Burst(id)
	if err == nil && !vis.SeesBurst(b) {
		err = fusion.E(fusion.NotFound, "burst_unknown", "there is no such burst")
	}
	return b, err
}

func (s *burstRoutes) getBurst(r *http.Request, id fusion.ID) (state.Burst, error) {
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (state.Burst, error) { return visibleBurst(v, vis, id) })
}

// burstCarriage tells which other sites heard a burst live, got it later, or don't have it yet.
func (s *burstRoutes) burstCarriage(r *http.Request, id fusion.ID) (page[wire.CarriageInfo], error) {
	return s.carriages.list(r, delivery.FoldBurst, func(v *state.View, vis *visibility) ([]state.Carriage, error) {
		b, err := visibleBurst(v, vis, id)
		if err != nil {
			return nil, err
		}
		return delivery.Carriages(v, b.ID, b.Talker, b.Groups, b.Start)
	})
}

func (s *burstRoutes) burstAudio(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	c := actorOf(r)
	b, err := viewAs(s, c, func(v *state.View, vis *visibility) (state.Burst, error) {
		b, err := visibleBurst(v, vis, id)
		if err == nil && b.OnItsWay() {
			err = transferError(v, b.File)
		}
		return b, err
	})
	if err != nil {
		return err
	}
	q := query{r: r}
	raw, format := q.flag("raw"), q.text("as")
	if format != "" && (format != "mp4" || raw) {
		return bad("bad_query", "as=mp4 or raw=1 is another form of the recording, not %q", input.Excerpt(format))
	}
	f, kind, err := s.journal.Audio(r.Context(), b, raw)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	sound := io.ReadSeeker(f)
	if format == "mp4" {
		data, err := mp4.FromOgg(f)
		if err != nil {
			return err
		}
		sound, kind = bytes.NewReader(data), mp4.Type
	}
	// Audit each replay once, not each of its range requests.
	if r.Header.Get("Range") == "" || strings.HasPrefix(r.Header.Get("Range"), "bytes=0-") {
		s.audit.Action(c, "replay", id.String(), "")
	}
	h := w.Header()
	h.Set("Content-Type", kind)
	h.Set("Cache-Control", "private, max-age=3600")
	h.Set("ETag", strconv.Quote(b.File+strconv.FormatBool(raw)+format))
	http.ServeContent(w, r, "", time.UnixMilli(int64(b.Start)), sound)
	return nil
}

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
