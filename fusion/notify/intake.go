package notify

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Receive stores a warning from outside: as a notice, which starts its distribution, or else as an arrival. Receiving
// the same message again changes nothing.
func (s *Sender) Receive(ctx context.Context, r Received) (Taken, error) {
	s.receiving.Lock()
	defer s.receiving.Unlock()
	asNotice := state.Notice{Warning: &state.StoredWarning{Warning: r.Warning}}
	x := screening{Received: r, clocks: s.deps.knownTimes(asNotice, 0)}
	if err := s.deps.Record.View(x.run); err != nil || x.taken.Repeated {
		return x.taken, err
	}
	return x.taken, s.storeReceived(ctx, x)
}

func (s *Sender) storeReceived(ctx context.Context, x screening) error {
	a, err := s.arrivalOf(ctx, x.Received, x.taken)
	a.Intake = x.changes
	if err == nil && a.State == "" && x.Hold != nil {
		err = x.Hold(a.Notice())
	}
	write := func(t command.Type, payload any) {
		if err == nil {
			err = s.deps.Record.WriteAs(ctx, t, s.deps.NewID(), cmp.Or(x.By, "system"), a.Source, payload)
		}
	}
	if a.State == "" {
		write(command.NoticeAdd, a.Notice())
	} else {
		write(command.ArrivalAdd, a)
	}
	for _, closing := range x.closes {
		write(command.ArrivalClose, closing)
	}
	return err
}

// arrivalOf prepares a message for the record, and stores its file unless it is folded away.
func (s *Sender) arrivalOf(ctx context.Context, r Received, taken Taken) (state.WarningArrival, error) {
	w, notes, err := fit(r.Warning) // shortens it for the record and for slow links
	a := state.WarningArrival{State: taken.Aside, Why: taken.Why, Source: Label(r.Source)}
	a.Warning = &state.StoredWarning{Warning: w}
	for _, note := range append(notes, r.Notes...) {
		a.Notes.Add("%s", fusion.Shorten(note, state.MaxNote))
	}
	if err != nil || a.State == state.ArrivalFolded {
		return a, err
	}
	// A real warning stays real while the site has an exercise.
	if w.Status == warning.Exercise {
		site, err := state.Look(s.deps.Record, (*state.View).Site)
		if a.Exercise = site.Exercise; err != nil {
			return a, err
		}
	}
	a.Signed = r.Warning.Original.Signed
	if a.Original, err = s.storeOriginal(r.Warning.Original, taken.ID); err != nil {
		// The warning matters more than its file.
		s.deps.Log.WarnContext(ctx, "a warning's original isn't kept", "source", r.Source, "error", err)
		a.Notes.Add("the original file couldn't be stored")
	}
	return a, nil
}

// listEntryType is the media type of an original that was an entry of a service's list.
const listEntryType = "application/json"

// storeOriginal stores the file in which a warning came, if there is one.
func (s *Sender) storeOriginal(o warning.Original, id fusion.ID) (*state.Attachment, error) {
	if len(o.Data) == 0 {
		return nil, nil
	}
	if len(o.Data) > state.MaxFileSize {
		return nil, fmt.Errorf("it has %d bytes", len(o.Data))
	}
	hash, err := s.deps.Store(bytes.NewReader(o.Data))
	if err != nil {
		return nil, err
	}
	a := &state.Attachment{Hash: hash, Name: id.String() + ".xml", Type: "application/xml", Size: int64(len(o.Data))}
	const tarMagicOffset = 257
	switch {
	case o.Listed:
		a.Name, a.Type = id.String()+".json", listEntryType
	case bytes.HasPrefix(o.Data, []byte("PK")):
		a.Name, a.Type = id.String()+".zip", "application/zip"
	case bytes.HasPrefix(o.Data[min(len(o.Data), tarMagicOffset):], []byte("ustar")):
		a.Name, a.Type = id.String()+".tar", "application/x-tar"
	}
	return a, nil
}

// SourceSettings say what happens to a source's warnings, in the configuration file.
type SourceSettings struct {
	Area []string `yaml:"area"` // codes of divisions; empty: the site's
	Rule string   `yaml:"rule"` // empty: pass
}

// The rules of a source.
const (
	rulePass = "pass" // distribute its warnings
	ruleHold = "hold" // a dispatcher decides on each
	ruleShow = "show" // only show them to the dispatchers
)

// Check reports settings that can't work.
func (s SourceSettings) Check() error {
	switch {
	case !s.passes() && s.Rule != ruleHold && s.Rule != ruleShow:
		return errors.New("rule: write pass, hold or show")
	case len(s.Area) > state.MaxChosen || len(s.divisions()) != len(s.Area):
		return fmt.Errorf("area: list up to %d codes of divisions, each of 6, 9 or 12 digits", state.MaxChosen)
	}
	return nil
}

func (s SourceSettings) passes() bool { return s.Rule == "" || s.Rule == rulePass }

func (s SourceSettings) divisions() []warning.Division {
	list, _ := warning.ParseDivisions(strings.Join(s.Area, ",")) // Check reports the others
	return list
}

const (
	// A message without an end is current for assumedLife after it was sent, and old after surelyOld.
	assumedLife = 24 * time.Hour
	surelyOld   = 3 * assumedLife
	// firstYear had begun when this program was written. It proves a message's age without any clock.
	firstYear = 2026
)

// age passes a message that is current, and holds one that may be old. It folds one away only if a witness besides
// this site's clocks shows that it is old, and no clock disagrees. A witness is the clock of the source or of a site
// above, or firstYear. A clock far behind the message's date is taken to be wrong, and ignored.
func (s *screening) age() verdict {
	sent, end := s.Warning.ID.Sent, s.Warning.End()
	current, old := cmp.Or(end, sent.Add(assumedLife)), cmp.Or(end, sent.Add(surelyOld))
	behind := func(t time.Time) bool { return t.Before(sent.Add(-issuerAhead)) && t.Before(current) }
	ours := slices.DeleteFunc(slices.Concat([]time.Time{s.clocks.own}, s.clocks.issuer, s.clocks.others), behind)
	all, witnessed := ours, (s.clocks.above && len(ours) > 1) || old.Year() < firstYear
	if !behind(s.SourceTime) {
		all, witnessed = append(all, s.SourceTime), true
	}
	switch {
	case len(all) == 0, slices.ContainsFunc(ours, current.After), s.justEnded():
		return verdict{}
	case slices.ContainsFunc(all, current.After) && (end.IsZero() || len(ours) == 0):
		return verdict{} // our clocks are wrong, but won't end it early
	case end.IsZero() && s.Warning.Original.Listed && old.Year() >= firstYear: // its service still lists it
	case witnessed && len(ours) > 0 && !slices.ContainsFunc(all, old.After):
		return foldedAs(state.ArrivalOld)
	}
	return heldAs(state.ArrivalMaybeOld)
}

// justEnded reports whether a message is new, and was over when it was sent. Some issuers end a warning so.
func (s *screening) justEnded() bool {
	sent, period := s.Warning.ID.Sent, warning.Period{Expires: s.Warning.End()}
	return period.Over(sent) && period.Over(s.clocks.own) && s.clocks.own.Sub(sent).Abs() < issuerAhead
}

func setEnd(w *warning.Warning, end time.Time) {
	for i := range w.Parts {
		w.Parts[i].Period.Expires = end.Truncate(time.Second)
	}
}
