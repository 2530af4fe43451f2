package api

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
)

// warningRoutes issues and changes warnings (预警). Each message of a warning becomes a notice.
type warningRoutes struct {
	base
	signoffs    *plans.Signoffs
	takeWarning func(context.Context, notify.Received) (notify.Taken, error)
	arrivals    *dutyroom.Arrivals
	warnings    *dutyroom.Warnings
	forecast    func(*state.View, state.Notice) (notify.Forecast, error)
}

func (s *warningRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /warnings",
				handler: withBody(asRequest1(s, s.warnings.Issue)),
				right:   identity.Warn, limit: draftBody,
				summary: "Issue a warning. Empty texts come from the template. The notice's ID is the " +
					"Idempotency-Key."},
			{pattern: "POST /warnings/preview", handler: withBody(s.previewWarning),
				right: identity.Warn, limit: draftBody, query: "updates",
				summary: "Preview a warning: its texts, how many people of this site it is for, and whom it wouldn't " +
					"reach. Nothing is sent. `updates=ID` words it as an update of that warning."},
			{pattern: "POST /warnings/import", handler: upload(mediaOctets, answer(s.importWarnings)),
				right: identity.Warn, limit: capxml.MaxArchive, timeout: 2 * time.Minute, query: "check",
				summary: "Send the warnings in a file: CAP or the national layout, also zipped, or a weather " +
					"service's JSON. `aside` marks those that aren't sent. `check=1` only lists them."},
			{pattern: "POST /warnings/{id}/update", handler: withIDBody(asRequest2(s, s.warnings.Update)),
				right: identity.Warn, limit: draftBody,
				summary: "Replace a warning by a new notice. Hazard, colour, area and audience stay unless they are " +
					"given. `new_audience` with an empty audience means everybody in the area. " +
					"An audience that leaves out earlier recipients is refused."},
			{pattern: "POST /warnings/{id}/extend", handler: withIDBody(asRequest2(s, s.warnings.Extend)),
				right: identity.Warn, limit: 1 << 10,
				summary: "Replace a warning by a new notice with a later end."},
			{pattern: "POST /warnings/{id}/cancel", handler: withIDBody(asRequest2(s, s.warnings.Cancel)),
				right: identity.Warn, limit: 4 << 10,
				summary: "Cancel a warning. The reply is the new notice that tells its recipients."},
			{pattern: "GET /warning-templates", handler: listOf(s, (*state.View).WarningTemplates, nil, nil),
				right:   identity.Warn,
				summary: "The edited templates, and those of the usual weather hazards. Revision 0 means built in."},
			{pattern: "PUT /warning-templates/{hazard}/{colour}", handler: withBody(s.putTemplate),
				right: identity.Warn, limit: draftBody,
				summary: "Change a template, or make one for another hazard."},
			{pattern: "DELETE /warning-templates/{hazard}/{colour}", handler: answer(s.resetTemplate),
				right:   identity.Warn,
				summary: "Return to the built-in template."},
		},
		events: eventRules{
			"warning_template": seenBy[state.WarningTemplate](holderOf(identity.Warn)),
		},
	}
}

func (s *warningRoutes) previewWarning(r *http.Request, d notify.WarningDraft) (wire.WarningPreview, error) {
	return view(s, func(v *state.View) (p wire.WarningPreview, err error) {
		n, err := previewedNotice(&s.base, r, v, d)
		if err != nil {
			return p, err
		}
		n.Kind = state.WarningIssued
		people, err := notify.Choose(v, n, notify.Config{}, s.now())
		p = wire.WarningPreview{Warning: n.Warning.Warning, Exercise: n.Exercise, Notes: n.Notes, People: len(people),
			Short: notify.ShortText(n, state.Recipient{}, notify.OneSMS), Spoken: notify.SpokenText(n, 0)}
		for _, x := range people {
			if x.Why == state.MaybeInArea { // it isn't known whether the person is in the warning's area
				p.Unknown++
			}
			if x.Why == state.GotEarlier {
				p.LeftOut++
			}
		}
		if err == nil && s.forecast != nil {
			p.Forecast, err = s.forecast(v, n)
		}
		forNamed, earlierErr := v.OnlyForNamed(n)
		partners, partnersErr := partner.WarnedBy(v, n, people, msOf(s.now()))
		p.OnlyHere, p.Partners = forNamed, partners
		return p, cmp.Or(err, earlierErr, partnersErr)
	})
}

func (s *warningRoutes) putTemplate(r *http.Request, t state.WarningTemplate) (state.WarningTemplate, error) {
	if t.Headline == "" {
		return state.WarningTemplate{}, bad("title_missing", "a template needs a headline")
	}
	return s.setTemplate(r, t)
}

func (s *warningRoutes) resetTemplate(r *http.Request) (state.WarningTemplate, error) {
	return s.setTemplate(r, state.WarningTemplate{}) // an empty headline deletes the site's own template
}

func (s *warningRoutes) setTemplate(r *http.Request, t state.WarningTemplate) (state.WarningTemplate, error) {
	t.Hazard = warning.Hazard(r.PathValue("hazard"))
	if err := t.Colour.UnmarshalText([]byte(r.PathValue("colour"))); err != nil {
		return state.WarningTemplate{}, bad("bad_template", "%v", err)
	}
	if _, err := s.change(r, command.TemplateSet, t); err != nil {
		return state.WarningTemplate{}, err
	}
	return view(s, func(v *state.View) (state.WarningTemplate, error) { return v.WarningTemplate(t.Hazard, t.Colour) })
}

// importWarnings takes a file of warnings. With check=1 it only says what would happen.
func (s *warningRoutes) importWarnings(r *http.Request) (page[wire.ImportedWarning], error) {
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return page[wire.ImportedWarning]{}, readError(err)
	}
	messages, err := warningfile.Read(data)
	if err != nil {
		return page[wire.ImportedWarning]{}, err
	}
	receive := func(ctx context.Context, x notify.Received) (notify.Taken, error) {
		x.Hold = func(n state.Notice) error {
			return s.signoffs.Hold(ctx, actorOf(r), s.newID(), state.Signoff{Notice: &n})
		}
		return s.takeWarning(ctx, x)
	}
	if (&query{r: r}).flag("check") {
		receive = s.arrivals.Foresee
	}
	var list []wire.ImportedWarning
	for _, m := range messages {
		x := wire.ImportedWarning{Identifier: m.Warning.ID.Identifier, Title: importedTitle(m.Warning), Result: "taken"}
		taken, err := notify.Taken{}, m.Err
		if err == nil {
			taken, err = receive(r.Context(), notify.Received{Warning: m.Warning, Source: dutyroom.ImportSource,
				By: actorOf(r).User.Name, Notes: m.Notes})
		}
		switch {
		case errors.Is(err, warning.ErrNotAWarning):
			x.Result = "ignored"
		case errors.Is(err, state.ErrSignoffWaits):
			x.Result = "signoff"
		case err != nil && fusion.FaultOf(err) == fusion.BadRequest:
			x.Result, x.Reason, x.Detail = "refused", fusion.ReasonOf(err), fusion.DetailOf(err)
		case err != nil:
			return page[wire.ImportedWarning]{}, err
		case taken.Repeated:
			x.Result, x.ID = "repeated", taken.ID
		default:
			x.ID = taken.ID
		}
		if err == nil {
			x.Aside, x.Why = taken.Aside, taken.Why
		}
		list = append(list, x)
	}
	return pageOf(list), nil
}

// importedTitle names a message so that nobody takes a test or a cancellation for a real warning.
// The prefixes mean "lifted" (解除), "exercise" (演练) and "test" (测试).
func importedTitle(w warning.Warning) string {
	title := w.ID.Identifier
	if len(w.Parts) > 0 {
		title = cmp.Or(w.Parts[0].Text().Title(), title)
	}
	if w.Lifts() {
		title = "【解除】" + title
	}
	marks := map[warning.Status]string{warning.Exercise: state.ExerciseHeading, warning.Test: "【测试】"}
	return marks[w.Status] + notify.Label(title)
}
