package situation

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// mapper gathers a screen's map.
type mapper struct {
	collector
	drawn wire.SituationMap
	pins  map[string]state.Annotation // the newest for each About
}

// Map gathers everything that a screen draws on its map. Of live, it uses Sites, Alerts and Reach.Presence.
func Map(v *state.View, live Live, now state.Millis) (wire.SituationMap, error) {
	annotations, err := v.Annotations()
	annotations = slices.DeleteFunc(annotations, func(a state.Annotation) bool { return !a.IsForAll() })
	layers, layersErr := v.Layers()
	m := mapper{collector: collector{Live: live, view: v}, pins: newestPins(annotations), drawn: wire.SituationMap{
		People: []wire.SituationPerson{}, Alerts: []wire.SituationAlert{}, Incidents: []wire.SituationIncident{},
		Sites: []wire.SituationSite{}, Annotations: annotations, Layers: append([]state.Layer{}, layers...),
	}}
	err = cmp.Or(err, layersErr, m.readStatuses(now),
		m.locatePeople(), m.locateAlerts(), m.locateIncidents(), m.locateSites())
	return m.drawn, err
}

func newestPins(annotations []state.Annotation) map[string]state.Annotation {
	pins := make(map[string]state.Annotation)
	for _, a := range annotations {
		if a.About != "" && a.At >= pins[a.About].At {
			pins[a.About] = a
		}
	}
	return pins
}

func (m *mapper) locatePeople() error {
	fixes, err := m.view.Fixes()
	for _, f := range fixes {
		u, err := m.view.Unit(f.Unit)
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			return err
		}
		if err != nil || u.Revoked {
			continue
		}
		contact, _ := m.view.Contact(f.Unit) // many units have none
		m.drawn.People = append(m.drawn.People, wire.SituationPerson{Unit: f.Unit, Name: u.Label(), Kind: u.Kind,
			Org: u.Org, Duty: contact.Duty, Lat: f.Lat, Lon: f.Lon, At: f.At, Online: m.Reach.Presence(f.Unit).Online,
			Activity: m.statuses[f.Unit].Activity, Exercise: m.statuses[f.Unit].Exercise})
	}
	return err
}

func (m *mapper) locateAlerts() error {
	open, err := m.view.OpenAlerts()
	for _, a := range append(open, m.Alerts...) {
		fix, noFix := m.view.Fix(a.Unit)
		if a.Lat != nil && a.Lon != nil && fix.At <= max(a.Raised, a.Pressed) {
			fix.Lat, fix.Lon = *a.Lat, *a.Lon
		} else if noFix != nil {
			continue
		}
		m.drawn.Alerts = append(m.drawn.Alerts, wire.SituationAlert{ID: a.ID, Name: m.alertName(a),
			Lat: fix.Lat, Lon: fix.Lon, Taken: a.State != state.AlertRaised, Exercise: a.Exercise})
	}
	return err
}

func (m *mapper) locateIncidents() error {
	open, err := m.view.OpenIncidents()
	for _, incident := range open {
		x := wire.SituationIncident{ID: incident.ID, Name: incident.Title, Exercise: incident.Exercise}
		chain, _ := m.view.ReportChain(x.ID) // an incident without reports may have none
		switch pin, pinned := m.pins[state.AboutIncident(x.ID)]; {
		case pinned:
			x.Lat, x.Lon = pin.Points[0].Lat, pin.Points[0].Lon
		case chain.Lat != nil && chain.Lon != nil:
			x.Lat, x.Lon = *chain.Lat, *chain.Lon
		default:
			continue
		}
		m.drawn.Incidents = append(m.drawn.Incidents, x)
	}
	return err
}

func (m *mapper) locateSites() error {
	self, err := m.view.Site()
	place, placeErr := m.view.Place()
	farErr := m.surveyFarSites()
	m.locateSite(wire.SituationSite{Site: self.Number, Name: self.Name, State: "here", Parent: place.Parent})
	for _, s := range m.Sites {
		m.locateSite(wire.SituationSite{Site: s.Site, Name: s.Name, State: s.State, Parent: s.Parent})
	}
	for _, s := range m.far {
		m.locateSite(wire.SituationSite{Site: s.Site, Name: s.Name, State: s.State, Parent: s.Parent})
	}
	return cmp.Or(err, placeErr, farErr)
}

func (m *mapper) locateSite(s wire.SituationSite) {
	if pin, pinned := m.pins[state.AboutSite(s.Site)]; pinned {
		s.Lat, s.Lon = pin.Points[0].Lat, pin.Points[0].Lon
		m.drawn.Sites = append(m.drawn.Sites, s)
	}
}
