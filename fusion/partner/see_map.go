package partner

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/state"
)

// shown reads a list if its kind is disclosed, and keeps what any scope shows.
func shown[T any](s *survey, k state.DisclosedKind, read func() ([]T, error), shows func(scope, T) bool) []T {
	scopes := s.scopesOf(k)
	if len(scopes) == 0 {
		return nil
	}
	list, err := read()
	s.note(err)
	return slices.DeleteFunc(list, func(item T) bool {
		return !slices.ContainsFunc(scopes, func(x scope) bool { return shows(x, item) })
	})
}

func (s *survey) locations() (list []DisclosedLocation) {
	for _, f := range shown(s, state.DisclosedLocations, s.view.Fixes, scope.showsFix) {
		if u, err := s.view.Unit(f.Unit); s.note(err) && !u.Revoked && s.isChosen(state.DisclosedLocations, f.Unit, "") {
			list = append(list, DisclosedLocation{ID: s.id("unit", f.Unit), Name: MaskNumbers(u.Name),
				Lat: f.Lat, Lon: f.Lon, Accuracy: f.Accuracy, At: f.At, Exercise: f.Exercise != ""})
		}
	}
	return list
}

// placedAlerts puts an alert where its caller last was, if they have moved or it has no place.
func (s *survey) placedAlerts() ([]state.Alert, error) {
	list, err := s.view.OpenAlerts()
	for i, a := range list {
		switch f, err := s.view.Fix(a.Unit); {
		case !s.note(err):
		case a.MovedTo(f) && !s.showsAlertAt(a, f): // it would vanish as if it were over
			list[i].Text = "（求救人已离开此处，现位置超出共享范围，请问值班室）" + a.Text
		default:
			list[i] = a.Following(f)
		}
	}
	return list, err
}

func (s *survey) showsAlertAt(a state.Alert, f state.Fix) bool {
	a.Lat, a.Lon = &f.Lat, &f.Lon
	return slices.ContainsFunc(s.scopesOf(state.DisclosedAlerts), func(x scope) bool { return x.showsAlert(a) })
}

func (s *survey) alerts() (list []DisclosedAlert) {
	for _, a := range shown(s, state.DisclosedAlerts, s.placedAlerts, scope.showsAlert) {
		// A zone's alert is nobody's call for help, and its text and place may be of people who aren't disclosed.
		if a.OfZone() || a.Carries != "" || !s.isChosen(state.DisclosedAlerts, a.Unit, a.ID.String()) {
			continue
		}
		u, err := s.view.Unit(a.Unit)
		s.note(err)
		list = append(list, DisclosedAlert{ID: s.id("alert", a.ID), Unit: s.id("unit", a.Unit), Name: MaskNumbers(u.Name),
			Text: fusion.Shorten(MaskNumbers(a.Text), maxAlertOctets), Point: pointOf(a), Raised: a.Raised,
			Taken: a.State != state.AlertRaised, Exercise: a.Exercise != ""})
	}
	return list
}

func (s *survey) annotations() (list []DisclosedAnnotation) {
	all := shown(s, state.DisclosedAnnotations, s.view.Annotations, scope.showsAnnotation)
	for _, a := range append(all, s.sentDrawings(all)...) {
		list = append(list, DisclosedAnnotation{ID: s.id("annotation", a.ID), Kind: a.Kind, Points: a.Points,
			Text: mask.Text(a.Text), Symbol: a.Symbol, Colour: a.Colour, Danger: a.Danger, At: a.At,
			Exercise: a.Exercise != ""})
	}
	return list
}

// sentDrawings lists the further drawings of the partner's own devices, and those sent to the groups that it reads.
func (s *survey) sentDrawings(known []state.Annotation) (list []state.Annotation) {
	scopes, listed := s.scopesOf(state.DisclosedMessages), map[fusion.ID]bool{}
	for _, a := range known {
		listed[a.ID] = true
	}
	for _, d := range slices.Concat(s.former, s.devices) {
		for _, sent := range slices.Backward(d.Sent) { // the newest version first
			if listed[sent.Annotation] || (!d.Partner.IsZero() && s.Partner.Kind != state.PartnerAccount) {
				continue
			}
			a, err := s.view.Annotation(sent.Annotation)
			reads := func(to state.GroupSince) bool {
				shows := func(x scope) bool { return slices.Contains(x.Groups, to.Group) && x.admitsMark(a.Exercise) }
				return slices.ContainsFunc(scopes, shows) && to.At >= s.Since[s.id("group", to.Group)]
			}
			if s.note(err) && (d.Partner == s.Partner.ID || slices.ContainsFunc(sent.To, reads)) {
				if d.IsCorrected(a) || a.Danger { // nobody should rely on the original now
					sent.Shape.Text = withCorrectedNote(sent.Shape.Text)
				}
				a.AnnotationShape, listed[a.ID] = sent.Shape, true
				list = append(list, a)
			}
		}
	}
	return list
}

func withCorrectedNote(name string) string {
	text := []rune("（值班室已修改，请核实）" + name)
	return string(text[:min(len(text), state.MaxAnnotationText)])
}

func (s *survey) incidents() (list []DisclosedIncident) {
	for _, x := range s.scopesOf(state.DisclosedIncident) {
		in, err := s.view.Incident(x.Incident)
		id := s.id("incident", x.Incident)
		listed := slices.ContainsFunc(list, func(other DisclosedIncident) bool { return other.ID == id })
		if s.note(err) && !listed && x.admitsMark(in.Exercise) {
			closed := s.isClosed(in.ID)
			list = append(list, DisclosedIncident{ID: id, Title: MaskNumbers(in.Title), Place: MaskNumbers(in.Place),
				Level: in.Level, Began: in.Began, Closed: closed, Merged: in.State == state.IncidentClosed && !closed,
				Point: s.pin(x), Exercise: in.Exercise != ""})
		}
	}
	return list
}

// pin returns where a scope's incident is, or nil.
func (s *survey) pin(x scope) *state.AnnotationPoint {
	all, err := s.view.Annotations()
	s.note(err)
	about := state.AboutIncident(x.Incident)
	for _, a := range all {
		if a.About == about && x.admitsMark(a.Exercise) && x.covers(&a.Points[0]) {
			return &a.Points[0]
		}
	}
	return nil
}
