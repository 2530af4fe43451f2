package api

import (
	"context"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warningWordsRoutes helps to word a warning: hazards, their templates, and how a text sounds.
type warningWordsRoutes struct {
	base
	readAloud func(context.Context, notify.Speech) (notify.SpeechPreview, error)
}

func (s *warningWordsRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /hazards", handler: answer(listHazards),
			summary: "The national list of hazards, the common ones first."},
		{pattern: "GET /warning-templates/{hazard}/{colour}", handler: answer(s.getTemplate), right: identity.Warn,
			summary: "The template for any hazard's code. That of 19000 serves the hazards that the list lacks."},
		{pattern: "POST /speech/preview", handler: withWriter(s.previewSpeech), right: identity.Warn,
			limit: 8 << 10, timeout: 70 * time.Second,
			summary: "Hear a warning or a call list as this node would read it. Nothing is sent."},
	}}
}

func listHazards(*http.Request) (page[warning.ListedHazard], error) {
	return pageOf(warning.HazardList()), nil
}

func (s *warningWordsRoutes) getTemplate(r *http.Request) (state.WarningTemplate, error) {
	hazard, coded := warning.ParseHazard(r.PathValue("hazard"))
	var colour warning.Colour
	if err := colour.UnmarshalText([]byte(r.PathValue("colour"))); err != nil || !coded || colour == warning.NoColour {
		return state.WarningTemplate{}, bad("bad_template", "name a hazard's code, such as 11B03, and a colour")
	}
	return view(s, func(v *state.View) (state.WarningTemplate, error) { return v.WarningTemplate(hazard, colour) })
}

// previewSpeech isn't served over the WebSocket, where its large reply would delay events.
func (s *warningWordsRoutes) previewSpeech(
	_ http.ResponseWriter, r *http.Request, read bodyReader[notify.SpeechDraft],
) (none notify.SpeechPreview, _ error) {
	var d notify.SpeechDraft
	if err := read(&d); err != nil {
		return none, err
	}
	if s.readAloud == nil {
		return none, fusion.E(fusion.Conflict, state.NoSpeech, "this node has no voice")
	}
	return s.readAloud(r.Context(), d.Speech())
}

// previewedNotice writes a draft as a new warning, or as an update of the one that the query names.
func previewedNotice(b *base, r *http.Request, v *state.View, d notify.WarningDraft) (state.Notice, error) {
	w := notify.Writer{View: v, ID: b.newID(), Now: b.now()}
	if !r.URL.Query().Has("updates") {
		return w.Issue(d)
	}
	id, err := fusion.ParseID(r.URL.Query().Get("updates"))
	if err != nil {
		return state.Notice{}, bad("bad_id", "updates is the ID of a warning")
	}
	n, err := w.Update(id, d)
	n.Replaces = []fusion.ID{id} // a preview also counts those who got the earlier messages
	return n, err
}
