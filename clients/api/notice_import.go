package api

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
)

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
